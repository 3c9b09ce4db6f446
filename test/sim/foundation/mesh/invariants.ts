import { evictionRecords } from '../../../../agent/foundation/hosts/records.ts';
import { gossipLimits } from '../../../../agent/foundation/mesh/core/gossip/gossip-limits.ts';
import { timing } from '../../../../agent/foundation/mesh/core/membership/timing.ts';
import type { MeshState } from '../../../../agent/foundation/mesh/core/state.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { invariant, NeverDecreases } from '../../framework/invariants.ts';
import type { Member, MeshWorld } from './mesh-world.ts';

/** Combines incarnation and sequence into one safe integer, by counting incarnations from the year 2025. */
const versionNumber = (incarnation: number, sequence: number): number =>
  (incarnation - Date.UTC(2025, 0, 1)) * 1e4 + sequence;

/** Checks the invariants after every event, on the member that handled it. */
export function watchInvariants(mesh: MeshWorld): void {
  const incarnations = new NeverDecreases('own incarnation never falls while the agent runs');
  const records = new NeverDecreases("a host's record version never falls at any member");
  mesh.onEffect = ({ hostId, disk }, effect) => {
    if (effect.type !== 'deliver-host') return;
    const { hostId: owner, incarnation, sequence } = effect.record;
    const version = versionNumber(incarnation, sequence);
    records.see(`${owner} at ${hostId} in life ${disk.starts}`, version);
    const { disk: ownerDisk, sequence: newest } = mesh.member(owner);
    const isFromFuture = version > versionNumber(ownerDisk.incarnation, newest);
    invariant(
      !isFromFuture,
      'no member holds a record newer than its owner',
      () => `${hostId} of ${owner}: ${version}`,
    );
  };
  mesh.world.onEvent = (id) => {
    const member = mesh.member(id as HostId);
    incarnations.see(`${member.hostId} in life ${member.disk.starts}`, member.mesh.membership.incarnation);
    checkLimits(member);
  };
}

/** Each size-limited structure, with its current size and its limit. */
const bounded: readonly [what: string, size: (state: MeshState) => number, most: (state: MeshState) => number][] = [
  ['seen ids', ({ gossip }) => gossip.seen.ids.size, () => gossipLimits.seen],
  ['kept bytes', ({ gossip }) => gossip.seen.keptBytes, () => gossipLimits.keptBytes],
  ['missing changes', ({ gossip }) => gossip.missing.size, () => gossipLimits.missing],
  [
    'peers to announce to',
    ({ gossip }) => gossip.announcements.size,
    ({ gossip }) => gossip.eager.size + gossip.lazy.size,
  ],
  ['neighbours', ({ gossip }) => gossip.eager.size + gossip.lazy.size, () => timing.fullMeshMembers],
  ['relays', ({ membership }) => membership.relays.size, () => timing.relaysMax],
  ['probes', ({ membership }) => membership.probes.size, () => timing.probesAtOnceMax],
  ['health', ({ membership }) => membership.health, () => timing.healthMax],
];

function checkLimits({ hostId, mesh }: Member): void {
  for (const [what, size, most] of bounded) {
    invariant(size(mesh) <= most(mesh), 'everything is bounded', () => `${hostId}: ${size(mesh)} ${what}`);
  }
}

/** Checks that a member that knows of an eviction does not treat the evicted host as a member. */
export function checkEviction({ hostId, mesh: state }: Member, evicted: HostId): void {
  if (hostId === evicted || !state.catalog.records.has(evictionRecords.key(evicted))) return;
  const isMember = state.membership.members.has(evicted) || state.hosts.get(evicted) !== undefined;
  invariant(!isMember, 'an evicted host is never a member again', () => `${evicted} at ${hostId}`);
}

/** Checks that all views converge to the true state after the faults have ended. */
export function expectAgreement(mesh: MeshWorld, withinMs = 10_000): void {
  const tookMs = mesh.world.runUntil(() => mesh.disagreement() === undefined, withinMs, 250);
  invariant(tookMs !== undefined, `all views are equal within ${withinMs} ms`, () => mesh.disagreement() ?? '');
}

/** From now on, fails if any host (or the host `only`) is given this status. Use it while the hosts are reachable. */
export function forbid(mesh: MeshWorld, status: 'suspect' | 'dead', only?: HostId): void {
  const { onEffect } = mesh;
  mesh.onEffect = (member, effect) => {
    onEffect(member, effect);
    if (effect.type !== 'liveness-changed' || (only !== undefined && effect.hostId !== only)) return;
    const isMistake = effect.status === status;
    invariant(!isMistake, `a live host is not held ${status}`, () => `${member.hostId}: ${JSON.stringify(effect)}`);
  };
}
