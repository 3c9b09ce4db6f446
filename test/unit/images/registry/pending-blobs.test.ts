import { beforeEach, describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { PendingBlobs } from '../../../../agent/images/registry/pending-blobs.ts';
import { digestOf } from './fixtures.ts';

const MINUTE_MS = 60_000;
const layer = { digest: digestOf(1), sizeBytes: 7 };

let clock: FakeClock;
let blobs: PendingBlobs;
beforeEach(() => {
  clock = new FakeClock({ startMs: 0 });
  blobs = new PendingBlobs(clock);
});

const bytesOf = (namespace: string) => blobs.of(namespace).reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);

/** Simulates a push that lasts this many minutes. Returns how often blobs were due for renewal. */
async function pushFor(minutes: number, repository: string): Promise<number> {
  let renewals = 0;
  for (let minute = 0; minute < minutes; minute++) {
    await clock.advance(MINUTE_MS);
    renewals += Math.sign(blobs.renew(repository).length);
  }
  return renewals;
}

describe('a pending blob', () => {
  it('counts towards its namespace until a manifest references it, or for ten minutes', async () => {
    blobs.uploaded('team/app', layer);
    blobs.uploaded('team/other', { digest: digestOf(2), sizeBytes: 1 });
    expect([bytesOf('team'), bytesOf('others')]).toEqual([8, 0]);
    blobs.referenced('team/app', [layer.digest]);
    expect(bytesOf('team')).toBe(1);
    await clock.advance(10 * MINUTE_MS);
    expect(bytesOf('team')).toBe(0);
  });

  it('counts once, towards the namespace that uploaded it', () => {
    blobs.found('others/app', layer.digest);
    blobs.uploaded('team/app', layer);
    blobs.found('team/app', layer.digest);
    expect([bytesOf('team'), bytesOf('others')]).toEqual([7, 0]);
  });

  it('is renewed every two minutes while its push is active', async () => {
    blobs.uploaded('team/app', layer);
    expect(await pushFor(60, 'team/app')).toBe(30);
    expect(await pushFor(11, 'team/other')).toBe(0);
    expect(await pushFor(1, 'team/app')).toBe(0);
  });

  it('is not renewed forever by other pushes to the same repository', async () => {
    blobs.uploaded('team/app', layer);
    await pushFor(7 * 60, 'team/app');
    expect(blobs.renew('team/app')).toEqual([]);
    expect(bytesOf('team')).toBe(0);
  });
});
