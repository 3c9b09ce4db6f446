import { hasLeft, isDown } from '../../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg, optionalMessage, toDetail } from '../../../../protocol/messages/message.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { ReplicaState } from '../../../../protocol/schemas/workloads/replica.ts';
import { endedOf } from '../../../../protocol/workloads/ended-replicas.ts';
import { stoppedOf } from '../../../../protocol/workloads/stopped-replicas.ts';
import { isGone, isReachable, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import { arrangeSlots } from './deploy/slots.ts';
import { contradictsStops } from './deploy/stops.ts';
import type { VersionVolumes } from './deploy/version-volumes.ts';
import { replicaStateOf, type Wait } from './replica-state.ts';

/** What a member knows about one deployment. */
export interface DeploymentFacts {
  readonly deployment: Deployment;
  /** Its containers, including those on lost hosts. */
  readonly containers: readonly PlacedContainer[];
  readonly volumes: VersionVolumes;
  /** Why the last auction found no host, unless a container has been created since. */
  readonly unplaced: { readonly why: Message; readonly at: string } | undefined;
  /** Returns a host's name, and since when it has been away or its Docker engine unreachable, if it is. */
  readonly hostOf: (hostId: HostId) => {
    readonly name: string;
    readonly awayAt: string | undefined;
    readonly engineDownAt: string | undefined;
  };
}

type Described = Pick<Extract<ReplicaState, { is: 'waiting' }>, 'for'> & {
  readonly since?: string | undefined;
  readonly why: Message;
};

/** Lists the state of each replica that a deployment wants, by number. A replica that has finished its work is no longer wanted. */
export function listReplicaStates(facts: DeploymentFacts): ReplicaState[] {
  const { deployment, volumes, containers } = facts;
  const { finished, failed } = endedOf(deployment);
  const stopped = stoppedOf(deployment);
  const states = slotsOf(facts)
    .filter(({ replica }) => !finished.includes(replica))
    .map(({ replica, desired: container }): ReplicaState => {
      const { volumeRefusal } = volumes.of(replica);
      const hasGivenUp = failed.includes(replica);
      const state = replicaStateOf({ container, hasGivenUp, isStopped: stopped.includes(replica), volumeRefusal });
      const which = { cluster: deployment.cluster, replica, ...(container && { containerId: container.id }) };
      if (state.is === 'waiting') {
        const { why, since, ...wait } = describeWait(state, facts);
        return { ...which, is: 'waiting', ...wait, ...(since && { since }), ...toDetail(why) };
      }
      if (state.is !== 'failed') return { ...which, is: state.is };
      const cause = containers.find((each) => each.replica === replica && each.reason)?.reason;
      return { ...which, is: 'failed', ...toDetail(optionalMessage(cause) ?? msg('apps.replica-given-up')) };
    });
  return [...states, ...skippedReplicas(facts, states)].sort((a, b) => a.replica - b.replica);
}

/** Chooses the replica numbers as the planner does. Of an old and a new container, the one that serves stands for the replica. */
function slotsOf({ deployment, containers, volumes, hostOf }: DeploymentFacts) {
  const { finished, failed } = endedOf(deployment);
  const { homes, skipped = [] } = deployment;
  // A global app wants no replica on a host that is away.
  const counted = containers.filter((c) => !isGone(c) && (homes === undefined || isReachable(c)));
  const pinned = Object.entries(homes ?? {}).filter(
    ([, home]) => hostOf(home).awayAt === undefined && skipped.every(({ hostId }) => hostId !== home),
  );
  return arrangeSlots({
    replicas: deployment.replicas,
    isSequential: homes === undefined && volumes.isPerReplica,
    open: undefined,
    first: [],
    counted,
    leaving: [],
    pending: new Set(pinned.map(([replica]) => Number(replica))),
    ended: new Set([...finished, ...failed]),
    stopped: homes === undefined ? stoppedOf(deployment) : [],
    contradictsStops: (c) => contradictsStops(deployment, c),
    opensUnreadyFirst: false,
    isNew: () => true,
    mustMove: () => false,
  }).slots;
}

/** A global app also wants a replica on each host that it has skipped. */
function skippedReplicas({ deployment }: DeploymentFacts, others: readonly ReplicaState[]): ReplicaState[] {
  const { cluster, homes = {}, skipped = [] } = deployment;
  return Object.entries(homes).flatMap(([number, home]): ReplicaState | [] => {
    const replica = Number(number);
    const host = skipped.find(({ hostId }) => hostId === home);
    if (host === undefined || others.some((other) => other.replica === replica)) return [];
    const why = msg('apps.replica-skipped', { host: host.hostName, reason: optionalMessage(host) ?? host.rule });
    return { cluster, replica, is: 'waiting', for: 'room', ...toDetail(why) };
  });
}

/** Names what a replica waits for, and since when if that is known. */
function describeWait(wait: Wait, facts: DeploymentFacts): Described {
  const { deployment, unplaced, hostOf } = facts;
  const outageAt = (hostId: HostId) => [hostOf(hostId).awayAt, hostOf(hostId).engineDownAt].sort()[0];
  if (wait.for === 'volume') {
    const since = outageAt(wait.refusal.hostId) ?? unplaced?.at;
    return { for: 'volume', since, why: fromDetail(wait.refusal) };
  }
  if (wait.for === 'room') {
    if (unplaced !== undefined) return { for: 'room', since: unplaced.at, why: unplaced.why };
    if (deployment.rollout === undefined) return { for: 'room', why: msg('apps.replica-unplaced') };
    return { for: 'rollout', why: msg('apps.replica-awaits-rollout') };
  }
  const { hostId, hostStatus, image, createdAt, suspendedAt } = wait.container;
  const host = hostOf(hostId).name;
  const awayAt = outageAt(hostId);
  if (wait.for === 'image') return { for: 'image', since: createdAt, why: msg('apps.replica-pulls', { host, image }) };
  if (wait.for === 'copy') return { for: 'copy', since: suspendedAt, why: msg('apps.replica-suspended', { host }) };
  // Its host is lost, and no other has room for its replacement.
  if (isDown(hostStatus) && unplaced !== undefined && unplaced.at >= (awayAt ?? ''))
    return { for: 'room', since: awayAt, why: unplaced.why };
  return { for: 'host', since: awayAt, why: whyAway(wait.container, host) };
}

function whyAway(
  { hostStatus, hostEngine }: Pick<PlacedContainer, 'hostStatus' | 'hostEngine'>,
  host: string,
): Message {
  if (hasLeft(hostStatus)) return msg('apps.host-left', { host });
  return msg(hostEngine === undefined ? 'apps.replica-host-silent' : 'apps.host-engine-unreachable', { host });
}
