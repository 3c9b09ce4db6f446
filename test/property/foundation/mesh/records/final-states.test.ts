import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type CatalogState, getRecord } from '../../../../../agent/foundation/mesh/core/records/catalog.ts';
import { draft } from '../../../../../agent/foundation/mesh/core/records/draft.ts';
import { expire } from '../../../../../agent/foundation/mesh/core/records/expire.ts';
import { merge } from '../../../../../agent/foundation/mesh/core/records/merge.ts';
import { limits } from '../../../../../protocol/limits.ts';
import {
  anna,
  bert,
  catalogOf,
  heldRecords,
  NOW_MS,
  record,
  write,
} from '../../../../unit/foundation/mesh/records/records.ts';

const LATER_MS = NOW_MS + 3_600_000;
const timeMs = fc.integer({ min: NOW_MS - 60_000, max: LATER_MS });
const times = fc.array(timeMs, { maxLength: 20 });
const authors = fc.constantFrom([anna, bert] as const, [bert, anna] as const);

/** Returns the two sides of a partition, which both have a record. */
function sidesWith(key: string, value: object): [CatalogState, CatalogState] {
  const shared = record({ key, value: JSON.stringify(value) });
  return [catalogOf(shared), catalogOf(shared)];
}

/** Merges the sides into each other, and returns the value that they agree on. */
function healed(key: string, left: CatalogState, right: CatalogState): unknown {
  const [fromLeft, fromRight] = [heldRecords(left), heldRecords(right)];
  merge(left, fromRight, LATER_MS);
  merge(right, fromLeft, LATER_MS);
  expect(getRecord(left, key)).toEqual(getRecord(right, key));
  return JSON.parse(getRecord(left, key)?.value ?? 'null');
}

describe.each([
  ['operations/a', { state: 'running' }, { state: 'failed' }],
  ['runs/a/b/c', { state: 'unknown' }, { state: 'cancelled' }],
  ['builds/a/b/c', { state: 'queued' }, { state: 'superseded' }],
  ['machines/a/b', { phase: 'joined' }, { phase: 'deleting' }],
  ['tokens/a', { revoked: false }, { revoked: true }],
])('%s stays ended', (key, open, ended) => {
  const [progress, end] = [open, ended].map((value) => ({ key, value: JSON.stringify(value) }));
  if (progress === undefined || end === undefined) throw new Error('there are two values');

  it('whatever the other side of a partition writes, and whenever', () =>
    fc.assert(
      fc.property(authors, times, timeMs, times, ([one, other], before, endMs, meanwhile) => {
        const [left, right] = sidesWith(key, open);
        for (const atMs of before) write(left, one, atMs, progress);
        write(left, one, endMs, end);
        for (const atMs of meanwhile) write(right, other, atMs, progress);
        expect(healed(key, left, right)).toEqual(ended);
      }),
      { numRuns: 30 },
    ));

  it('after a late write on the same side', () => {
    const [state] = sidesWith(key, ended);
    write(state, bert, LATER_MS, progress);
    expect(getRecord(state, key)?.value).toBe(end.value);
  });
});

it('of two results of an operation, a newer request beats a success, and a success beats a failure', async () => {
  const key = 'operations/a';
  const results = [
    { state: 'failed' },
    { state: 'succeeded' },
    { state: 'superseded', problem: { code: 'superseded' } },
  ];
  const pair = fc.subarray(results, { minLength: 2, maxLength: 2 });
  await fc.assert(
    fc.property(authors, pair, timeMs, timeMs, ([one, other], [weaker, stronger], weakerMs, strongerMs) => {
      const [left, right] = sidesWith(key, { state: 'running' });
      write(left, one, weakerMs, { key, value: JSON.stringify(weaker) });
      write(right, other, strongerMs, { key, value: JSON.stringify(stronger) });
      expect(healed(key, left, right)).toEqual(stronger);
    }),
  );
});

it('an operation that has run for long is kept from its end on', () => {
  const key = 'operations/a';
  const [state] = sidesWith(key, { state: 'running' });
  const endMs = NOW_MS + 2 * limits.operationRetentionMs;
  write(state, anna, endMs, { key, value: JSON.stringify({ state: 'failed', finishedAt: new Date(endMs) }) });
  expire(state, endMs + limits.operationRetentionMs - 1);
  expect(getRecord(state, key)?.value).toContain('failed');
  expire(state, endMs + 2 * limits.operationRetentionMs);
  expect(getRecord(state, key)).toBeUndefined();
});

it('a decisive follow-up beats any number of other follow-ups, but no edit by a user', async () => {
  const key = 'apps/a/b';
  await fc.assert(
    fc.property(authors, times, fc.boolean(), ([one, other], reverts, isEdited) => {
      const [left, right] = sidesWith(key, {});
      write(left, one, LATER_MS, { key, value: '{"by":"rollout"}', isFollowUp: true, isDecisive: true });
      for (const atMs of reverts) write(right, other, atMs, { key, value: '{"by":"revert"}', isFollowUp: true });
      if (isEdited) write(right, other, NOW_MS + 2, { key, value: '{"by":"user"}' });
      expect(healed(key, left, right)).toEqual({ by: isEdited ? 'user' : 'rollout' });
    }),
  );
});

it('drafts from the same version never share a timestamp, and progress never overtakes an ending', () =>
  fc.assert(
    fc.property(fc.array(fc.constantFrom('running', 'failed', 'succeeded')), (states) => {
      const key = 'operations/a';
      const [state] = sidesWith(key, { state: 'running' });
      const records = states.flatMap((each) => {
        const drafted = draft(state, [{ key, value: JSON.stringify({ state: each }) }], anna, NOW_MS);
        return drafted.ok ? drafted.records : [];
      });
      expect(new Set(records.map(({ hlc }) => hlc)).size).toBe(states.length);
      merge(state, records, NOW_MS);
      expect(getRecord(state, key)?.value.includes('running')).toBe(states.every((each) => each === 'running'));
    }),
  ));
