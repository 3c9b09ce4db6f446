import { describe, expect, it } from 'vitest';
import { PieceSet, pieceBytesOf } from '../../../../agent/images/blobs/core/pieces.ts';
import type { PeerEffect, PeerEvent } from '../../../../agent/images/blobs/core/swarm/events.ts';
import { peerLimits, SWARM_TICK_MS } from '../../../../agent/images/blobs/core/swarm/limits.ts';
import { createPeer, stepPeer } from '../../../../agent/images/blobs/core/swarm/peer.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';

const digest = `sha256:${'a'.repeat(64)}` as Digest;
const hostId = (number: number) => `host-${number}` as HostId;
const [maker, other] = [hostId(1), hostId(2)];
const PIECE_MS = 300;

/** Creates a host that wants a blob and has neighbours with no pieces. */
function newcomer({ pieces = 100, neighbours = 7 } = {}) {
  const state = createPeer({ self: hostId(0) });
  const step = (event: PeerEvent): PeerEffect[] => stepPeer(state, event, { nowMs: 0, rng: () => 0.5 });
  const blob = { digest, sizeBytes: pieces * pieceBytesOf(0), have: new PieceSet(pieces).bits };
  step({ type: 'opened', ...blob, sha256: [], isComplete: false });
  for (let number = 1; number <= neighbours; number++)
    step({
      type: 'message',
      from: hostId(number),
      message: { type: 'swarm-hello', ...blob, getting: [], isReply: false },
    });
  const pass = (ms: number) => Array.from({ length: ms / SWARM_TICK_MS }, () => step({ type: 'tick' })).flat();
  const get = (piece: number, from: HostId, tookMs = PIECE_MS) => {
    const proof = { maker, sha256: new Uint8Array(32), signature: new Uint8Array(64) };
    step({ type: 'message', from, message: { type: 'swarm-offer', digest, piece, proof } });
    pass(tookMs);
    return step({ type: 'fetched', digest, piece, from, end: 'ok' });
  };
  return { get };
}

const offeredIn = (effects: readonly PeerEffect[]): number[] => [
  ...new Set(effects.flatMap((effect) => (effect.type === 'offer' ? effect.piece : []))),
];

describe('a received piece', () => {
  it.each([
    { name: 'from its signer', from: maker },
    { name: 'from another neighbour', from: other },
    { name: 'in a large swarm', from: other, neighbours: peerLimits.neighboursWanted },
    { name: 'of a small blob', from: other, pieces: 16 },
    { name: 'within a tick', from: other, tookMs: 0 },
  ])('$name is offered immediately', ({ from, tookMs, name: _, ...swarm }) => {
    expect(offeredIn(newcomer(swarm).get(5, from, tookMs))).toEqual([5]);
  });
});
