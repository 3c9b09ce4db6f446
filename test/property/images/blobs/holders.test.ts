import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { holdersOf } from '../../../../agent/images/blobs/core/holders.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { digestOf } from '../../../unit/images/registry/fixtures.ts';

const members = fc
  .uniqueArray(fc.integer({ min: 1, max: 40 }), { maxLength: 12 })
  .chain((ids) =>
    fc.tuple(
      ...ids.map((id) => fc.record({ hostId: fc.constant(`h${id}` as HostId), zone: fc.constantFrom('a', 'b', 'c') })),
    ),
  );
const digest = fc.integer({ min: 1, max: 1_000 }).map(digestOf);

/** The number of replicas and of zones is as high as possible, regardless of the order of the members. */
it('replicas are on distinct hosts, in as many zones as possible', async () => {
  await fc.assert(
    fc.property(members, digest, fc.integer({ min: 0, max: 5 }), (all, of, copies) => {
      const holders = holdersOf(of, all, copies);
      expect(new Set(holders).size).toBe(Math.min(copies, all.length));
      const zones = new Set(all.filter(({ hostId }) => holders.includes(hostId)).map(({ zone }) => zone));
      expect(zones.size).toBe(Math.min(copies, new Set(all.map(({ zone }) => zone)).size));
      expect(holdersOf(of, [...all].reverse(), copies)).toEqual(holders);
    }),
  );
});

/** Only the blobs that a member held move when it leaves, and each needs at most one new replica. */
it('removing a member that does not hold a blob does not change its holders', async () => {
  await fc.assert(
    fc.property(members, digest, (all, of) => {
      const holders = holdersOf(of, all, 2);
      for (const gone of all) {
        if (holders.includes(gone.hostId)) continue;
        const rest = all.filter((one) => one !== gone);
        expect(holdersOf(of, rest, 2)).toEqual(holders);
      }
    }),
  );
});
