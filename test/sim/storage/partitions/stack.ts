import assert from 'node:assert';
import { stringify } from 'yaml';
import type { ApiBody } from '../../../../protocol/api-client.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { MiB, REPOSITORY } from '../../../mixed/test-app.ts';
import { APP, type Outcome, STACK, type User } from './user.ts';

/** What keeps the data: an app from a Compose file with a volume, or a PostgreSQL database. */
export type Subject = 'app' | 'database';

export const IMAGE = `${REPOSITORY}:1`;
/** The name of the volume that is made from an old copy, and of the app that mounts it. */
export const READER = 'reader';
export const onStack = { stack: STACK };
export const onApp = { stack: STACK, app: APP };
export const onDatabase = { stack: STACK, database: APP };
/** Saves the time for which a rollout watches each new replica. */
export const rollout = { minHealthyMs: 500 };

/** Returns the request that deploys the stack's Compose file. Beside a database, the file has only an app without data. */
export function composeRequestOf(subject: Subject, release: string): ApiBody<'deployStack'> {
  const service = {
    image: IMAGE,
    mem_limit: '16m',
    stop_grace_period: '1s',
    environment: { RELEASE: release },
    deploy: { update_config: { monitor: '500ms' } },
    'x-shoal': { allowWorkers: true },
  };
  const compose =
    subject === 'app'
      ? { services: { [APP]: { ...service, volumes: ['data:/data'] } }, volumes: { data: {} } }
      : { services: { web: service } };
  return { compose: { files: { 'compose.yaml': stringify(compose) } } };
}

export const databaseRequestOf = (version: string): ApiBody<'createDatabase'> => ({
  name: APP,
  engine: 'postgres',
  version,
  memoryBytes: 256 * MiB,
});

/** Returns the name of the volume that has the data, as the user's member sees it. */
export async function volumeOf(user: User, subject: Subject): Promise<string> {
  if (subject === 'app') return 'data';
  const database = await user.get('getDatabase', { params: onDatabase });
  assert(database !== undefined, `${user.host} does not know the database`);
  return database.volume;
}

/** Deploys the app's latest spec with a change. */
export async function changeSpec(user: User, change: Partial<VersionSpec>, patienceMs?: number): Promise<Outcome> {
  const { latestVersion: number = 0 } = (await user.get('getApp', { params: onApp })) ?? {};
  const version = await user.get('getVersion', { params: { ...onApp, number } });
  assert(version !== undefined, `${user.host} does not know the app`);
  return user.run('deploy', { params: onApp, body: { spec: { ...version.spec, ...change }, rollout } }, patienceMs);
}
