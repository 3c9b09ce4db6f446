import type { HostId } from '../../../../../protocol/ids.ts';
import type { Context } from '../../../lib/core/context.ts';
import { pickSome } from '../../../lib/core/order.ts';
import type { GossipMessage, LivenessUpdate } from '../messages.ts';
import { startRollCall } from './isolation.ts';
import { accuse, describe } from './liveness.ts';
import {
  ackTimeoutMs,
  improveHealth,
  type Member,
  type MembershipEffect,
  type MembershipState,
  type Probe,
  worsenHealth,
} from './state.ts';
import { timing } from './timing.ts';

const send = (to: HostId, message: GossipMessage): MembershipEffect => ({ type: 'send', to, message });

const isProbed = (state: MembershipState, target: HostId): boolean =>
  [...state.probes.values()].some((probe) => probe.target === target);

/** Pings a member. `checkProbes` detects a missing ack. */
function startProbe(state: MembershipState, target: HostId, ctx: Context): MembershipEffect[] {
  if (state.probes.size >= timing.probesAtOnceMax || isProbed(state, target)) return [];
  state.seq += 1;
  const dueAtMs = ctx.nowMs + ackTimeoutMs(state);
  state.probes.set(state.seq, { target, startedAtMs: ctx.nowMs, isIndirect: false, dueAtMs });
  const member = state.members.get(target);
  if (member !== undefined) member.contactAtMs = ctx.nowMs;
  return [send(target, { type: 'ping', seq: state.seq, incarnation: state.incarnation })];
}

/** Probes a neighbour that may have failed. This is randomized, so that only a few of its neighbours probe it. */
export function probeOnHint(state: MembershipState, target: HostId, ctx: Context): MembershipEffect[] {
  const { peers } = state.neighbours;
  if (!peers.includes(target) || ctx.rng() * peers.length >= timing.hintProbes) return [];
  return startProbe(state, target, ctx);
}

/**
 * Runs the periodic probe of the neighbour that has been silent longest. The chance of a probe grows with the silence
 * and reaches 1 after a full round, so members that exchange other messages rarely probe each other. A member whose ack
 * timeout is raised always probes, because only new acks bring the timeout down.
 */
export function probeNext(state: MembershipState, ctx: Context): MembershipEffect[] {
  if (ctx.nowMs < state.nextProbeAtMs) return [];
  const isFirst = state.nextProbeAtMs === Number.NEGATIVE_INFINITY;
  const spread = isFirst ? ctx.rng() : 0.9 + 0.2 * ctx.rng();
  state.nextProbeAtMs = ctx.nowMs + timing.probeIntervalMs * spread;
  const target = isFirst ? undefined : longestSilent(state);
  if (target === undefined) return [];
  const roundMs = state.neighbours.peers.length * timing.probeIntervalMs;
  const isDue = ackTimeoutMs(state) > timing.probeTimeoutMs || ctx.nowMs - target.contactAtMs > ctx.rng() * roundMs;
  return isDue ? startProbe(state, target.hostId, ctx) : [];
}

/** Returns the neighbour that has gone longest without a message or a probe. */
function longestSilent(state: MembershipState): Member | undefined {
  const [first, ...others] = state.neighbours.peers
    .filter((peer) => !isProbed(state, peer))
    .flatMap((peer) => state.members.get(peer) ?? []);
  return first && others.reduce((silent, next) => (next.contactAtMs < silent.contactAtMs ? next : silent), first);
}

/**
 * Handles timeouts. A failed direct probe becomes an indirect probe, and a failed indirect probe starts a suspicion.
 */
export function checkProbes(state: MembershipState, ctx: Context): MembershipEffect[] {
  const effects: MembershipEffect[] = [];
  for (const [seq, probe] of [...state.probes]) {
    if (ctx.nowMs < probe.dueAtMs) continue;
    if (probe.isIndirect) {
      state.probes.delete(seq);
      rememberOverdue(state, seq, probe);
      effects.push(...failProbe(state, probe, ctx));
    } else {
      probe.isIndirect = true;
      probe.dueAtMs = ctx.nowMs + ackTimeoutMs(state);
      effects.push(...probeIndirectly(state, seq, probe.target, ctx), ...startRollCall(state, ctx));
    }
  }
  for (const [seq, relay] of state.relays) if (ctx.nowMs >= relay.expiresAtMs) state.relays.delete(seq);
  return effects;
}

/** Pings the target again and sends `ping-req` to a few other neighbours. */
function probeIndirectly(state: MembershipState, seq: number, target: HostId, ctx: Context): MembershipEffect[] {
  const others = state.neighbours.peers.filter((peer) => peer !== target && !state.suspects.has(peer));
  const helpers = pickSome(others, timing.indirectProbes, ctx.rng);
  return [
    send(target, { type: 'ping', seq, incarnation: state.incarnation }),
    ...helpers.map((helper) => send(helper, { type: 'ping-req', seq, target })),
  ];
}

