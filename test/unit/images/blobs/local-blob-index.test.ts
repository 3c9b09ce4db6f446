import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { ControllerRuntime } from '../../../../agent/foundation/lib/controllers/controller-runtime.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { RequestOf } from '../../../../agent/foundation/mesh/define-call.ts';
import type { announceCall } from '../../../../agent/images/blobs/blob-calls.ts';
import { LocalBlobIndex } from '../../../../agent/images/blobs/replication/local-blob-index.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';

const [digest, tracker] = [`sha256:${'a'.repeat(64)}` as Digest, 'tracker' as HostId];

/** Creates an index with a single tracker. `respond` finishes the call that is in flight. */
function world() {
  const clock = new FakeClock();
  const announcements: RequestOf<typeof announceCall>[] = [];
  let respond = Promise.withResolvers<unknown>();
  const controllers = new ControllerRuntime({ clock, log: silentLog });
  controllers.start();
  const localIndex = new LocalBlobIndex({
    controllers,
    blobs: { list: async () => [] },
    peers: { alive: () => [tracker], isAlive: () => true, trackersOf: () => [tracker] },
    calls: {
      call: async (_to, _method, request) => {
        announcements.push(request as RequestOf<typeof announceCall>);
        respond = Promise.withResolvers();
        return (await respond.promise) as never;
      },
    },
    clock,
    log: silentLog,
  });
  const held = () => {
    const known = new Set<Digest>();
    for (const { held: came, dropped } of announcements) {
      for (const blob of came) known.add(blob.digest);
      for (const gone of dropped) known.delete(gone);
    }
    return [...known];
  };
  return {
    clock,
    localIndex,
    announcements,
    held,
    respond: (error?: Error) => (error ? respond.reject(error) : respond.resolve({})),
  };
}

describe('LocalBlobIndex', () => {
  it.each([undefined, new ShoalError('timeout', verbatim('The response was lost.'))])(
    'announces the removal of a blob that was removed while its announcement was in flight (%s)',
    async (error) => {
      const { clock, localIndex, announcements, held, respond } = world();
      localIndex.stored(digest, 5);
      await clock.advance(100);
      expect(held()).toEqual([digest]);
      localIndex.removed(digest);
      respond(error);
      await clock.advance(2_000);
      expect(announcements).toHaveLength(2);
      expect(held()).toEqual([]);
    },
  );

  it('repeats an empty full list only after the tracker has received blobs', async () => {
    const { clock, localIndex, announcements, respond } = world();
    const repeat = async () => {
      localIndex.announceAll(0);
      await clock.advance(100);
      respond();
      await clock.advance(100);
      return announcements.splice(0).map(({ held, isAll }) => ({ blobs: held.length, isAll }));
    };
    expect(await repeat()).toEqual([{ blobs: 0, isAll: true }]);
    expect(await repeat()).toEqual([]);
    localIndex.stored(digest, 5);
    await clock.advance(100);
    respond();
    await clock.advance(100);
    expect(announcements.splice(0)).toHaveLength(1);
    expect(await repeat()).toEqual([{ blobs: 1, isAll: true }]);
    localIndex.removed(digest);
    expect(await repeat()).toEqual([{ blobs: 0, isAll: true }]);
    expect(await repeat()).toEqual([]);
  });

  it('does not add a removed blob again when it is pinned', () => {
    const { localIndex } = world();
    localIndex.stored(digest, 5);
    localIndex.removed(digest);
    localIndex.pinned(digest, true);
    expect(localIndex.sizeOf(digest)).toBeUndefined();
  });
});
