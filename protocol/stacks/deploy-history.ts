import type { Deploy } from '../schemas/stacks/deploy.ts';
import type { Version } from '../schemas/workloads/version.ts';

/** How long after a rollout, or after the deploy of a stack, a crash counts as its failure. */
export const PROBATION_MS = 60_000;

/** Finds the deploy that made a version of an app. An app that was deleted and created again has used its numbers twice. */
export const deployOfVersion = (
  deploys: readonly Deploy[],
  app: string,
  { number, createdAt }: Pick<Version, 'number' | 'createdAt'>,
): Deploy | undefined =>
  deploys.findLast(
    ({ apps, finishedAt = createdAt }) =>
      finishedAt >= createdAt && apps?.some(({ name, version }) => name === app && version === number),
  );

/** Lists the apps that a deploy changes: `web v3`, or `-web` for one that it removes. */
export const changedAppsOf = ({ apps = [] }: Deploy): string[] =>
  apps.map(({ name, version }) => (version === undefined ? `-${name}` : `${name} v${version}`));
