import { randomBytes } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { FakeFolder } from '../../../../agent/foundation/lib/folder-fake.ts';
import { RateBudget } from '../../../../agent/inspection/logs/core/rate-budget.ts';
import { encodeBatch, encodeLine } from '../../../../agent/inspection/logs/history/batches.ts';
import {
  compressSegment,
  decompressSegment,
  pooledZstd,
} from '../../../../agent/inspection/logs/history/compression.ts';
import { fakeLogStorage } from '../../../../agent/inspection/logs/history/log-storage-fake.ts';
import { scanSegment } from '../../../../agent/inspection/logs/history/scan-segment.ts';
import { type LogStorage, SegmentStore } from '../../../../agent/inspection/logs/history/segment-store.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';

const [KiB, MiB, DAY_MS] = [1024, 1024 ** 2, 86_400_000];
const noise = randomBytes(MiB);

function setUp(storage: Partial<LogStorage> = {}) {
  const [folder, clock] = [new FakeFolder(), new FakeClock()];
  const open = () => new SegmentStore({ ...fakeLogStorage, ...storage, folder, clock });
  const files = open();
  const tidy = () => files.tidy((key) => key.split('-')[0]);
  const write = async (key: string, bytes = noise) => {
    await files.append(key, bytes);
    await tidy();
  };
  return { folder, clock, open, files, tidy, write, kept: (key: string) => files.after(key).length };
}

it('a team with many busy apps pushes out neither another team nor its own quiet app', async () => {
  const { write, kept } = setUp({ maxBytes: 12 * MiB });
  for (let count = 0; count < 5; count++) await write('a-web');
  await write('b-quiet', noise.subarray(0, 100));
  for (let count = 0; count < 40; count++) await write(`b-busy${count % 10}`);
  expect([kept('a-web'), kept('b-quiet')]).toEqual([5, 1]);
  expect(Array.from({ length: 10 }, (_, index) => kept(`b-busy${index}`)).reduce((a, b) => a + b)).toBe(6);
});

it('the history shrinks on a low disk, and grows again', async () => {
  let freeBytes = 10_000 * MiB;
  const { write, kept, tidy } = setUp({ freeDiskBytes: async () => freeBytes });
  for (let count = 0; count < 24; count++) await write('a-web');
  freeBytes = 508 * MiB;
  await tidy();
  expect(kept('a-web')).toBe(20);
  freeBytes = 0;
  await tidy();
  expect(kept('a-web')).toBe(15);
  freeBytes = 10_000 * MiB;
  await write('a-web');
  expect(kept('a-web')).toBe(16);
});

it("a quiet app's file is compressed after a day, and deleted after the retention", async () => {
  const { write, folder, clock, tidy, files } = setUp();
  const endings = async () => (await folder.list()).map(({ name }) => name.split('.').at(-1));
  await write('a-web', Buffer.from('line\n'));
  expect(await endings()).toEqual(['log']);
  await clock.advance(6.9 * DAY_MS);
  await tidy();
  expect(await endings()).toEqual(['zst']);
  await clock.advance(0.2 * DAY_MS);
  await tidy();
  expect([await endings(), files.keys]).toEqual([[], []]);
});

it('a crash between the compression of a file and its removal repeats no lines', async () => {
  const { folder, files, open, tidy } = setUp();
  await files.append('a-web', noise);
  const [plain] = await folder.list();
  await tidy();
  await folder.put(plain?.name ?? '', noise);
  const restarted = open();
  await restarted.load();
  expect(restarted.after('a-web')).toMatchObject([{ sizeBytes: MiB, compressedBytes: expect.any(Number) }]);
  expect(await folder.list()).toHaveLength(1);
});

it('damage to a compressed file loses one frame, and the offsets of the rest stay the same', async () => {
  const file = await compressSegment(pooledZstd, noise);
  file.fill(0, 300 * KiB, 304 * KiB);
  const expected = Buffer.from(noise).fill(0, 256 * KiB, 512 * KiB);
  expect(
    (await decompressSegment(pooledZstd, file, 1_000, Buffer.alloc(MiB - 1_001, 1))).equals(
      expected.subarray(1_000, -1),
    ),
  ).toBe(true);
});

const container = {
  id: 'ct_01K00000000000000000000000' as ContainerId,
  name: 'shop-web-0-7k2q',
  replica: 0,
  version: 1,
};
const at = '2026-01-31T12:00:00.000000001Z';
const batchOf = (texts: readonly string[]) =>
  encodeBatch({ container }, texts.map((text) => encodeLine({ at, stream: 'stdout', text, isCut: false })).join(''));
const scan = async (bytes: Buffer, grep?: string) => {
  const { matches, isDamaged } = await scanSegment(
    bytes,
    { since: '', until: '~', grep, isWanted: () => true },
    async () => {},
  );
  return { texts: matches.map(({ line }) => line.slice(33)), isDamaged };
};

it('any damage is reported, and costs only the batches that it touches', async () => {
  const batches = ['a', 'b', 'c', 'd'].map((text) => batchOf([text]));
  const size = batches[0]?.length ?? 0;
  await fc.assert(
    fc.property(fc.nat(4 * size - 1), fc.integer({ min: 1, max: size }), async (from, length) => {
      const to = Math.min(4 * size, from + length);
      const intact = ['a', 'b', 'c', 'd'].filter((_, index) => (index + 1) * size <= from || index * size >= to);
      expect(await scan(Buffer.concat(batches).fill(0, from, to))).toEqual({ texts: intact, isDamaged: true });
    }),
  );
});

it('a search takes its text literally, ignores colours, and does not match times or names', async () => {
  const bytes = Buffer.concat([batchOf(['a'.repeat(5_000), '(a+)+$ é']), batchOf(['er\x1b[31mror', '\x1b[1mfine'])]);
  expect((await scan(bytes, '(a+)+$ é')).texts).toEqual(['(a+)+$ é']);
  expect((await scan(bytes, 'error')).texts).toEqual(['er\x1b[31mror']);
  for (const grep of ['2026', 'shop-web', '\n', 'é\n']) expect((await scan(bytes, grep)).texts).toEqual([]);
});

it("a team keeps its share of the host's rate beside many floods, and a lone container gets all of it", () => {
  const rates = (containers: readonly string[]) => {
    const budget = new RateBudget();
    const taken = new Map<string, number>();
    for (let nowMs = 0; nowMs < 200_000; nowMs += 1_000)
      for (const name of containers)
        for (const team = name[0] ?? ''; budget.hasRoom(name, nowMs); budget.spend(name, team, 16 * KiB, nowMs))
          if (nowMs >= 100_000) taken.set(team, (taken.get(team) ?? 0) + 16 * KiB);
    return [...taken.values()].map((bytes) => Math.round(bytes / 100 / MiB));
  };
  expect(rates(['a'])).toEqual([2]);
  expect(rates(['b1', 'b2', 'b3', 'b4', 'a'])).toEqual([3, 1]);
});
