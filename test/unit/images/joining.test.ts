import { expect, it } from 'vitest';
import type { ImagePeers } from '../../../agent/images/image-peers.ts';
import { Joining } from '../../../agent/images/swarm/joining.ts';
import { Want } from '../../../agent/images/swarm/want.ts';
import { FakeClock } from '../../../agent/lib/clock-fake.ts';
import { silentLog } from '../../../agent/lib/log.ts';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';

const digest = `sha256:${'a'.repeat(64)}` as Digest;
const [first, heir, peer] = ['first', 'heir', 'peer'] as HostId[] as [HostId, HostId, HostId];

/** A host that wants a blob whose trackers answer when the test says so. */
function world() {
  const clock = new FakeClock();
  const asked: {
    readonly tracker: HostId;
    readonly answer: (reply: object) => void;
    readonly fail: (error: Error) => void;
  }[] = [];
  const named: HostId[] = [];
  const state = { tracker: first };
  const refused: string[] = [];
  const want = new Want({ digest, sizeBytes: 1_000 }, 0);
  want.isOpen = true;
  const joining = new Joining({
    peers: {
      hostId: 'self',
      trackersOf: () => [first, heir],
      trackerOf: (_digest: Digest, passedOver: readonly HostId[]) =>
        passedOver.includes(state.tracker) ? heir : state.tracker,
    } as unknown as ImagePeers,
    calls: {
      call: (tracker, method) => {
        const { promise, resolve, reject } = Promise.withResolvers<object>();
        if (method === 'images.join') asked.push({ tracker, answer: resolve, fail: reject });
        return promise as never;
      },
    },
    clock,
    log: silentLog,
    isWanted: () => true,
    onPeers: (_want, peers) => named.push(...peers),
    onRefused: (_want, { code }) => refused.push(code),
  });
  joining.begin(want);
  return { clock, asked, named, refused, state, joining, want };
}

it('takes the peers that a tracker names late, and waits for a few answers at a time', async () => {
  const { clock, asked, named } = world();
  await clock.advance(20_000);
  expect(asked).toHaveLength(4);
  asked[0]?.answer({ peers: [peer] });
  await clock.advance(2_000);
  expect(named).toEqual([peer]);
  expect(asked).toHaveLength(5);
});

it('joins again as seldom as its tracker asks for, and soon when that one is not there, whose heir names peers meanwhile', async () => {
  const { clock, asked, named } = world();
  asked[0]?.answer({ peers: [], rejoinMs: 10_000 });
  await clock.advance(9_900);
  expect(asked).toHaveLength(1);
  await clock.advance(200);
  expect(asked).toHaveLength(2);
  asked[1]?.fail(new ShoalError('host-unreachable', 'It does not answer.'));
  await clock.advance(2_100);
  expect(asked.slice(2).map(({ tracker }) => tracker)).toEqual([heir, first]);
  asked[2]?.answer({ peers: [peer] });
  await clock.advance(0);
  expect(named).toEqual([peer]);
});

it('asks the next tracker at once when the one that was silent is in charge no more', async () => {
  const { clock, asked, state, joining, want } = world();
  await clock.advance(20_000);
  state.tracker = heir;
  joining.follow(want);
  expect(asked.at(-1)?.tracker).toBe(heir);
});

it('passes over a tracker without room once, however many of its answers are late', async () => {
  const { clock, asked, refused, want } = world();
  await clock.advance(20_000);
  for (const { answer } of [...asked])
    answer({ peers: [], failure: { code: 'not-stored', detail: 'The disk is full.' } });
  await clock.advance(100);
  expect(want.fullTrackers).toEqual([first]);
  expect(asked.slice(4).map(({ tracker }) => tracker)).toEqual([heir]);
  expect(refused).toEqual([]);
});

it('lets readers in soon though the tracker is silent', async () => {
  const { clock, want } = world();
  await clock.advance(2_000);
  await expect(want.opened.promise).resolves.toBeUndefined();
});
