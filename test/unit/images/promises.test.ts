import { describe, expect, it } from 'vitest';
import { Promises } from '../../../agent/images/replication/promises.ts';
import { FakeClock } from '../../../agent/lib/clock-fake.ts';
import type { Digest } from '../../../protocol/digest.ts';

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
    const promises = new Promises(clock);
    const kept = () => [brief, long, copy, later].filter((digest) => promises.has(digest));
    promises.promise(brief);
    promises.promise(long, 5 * MINUTE_MS);
    promises.promise(long);
    await clock.advance(MINUTE_MS / 2);
    promises.copied(copy);
    await clock.advance(MINUTE_MS / 2);
    promises.promise(later);
    expect(kept()).toEqual([long, copy, later]);
    await clock.advance(4 * MINUTE_MS);
    expect(kept()).toEqual([]);
  });
});
