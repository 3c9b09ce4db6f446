import type { StackApp } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { StackInventory } from '../../../../protocol/schemas/workloads/stack.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { RELEASE_COMMAND_SUFFIX } from '../../../../protocol/stacks/internal-names.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { latestVersion } from '../../../workloads/apps/core/versions.ts';

/** Marks the job of a release command. Its value is the stack's operation, so each deploy has its own version of the job. */
export const RELEASE_COMMAND_LABEL = 'stack.shoal.release-command';
const DEFAULT_TIMEOUT_MS = 30 * 60_000;

/** Returns the name of the job that runs an app's release command. Like any app's name, it has at most 63 characters. */
export const releaseCommandJobOf = (app: string): string =>
  `${app.length <= 47 ? app : `${app.slice(0, 39)}${hashHex(app).slice(0, 8)}`}${RELEASE_COMMAND_SUFFIX}`;

export function hasReleaseCommandJob(view: CatalogView, stack: string, app: string): boolean {
  const job = readApp(view, stack, releaseCommandJobOf(app));
  return job?.mode === 'job' && latestVersion(view, job)?.spec.labels?.[RELEASE_COMMAND_LABEL] !== undefined;
}

/** Lists the existing jobs of a stack's release commands. */
export const releaseCommandJobsOf = (
  view: CatalogView,
  stack: string,
  { releaseCommands = [] }: Pick<StackInventory, 'releaseCommands'>,
): string[] => releaseCommands.filter((app) => hasReleaseCommandJob(view, stack, app)).map(releaseCommandJobOf);

/** The settings that would give the job the app's traffic, or that only a server needs. */
const APP_FIELDS = [
  'command',
  'ports',
  'hostname',
  'endpointMode',
  'zoneRouting',
  'health',
  'imageHealth',
  'roles',
  'restartRules',
  'retries',
  'stopFirst',
  'maxPerHost',
  'spread',
  'affinity',
  'sidecars',
  'initContainers',
] as const;

/** Returns the spec of a release command. It replaces the entrypoint, which might ignore its arguments and start the server. */
export function releaseCommandSpecOf(
  app: VersionSpec,
  { command, timeoutMs = DEFAULT_TIMEOUT_MS }: NonNullable<StackApp['releaseCommand']>,
): VersionSpec {
  const spec: VersionSpec = {
    ...app,
    entrypoint: command,
    restart: 'never',
    timeoutMs,
    labels: { [RELEASE_COMMAND_LABEL]: '' },
  };
  for (const field of APP_FIELDS) delete spec[field];
  if (spec.networks) spec.networks = spec.networks.map(({ name }) => ({ name }));
  // The old replicas still have the volumes, as with `docker compose run`.
  if (spec.volumes)
    spec.volumes = spec.volumes.map((mount) => (mount.readOnly ? mount : { ...mount, multiWriter: true }));
  return spec;
}
