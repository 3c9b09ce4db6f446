import { describe, expect, it } from 'vitest';
import { PieceSet } from '../../../../agent/images/blobs/core/pieces.ts';
import {
  type Candidate,
  chooseCandidate,
  choosePiece,
  isOverdue,
} from '../../../../agent/images/blobs/core/swarm/choose.ts';
import { TransferTimes } from '../../../../agent/images/blobs/core/swarm/transfer-times.ts';
import { makeRng } from '../../../sim/framework/rng.ts';

const setOf = (...pieces: number[]): PieceSet => {
  const set = new PieceSet(10);
  for (const piece of pieces) set.add(piece);
  return set;
};
const copies = (have: PieceSet, sent: number[], availability: number[]) => ({
  have,
  sent: Uint16Array.from(sent),
  availability: Uint16Array.from(availability),
});
const first = () => 0.999;

describe('piece selection', () => {
  it.each([
    { name: 'nothing that the peer has', have: [1, 2], peer: [1, 2], sent: [], availability: [], piece: undefined },
    { name: 'a piece that the peer lacks', have: [1, 2], peer: [1], sent: [], availability: [], piece: 2 },
    {
      name: 'an unsent piece before a rarer one that was sent',
      have: [0, 1],
      peer: [],
      sent: [1, 0],
      availability: [0, 5],
      piece: 1,
    },
    {
      name: 'the rarest of the sent pieces',
      have: [0, 1, 9],
      peer: [],
      sent: [9, 1, 1],
      availability: [1, 3, 2],
      piece: 9,
    },
  ])('selects $name', ({ have, peer, sent, availability, piece }) => {
    const all = {
      sent: [...sent, ...Array(10).fill(1)].slice(0, 10),
      availability: [...availability, ...Array(10).fill(0)].slice(0, 10),
    };
    expect(choosePiece(copies(setOf(...have), all.sent, all.availability), [setOf(...peer)], first)?.piece).toBe(piece);
  });

  it.each([
    { name: 'the first tied piece if the blob is complete', have: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], picks: [1] },
    { name: 'any tied piece if the blob is incomplete', have: [0, 1, 2, 3], picks: [1, 2, 3] },
  ])('selects $name', ({ have, picks }) => {
    const chance = makeRng(1);
    const all = copies(setOf(...have), Array(10).fill(0), Array(10).fill(0));
    const found = Array.from({ length: 100 }, () => choosePiece(all, [setOf(0)], chance)?.piece);
    expect(new Set(found)).toEqual(new Set(picks));
  });
});

describe('peer selection', () => {
  const candidate = (peer: string, sent: number, pieces: number, uploads: number): Candidate<string> => ({
    peer,
    choice: { piece: 0, sent, availability: 0 },
    pieces,
    uploads,
  });

  it.each([
    { name: 'no peer if there are no candidates', candidates: [], peer: undefined },
    {
      name: 'the peer that can take a first copy',
      candidates: [candidate('a', 1, 0, 0), candidate('b', 0, 9, 2)],
      peer: 'b',
    },
    {
      name: 'the peer with the fewest pieces',
      candidates: [candidate('a', 0, 3, 0), candidate('b', 0, 0, 1)],
      peer: 'b',
    },
    {
      name: 'a peer with no upload in progress',
      candidates: [candidate('a', 0, 2, 1), candidate('b', 0, 3, 0)],
      peer: 'b',
    },
    {
      name: 'the tied peer with the fewest uploads',
      candidates: [candidate('a', 0, 1, 1), candidate('b', 0, 3, 0)],
      peer: 'b',
    },
  ])('selects $name', ({ candidates, peer }) => {
    expect(chooseCandidate(candidates, first)?.peer).toBe(peer);
  });
});

describe('a transfer is overdue', () => {
  const timeout = { factor: 4, minMs: 3_000 };
  const medianOf = (lastMs: readonly number[]) => {
    const times = new TransferTimes();
    for (const tookMs of lastMs) times.add(tookMs);
    return times.medianMs;
  };

  it.each([
    { sinceMs: 2_999, lastMs: [10], is: false },
    { sinceMs: 3_000, lastMs: [10], is: true },
    { sinceMs: 3_999, lastMs: [900, 1_000, 90_000], is: false },
    { sinceMs: 4_000, lastMs: [900, 1_000, 90_000], is: true },
    { sinceMs: 11_999, lastMs: [], is: false },
    { sinceMs: 12_000, lastMs: [], is: true },
  ])('after $sinceMs ms if recent transfers took $lastMs: $is', ({ sinceMs, lastMs, is }) => {
    expect(isOverdue(sinceMs, medianOf(lastMs), timeout)).toBe(is);
  });

  it('after the initial timeout while there is no median', () => {
    expect(isOverdue(59_999, undefined, timeout, 60_000)).toBe(false);
    expect(isOverdue(60_000, undefined, timeout, 60_000)).toBe(true);
    expect(isOverdue(4_000, 1_000, timeout, 60_000)).toBe(true);
  });
});
