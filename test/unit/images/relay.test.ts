import { describe, expect, it } from 'vitest';
import { PieceSet, pieceBytesOf } from '../../../agent/images/core/pieces.ts';
import { bounds, EXCHANGE_TICK_MS } from '../../../agent/images/core/swarm/bounds.ts';
import type { ExchangeEffect, ExchangeEvent } from '../../../agent/images/core/swarm/events.ts';
import { createExchange, stepExchange } from '../../../agent/images/core/swarm/exchange.ts';
import type { Digest } from '../../../protocol/digest.ts';
import type { HostId } from '../../../protocol/ids.ts';

const digest = `sha256:${'a'.repeat(64)}` as Digest;
const hostId = (number: number) => `host-${number}` as HostId;
const [maker, relay] = [hostId(1), hostId(2)];
const PIECE_MS = 300;
const HELD_MS = bounds.relay.pieceTimes * PIECE_MS;

/** A host that wants a blob, with neighbours that have nothing yet. */
function newcomer({ pieces = 100, neighbours = 7 } = {}) {
  const state = createExchange({ self: hostId(0) });
  const step = (event: ExchangeEvent): ExchangeEffect[] => stepExchange(state, event, { nowMs: 0, rng: () => 0.5 });
  const blob = { digest, sizeBytes: pieces * pieceBytesOf(0), have: new PieceSet(pieces).bits };
  step({ type: 'opened', ...blob, sha256: [], isComplete: false });
  for (let number = 1; number <= neighbours; number++)
    step({
      type: 'message',
      from: hostId(number),
      message: { type: 'swarm-hello', ...blob, getting: [], isReply: false },
    });
  const pass = (ms: number) => Array.from({ length: ms / EXCHANGE_TICK_MS }, () => step({ type: 'tick' })).flat();
  const get = (piece: number, from: HostId, tookMs = PIECE_MS) => {
    const proof = { maker, sha256: new Uint8Array(32), signature: new Uint8Array(64) };
    step({ type: 'message', from, message: { type: 'swarm-offer', digest, piece, proof } });
    pass(tookMs);
    return step({ type: 'fetched', digest, piece, from, end: 'ok' });
  };
  return { pass, get };
}

const offeredIn = (effects: readonly ExchangeEffect[]): number[] => [
  ...new Set(effects.flatMap((effect) => (effect.type === 'offer' ? effect.piece : []))),
];

describe('a piece that has come', () => {
  it('from a relay is offered when the relay has had its time, for it may be slow or dead', () => {
    const { get, pass } = newcomer();
    expect(offeredIn(get(5, relay))).toEqual([]);
    expect(offeredIn(pass(HELD_MS - EXCHANGE_TICK_MS))).toEqual([]);
    expect(offeredIn(pass(EXCHANGE_TICK_MS))).toEqual([5]);
  });

  it('from a relay is offered as soon as the end is near', () => {
    const { get, pass } = newcomer({ pieces: bounds.relay.endPieces + 2 });
    expect(offeredIn([...get(5, relay), ...get(6, relay)])).toEqual([]);
    expect(offeredIn(pass(EXCHANGE_TICK_MS))).toContain(5);
  });

  it.each([
    { name: 'from its maker', from: maker },
    { name: 'in a crowd, where the relay has other neighbours', from: relay, neighbours: bounds.neighboursWanted },
    { name: 'of a small blob', from: relay, pieces: bounds.relay.endPieces },
    { name: 'within a tick', from: relay, tookMs: 0 },
  ])('$name is offered at once', ({ from, tookMs, name: _, ...swarm }) => {
    expect(offeredIn(newcomer(swarm).get(5, from, tookMs))).toEqual([5]);
  });
});
