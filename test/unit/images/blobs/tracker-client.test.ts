import { expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { BlobPeers } from '../../../../agent/images/blobs/blob-peers.ts';
import { Download } from '../../../../agent/images/blobs/swarm/download.ts';
import { TrackerClient } from '../../../../agent/images/blobs/swarm/tracker-client.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';

const digest = `sha256:${'a'.repeat(64)}` as Digest;
const [first, successor, peer] = ['first', 'successor', 'peer'] as HostId[] as [HostId, HostId, HostId];

/** Creates a host that downloads a blob. The test controls when its trackers respond. */
function world() {
  const clock = new FakeClock();
  const asked: {
    readonly tracker: HostId;
    readonly respond: (reply: object) => void;
    readonly fail: (error: Error) => void;
  }[] = [];
  const named: HostId[] = [];
  const state = { tracker: first };
  const refused: string[] = [];
  const download = new Download({ digest, sizeBytes: 1_000 }, 0);
  download.isOpen = true;
  const trackerClient = new TrackerClient({
    peers: {
      hostId: 'self',
      relayed: () => [],
      canShare: () => true,
      trackersOf: () => [first, successor],
      trackerOf: (_digest: Digest, passedOver: readonly HostId[]) =>
        passedOver.includes(state.tracker) ? successor : state.tracker,
    } as unknown as BlobPeers,
    calls: {
      call: (tracker, { method }) => {
        const { promise, resolve, reject } = Promise.withResolvers<object>();
        if (method === 'images.join') asked.push({ tracker, respond: resolve, fail: reject });
        return promise as never;
      },
    },
    clock,
    log: silentLog,
    isActive: () => true,
    onPeers: (_want, peers) => named.push(...peers),
    onRefused: (_want, { code }) => refused.push(code),
  });
  trackerClient.begin(download);
  return { clock, asked, named, refused, state, trackerClient, download };
}

it('uses the peers from a late response, and limits the number of joins in flight', async () => {
  const { clock, asked, named } = world();
  await clock.advance(20_000);
  expect(asked).toHaveLength(4);
  asked[0]?.respond({ peers: [peer] });
  await clock.advance(2_000);
  expect(named).toEqual([peer]);
  expect(asked).toHaveLength(5);
});

it('rejoins at the interval that the tracker asks for, and sooner if it is unreachable, getting peers from its successor meanwhile', async () => {
  const { clock, asked, named } = world();
  asked[0]?.respond({ peers: [], rejoinMs: 10_000 });
  await clock.advance(9_900);
  expect(asked).toHaveLength(1);
  await clock.advance(200);
  expect(asked).toHaveLength(2);
  asked[1]?.fail(new ShoalError('host-unreachable', verbatim('The host did not respond.')));
  await clock.advance(2_100);
  expect(asked.slice(2).map(({ tracker }) => tracker)).toEqual([successor, first]);
  asked[2]?.respond({ peers: [peer] });
  await clock.advance(0);
  expect(named).toEqual([peer]);
});

it('joins the new tracker immediately when an unresponsive one is replaced', async () => {
  const { clock, asked, state, trackerClient, download } = world();
  await clock.advance(20_000);
  state.tracker = successor;
  trackerClient.follow(download);
  expect(asked.at(-1)?.tracker).toBe(successor);
});

it('skips a full tracker only once, however many late responses it sends', async () => {
  const { clock, asked, refused, download } = world();
  await clock.advance(20_000);
  for (const { respond } of [...asked])
    respond({ peers: [], failure: { code: 'not-stored', detail: 'The disk is full.' } });
  await clock.advance(100);
  expect(download.fullTrackers).toEqual([first]);
  expect(asked.slice(4).map(({ tracker }) => tracker)).toEqual([successor]);
  expect(refused).toEqual([]);
});

it('lets readers start soon even if the tracker does not respond', async () => {
  const { clock, download } = world();
  await clock.advance(2_000);
  await expect(download.opened.promise).resolves.toBeUndefined();
});
