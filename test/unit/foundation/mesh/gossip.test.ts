import { describe, expect, it } from 'vitest';
import { deltaId } from '../../../../agent/foundation/mesh/core/gossip/delta-id.ts';
import {
  createGossip,
  type GossipEffect,
  type GossipEvent,
  type GossipState,
  gossipStep,
} from '../../../../agent/foundation/mesh/core/gossip/gossip.ts';
import { gossipLimits } from '../../../../agent/foundation/mesh/core/gossip/gossip-limits.ts';
import type { Delta, GossipMessage } from '../../../../agent/foundation/mesh/core/messages.ts';
import type { HostId } from '../../../../protocol/ids.ts';

const [a, b, c, d] = ['a', 'b', 'c', 'd'] as HostId[] as [HostId, HostId, HostId, HostId];

/** Creates a host record delta of the given size. */
const change = (sequence: number, sizeBytes = 10): Delta => ({
  kind: 'host',
  record: {
    hostId: 'origin' as HostId,
    incarnation: 1,
    sequence,
    payload: new Uint8Array(sizeBytes),
    signature: new Uint8Array(64),
  },
});

const packet = (delta: Delta, hops = 1): GossipMessage => ({ type: 'delta', id: deltaId(delta), hops, delta });

/** Creates a member with neighbours, of which those in `tree` are eager. */
function bench(peers: readonly HostId[], tree: readonly HostId[] = peers, fixed: readonly HostId[] = []) {
  const state = createGossip();
  const at = { nowMs: 0 };
  const step = (event: GossipEvent): GossipEffect[] => gossipStep(state, event, { ...at, rng: () => 0 });
  const hear = (from: HostId, message: GossipMessage): GossipEffect[] => step({ type: 'message', from, message });
  step({ type: 'neighbours', peers, tree, fixed });
  return {
    state,
    step,
    hear,
    /** Delivers a delta and forwards it as current. */
    pass(from: HostId, delta: Delta): GossipEffect[] {
      const delivered = hear(from, packet(delta)).find((effect) => effect.type === 'deliver');
      return delivered === undefined ? [] : step({ ...delivered, type: 'forward' });
    },
    tick(passedMs: number): GossipEffect[] {
      at.nowMs += passedMs;
      return step({ type: 'tick' });
    },
  };
}

const sends = (effects: readonly GossipEffect[]): string[] =>
  effects.flatMap((effect) => (effect.type === 'send' ? [`${effect.message.type} to ${effect.to}`] : []));

const links = ({ eager, lazy }: GossipState) => ({ eager: [...eager].sort(), lazy: [...lazy].sort() });

