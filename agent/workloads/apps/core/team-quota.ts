import type { Message } from '../../../../protocol/messages/message.ts';
import type { Quota } from '../../../../protocol/schemas/tenancy/quota.ts';
import type { OwnedKind } from '../../../../protocol/schemas/tenancy/team.ts';
import type { StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { CpuSpec } from '../../../../protocol/workloads/cpu.ts';
import { mapExtras } from '../../../../protocol/workloads/extra-containers.ts';
import type { MemorySpec } from '../../../../protocol/workloads/memory.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { CatalogView, Refused } from '../../../foundation/catalog/core/verdict.ts';
import { quotaRecords } from '../records.ts';

const DEFAULT_MEMORY_BYTES = 256 * 1024 ** 2;
const DEFAULT_CPU_MILLI = 250;

/** Returns the quota of the team that owns something, if it has one. */
export function quotaOfOwner(view: Pick<CatalogView, 'get'>, kind: OwnedKind, name: string): Quota | undefined {
  const team = ownerOf(view, kind, name);
  return team === undefined ? undefined : view.get(quotaRecords.key(team));
}

/** Gives each container of a spec the limits that a quota needs. A stack's default limit wins over the team's. */
export function withQuotaLimits(
  spec: VersionSpec,
  stack: StackRecord | undefined,
  quota: Quota | undefined,
): VersionSpec {
  if (quota === undefined) return spec;
  const { defaultMemoryBytes = DEFAULT_MEMORY_BYTES, defaultCpuMilli = DEFAULT_CPU_MILLI } = quota;
  const cpu = ({ cpuMilli, cpuReservationMilli = 0 }: CpuSpec) =>
    quota.cpuMilli === undefined || cpuMilli ? {} : { cpuMilli: Math.max(defaultCpuMilli, cpuReservationMilli) };
  const memory = (container: MemorySpec, defaultReservationBytes?: number) => {
    const { memoryBytes, memoryReservationBytes = defaultReservationBytes } = container;
    if (quota.memoryBytes === undefined || memoryBytes !== undefined) return {};
    if (memoryReservationBytes === undefined) return { memoryBytes: defaultMemoryBytes };
    return { memoryBytes: Math.max(defaultMemoryBytes, memoryReservationBytes), memoryReservationBytes };
  };
  return {
    ...spec,
    ...cpu(spec),
    ...(stack?.defaultMemoryBytes === undefined && memory(spec, stack?.defaultMemoryReservationBytes)),
    ...mapExtras(spec, (extra) => ({ ...extra, ...cpu(extra), ...memory(extra) })),
  };
}

/** The most replicas that a quota allows, and why one more is refused. */
export interface ReplicaCap {
  readonly replicas: number;
  readonly reason: Message;
}

/** Finds by bisection how far a deployment can grow towards `wanted`. Returns undefined if all replicas are allowed. */
export function replicaCap(
  current: number,
  wanted: number,
  refusalAt: (replicas: number) => Refused | undefined,
): ReplicaCap | undefined {
  const first = wanted > current ? refusalAt(wanted) : undefined;
  if (first === undefined) return undefined;
  let allowed = current;
  let refused = wanted;
  let reason = first.codedDetail;
  while (refused - allowed > 1) {
    const middle = Math.floor((allowed + refused) / 2);
    const refusal = refusalAt(middle);
    if (refusal === undefined) allowed = middle;
    else [refused, reason] = [middle, refusal.codedDetail];
  }
  return { replicas: allowed, reason };
}
