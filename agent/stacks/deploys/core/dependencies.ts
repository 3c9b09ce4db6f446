import { msg } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { StackApp, StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { countFinished } from '../../../../protocol/workloads/ended-replicas.ts';
import { isReachable, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import { notice } from './draft.ts';
import type { AppProgress } from './progress.ts';

type Dependency = NonNullable<StackApp['dependsOn']>[number];

/** Reports duplicate apps, dependencies that can never be met, and cycles. */
export function checkDependencies(apps: readonly StackApp[]): StackNotice[] {
  const byName = new Map(apps.map((app) => [app.name, app]));
  const errors = apps
    .filter((app) => byName.get(app.name) !== app)
    .map(({ name, at }) => notice('error', msg('stacks.duplicate', { name }), at));
  const visited = new Set<string>();
  const visit = ({ name, dependsOn = [] }: StackApp, parents: readonly string[]): void => {
    if (visited.has(name)) return;
    visited.add(name);
    const path = [...parents, name];
    for (const { app, condition, at } of dependsOn) {
      const other = byName.get(app);
      if (other === undefined) errors.push(notice('error', msg('stacks.unknown-dependency', { name, app }), at));
      else if (path.includes(app))
        errors.push(notice('error', msg('stacks.cycle', { apps: [...path.slice(path.indexOf(app)), app] }), at));
      else if (condition === 'completed' && other.mode !== 'job')
        errors.push(notice('error', msg('stacks.never-completes', { name, app }), at));
      else visit(other, path);
    }
  };
  for (const app of apps) visit(app, []);
  return errors;
}

/** Checks whether any app waits for this one to reach a condition. */
export const isAwaited = (apps: readonly StackApp[], name: string, condition: Dependency['condition']): boolean =>
  apps.some(({ dependsOn = [] }) => dependsOn.some((each) => each.app === name && each.condition === condition));

/**
 * Checks a dependency against the progress of its app. A new app counts as started as soon as a container runs.
 * One without a health check must be ready if it publishes TCP ports, and also in an update, because the name may lead to the
 * old container until then.
 */
export function isMet(
  { condition }: Dependency,
  step: AppProgress | undefined,
  containers: readonly ContainerState[],
  hasPublishedPorts: boolean,
): boolean {
  if (step?.state === 'done') return true;
  if (condition !== 'started' || step?.state !== 'running') return false;
  return containers.some(
    (c) =>
      step.operationIds.some((id) => id === c.operationId) &&
      c.phase === 'running' &&
      (c.ready || hasHealthCheck(c) || (step.change === 'create' && !hasPublishedPorts)),
  );
}

/** The wait for the ports of routes also shows as `starting`. */
const hasHealthCheck = ({ health, reason }: ContainerState): boolean =>
  health !== 'none' && reason?.code !== 'port-closed';

/** Checks that an app has a ready replica, or needs none: it is a job, has finished, or is scaled to 0. */
export const isServing = (
  app: App | undefined,
  containers: readonly Pick<PlacedContainer, 'appUid' | 'ready' | 'hostStatus'>[],
): boolean =>
  app !== undefined &&
  (app.deployments.every(({ replicas }) => replicas <= countFinished(app)) ||
    containers.some((c) => c.appUid === app.uid && c.ready && isReachable(c)));

/** The names of the apps that each app depends on. */
export type Dependencies = ReadonlyMap<string, string[] | undefined>;

export const dependenciesIn = (apps: readonly StackApp[]): Dependencies =>
  new Map(apps.map(({ name, dependsOn }) => [name, dependsOn?.map(({ app }) => app)]));