describe('the broadcast tree', () => {
  it('pushes a delta to all eager peers except the sender, and announces it to lazy peers', () => {
    const { pass, tick } = bench([a, b, c, d], [a, b, c]);
    expect(sends(pass(a, change(1)))).toEqual(['delta to b', 'delta to c']);
    expect(sends(tick(100))).toEqual(['ihave to d']);
    expect(sends(tick(100))).toEqual([]);
  });

  it('prunes only the link that delivered a duplicate', () => {
    const { state, pass, hear } = bench([a, b, c]);
    pass(a, change(1));
    expect(sends(hear(b, packet(change(1))))).toEqual(['prune to b']);
    expect(sends(hear(a, packet(change(1))))).toEqual([]);
    expect(links(state)).toEqual({ eager: [a, c], lazy: [b] });
  });

  it('does not send a prune for every duplicate that was already in flight', () => {
    const { pass, hear, tick } = bench([a, b, c]);
    for (const sequence of [1, 2, 3]) pass(a, change(sequence));
    expect(sends([1, 2, 3].flatMap((sequence) => hear(b, packet(change(sequence)))))).toEqual(['prune to b']);
    tick(gossipLimits.pruneAgainMs);
    pass(a, change(4));
    expect(sends(hear(b, packet(change(4))))).toEqual(['prune to b']);
  });

  it('removes a link when the peer sends prune', () => {
    const { state, hear } = bench([a, b]);
    hear(b, { type: 'prune' });
    expect(links(state)).toEqual({ eager: [a], lazy: [b] });
  });

  it('prunes one link at a time, because concurrent broadcasts reveal the same cycle on each of its links', () => {
    const { state, pass, hear, tick } = bench([a, b, c]);
    pass(a, change(1));
    expect(sends(hear(b, packet(change(1))))).toEqual(['prune to b']);
    expect(sends(hear(c, packet(change(1))))).toEqual([]);
    expect(links(state)).toEqual({ eager: [a, c], lazy: [b] });
    tick(gossipLimits.pruneAgainMs);
    expect(sends(hear(c, packet(change(1))))).toEqual(['prune to c']);
  });

  it('responds with graft when a peer prunes the last eager link', () => {
    const { state, pass, hear } = bench([a, b], [a]);
    pass(b, change(1));
    hear(b, { type: 'prune' });
    expect(sends(hear(a, packet(change(1))))).toEqual([]);
    expect(sends(hear(a, { type: 'prune' }))).toEqual(['graft to a']);
    expect(links(state)).toEqual({ eager: [a], lazy: [b] });
  });

  it('never prunes a fixed link, whichever side asks', () => {
    const { state, pass, hear } = bench([a, b, c], [a, b], [c]);
    pass(a, change(1));
    expect(sends(hear(c, packet(change(1))))).toEqual([]);
    expect(sends(hear(c, { type: 'prune' }))).toEqual(['graft to c']);
    expect(links(state)).toEqual({ eager: [a, b, c], lazy: [] });
  });

  it('reconnects after an eager peer is gone', () => {
    const { state, step, hear } = bench([a, b, c, d], [b, c]);
    hear(b, { type: 'prune' });
    step({ type: 'neighbours', peers: [a, b, d], tree: [a, b], fixed: [] });
    expect(links(state)).toEqual({ eager: [a, b], lazy: [d] });
  });

  it('keeps its eager and lazy sets when a neighbour is added', () => {
    const { state, step, hear } = bench([a, b], [a, b]);
    hear(b, { type: 'prune' });
    step({ type: 'neighbours', peers: [a, b, c, d], tree: [a, c], fixed: [] });
    expect(links(state)).toEqual({ eager: [a, c], lazy: [b, d] });
  });
});

describe('repair', () => {
  it('requests a missing delta from each announcer in turn, then stops', () => {
    const { state, hear, tick } = bench([a, b, c], [c]);
    const ids = [deltaId(change(1))];
    hear(a, { type: 'ihave', ids });
    hear(b, { type: 'ihave', ids });
    expect(sends(tick(gossipLimits.missingMs - 1))).toEqual([]);
    expect(sends(tick(1))).toEqual(['graft to a']);
    expect(links(state).eager).toEqual([a, c]);
    expect(sends(tick(gossipLimits.graftAgainMs))).toEqual(['graft to b']);
    expect(sends(tick(gossipLimits.graftAgainMs))).toEqual([]);
    expect(state.missing.size).toBe(0);
  });

  it('does not request a delta that has arrived in the meantime', () => {
    const { hear, pass, tick } = bench([a, b]);
    hear(b, { type: 'ihave', ids: [deltaId(change(1))] });
    pass(a, change(1));
    expect(sends(tick(gossipLimits.missingMs)).filter((text) => text.startsWith('graft'))).toEqual([]);
  });

  it('serves a cached delta on graft and makes the peer eager', () => {
    const { state, pass, hear, tick } = bench([a, b], [a]);
    pass(a, change(1));
    const ids = [deltaId(change(1)), 'h/unknown/1/1'];
    expect(sends(hear(b, { type: 'graft', ids }))).toEqual(['delta to b']);
    expect(links(state).eager).toEqual([a, b]);
    tick(gossipLimits.keptMs);
    expect(sends(hear(b, { type: 'graft', ids }))).toEqual([]);
  });
});

