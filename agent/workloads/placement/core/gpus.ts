import { GPUS_LABEL, isGpuCount } from '../../../../protocol/foundation/worker-labels.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { devicesOf, gpusNeededFor } from '../../../../protocol/workloads/gpu-requests.ts';

// A request is the option `gpus` of a container: `all`, a count, or `device=ID[,ID]`. Replicas may share a GPU, as they do in Docker,
// so GPUs are counted to rank hosts, and never reserved.

type Labels = Readonly<Record<string, string>>;

/** How much of a host's GPUs its replicas ask for. */
export interface GpuUse {
  readonly total: number;
  /** The sum over the replicas on the host. It exceeds `total` if they share GPUs. */
  readonly used: number;
  /** What one more replica of the app would add. */
  readonly perReplica: number;
}

/** Returns the number of a host's GPUs. A label that is not a count means none. */
const gpusOn = (labels: Labels): number => (isGpuCount(labels[GPUS_LABEL]) ? Number(labels[GPUS_LABEL]) : 0);

/** Explains why a host has too few GPUs for a request. Returns undefined if it has enough, or if there is no request. */
export function gpuShortage(labels: Labels, request: string | undefined): Message | undefined {
  if (request === undefined) return undefined;
  const count = gpusOn(labels);
  const needed = gpusNeededFor(request);
  return count < needed ? msg('placement.gpus', { needed, count }) : undefined;
}

/** Counts the use of a host's GPUs. `others` has the request of each replica on the host, if it has one. */
export function gpuUseOf(labels: Labels, request: string, others: readonly (string | undefined)[]): GpuUse {
  const total = gpusOn(labels);
  const countOf = (each: string) => Math.min(total, devicesOf(each)?.length ?? (Number(each) || total));
  const used = others.reduce((sum, each) => (each === undefined ? sum : sum + countOf(each)), 0);
  return { total, used, perReplica: countOf(request) };
}

/** Returns the share of a host's GPUs that is in use once it has got `added` more replicas. Below 1, some GPU is left. */
export const gpuLoadOf = ({ total, used, perReplica }: GpuUse, added = 0): number =>
  (used + added * perReplica) / Math.max(1, total);
