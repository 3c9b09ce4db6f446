import type { ContainerId } from '../../../../protocol/ids.ts';
import type { AutoscaleMetric, AutoscalePolicy } from '../../../../protocol/schemas/stacks/autoscale.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { targetsOf } from '../../../../protocol/stacks/autoscale-settings.ts';
import { isGone, isReachable, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { Measurement } from './recommend.ts';

export interface Usage {
  readonly cpuMilli: number;
  readonly memoryBytes: number;
}

export interface MeasureInput {
  readonly policy: AutoscalePolicy;
  readonly deployment: Pick<Deployment, 'cluster' | 'replicas'>;
  /** The app's containers in all clusters. */
  readonly containers: readonly PlacedContainer[];
  /** Returns undefined if there is no recent sample, or if it may include the container's start. */
  readonly usageOf: (id: ContainerId) => Usage | undefined;
  /** The app's requests per second on all hosts that responded. Undefined if it has no HTTP route. */
  readonly traffic: { readonly perSecond: number; readonly isComplete: boolean } | undefined;
  /** True if a host's record is unknown, so that it may run replicas that are not in `containers`. */
  readonly hasUnseenHosts: boolean;
}

const ONE_CORE_MILLI = 1_000;

type ResourceMetric = Exclude<AutoscaleMetric, 'requestsPerSecond'>;

const amountOf: Record<ResourceMetric, (usage: Usage, container: PlacedContainer) => number> = {
  cpuMilli: ({ cpuMilli }) => cpuMilli,
  cpuPercent: ({ cpuMilli }, container) =>
    (100 * cpuMilli) / (container.cpuLimitMilli || container.cpuMilli || ONE_CORE_MILLI),
  memoryBytes: ({ memoryBytes }) => memoryBytes,
  memoryPercent: ({ memoryBytes }, container) =>
    (100 * memoryBytes) / Math.max(1, container.memoryLimitBytes ?? container.memoryBytes),
};

/** Measures each target of a policy. */
export const measure = (input: MeasureInput): Measurement[] =>
  targetsOf(input.policy).map(({ metric, target }) => ({
    metric,
    target,
    ...(metric === 'requestsPerSecond' ? measureTraffic(input) : measureResource(metric, input)),
  }));

type Totals = Omit<Measurement, 'metric' | 'target'>;

/** Replicas that are not ready serve no load and are left out. A replica on a lost host is missing until it is replaced. */
function measureResource(metric: ResourceMetric, input: MeasureInput): Totals {
  const { deployment, containers, usageOf, hasUnseenHosts } = input;
  const own = containers.filter((c) => c.cluster === deployment.cluster && c.ready && !isGone(c));
  const replicas = [...Map.groupBy(own, ({ replica }) => replica).values()];
  // A replica has two containers while it is being replaced. The busier one stands for it.
  const values = replicas.flatMap((candidates) => {
    const measured = candidates.filter(isReachable).flatMap((container) => {
      const usage = usageOf(container.id);
      return usage === undefined ? [] : amountOf[metric](usage, container);
    });
    return measured.length === 0 ? [] : Math.max(...measured);
  });
  const expected = Math.max(1, replicas.length, hasUnseenHosts ? deployment.replicas : 0);
  return { total: values.reduce((a, b) => a + b, 0), count: values.length, isComplete: values.length >= expected };
}

/** Routes belong to the app, so a deployment's share of the traffic is its share of the ready replicas. */
function measureTraffic({ deployment, containers, traffic }: MeasureInput): Totals {
  const serving = containers.filter((c) => c.ready && isReachable(c) && !isGone(c));
  const countOf = (some: readonly PlacedContainer[]) => new Set(some.map((c) => `${c.cluster}/${c.replica}`)).size;
  const count = countOf(serving.filter(({ cluster }) => cluster === deployment.cluster));
  if (traffic === undefined || count === 0) return { total: 0, count: 0, isComplete: false };
  return { total: (traffic.perSecond * count) / countOf(serving), count, isComplete: traffic.isComplete };
}
