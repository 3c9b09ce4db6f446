import { countFinished } from '../../../protocol/ended-replicas.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { namedFirst } from '../../../protocol/main-url.ts';
import type { Stack } from '../../../protocol/schemas/stacks/stack.ts';
import type { DeployState, StackRecord } from '../../../protocol/schemas/workloads/stack.ts';
import { sleepStatusOf } from '../../../protocol/sleep.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { isReachable } from '../../foundation/hosts/core/placed-container.ts';
import { routeRecords } from '../../traffic/ingress/records.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { modeOf } from '../../workloads/apps/core/modes.ts';
import { deployStateOf, withoutDeploys } from '../../workloads/apps/core/stacks.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { union } from './core/inventory.ts';
import { otherAppsOf } from './core/others.ts';
import { withGit } from './core/push-states.ts';
import { hasReleaseCommandJob, releaseCommandJobOf } from './core/release-command-jobs.ts';
import { runningOperationOf } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { latestStackApps } from './stored-changes.ts';

/** Describes an app as it is in the catalog or in a draft. */
export function describeApp({ platform }: StacksDeps, view: CatalogView, stack: string, name: string) {
  const app = readApp(view, stack, name);
  if (app === undefined) return undefined;
  const { version = app.latestVersion, replicas = 0 } = app.deployments[0] ?? {};
  const routes = view.list(routeRecords.prefix(stack, name)).filter(({ value }) => value.appUid === app.uid);
  const urls = namedFirst(routes.map(({ value }) => value)).flatMap((route) => platform.ingress.describe(route).urls);
  return { name, mode: modeOf(app), image: readVersion(view, app, version)?.spec.image ?? '', replicas, urls };
}

type Dependencies = ReadonlyMap<string, string[] | undefined>;

/** Reading a revision means decrypting it, and the console reloads stacks whenever a container changes. */
const dependencyCache = new WeakMap<DeployState, Dependencies>();

/** Returns the dependencies of each app, or none while this member cannot read the latest revision. */
export function dependenciesOf(deps: StacksDeps, name: string): Dependencies {
  const stack = deployStateOf(deps.records, name);
  if (stack === undefined) return new Map();
  try {
    const dependencies =
      dependencyCache.get(stack) ??
      new Map(latestStackApps(deps, name).map(({ name, dependsOn }) => [name, dependsOn?.map(({ app }) => app)]));
    dependencyCache.set(stack, dependencies);
    return dependencies;
  } catch (error) {
    if (error instanceof ShoalError) return new Map();
    throw error;
  }
}

export function presentStack(deps: StacksDeps, record: StackRecord): Stack {
  const [{ deploys }, fields] = [record, withoutDeploys(record)];
  const { records, view, platform } = deps;
  const stack = fields.name;
  const dependencies = dependenciesOf(deps, stack);
  const own = deploys?.inventory.apps ?? [];
  const apps = union(own, otherAppsOf(records, stack)).flatMap((app) => {
    const described = describeApp(deps, records, stack, app);
    const ready = new Set(
      view
        .containersOf(stack, app)
        .filter((c) => c.ready && isReachable(c))
        .map(({ replica }) => replica),
    ).size;
    const runState = platform
      .runs({ stack, app })
      .toSorted((a, b) => Date.parse(b.createdAt) - Date.parse(a.createdAt))[0]?.state;
    const finished = countFinished(readApp(records, stack, app) ?? { deployments: [] });
    const sleep = sleepStatusOf(readApp(records, stack, app) ?? {});
    const dependsOn = dependencies.get(app);
    return described === undefined
      ? []
      : {
          ...described,
          isFromSource: own.includes(app),
          ready,
          ...(finished > 0 && { finished }),
          ...(sleep && { sleep }),
          ...(runState && { runState }),
          ...(hasReleaseCommandJob(records, stack, app) && { releaseCommandJob: releaseCommandJobOf(app) }),
          ...(dependsOn && { dependsOn }),
        };
  });
  const running = runningOperationOf(records, stack);
  const isDegraded =
    platform.ingress.routes({ stack, isFailing: true }).some(({ app }) => apps.some(({ name }) => name === app)) ||
    own.some((app) => apps.every(({ name }) => name !== app)) ||
    apps.some(
      ({ ready, finished = 0, replicas, runState, sleep, isFromSource }) =>
        (!sleep && ready + finished < replicas) || (isFromSource && runState === 'failed'),
    );
  const current = deploys?.isRemoved && running === undefined ? undefined : deploys;
  const isEmpty = records.list(appRecords.prefix(stack)).length === 0;
  const idle = current?.isIncomplete ? 'failed' : isDegraded ? 'degraded' : isEmpty ? 'empty' : 'running';
  return withGit(records, {
    ...fields,
    revisions: current?.revisions ?? [],
    ...(current && { operationId: current.operationId }),
    ...(current?.expiresAt && { expiresAt: current.expiresAt }),
    status: running === undefined ? idle : running.kind === 'stack-remove' ? 'removing' : 'deploying',
    apps,
    hasSource: current?.sourceDigest !== undefined,
  });
}
