import type { HostId } from '../../../../protocol/ids.ts';
import { copyDetail, type Detail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { RefusalRule } from '../../../../protocol/schemas/foundation/operation.ts';
import { formatBytesRoundedDown } from '../../../../protocol/units.ts';
import { affinityLimits } from './affinity.ts';
import { type HostLimits, type HostView, refuseHost } from './filter.ts';
import type { Requirement } from './types.ts';

/** How many more replicas of one size a host can take, and the rule that limits it. */
export interface HostFreeCapacity extends Detail {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly zone: string;
  readonly replicas: number;
  readonly rule: RefusalRule;
  readonly allocatableBytes: number;
  readonly promisedBytes: number;
  readonly heldBytes: number;
}

/** What a host already runs, as far as the placement rules need to know. */
export interface HostContents {
  /** The number of the app's replicas on the host. */
  readonly appReplicas: number;
  /** Counts the containers of any app on the host. The app is named as `stack/name`. */
  readonly countOf: (app: string) => number;
  /** The host ports that its containers use, as `port/protocol`. */
  readonly ports: ReadonlySet<string>;
}

interface RuleLimit {
  readonly rule: RefusalRule;
  readonly replicas: number;
  readonly message: Message;
}

/**
 * Estimates from gossip how many more replicas each host can take, and names the rule that limits it most. An auction gets the
 * exact number from the hosts themselves.
 */
export const freeCapacity = (
  hosts: readonly HostView[],
  requirement: Requirement,
  limited: HostLimits,
  factsOf: (hostId: HostId) => HostContents,
  containersMax: number,
): readonly HostFreeCapacity[] =>
  hosts.map((host) => {
    const refused = refuseHost(host, requirement, limited);
    const limits = limitsOf(host, requirement, factsOf(host.id), containersMax);
    const tightest = limits.reduce((least, next) => (next.replicas < least.replicas ? next : least));
    const { allocatableBytes, promisedBytes, heldBytes } = host.capacity;
    const { rule } = refused ?? tightest;
    const detail = refused === undefined ? toDetail(tightest.message) : copyDetail(refused);
    return {
      hostId: host.id,
      hostName: host.name,
      zone: host.zone,
      replicas: refused === undefined ? tightest.replicas : 0,
      rule,
      ...detail,
      allocatableBytes,
      promisedBytes,
      heldBytes,
    };
  });

function limitsOf(
  { capacity, containers }: HostView,
  { memoryReservationBytes, cpuMilli, maxPerHost, ports, affinity = [] }: Requirement,
  { appReplicas, countOf, ports: taken }: HostContents,
  containersMax: number,
): readonly [RuleLimit, ...RuleLimit[]] {
  const freeBytes = Math.max(0, capacity.allocatableBytes - capacity.promisedBytes - capacity.heldBytes);
  const freeMilli = Math.max(0, capacity.cpuMilli - capacity.promisedCpuMilli);
  const memory: RuleLimit = {
    rule: 'insufficient-memory',
    replicas: Math.floor(freeBytes / memoryReservationBytes),
    message: msg('placement.memory-free', {
      free: formatBytesRoundedDown(freeBytes),
      total: formatBytesRoundedDown(capacity.allocatableBytes),
    }),
  };
  const others: RuleLimit[] = [];
  if (cpuMilli !== 0) {
    const message = msg('placement.cpu-free', { count: freeMilli / 1_000 });
    others.push({ rule: 'insufficient-cpu', replicas: Math.floor(freeMilli / cpuMilli), message });
  }
  if (maxPerHost !== undefined) {
    const message = msg('placement.max-per-host', { max: maxPerHost, count: appReplicas });
    others.push({ rule: 'max-per-host', replicas: Math.max(0, maxPerHost - appReplicas), message });
  }
  const fixed = ports
    .filter(({ host }) => host !== undefined)
    .map(({ host, protocol = 'tcp' }) => `${host}/${protocol}`);
  const inUse = fixed.find((port) => taken.has(port));
  if (inUse !== undefined) {
    others.push({ rule: 'port-taken', replicas: 0, message: msg('placement.port-used-by-container', { port: inUse }) });
  } else if (fixed[0] !== undefined) {
    others.push({ rule: 'port-taken', replicas: 1, message: msg('placement.port-once-per-host', { port: fixed[0] }) });
  }
  for (const { rule, slots, message } of affinityLimits({ affinity }, (app) => ({ running: countOf(app), held: 0 }))) {
    others.push({ rule, replicas: slots, message });
  }
  others.push({
    rule: 'too-many-containers',
    replicas: Math.max(0, containersMax - containers),
    message: msg('placement.max-containers', { max: containersMax, count: containers }),
  });
  return [memory, ...others];
}