/** Suspects the target. If no member at all was heard during the probe, the problem may be local, so health worsens. */
function failProbe(state: MembershipState, probe: Probe, ctx: Context): MembershipEffect[] {
  const member = state.members.get(probe.target);
  if (member === undefined || (member.status !== 'alive' && member.status !== 'suspect')) return [];
  if (state.lastHeardAtMs < probe.startedAtMs && state.neighbours.peers.length > 1) worsenHealth(state);
  const update = describe(state, member);
  return [...accuse(state, member, ctx), notify(member, { ...update, status: 'suspect' }, ctx)];
}

function rememberOverdue({ overdue }: MembershipState, seq: number, probe: Probe): void {
  overdue.set(seq, probe);
  const [oldest] = overdue.keys();
  if (overdue.size > timing.overdueMax && oldest !== undefined) overdue.delete(oldest);
}

/** Records the round-trip time of an ack, even if its probe has already timed out. */
function recordRtt(state: MembershipState, from: HostId, seq: number, nowMs: number): void {
  const probe = state.probes.get(seq) ?? state.overdue.get(seq);
  if (probe?.target !== from) return;
  state.overdue.delete(seq);
  const tookMs = nowMs - probe.startedAtMs;
  if (tookMs > timing.rtt.maxMs) return;
  state.rttsMs.push(tookMs);
  if (state.rttsMs.length > timing.rtt.samples) state.rttsMs.shift();
}

/** Handles an ack. If the probe was made for another member (`ping-req`), forwards the ack to that member. */
export function onAck(
  state: MembershipState,
  from: HostId,
  { seq, incarnation }: { readonly seq: number; readonly incarnation: number },
  ctx: Context,
): MembershipEffect[] {
  recordRtt(state, from, seq, ctx.nowMs);
  endProbe(state, from, seq);
  const relay = state.relays.get(seq);
  if (relay?.target !== from) return [];
  state.relays.delete(seq);
  return [send(relay.requester, { type: 'ping-req-ack', seq: relay.requestSeq, target: from, incarnation })];
}

/** Completes a probe whose target responded, directly or indirectly. */
export function endProbe(state: MembershipState, target: HostId, seq: number): void {
  if (state.probes.get(seq)?.target !== target) return;
  state.probes.delete(seq);
  improveHealth(state);
}

/** Probes `target` on behalf of a member that cannot reach it. */
export function onPingRequest(
  state: MembershipState,
  requester: HostId,
  requestSeq: number,
  target: HostId,
  ctx: Context,
): MembershipEffect[] {
  if (!state.members.has(target) || state.relays.size >= timing.relaysMax) return [];
  state.seq += 1;
  const expiresAtMs = ctx.nowMs + 2 * timing.probeTimeoutMs;
  state.relays.set(state.seq, { requester, requestSeq, target, expiresAtMs });
  return [send(target, { type: 'ping', seq: state.seq, incarnation: state.incarnation })];
}

/** Periodically pings a random dead member, so that the mesh recovers after a partition. */
export function probeDead(state: MembershipState, ctx: Context): MembershipEffect[] {
  if (ctx.nowMs < state.nextDeadProbeAtMs) return [];
  const isFirst = state.nextDeadProbeAtMs === Number.NEGATIVE_INFINITY;
  state.nextDeadProbeAtMs = ctx.nowMs + timing.deadProbeMs * (0.75 + 0.5 * ctx.rng());
  const target = isFirst ? undefined : pickSome([...state.dead].sort(), 1, ctx.rng)[0];
  const member = target === undefined ? undefined : state.members.get(target);
  if (member === undefined) return [];
  state.seq += 1;
  return [
    send(member.hostId, { type: 'ping', seq: state.seq, incarnation: state.incarnation }),
    notify(member, describe(state, member), ctx),
  ];
}

/** Sends a member its own status as seen here, so that it can refute it. */
function notify(member: Member, update: LivenessUpdate, ctx: Context): MembershipEffect {
  member.notifiedAtMs = ctx.nowMs;
  return send(member.hostId, { type: 'liveness-list', updates: [update], isReply: true });
}

/** Keeps notifying the members that this member accused, until they refute or the suspicion times out. */
export function notifySuspects(state: MembershipState, ctx: Context): MembershipEffect[] {
  return [...state.suspects].flatMap((hostId) => {
    const member = state.members.get(hostId);
    const isOwn = member?.suspicion?.accusers.has(state.self) === true;
    return isOwn ? notifyThrottled(state, member, ctx) : [];
  });
}

/** Notifies a member that is sending messages although it is marked suspect, dead or left. */
export function notifyIfNotAlive(state: MembershipState, member: Member, ctx: Context): MembershipEffect[] {
  return member.status === 'alive' ? [] : notifyThrottled(state, member, ctx);
}

function notifyThrottled(state: MembershipState, member: Member, ctx: Context): MembershipEffect[] {
  if (ctx.nowMs < member.notifiedAtMs + timing.notifyIntervalMs) return [];
  return [notify(member, { ...describe(state, member), status: member.status }, ctx)];
}
