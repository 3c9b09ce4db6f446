import { describe, expect, it } from 'vitest';
import type { PeerEffect, PeerEvent } from '../../../../agent/images/blobs/core/swarm/events.ts';
import { firstPieceMs, peerLimits, SWARM_TICK_MS } from '../../../../agent/images/blobs/core/swarm/limits.ts';
import { createPeer, stepPeer, wouldAccept } from '../../../../agent/images/blobs/core/swarm/peer.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';

const digest = `sha256:${'a'.repeat(64)}` as Digest;
const sizeBytes = 1024 ** 2;
const empty = new Uint8Array(1);
const hostId = (number: number) => `host-${number}` as HostId;
const context = { nowMs: 0, rng: () => 0.5 };

/** Creates a host that wants a four-piece blob and has eight neighbours with no pieces. */
function newcomer() {
  const state = createPeer({ self: hostId(0) });
  const step = (event: PeerEvent): PeerEffect[] => stepPeer(state, event, context);
  step({ type: 'opened', digest, sizeBytes, have: empty, sha256: [], isComplete: false });
  const others = Array.from({ length: 8 }, (_, index) => hostId(index + 1));
  step({ type: 'peers', digest, peers: others });
  const hello = { type: 'swarm-hello', digest, sizeBytes, have: empty, getting: [], isReply: true } as const;
  for (const from of others) step({ type: 'message', from, message: hello });
  const pass = (ms: number) =>
    Array.from({ length: Math.ceil(ms / SWARM_TICK_MS) }, () => step({ type: 'tick' })).flat();
  return { state, step, pass };
}

const offer = (piece: number) =>
  ({
    type: 'swarm-offer',
    digest,
    piece,
    proof: { maker: hostId(1), sha256: new Uint8Array(32), signature: new Uint8Array(64) },
  }) as const;

describe('a host without any piece', () => {
  it('keeps its neighbours while first pieces may be in flight, and then looks for others', () => {
    const { step, pass } = newcomer();
    pass(firstPieceMs(sizeBytes) - 1_000);
    expect(step({ type: 'peers', digest, peers: [hostId(9)] })).toEqual([]);
    pass(1_000);
    expect(step({ type: 'peers', digest, peers: [hostId(9)] })).toMatchObject([{ type: 'send', to: hostId(9) }]);
  });
});

describe('an offer', () => {
  it('is accepted from a neighbour, once', () => {
    const { state, step } = newcomer();
    expect(wouldAccept(state, hostId(1), offer(2))).toBe(true);
    step({ type: 'message', from: hostId(1), message: offer(2) });
    expect(wouldAccept(state, hostId(2), offer(2))).toBe(false);
  });

  it('is not accepted from a non-neighbour, for an invalid piece, or for an unwanted blob', () => {
    const { state } = newcomer();
    expect(wouldAccept(state, hostId(9), offer(2))).toBe(false);
    expect(wouldAccept(state, hostId(1), offer(4))).toBe(false);
    expect(wouldAccept(createPeer({ self: hostId(0) }), hostId(1), offer(2))).toBe(false);
  });
});

describe('an endgame piece that two neighbours send at once', () => {
  it('frees both slots when the first copy arrives', () => {
    const { step, pass } = newcomer();
    for (const piece of [0, 1, 2, 3]) step({ type: 'message', from: hostId(1), message: offer(piece) });
    pass(10_000);
    expect(step({ type: 'message', from: hostId(2), message: offer(0) })).toMatchObject([{ type: 'fetch' }]);
    const effects = step({ type: 'fetched', digest, piece: 0, from: hostId(2), end: 'ok' });
    const sentThisTick = { type: 'send', message: expect.objectContaining({ type: 'swarm-have', got: [0] }) };
    expect(effects).toContainEqual({ ...sentThisTick, to: hostId(1) });
    expect(effects).toContainEqual({ ...sentThisTick, to: hostId(2) });
  });
});

describe('a neighbour that wants another blob from this host', () => {
  const other = `sha256:${'b'.repeat(64)}` as Digest;
  const from = hostId(2);
  const offered = expect.objectContaining({ type: 'offer', to: from, digest: other });

  function askForOther({ step }: ReturnType<typeof newcomer>): PeerEffect[] {
    const blob = { digest: other, sizeBytes: 1, have: empty };
    step({ type: 'opened', ...blob, sha256: [], isComplete: true });
    return step({ type: 'message', from, message: { type: 'swarm-hello', ...blob, getting: [], isReply: false } });
  }

  function withoutRoom() {
    const host = newcomer();
    askForOther(host);
    const message = { type: 'swarm-decline', digest: other, piece: 0, isFull: true } as const;
    expect(host.step({ type: 'message', from, message })).toEqual([]);
    return host;
  }

  it('gets the announcements of the first blob piggybacked on the reply, and no other peer does', () => {
    const host = newcomer();
    host.step({ type: 'message', from: hostId(1), message: offer(2) });
    const announcements = askForOther(host).filter(
      (effect) => effect.type === 'send' && effect.message.digest === digest,
    );
    expect(announcements).toMatchObject([{ to: from, message: { type: 'swarm-have', getting: [2] } }]);
  });

  it('and was at capacity gets a new offer after it finishes a piece of any blob', () => {
    const message = { type: 'swarm-have', digest, got: [1], getting: [], dropped: [] } as const;
    expect(withoutRoom().step({ type: 'message', from, message })).toContainEqual(offered);
  });

  it('and was at capacity gets a new offer after a timeout, even if it stays silent', () => {
    expect(withoutRoom().pass(peerLimits.fullMs)).toContainEqual(offered);
  });
});

describe('a seeder of another blob', () => {
  const blob = { digest: `sha256:${'c'.repeat(64)}` as Digest, sizeBytes: 2 * sizeBytes, have: empty };

  /** Returns which of three neighbours get its six pieces while it downloads the first blob from the given signers. */
  function takersBeside(makers: readonly HostId[]): HostId[] {
    const { step } = newcomer();
    for (const [piece, maker] of makers.entries())
      step({ type: 'message', from: maker, message: { ...offer(piece), proof: { ...offer(piece).proof, maker } } });
    step({ type: 'opened', ...blob, sha256: [], isComplete: false });
    const neighbours = [1, 2, 3].map(hostId);
    for (const from of neighbours)
      step({ type: 'message', from, message: { type: 'swarm-hello', ...blob, getting: [], isReply: false } });
    return [0, 1, 2, 3, 4, 5].flatMap((piece) => {
      const effects = step({ type: 'origin-piece', digest: blob.digest, piece, sha256: '' });
      const message = { type: 'swarm-have', digest: blob.digest, got: [piece], getting: [], dropped: [] } as const;
      for (const from of neighbours) step({ type: 'message', from, message });
      return effects.flatMap((effect) => (effect.type === 'offer' ? [effect.to] : []));
    });
  }

  it.each([
    { name: 'round-robin', makers: [], takers: [1, 2, 3, 1, 2, 3] },
    { name: 'to peers that are not the seeder of another blob', makers: [1], takers: [2, 3, 2, 3, 2, 3] },
    { name: 'to all peers if most are seeders', makers: [1, 2], takers: [1, 2, 3, 1, 2, 3] },
  ])('sends first copies $name', ({ makers, takers }) => {
    expect(takersBeside(makers.map(hostId))).toEqual(takers.map(hostId));
  });
});
