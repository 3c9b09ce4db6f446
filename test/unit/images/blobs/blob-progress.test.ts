import { describe, expect, it } from 'vitest';
import { BlobProgress } from '../../../../agent/images/blobs/blob-store/blob-progress.ts';
import { PieceSet, pieceBytesOf } from '../../../../agent/images/blobs/core/pieces.ts';

const PIECE = pieceBytesOf(0);
const PIECES = 5;

describe('a reader of a partial blob', () => {
  it.each([
    { name: 'consecutive pieces at once', have: [0, 1, 2], from: 0, most: 2, until: 2 },
    { name: 'nothing after a gap', have: [0, 1, 3], from: 0.5, most: 4, until: 2 },
    { name: 'all but the last piece', have: [0, 1, 2, 3, 4], from: 0, most: 5, until: 4 },
    { name: 'no more than its chunk size', have: [0, 1], from: 0.25, most: 0.5, until: 0.75 },
  ])('receives $name', async ({ have, from, most, until }) => {
    const progress = new BlobProgress(PIECES * PIECE, new PieceSet(PIECES), false);
    for (const piece of have) progress.add(piece);
    const range = { start: from * PIECE, end: PIECES * PIECE };
    const { value } = await progress.walk(range, most * PIECE, new AbortController().signal).next();
    expect(value).toEqual({ start: from * PIECE, end: until * PIECE });
  });
});
