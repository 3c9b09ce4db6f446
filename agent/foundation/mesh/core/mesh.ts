import type { HostId } from '../../../../protocol/ids.ts';
import { assertNever, type Context } from '../../lib/core/context.ts';
import { type Applied, applyHostRecord, applyRecords, catalogEffects } from './apply.ts';
import type { MeshEffect, MeshEvent } from './events.ts';
import { type GossipEffect, type GossipEvent, gossipStep } from './gossip/gossip.ts';
import { mergeList } from './membership/liveness.ts';
import { membershipStep, receiveUpdate } from './membership/membership.ts';
import type { MembershipEffect, MembershipEvent } from './membership/state.ts';
import type { Delta } from './messages.ts';
import { expire } from './records/expire.ts';
import type { CatalogRecord } from './records/record.ts';
import { type MeshState, runningMembers } from './state.ts';
import { inBatches } from './sync/batches.ts';
import { recordBytes } from './sync/compare-catalog.ts';
import { type SyncEvent, syncStep } from './sync/sync.ts';
import { isSyncMessage, type SyncEffect } from './sync/sync-messages.ts';
import { advance } from './tick-clock.ts';

/** The approximate maximum size of one catalog delta. Larger writes are split into several. */
const DELTA_BYTES = 256 * 1024;
/** The interval between checks for expired records. */
const EXPIRE_EVERY_MS = 5_000;

/**
 * Runs one step of membership, broadcast and anti-entropy, which together replicate every change to all members. The
 * caller must apply the returned effects in order.
 *
 * @param ctx provides wall clock time
 */
export function meshStep(state: MeshState, event: MeshEvent, ctx: Context): MeshEffect[] {
  switch (event.type) {
    case 'tick':
      return onTick(state, ctx);
    case 'message':
      return onMessage(state, event, ctx);
    case 'link':
      return event.state === 'up' ? [] : membership(state, { type: 'link-down', peer: event.peer }, ctx);
    case 'members':
      return onMembers(state, event, ctx);
    case 'publish-host':
      state.hosts.put(event.record, ctx.nowMs);
      return publish(state, { kind: 'host', record: event.record, patch: event.patch }, ctx);
    case 'publish-worker': {
      const { isCurrent, effects } = applyHostRecord(state, event.record, ctx);
      const delta = { kind: 'host', record: event.record, patch: event.patch } as const;
      return isCurrent && effects.length > 0 ? [...publish(state, delta, ctx), ...effects] : effects;
    }
    case 'publish-catalog':
      return onPublishCatalog(state, event.records, ctx);
    case 'leave':
      return membership(state, event, ctx);
    default:
      return assertNever(event);
  }
}

function onTick(state: MeshState, ctx: Context): MeshEffect[] {
  const isLate = advance(state.time, ctx.nowMs);
  const effects = membership(state, { type: 'tick', isLate, lagMs: state.time.lagMs }, ctx);
  effects.push(...gossip(state, { type: 'tick' }, ctx));
  const neighbours = state.membership.neighbours.peers;
  effects.push(...sync(state, { type: 'tick', neighbours, alive: runningMembers(state) }, ctx));
  if (state.time.ms >= state.nextExpireAtMs) {
    state.nextExpireAtMs = state.time.ms + EXPIRE_EVERY_MS;
    const { changed, removed } = expire(state.catalog, ctx.nowMs);
    effects.push(...catalogEffects(changed, removed));
  }
  return effects;
}

/** Drops every message from a non-member. */
function onMessage(
  state: MeshState,
  { from, message }: Extract<MeshEvent, { type: 'message' }>,
  ctx: Context,
): MeshEffect[] {
  if (!state.membership.members.has(from)) return [];
  return [
    ...membership(state, { type: 'message', from, message }, ctx),
    ...(isSyncMessage(message)
      ? sync(state, { type: 'message', from, message }, ctx)
      : gossip(state, { type: 'message', from, message }, ctx)),
  ];
}

/** Updates the member list and removes the host records of non-members. */
function onMembers(state: MeshState, event: Extract<MeshEvent, { type: 'members' }>, ctx: Context): MeshEffect[] {
  const effects = membership(state, event, ctx);
  state.catalog.vector.setMembers(state.self, [...state.membership.members.keys()]);
  state.running = undefined;
  state.workers = new Set(event.workers);
  for (const { signed } of [...state.hosts.all()])
    if (!isKnownHost(state, signed.hostId)) state.hosts.remove(signed.hostId);
  return effects;
}

