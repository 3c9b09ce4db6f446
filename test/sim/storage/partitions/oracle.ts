/*
 * What must hold after a partition has healed:
 *
 * 1. If only one side changed data, its rows are served.
 * 2. Each acknowledged row is served, is in a copy that a problem names, or was deleted by a user's command.
 * 3. Every database runs the volume, version and number of replicas that it shows.
 * 4. Every listed backup in the mesh can be read. One that a user took has the files of that time, and stays until a user deletes it.
 *
 * The checks read only the API and Docker.
 */

import type { Database } from '../../../../protocol/schemas/data/database.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { testImage } from '../../images/registry/image-scenario.ts';
import { faultsOfBackups } from './backups.ts';
import type { Ledger } from './ledger.ts';
import { serversOf, VERSION_FILE } from './servers.ts';
import { onStack, READER } from './stack.ts';
import { APP, STACK, type User } from './user.ts';

type Copy = Pick<Volume, 'hostName' | 'dockerName'>;

/** Lists what is wrong, as one member shows it. Each line starts with the kind of fault. */
export async function faultsOf(user: User, ledger: Ledger): Promise<string[]> {
  const volumes = await user.list('listVolumes', { query: onStack });
  const databases = await user.list('listDatabases', { query: onStack });
  const faults: string[] = [];
  for (const app of ledger.apps) {
    const own = volumes.filter(({ name }) => isVolumeOf(app, name, databases[0]));
    faults.push(...(await faultsOfRows(user, ledger, app, own, await rowsInNamedCopies(user, volumes))));
  }
  for (const database of databases) faults.push(...(await faultsOfDatabase(user, database, volumes)));
  return [...faults, ...(await faultsOfBackups(user, ledger))];
}

/** The replicas of a database have the volumes `NAME`, `NAME@1` and `NAME@2`. Any other app has a volume of its own name. */
function isVolumeOf(app: string, volume: string, database: Database | undefined): boolean {
  if (app !== APP) return volume === app;
  return database === undefined ? volume !== READER : volume.split('@')[0] === database.volume;
}

async function faultsOfRows(user: User, ledger: Ledger, app: string, volumes: Volume[], named: string[]) {
  const faults: string[] = [];
  const answer = await user.world.write(user.host, { stack: STACK, app }, 'probe');
  if (answer === undefined && !ledger.allows('stop', app) && ledger.rowsOf(app).length > 0)
    faults.push(`not running: no user has stopped ${app}, but it takes no write through ${user.host}`);
  // An app that does not run would serve its current copy.
  const served = answer?.rows?.split('\n') ?? (await rowsIn(user, volumes));
  const sides = ledger.sidesThatChanged(app);
  const stored = await user.world.volumes();
  for (const { id, side } of ledger.rowsOf(app).filter(({ id }) => !served.includes(id))) {
    const mustBeServed = sides.every((each) => each === side);
    if (!mustBeServed && named.includes(id)) continue;
    const places = stored
      .filter(({ rows }) => rows.split('\n').includes(id))
      .map(({ host, name }) => `${host}:${name}`);
    if (places.length === 0) faults.push(`lost: no Docker volume has the row ${id}`);
    else if (mustBeServed) faults.push(`not served: ${id} is only in ${places}, although no other side changed data`);
    else faults.push(`hidden: ${id} is only in ${places}, which no problem names`);
  }
  return faults;
}

async function rowsIn({ world }: User, copies: readonly Copy[]): Promise<string[]> {
  return (await world.volumes())
    .filter(({ host, name }) => copies.some(({ hostName, dockerName }) => hostName === host && dockerName === name))
    .flatMap(({ rows }) => rows.split('\n'));
}

/** Lists the rows in the old copies that never expire, and that a problem names with their volume and host. */
async function rowsInNamedCopies(user: User, volumes: readonly Volume[]): Promise<string[]> {
  const problems = (await user.list('listProblems', {})).flatMap((problem) => [problem, ...problem.effects]);
  const texts = problems.map(({ subject, detail, next }) => `${subject} ${detail} ${next}`);
  const named = volumes.flatMap(({ name, oldCopies }) =>
    oldCopies.filter(({ id, hostName, expiresAt }) => {
      const words = [`${STACK}/${name}`, id, hostName];
      return expiresAt === undefined && texts.some((text) => words.every((word) => text.includes(word)));
    }),
  );
  return rowsIn(user, named);
}

async function faultsOfDatabase(user: User, database: Database, volumes: readonly Volume[]): Promise<string[]> {
  const { name, version, ha } = database;
  const faults: string[] = [];
  const servers = await serversOf(user.world);
  const app = await user.get('getApp', { params: { stack: STACK, app: name } });
  const isStopped = database.status === 'removed' || app?.deployments[0]?.replicas === 0;
  const replicas = isStopped ? 0 : ha ? 3 : 1;
  if (servers.length !== replicas) faults.push(`replicas: the database shows ${replicas}, and ${servers.length} run`);
  const shown = volumes.filter((volume) => isVolumeOf(APP, volume.name, database));
  const digest = ha?.image.split('@')[1] ?? testImage(`postgres:${version}`, 100).digest;
  for (const { host, image, dockerName, files, version: mountedFor } of servers) {
    const kind = `${mountedFor}${image.includes('-ha@') ? ' with HA' : ''}`;
    if (!image.endsWith(digest) || mountedFor !== version)
      faults.push(
        `version: the database shows ${version}${ha ? ' with HA' : ''}, and ${host} runs ${kind} from ${image}`,
      );
    const createdBy = files?.get(VERSION_FILE) ?? mountedFor;
    if (createdBy !== mountedFor) faults.push(`unreadable: ${host} runs ${mountedFor} on the data of ${createdBy}`);
    if (!shown.some((volume) => volume.hostName === host && volume.dockerName === dockerName))
      faults.push(`volume: the database shows ${database.volume}, and ${host} mounts ${dockerName}`);
  }
  return faults;
}
