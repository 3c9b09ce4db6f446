import { describe, expect, it } from 'vitest';
import type { PeerEffect, PeerEvent } from '../../../agent/images/core/swarm/events.ts';
import { firstPieceMs, peerLimits, SWARM_TICK_MS } from '../../../agent/images/core/swarm/limits.ts';
import { createPeer, stepPeer, wouldAccept } from '../../../agent/images/core/swarm/peer.ts';
import type { Digest } from '../../../protocol/digest.ts';
import type { HostId } from '../../../protocol/ids.ts';

const digest = `sha256:${'a'.repeat(64)}` as Digest;
const sizeBytes = 1024 ** 2;
const empty = new Uint8Array(1);
const hostId = (number: number) => `host-${number}` as HostId;
const context = { nowMs: 0, rng: () => 0.5 };

/** A host that wants a blob of four pieces, and that met eight others which have nothing yet. */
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
  it('stays with its neighbours while the first pieces are on their way to anybody, and then looks for others', () => {
    const { step, pass } = newcomer();
    pass(firstPieceMs(sizeBytes) - 1_000);
    expect(step({ type: 'peers', digest, peers: [hostId(9)] })).toEqual([]);
    pass(1_000);
    expect(step({ type: 'peers', digest, peers: [hostId(9)] })).toMatchObject([{ type: 'send', to: hostId(9) }]);
  });
});

describe('an offer', () => {
  it('is welcome from a neighbour, once', () => {
    const { state, step } = newcomer();
    expect(wouldAccept(state, hostId(1), offer(2))).toBe(true);
    step({ type: 'message', from: hostId(1), message: offer(2) });
    expect(wouldAccept(state, hostId(2), offer(2))).toBe(false);
  });

  it('is not welcome from a stranger, of a piece that there is not, or of a blob that nobody wants', () => {
    const { state } = newcomer();
    expect(wouldAccept(state, hostId(9), offer(2))).toBe(false);
    expect(wouldAccept(state, hostId(1), offer(4))).toBe(false);
    expect(wouldAccept(createPeer({ self: hostId(0) }), hostId(1), offer(2))).toBe(false);
  });
});

describe('a piece that two neighbours send at once at the end', () => {
  it('frees the slots of both when one of them has brought it', () => {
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

  it('hears the news of the first blob along with the answer, and nobody else does', () => {
    const host = newcomer();
    host.step({ type: 'message', from: hostId(1), message: offer(2) });
    const news = askForOther(host).filter((effect) => effect.type === 'send' && effect.message.digest === digest);
    expect(news).toMatchObject([{ to: from, message: { type: 'swarm-have', getting: [2] } }]);
  });

  it('and had no room is offered it again when it has got a piece of any blob', () => {
    const message = { type: 'swarm-have', digest, got: [1], getting: [], dropped: [] } as const;
    expect(withoutRoom().step({ type: 'message', from, message })).toContainEqual(offered);
  });

  it('and had no room is offered it again after a while, also when it says nothing', () => {
    expect(withoutRoom().pass(peerLimits.fullMs)).toContainEqual(offered);
  });
});

describe('a host that fetches another blob from the upstream', () => {
  const blob = { digest: `sha256:${'c'.repeat(64)}` as Digest, sizeBytes: 2 * sizeBytes, have: empty };

  /** Whom of three neighbours it gives six pieces, while it gets pieces of the first blob that these hosts made. */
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
    { name: 'in turn', makers: [], takers: [1, 2, 3, 1, 2, 3] },
    { name: 'to those that do not feed a blob themselves', makers: [1], takers: [2, 3, 2, 3, 2, 3] },
    { name: 'to all when most do', makers: [1, 2], takers: [1, 2, 3, 1, 2, 3] },
  ])('deals first copies out $name', ({ makers, takers }) => {
    expect(takersBeside(makers.map(hostId))).toEqual(takers.map(hostId));
  });
});