describe('a grafted peer', () => {
  it('receives the deltas that were queued for announcement to it', () => {
    const { pass, hear, tick } = bench([a, b], [a]);
    pass(a, change(1));
    expect(sends(hear(b, { type: 'graft', ids: [] }))).toEqual(['delta to b']);
    expect(sends(tick(100))).toEqual([]);
  });
});

describe('a received delta', () => {
  it('is delivered once', () => {
    const { hear } = bench([a, b]);
    const delivered = [a, b, a]
      .flatMap((from) => hear(from, packet(change(1))))
      .filter(({ type }) => type === 'deliver');
    expect(delivered).toHaveLength(1);
  });

  it('is dropped if its id does not match its content', () => {
    const { hear } = bench([a]);
    expect(hear(a, { ...packet(change(2)), id: deltaId(change(1)) } as GossipMessage)).toEqual([]);
  });

  it('is forwarded only if it is current', () => {
    const { hear, tick } = bench([a, b, c], [a, b]);
    expect(sends(hear(a, packet(change(1))))).toEqual([]);
    expect(sends(tick(100))).toEqual([]);
  });

  it('uses limited memory, whatever its content', () => {
    const { state, pass, hear, tick } = bench([a, b]);
    for (let sequence = 0; sequence < 100; sequence++) pass(a, change(sequence, 256 * 1024));
    expect(state.seen.keptBytes).toBeLessThanOrEqual(gossipLimits.keptBytes);
    for (let round = 0; round < 40; round++) {
      hear(b, { type: 'ihave', ids: Array.from({ length: 1_000 }, (_, i) => `h/x/${round}/${i}`) });
    }
    expect(state.missing.size).toBeLessThanOrEqual(gossipLimits.missing);
    for (let sequence = 0; sequence < gossipLimits.seen + 100; sequence++) hear(a, packet(change(1_000 + sequence)));
    expect(state.seen.ids.size).toBeLessThanOrEqual(gossipLimits.seen);
    tick(gossipLimits.seenMs);
    expect([state.seen.ids.size, state.seen.kept.size, state.seen.keptBytes]).toEqual([0, 0, 0]);
  });

  it('is counted once however often its author publishes it', () => {
    const { state, step, tick } = bench([a, b]);
    for (let i = 0; i < 3; i++) step({ type: 'publish', delta: change(1, 100) });
    expect([state.seen.kept.size, state.seen.keptBytes]).toEqual([1, 356]);
    tick(gossipLimits.keptMs);
    expect([state.seen.kept.size, state.seen.keptBytes]).toEqual([0, 0]);
  });

  it('does not change the tree if the sender is not a neighbour', () => {
    const { state, hear } = bench([a], [a]);
    hear(d, { type: 'graft', ids: [] });
    hear(d, { type: 'prune' });
    expect(links(state)).toEqual({ eager: [a], lazy: [] });
  });
});

describe('delta ids', () => {
  const update = { hostId: a, incarnation: 3, by: b } as const;
  const record = { key: 'apps/g/x', hlc: '01-00-a', author: a, deleted: false, value: '{}', ancestors: [] } as const;
  it.each([
    {
      name: 'a death, regardless of who reports it',
      delta: { kind: 'liveness', update: { ...update, status: 'dead' } },
      id: 'l/a/3/dead',
    },
    {
      name: 'a suspicion, with its accuser',
      delta: { kind: 'liveness', update: { ...update, status: 'suspect' } },
      id: 'l/a/3/suspect/b',
    },
    { name: 'a host record, by its version', delta: change(7), id: 'h/origin/1/7' },
    {
      name: 'catalog records, by the first timestamp and their count',
      delta: { kind: 'catalog', records: [record] },
      id: 'c/01-00-a-1',
    },
  ])('$name: $id', ({ delta, id }) => {
    expect(deltaId(delta as unknown as Delta)).toBe(id);
  });
});
