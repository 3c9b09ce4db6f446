import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import type { BlobStore } from '../../../../agent/images/blobs/blob-store/blob-store.ts';
import { SentBlobs } from '../../../../agent/images/registry/server/sent-blobs.ts';
import type { Digest } from '../../../../protocol/digest.ts';

const MINUTE_MS = 60_000;
const digestOf = (number: number) => `sha256:${String(number).padStart(64, '0')}` as Digest;

function world() {
  const clock = new FakeClock();
  const checked: Digest[] = [];
  const store = {
    stat: () => ({ isComplete: true }),
    verify: async (digest: Digest) => checked.push(digest),
  } as unknown as BlobStore;
  const sent = new SentBlobs(store, clock);
  return { clock, checked, send: (number: number, client = 'engine') => sent.sending(digestOf(number), client) };
}

describe('a blob that was sent whole', () => {
  it('is verified once if the same client requests it again', async () => {
    const { checked, send } = world();
    await send(1);
    await send(1, 'another');
    expect(checked).toEqual([]);
    await send(1);
    await send(1);
    expect(checked).toEqual([digestOf(1)]);
  });

  it('is forgotten after ten minutes, while a later one is kept', async () => {
    const { clock, checked, send } = world();
    await send(1);
    await clock.advance(5 * MINUTE_MS);
    await send(2);
    await clock.advance(5 * MINUTE_MS);
    await send(1);
    await send(2);
    expect(checked).toEqual([digestOf(2)]);
  });

  it('is forgotten after thousands of later ones', async () => {
    const { checked, send } = world();
    for (let number = 0; number <= 5_000; number++) await send(number);
    await send(0);
    await send(5_000);
    expect(checked).toEqual([digestOf(5_000)]);
  });
});
