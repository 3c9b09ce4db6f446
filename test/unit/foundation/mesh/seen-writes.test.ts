import { expect, it } from 'vitest';
import type { CatalogState } from '../../../../agent/foundation/mesh/core/records/catalog.ts';
import { merge } from '../../../../agent/foundation/mesh/core/records/merge.ts';
import { allLeafHashes, differingKeys, hasSeenWrite } from '../../../../agent/foundation/mesh/core/sync/seen-writes.ts';
import { anna, bert, catalogOf, heldRecords, NOW_MS, record, write } from './records/records.ts';

const edit = { key: 'stacks/shop', value: '{"a":1}' };
const hasSeenAll = (own: CatalogState, peer: CatalogState) =>
  differingKeys(peer, allLeafHashes(own))?.every((each) => hasSeenWrite(own, each, NOW_MS + 10));

it('has seen the writes of a peer that is only behind, but not of one that is ahead', () => {
  const [ahead, behind] = [catalogOf(record()), catalogOf(record())];
  write(ahead, anna, NOW_MS + 1, edit);
  expect([hasSeenAll(ahead, behind), hasSeenAll(behind, ahead)]).toEqual([true, false]);
});

it('has not seen an earlier write of the other side of a partition until the history has it', () => {
  const [own, peer] = [catalogOf(record()), catalogOf(record())];
  write(peer, bert, NOW_MS + 1, edit);
  const later = write(own, anna, NOW_MS + 2, edit);
  expect(hasSeenAll(own, peer)).toBe(false);
  merge(peer, later, NOW_MS);
  expect(hasSeenAll(own, peer)).toBe(false);
  merge(own, heldRecords(peer), NOW_MS);
  expect(hasSeenAll(own, peer)).toBe(true);
});
