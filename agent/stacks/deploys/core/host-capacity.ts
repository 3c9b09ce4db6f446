import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Container, Host } from '../../../../protocol/schemas/foundation/host.ts';
import { formatBytesRoundedDown } from '../../../../protocol/units.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { VolumePlacement } from '../../../workloads/apps/core/deploy/version-volumes.ts';
import { previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { type HostView, refuseHost } from '../../../workloads/placement/core/filter.ts';
import { portKey } from '../../../workloads/placement/core/ports.ts';
import { outrankedAmong } from '../../../workloads/placement/core/preemption.ts';
import type { Requirement } from '../../../workloads/placement/core/types.ts';
import type { Replica, ReplicaGroup } from './replica-groups.ts';

// Estimates what fits on a host, from its last report. Nothing is reserved.
//
// - What the containers that a deploy replaces or removes use counts as free.
// - An unchanged app has its resources already, so only its constraints are checked.
// - A job must fit, but takes nothing from the other apps, because it runs only for a while.

/** The hosts as this member sees them. */
export interface Fleet {
  readonly hosts: readonly Host[];
  readonly containers: readonly Container[];
  readonly volumesOf: VolumePlacement['ofVersion'];
  /** Returns the hosts that machine pools could still add. */
  readonly newMachines?: (() => readonly HostView[]) | undefined;
  /** Exactly half of the members do not respond. If they are only cut off, they accept deploys too. */
  readonly isSplitEvenly?: boolean;
  readonly nowMs: number;
}

/** What is left on a host. Memory and CPU are negative once a replica has displaced others. */
export interface Capacity<H extends HostView = Host> {
  readonly host: H;
  readonly freeBytes: number;
  readonly cpuMilli: number;
  readonly usedPorts: readonly string[];
  /** The app of each replica that counts towards `maxPerHost`. */
  readonly apps: readonly string[];
}

export interface Refusal {
  readonly reason: Message;
}

interface Resources {
  readonly bytes: number;
  readonly cpuMilli: number;
}

/** Estimates the memory and CPU that a replica could take from others on a host. The auction finds out which of them can be stopped. */
export type DisplaceableOn = (host: HostView, requirement: Requirement) => Resources;

const NOTHING: Resources = { bytes: 0, cpuMilli: 0 };

/** Returns what is left on a host that has these containers, once those that are leaving have gone. */
export function capacityOf<H extends HostView>(
  host: H,
  containers: readonly Container[],
  isLeaving: (container: Container) => boolean = () => false,
): Capacity<H> {
  const { allocatableBytes, promisedBytes, cpuMilli, promisedCpuMilli } = host.capacity;
  const { leaving = [], staying = [] } = Object.groupBy(containers, (container) =>
    isLeaving(container) ? 'leaving' : 'staying',
  );
  return {
    host,
    freeBytes: leaving.reduce((sum, container) => sum + container.memoryBytes, allocatableBytes - promisedBytes),
    cpuMilli: leaving.reduce((sum, container) => sum + container.cpuMilli, cpuMilli - promisedCpuMilli),
    usedPorts: staying.flatMap(({ ports }) => ports.map(portKey)),
    apps: [],
  };
}

/** Returns what is left on a host after it has taken some replicas, or why it cannot take them. */
export function take<H extends HostView>(
  capacity: Capacity<H>,
  replicas: ReplicaGroup,
  displaceableOn: DisplaceableOn = () => NOTHING,
): Capacity<H> | Refusal {
  let left = capacity;
  for (const replica of replicas) {
    const { drafted, requirement } = replica;
    const unsuitable = whyUnsuitable(left.host, replica);
    if (unsuitable !== undefined) return { reason: unsuitable };
    if (drafted.change === 'unchanged' || drafted.deploy.replicas === 0) continue;
    const full = whyFull(left, requirement, displaceableOn);
    if (full !== undefined) return { reason: full };
    if (!isJob(drafted.app)) left = withReplica(left, requirement);
  }
  return left;
}

/** Returns why a replica may not run on a host, however much is free there. Examples are a constraint, and a volume on another host. */
function whyUnsuitable(host: HostView, replica: Replica): Message | undefined {
  const { requirement, selector, volumeHost, volumeRefusal } = replica;
  const refusal =
    volumeRefusal?.hostId === host.id ? volumeRefusal : refuseHost(host, requirement, { selector, volumeHost });
  return refusal && fromDetail(refusal);
}

/** Returns what a host lacks for one more replica. */
function whyFull(
  left: Capacity<HostView>,
  requirement: Requirement,
  displaceableOn: DisplaceableOn,
): Message | undefined {
  const { app, memoryReservationBytes, cpuMilli, maxPerHost = Number.POSITIVE_INFINITY } = requirement;
  const port = hostPortsOf(requirement).find((each) => left.usedPorts.includes(each));
  if (port !== undefined) return msg('stacks.no-port', { port });
  const displaceable = displaceableOn(left.host, requirement);
  if (memoryReservationBytes > left.freeBytes + displaceable.bytes)
    return msg('stacks.no-memory', {
      app,
      needed: formatBytesRoundedDown(memoryReservationBytes),
      left: formatBytesRoundedDown(Math.max(0, left.freeBytes)),
    });
  if (cpuMilli > Math.max(0, left.cpuMilli + displaceable.cpuMilli))
    return msg('stacks.no-cpu', { app, needed: cpuMilli / 1_000, left: left.cpuMilli / 1_000 });
  if (left.apps.filter((other) => other === app).length >= maxPerHost)
    return msg('stacks.max-per-host', { app, max: maxPerHost });
  return undefined;
}

const withReplica = <H extends HostView>(left: Capacity<H>, requirement: Requirement): Capacity<H> => ({
  host: left.host,
  freeBytes: left.freeBytes - requirement.memoryReservationBytes,
  cpuMilli: left.cpuMilli - requirement.cpuMilli,
  usedPorts: [...left.usedPorts, ...hostPortsOf(requirement)],
  apps: [...left.apps, requirement.app],
});

const hostPortsOf = ({ ports }: Requirement): string[] =>
  ports.flatMap(({ host, protocol = 'tcp' }) => (host === undefined ? [] : `${protocol}/${host}`));

/** Counts the containers that a replica outranks, unless they are leaving anyway. A preview displaces nothing. */
export function displaceableIn(
  view: CatalogView,
  byHost: ReadonlyMap<HostId, readonly Container[]>,
  isLeaving: (container: Container) => boolean,
): DisplaceableOn {
  const teamOf = (stack: string) => ownerOf(view, 'stack', stack);
  return (host, { stack, priority }) => {
    const others = previewParentOf(view, stack) === undefined ? (byHost.get(host.id) ?? []) : [];
    const outranked = outrankedAmong(others, { priority, team: teamOf(stack) }, teamOf);
    const victims = outranked.filter((each) => !isLeaving(each));
    return {
      bytes: victims.reduce((sum, each) => sum + each.memoryBytes, 0),
      cpuMilli: victims.reduce((sum, each) => sum + each.cpuMilli, 0),
    };
  };
}
