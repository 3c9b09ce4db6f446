import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import { addUp, type DiskItem } from '../../../../agent/storage/disks/core/add-up.ts';
import { copyKey, currentCopy } from '../../../../agent/storage/volumes/core/copies.ts';
import { fateOfCopy } from '../../../../agent/storage/volumes/core/expired-copies.ts';
import { isGarbage, STAGING_TAG_PREFIX } from '../../../../agent/workloads/runtime/core/engine-garbage.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import { type OperationId, ulid } from '../../../../protocol/ids.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import { hostA, World } from '../../../framework/model-world.ts';

const HOUR_MS = 3_600_000;
const runs = { numRuns: 2_000 };
const rarely = fc.nat(4).map((number) => number === 0);

describe('an image', () => {
  /** The story of one reference: who created it, and what uses it. */
  const story = fc.record({
    origin: fc.constantFrom('pulled by Shoal', 'pulled by Shoal', 'build', 'pulled by a user', 'tagged by a user'),
    isNeeded: rarely,
    isHeld: rarely,
    unusedHours: fc.nat(48),
  });

  it('is removed exactly if Shoal created all its references, and nothing has used them for the grace period', async () => {
    const property = fc.property(fc.array(story, { maxLength: 3 }), fc.constantFrom(0, 24), (stories, graceHours) => {
      const all = stories.map((each, index) => {
        const digest = `sha256:${String(index).repeat(64)}` as Digest;
        const tag = each.origin === 'build' ? `${STAGING_TAG_PREFIX}1` : 'mine';
        const isTag = each.origin === 'build' || each.origin === 'tagged by a user';
        const reference = `127.0.0.1:5000/team/web${index}${isTag ? `:${tag}` : `@${digest}`}`;
        return { ...each, digest, reference, isNeeded: each.isNeeded && !isTag };
      });
      const pulled = all.filter(({ origin }) => origin === 'pulled by Shoal');
      const facts = {
        pulled: new Map(pulled.map(({ reference, unusedHours }) => [reference, unusedHours * HOUR_MS])),
        held: new Set(all.flatMap(({ isHeld, reference }) => (isHeld ? reference : []))),
        needed: new Set(all.flatMap(({ isNeeded, digest }) => (isNeeded ? digest : []))),
      };
      const mustStay =
        all.length === 0 ||
        all.some(({ origin, isNeeded, isHeld }) => origin.endsWith('a user') || isNeeded || isHeld) ||
        pulled.some(({ unusedHours }) => unusedHours < graceHours);
      const image = { id: 'one', references: all.map(({ reference }) => reference) };
      expect(isGarbage(image, facts, graceHours * HOUR_MS)).toBe(!mustStay);
    });
    await fc.assert(property, runs);
  });
});

