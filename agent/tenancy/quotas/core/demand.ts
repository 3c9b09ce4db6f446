import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { extrasOf } from '../../../../protocol/workloads/extra-containers.ts';
import { reservationOf } from '../../../../protocol/workloads/memory.ts';
import { peakOf, replicaCpuLimitOf } from '../../../../protocol/workloads/replica-resources.ts';
import { isActive, isJob } from '../../../../protocol/workloads/run-state.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { runsOf } from '../../../workloads/apps/core/runs.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { resolvedSpec } from '../../../workloads/placement/core/resolved-spec.ts';

const fields = ['memoryBytes', 'cpuMilli', 'containers', 'withoutMemoryLimit', 'withoutCpuLimit'] as const;

/** What the desired state of some apps counts towards a quota. */
export type Demand = Readonly<Record<(typeof fields)[number], number>>;

const combine = (demands: readonly Demand[], merge: (a: number, b: number) => number) =>
  Object.fromEntries(
    fields.map((field) => [field, demands.reduce((total, demand) => merge(total, demand[field]), 0)]),
  ) as Demand;
const sum = (demands: readonly Demand[]): Demand => combine(demands, (a, b) => a + b);

export const hasGrown = (before: Demand, after: Demand): boolean =>
  fields.some((field) => after[field] > before[field]);

type Size = Pick<Deployment, 'version' | 'replicas'>;

/** Returns the sizes that an app may have, for each of its deployments or active runs. */
export function sizesOf(view: CatalogView, app: App): (readonly Size[])[] {
  if (isJob(app))
    return runsOf(view, app)
      .filter(isActive)
      .map(({ version }) => [{ version, replicas: 1 }]);
  // What a failed operation would restore stays reserved, so that restoring it never needs more quota.
  return app.deployments.map((deployment) =>
    [deployment, deployment.rollout?.from, runningOperation(view, deployment)?.previous].flatMap((size) => size ?? []),
  );
}

function sizeDemand(view: CatalogView, app: App, { version: number, replicas }: Size): Demand {
  const version = readVersion(view, app, number);
  if (version === undefined) return { ...sum([]), containers: replicas };
  const spec = resolvedSpec(version);
  const all = [spec, ...extrasOf(spec)];
  return {
    memoryBytes: replicas * peakOf(spec, (container) => container.memoryBytes ?? reservationOf(container)),
    cpuMilli: replicas * replicaCpuLimitOf(spec),
    containers: replicas * peakOf(spec, () => 1),
    withoutMemoryLimit: replicas * all.filter(({ memoryBytes }) => memoryBytes === undefined).length,
    withoutCpuLimit: replicas * all.filter(({ cpuMilli }) => !cpuMilli).length,
  };
}

export function appDemand(view: CatalogView, app: App | undefined): Demand {
  if (app === undefined) return sum([]);
  const demandOf = (size: Size) => sizeDemand(view, app, size);
  return sum(sizesOf(view, app).map((sizes) => combine(sizes.map(demandOf), Math.max)));
}

export const stacksDemand = (view: CatalogView, stacks: readonly string[]): Demand =>
  sum(stacks.flatMap((stack) => view.list(appRecords.prefix(stack))).map(({ value }) => appDemand(view, value)));
