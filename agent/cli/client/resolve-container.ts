import { exitCodes } from '../../../protocol/errors.ts';
import { isAsleep } from '../../../protocol/stacks/sleep.ts';
import { staleReason } from '../../../protocol/workloads/container-status.ts';
import { ApiError, CliError, usageError } from '../cli-error.ts';
import { type AppName, parseApp } from '../parse/values.ts';
import type { Api } from './api.ts';

/** The help text for an `<app-or-container>` argument. */
export const APP_OR_CONTAINER = 'STACK/APP, STACK/APP/REPLICA, or a container name, ID or unique ID prefix';

/**
 * Resolves `STACK/APP/REPLICA` to a container id. Any other name is returned as is, for the API to resolve.
 *
 * @throws CliError if the replica has no container, or has two because a rollout is replacing it
 */
export async function resolveContainerId(api: Api, name: string): Promise<string> {
  const [stack = '', app = '', replica, ...more] = name.split('/');
  if (replica === undefined || more.length > 0) return name;
  const found = (await api.list('listContainers', { query: { stack, app } })).filter(
    (container) => String(container.replica) === replica && container.phase !== 'failed',
  );
  const [first, ...others] = found;
  const next = `shoal ps --app ${stack}/${app}`;
  if (first === undefined) throw new CliError(exitCodes.notFound, `container ${name} not found`, { next });
  if (others.length === 0) return first.id;
  const names = found.map((container) => container.name).join(', ');
  throw usageError(`${name} matches several containers: ${names}; specify one by name`, next);
}

/** Checks whether an app has no containers because it sleeps. It is only for explanations, so it ignores a refusal. */
export async function isAppAsleep(api: Api, params: AppName): Promise<boolean> {
  try {
    return isAsleep(await api.call('getApp', { params }));
  } catch (error) {
    if (error instanceof ApiError) return false;
    throw error;
  }
}

/** Resolves an `<app-or-container>` argument. For an app, returns its running containers, lowest replica first. */
export async function runningContainers(api: Api, target: string): Promise<readonly [string, ...string[]]> {
  const parts = target.split('/');
  if (parts.length === 1) return [target];
  const { stack, app } = parseApp(parts.slice(0, 2).join('/'));
  const replica = parts.length > 2 ? parts.slice(2).join('/') : undefined;
  const found = (await api.list('listContainers', { query: { stack, app } }))
    .filter((container) => replica === undefined || String(container.replica) === replica)
    .filter((container) => container.phase === 'running' && staleReason(container) === undefined)
    .sort((a, b) => a.replica - b.replica);
  const [first, ...others] = found.map(({ id }) => id);
  if (first !== undefined) return [first, ...others];
  if (await isAppAsleep(api, { stack, app }))
    throw new CliError(exitCodes.notFound, `${stack}/${app} is sleeping, so it has no container. A request wakes it`, {
      next: `shoal app set ${stack}/${app} --sleep-after off   (keeps it awake)`,
    });
  throw new CliError(exitCodes.notFound, `${target} has no running container`, {
    next: `shoal ps --app ${stack}/${app}`,
  });
}