const isKnownHost = (state: MeshState, hostId: HostId): boolean =>
  hostId === state.self || state.membership.members.has(hostId) || state.workers.has(hostId);

function onPublishCatalog(state: MeshState, records: readonly CatalogRecord[], ctx: Context): MeshEffect[] {
  const { effects } = applyRecords(state, records, ctx);
  const held = records.filter(({ key, hlc }) => state.catalog.records.get(key)?.hlc === hlc);
  const size = { messageBytes: DELTA_BYTES, totalBytes: Number.POSITIVE_INFINITY };
  const batches = inBatches(held, recordBytes, size);
  return [...effects, ...batches.flatMap((batch) => publish(state, { kind: 'catalog', records: batch }, ctx))];
}

const publish = (state: MeshState, delta: Delta, ctx: Context): MeshEffect[] =>
  gossip(state, { type: 'publish', delta }, ctx);

/** Returns a context with tick time, which never jumps, for the protocols that only measure durations. */
const inTickTime = (state: MeshState, ctx: Context): Context => ({ nowMs: state.time.ms, rng: ctx.rng });

function membership(state: MeshState, event: MembershipEvent, ctx: Context): MeshEffect[] {
  return applyMembership(state, membershipStep(state.membership, event, inTickTime(state, ctx)), ctx);
}

function applyMembership(state: MeshState, effects: readonly MembershipEffect[], ctx: Context): MeshEffect[] {
  return effects.flatMap((effect): MeshEffect[] => {
    switch (effect.type) {
      case 'broadcast':
        return publish(state, { kind: 'liveness', update: effect.update }, ctx);
      case 'neighbours':
        gossipStep(state.gossip, { type: 'neighbours', ...effect.neighbours }, inTickTime(state, ctx));
        return [{ type: 'keep', peers: effect.neighbours.peers }];
      case 'liveness-changed':
        state.running = undefined;
        return [effect];
      default:
        return [effect];
    }
  });
}

function gossip(state: MeshState, event: GossipEvent, ctx: Context): MeshEffect[] {
  return gossipStep(state.gossip, event, inTickTime(state, ctx)).flatMap((effect) =>
    effect.type === 'send' ? [effect] : deliver(state, effect, ctx),
  );
}

/** Applies a new delta and forwards it unless it is outdated. */
function deliver(state: MeshState, change: Extract<GossipEffect, { type: 'deliver' }>, ctx: Context): MeshEffect[] {
  const { isCurrent, effects } = applyDelta(state, change.delta, ctx);
  return isCurrent ? [...gossip(state, { ...change, type: 'forward' }, ctx), ...effects] : effects;
}

function applyDelta(state: MeshState, delta: Delta, ctx: Context): Applied {
  switch (delta.kind) {
    case 'liveness': {
      const { isCurrent, effects } = receiveUpdate(state.membership, delta.update, inTickTime(state, ctx));
      return { isCurrent, effects: applyMembership(state, effects, ctx) };
    }
    case 'host':
      return applyHostRecord(state, delta.record, ctx);
    case 'catalog':
      return applyRecords(state, delta.records, ctx);
    default:
      return assertNever(delta);
  }
}

function sync(state: MeshState, event: SyncEvent, ctx: Context): MeshEffect[] {
  return syncStep(state.sync, event, state.view, ctx).flatMap((effect) => applySync(state, effect, ctx));
}

/** Applies anti-entropy results without forwarding them, because other members run their own anti-entropy. */
function applySync(state: MeshState, effect: SyncEffect, ctx: Context): MeshEffect[] {
  switch (effect.type) {
    case 'send':
      return [effect];
    case 'apply-liveness':
      return applyMembership(
        state,
        mergeList(state.membership, effect.from, effect.updates, inTickTime(state, ctx)),
        ctx,
      );
    case 'apply-hosts':
      return effect.records.flatMap((record) => applyHostRecord(state, record, ctx).effects);
    case 'apply-vector':
      state.catalog.vector.noteEqual(ctx.nowMs, effect.vector);
      return [{ type: 'vector-changed' }];
    case 'apply-catalog':
      return applyRecords(state, effect.records, ctx).effects;
    default:
      return assertNever(effect);
  }
}
