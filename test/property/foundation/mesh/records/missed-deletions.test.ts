import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { retentionRules } from '../../../../../agent/daemon/modules.ts';
import {
  type CatalogState,
  catalogSummary,
  newCatalog,
} from '../../../../../agent/foundation/mesh/core/records/catalog.ts';
import { expire } from '../../../../../agent/foundation/mesh/core/records/expire.ts';
import { merge } from '../../../../../agent/foundation/mesh/core/records/merge.ts';
import { heldKeys, heldRecords, NOW_MS, write } from '../../../../unit/foundation/mesh/records/records.ts';
import { hostId } from '../sync/small-mesh.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const MEMBERS = 4;

/** Catalogs that exchange records only when a test says so. */
class Members {
  nowMs = NOW_MS;
  readonly #catalogs = Array.from({ length: MEMBERS }, () => newCatalog(retentionRules));

  constructor() {
    const ids = this.#catalogs.map((_, index) => hostId(index));
    for (const [index, { vector }] of this.#catalogs.entries()) vector.setMembers(hostId(index), ids);
  }

  at(index: number): CatalogState {
    return this.#catalogs[index] as CatalogState;
  }

  write(index: number, key: string, value: string | undefined, isFollowUp = false): void {
    write(this.at(index), hostId(index), this.nowMs, { key, value, isFollowUp });
  }

  pass(ms: number): void {
    this.nowMs += ms;
    for (const catalog of this.#catalogs) expire(catalog, this.nowMs);
  }

  /** Delivers one member's records to another, as a broadcast does. */
  send(from: number, to: number): void {
    merge(this.at(to), heldRecords(this.at(from)), this.nowMs);
  }

  /** Runs anti-entropy until two catalogs are equal, and exchanges their vectors. */
  compare(a: number, b: number): void {
    for (let round = 0; round < 3; round++) {
      this.send(a, b);
      this.send(b, a);
    }
    expect(catalogSummary(this.at(a))).toBe(catalogSummary(this.at(b)));
    this.at(a).vector.noteEqual(this.nowMs, this.at(b).vector.toShared(this.nowMs));
    this.at(b).vector.noteEqual(this.nowMs, this.at(a).vector.toShared(this.nowMs));
  }

  compareAll(): void {
    for (let round = 0; round < 3; round++)
      for (let index = 0; index < MEMBERS; index++) this.compare(index, (index + 1) % MEMBERS);
  }

  liveKeys(index: number): readonly string[] {
    return this.at(index).index.scan('stacks/');
  }
}

const member = fc.nat({ max: MEMBERS - 1 });
const step = fc.oneof(
  fc.record({ do: fc.constantFrom('create', 'follow-up', 'delete'), member, pick: fc.nat() }),
  fc.record({ do: fc.constantFrom('send', 'compare'), member, pick: member }),
  fc.record({
    do: fc.constant('pass'),
    member,
    pick: fc.constantFrom(1_000, 60_000, DAY_MS, 20 * DAY_MS, 40 * DAY_MS),
  }),
);

describe('members that meet after any time', () => {
  it('never lose a record that nobody has deleted, and keep none that one of them has deleted', () =>
    fc.assert(
      fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
        const members = new Members();
        const wanted = new Set<string>();
        for (const [index, { do: what, member, pick }] of steps.entries()) {
          const live = members.liveKeys(member);
          const key = live[pick % live.length];
          if (what === 'create') {
            members.write(member, `stacks/s${index}`, '{}');
            wanted.add(`stacks/s${index}`);
          } else if (what === 'follow-up' && key !== undefined) members.write(member, key, '{}', true);
          else if (what === 'delete' && key !== undefined) {
            members.write(member, key, undefined);
            wanted.delete(key);
          } else if (what === 'send') members.send(member, pick);
          else if (what === 'compare') members.compare(member, pick);
          members.pass(what === 'pass' ? pick : 100);
        }
        members.compareAll();
        for (let index = 0; index < MEMBERS; index++) expect(members.liveKeys(index)).toEqual([...wanted].sort());
      }),
    ));

  it('also agree on a deletion whose tombstone was dropped early, because there were too many', () => {
    const members = new Members();
    members.write(0, 'stacks/old', '{}');
    members.pass(60_000);
    members.compareAll();
    members.write(0, 'stacks/old', undefined);
    members.at(0).tombstoneFloorMs = members.nowMs + HOUR_MS;
    members.pass(2 * HOUR_MS);
    expect(heldKeys(members.at(0))).toEqual([]);
    members.compareAll();
    expect(members.liveKeys(3)).toEqual([]);
  });

  it('take back the records that one of them has expired with a clock that was ahead', () => {
    const members = new Members();
    members.write(0, 'events/e1', '{}');
    members.write(0, 'stacks/old', '{}');
    members.pass(60_000);
    members.write(0, 'stacks/old', undefined);
    members.compareAll();
    expire(members.at(1), members.nowMs + 400 * DAY_MS);
    members.compareAll();
    expect(members.at(1).index.scan('events/')).toEqual(['events/e1']);
  });
});