describe('a copy of a volume', () => {
  const nowMs = Date.parse('2030-01-10T00:00:00Z');
  const ago = (hours: number) => new Date(nowMs - hours * HOUR_MS).toISOString();
  const operationId = 'op_1' as OperationId;
  const story = fc.record({
    state: fc.constantFrom('filling', 'standby', 'active', 'retired'),
    generation: fc.integer({ min: 1, max: 2 }),
    ageHours: fc.nat(60),
    expiredHoursAgo: fc.oneof(fc.constant(undefined), fc.integer({ min: -24, max: 24 })),
  });
  const move = fc.option(
    fc.record({
      state: fc.constantFrom('running', 'failed', 'cancelled', 'succeeded'),
      step: fc.constantFrom('copy-live h2', 'stop-and-hand-over h2'),
      /** The steward that has ended it may not have known this. */
      handover: fc.constantFrom(undefined, 'stopped', 'starting'),
      endedHours: fc.nat(48),
    }),
    { nil: undefined },
  );
  const world = fc.record({
    stories: fc.array(story, { minLength: 1, maxLength: 4 }),
    move,
    isDiskShort: fc.boolean(),
    hostState: fc.constantFrom('up', 'down'),
  });
  type Generated = typeof world extends fc.Arbitrary<infer Value> ? Value : never;

  function decide({ stories, move, isDiskShort, hostState }: Generated) {
    const view = new World();
    const copies = stories.map(({ state, generation, ageHours, expiredHoursAgo }, index): VolumeCopy => {
      const id = ulid(nowMs - ageHours * HOUR_MS, () => index / 32);
      const facts = { stack: 'team', volume: 'data', id, hostId: hostA, hostName: 'h1', dockerName: `copy${index}` };
      if (state === 'filling')
        return { ...facts, state, operationId, ...(move?.handover && { handover: move.handover }) };
      if (state === 'standby') return { ...facts, state, standby: { sequence: 1 } };
      if (state === 'active') return { ...facts, state, generation };
      return { ...facts, state, generation, ...(expiredHoursAgo !== undefined && { expiresAt: ago(expiredHoursAgo) }) };
    });
    for (const copy of copies) view.records.set(copyKey(copy), copy);
    const end = move && move.state !== 'running' && { finishedAt: ago(move.endedHours) };
    const fields = { kind: 'volume-move', input: { toHostName: 'h2' }, steps: [{ path: [move?.step] }] };
    if (move) view.records.set(operationRecords.key(operationId), { state: move.state, ...end, ...fields });
    const elapsedMs = (start: string | number) => nowMs - new Date(start).getTime();
    const context = { elapsedMs, stateOf: () => hostState, isDiskShort };
    const expired = copies.filter((copy) => fateOfCopy(view, copy, context) === 'expired');
    return { view: view as CatalogView, copies, expired };
  }

  it('on which an app may have run is deleted only after its successor has taken over its data, however short the disk', async () => {
    const property = fc.property(world, (generated) => {
      const { view, expired } = decide(generated);
      for (const copy of expired.filter(({ state }) => state !== 'filling')) {
        expect(currentCopy(view, 'team', 'data')).toBeDefined();
        expect(Date.parse((copy.state === 'retired' && copy.expiresAt) || '')).toBeLessThanOrEqual(nowMs);
        expect(generated.hostState).toBe('up');
      }
    });
    await fc.assert(property, runs);
  });

  it('that nothing has marked is deleted only if it is unfinished, and early only if its move cannot have switched', async () => {
    const property = fc.property(world, (generated) => {
      const { move, isDiskShort, stories } = generated;
      const { copies, expired } = decide(generated);
      for (const [index, copy] of copies.entries()) {
        if (copy.state === 'retired' && copy.expiresAt !== undefined) continue;
        const isUnfinished = copy.state === 'filling';
        const isOld = (move?.endedHours ?? stories[index]?.ageHours ?? 0) >= 24;
        const isEarly = isDiskShort && move?.step === 'copy-live h2' && !move.handover && move.state !== 'succeeded';
        expect(expired.includes(copy)).toBe(isUnfinished && move?.state !== 'running' && (isOld || isEarly));
      }
    });
    await fc.assert(property, runs);
  });
});

it('the rows of a disk add up to its used space, whatever was measured', async () => {
  const bytes = fc.oneof(fc.nat(2 ** 21), fc.integer({ min: 0, max: 2 ** 44 }));
  const item: fc.Arbitrary<DiskItem> = fc.record({
    disk: fc.constantFrom('/', '/data'),
    kind: fc.constantFrom('volumes', 'folder', 'images'),
    name: fc.string(),
    sizeBytes: bytes,
    automaticBytes: bytes,
  });
  const property = fc.property(fc.array(item, { maxLength: 30 }), bytes, (items, usedBytes) => {
    const { parts, isEstimate } = addUp({ path: '/', totalBytes: usedBytes, usedBytes, freeBytes: 0 }, items);
    const sum = (all: readonly { sizeBytes: number }[]) => all.reduce((total, { sizeBytes }) => total + sizeBytes, 0);
    const measuredBytes = sum(items.filter(({ disk }) => disk === '/'));
    expect(sum(parts)).toBe(usedBytes);
    expect(parts.filter((part) => part.automaticBytes < 0 || part.automaticBytes > part.sizeBytes)).toEqual([]);
    if (!isEstimate) expect(parts.at(-1)).toMatchObject({ kind: 'other', sizeBytes: usedBytes - measuredBytes });
  });
  await fc.assert(property, runs);
});
