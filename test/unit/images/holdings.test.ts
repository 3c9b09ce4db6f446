import { describe, expect, it } from 'vitest';
import type { RequestOf } from '../../../agent/images/calls.ts';
import { Holdings } from '../../../agent/images/replication/holdings.ts';
import { FakeClock } from '../../../agent/lib/clock-fake.ts';
import { silentLog } from '../../../agent/lib/log.ts';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';

const [digest, tracker] = [`sha256:${'a'.repeat(64)}` as Digest, 'tracker' as HostId];

/** Creates an index with a single tracker. `respond` finishes the call that is in flight. */
function world() {
  const clock = new FakeClock();
  const told: RequestOf<'images.announce'>[] = [];
  let answer = Promise.withResolvers<unknown>();
  const holdings = new Holdings({
    blobs: { list: async () => [] },
    peers: { alive: () => [tracker], isAlive: () => true, trackersOf: () => [tracker] },
    calls: {
      call: async (_to, _method, request) => {
        told.push(request as RequestOf<'images.announce'>);
        answer = Promise.withResolvers();
        return (await answer.promise) as never;
      },
    },
    clock,
    log: silentLog,
  });
  const held = () => {
    const known = new Set<Digest>();
    for (const { held: came, dropped } of told) {
      for (const blob of came) known.add(blob.digest);
      for (const gone of dropped) known.delete(gone);
    }
    return [...known];
  };
  return {
    clock,
    holdings,
    told,
    held,
    answer: (error?: Error) => (error ? answer.reject(error) : answer.resolve({})),
  };
}

describe('LocalBlobIndex', () => {
  it.each([undefined, new ShoalError('timeout', 'The response was lost.')])(
    'announces the removal of a blob that was removed while its announcement was in flight (%s)',
    async (error) => {
      const { clock, holdings, told, held, answer } = world();
      holdings.stored(digest, 5);
      await clock.advance(100);
      expect(held()).toEqual([digest]);
      holdings.removed(digest);
      answer(error);
      await clock.advance(2_000);
      expect(told).toHaveLength(2);
      expect(held()).toEqual([]);
    },
  );

  it('repeats an empty full list only after the tracker has received blobs', async () => {
    const { clock, holdings, told, answer } = world();
    const repeat = async () => {
      holdings.tellAll();
      await clock.advance(100);
      answer();
      await clock.advance(100);
      return told.splice(0).map(({ held, isAll }) => ({ blobs: held.length, isAll }));
    };
    expect(await repeat()).toEqual([{ blobs: 0, isAll: true }]);
    expect(await repeat()).toEqual([]);
    holdings.stored(digest, 5);
    await clock.advance(100);
    answer();
    await clock.advance(100);
    expect(told.splice(0)).toHaveLength(1);
    expect(await repeat()).toEqual([{ blobs: 1, isAll: true }]);
    holdings.removed(digest);
    expect(await repeat()).toEqual([{ blobs: 0, isAll: true }]);
    expect(await repeat()).toEqual([]);
  });

  it('does not add a removed blob again when it is pinned', () => {
    const { holdings } = world();
    holdings.stored(digest, 5);
    holdings.removed(digest);
    holdings.pinned(digest, true);
    expect(holdings.sizeOf(digest)).toBeUndefined();
  });
});
