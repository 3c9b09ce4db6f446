import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { BlobLeases } from '../../../../agent/images/blobs/replication/blob-leases.ts';
import type { Digest } from '../../../../protocol/digest.ts';

const MINUTE_MS = 60_000;
const [brief, long, copy, later] = ['a', 'b', 'c', 'd'].map((hex) => `sha256:${hex.repeat(64)}`) as [
  Digest,
  Digest,
  Digest,
  Digest,
];

describe('a leased blob', () => {
  it('is protected until its longest lease expires, independently of other leases', async () => {
    const clock = new FakeClock();
    const leases = new BlobLeases(clock);
    const kept = () => [brief, long, copy, later].filter((digest) => leases.has(digest));
    leases.lease(brief);
    leases.lease(long, 5 * MINUTE_MS);
    leases.lease(long);
    await clock.advance(MINUTE_MS / 2);
    leases.copied(copy);
    await clock.advance(MINUTE_MS / 2);
    leases.lease(later);
    expect(kept()).toEqual([long, copy, later]);
    await clock.advance(4 * MINUTE_MS);
    expect(kept()).toEqual([]);
  });
});
