import type { StackApp } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { firstStarts, type Reported } from '../../../workloads/apps/core/deploy/lifecycle.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import type { AppProgress } from './progress.ts';

/** Returns a container of an app that is still in its first start, if there is one. */
export function firstStartOf(
  view: CatalogView,
  stack: string,
  name: string,
  all: readonly Reported[],
): Reported | undefined {
  const app = readApp(view, stack, name);
  const deployment = app?.deployments[0];
  if (app?.state !== 'active' || deployment === undefined || isJob(app)) return undefined;
  const containers = all.filter(({ appUid }) => appUid === app.uid);
  return firstStarts({ deployment, version: readVersion(view, app, deployment.version), containers })[0];
}

/** Checks whether an app can write to storage that outlives its containers. */
export const hasData = (view: CatalogView, stack: string, { name, spec, dataPaths = [] }: StackApp): boolean =>
  dataPaths.length > 0 ||
  fromAllContainers(spec, ({ volumes }) => volumes).some(({ readOnly }) => readOnly !== true) ||
  view.list(volumeRecords.prefix(stack)).some(({ value }) => value.image?.app === name);

/**
 * Returns the apps that a failed deploy does not undo. A first start is kept if it has data or has passed its deadline. So is
 * what it may need: its dependencies, and the other new apps that work, because many files do not declare all dependencies.
 */
export function appsToKeep(
  apps: readonly StackApp[],
  steps: readonly AppProgress[],
  starting: readonly string[],
  withData: readonly string[],
): ReadonlySet<string> {
  const failed = steps.flatMap(({ name, state }) => (state === 'failed' ? name : []));
  if (!starting.some((name) => failed.includes(name) || withData.includes(name))) return new Set();
  const created = steps.flatMap(({ name, state, change }) => (change === 'create' && state === 'done' ? name : []));
  const needed = new Set(starting);
  for (const name of needed)
    for (const { app } of apps.find((each) => each.name === name)?.dependsOn ?? [])
      if (!failed.includes(app)) needed.add(app);
  return new Set([...needed, ...created]);
}
