import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { FakeFolder } from '../../../../agent/foundation/lib/folder-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { pathsFormat, usageFormat } from '../../../../agent/inspection/metrics/core/formats.ts';
import { fitRange, HOUR_MS } from '../../../../agent/inspection/metrics/core/range.ts';
import { totalOf, usageHistoryOf, usageValueOf } from '../../../../agent/inspection/metrics/core/usage-history.ts';
import { HistoryStore } from '../../../../agent/inspection/metrics/history-store.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';

const [START_MS, STEP_MS, DAY_MS] = [Date.UTC(2030, 0, 1), 300_000, 24 * HOUR_MS];

/** Opens a store. The team of an app is the first letter of its uid. */
async function open(folder = new FakeFolder(), filesMax = 100) {
  const [events, deleted, clock] = [[] as string[], new Set<string>(), new FakeClock()];
  const store = new HistoryStore(
    {
      hostId: 'h1' as HostId,
      name: 'h1',
      folder,
      teamOf: (uid) => (deleted.has(uid) ? undefined : uid[0]),
      events: { record: ({ kind }) => void events.push(kind) },
      controllers: { define: () => ({ wake() {}, wakeAll() {} }) },
      clock,
      log: silentLog,
    },
    filesMax,
  );
  await store.flush();
  const add = (afterMs: number, memoryBytes: number, appUid?: string) =>
    store.add(usageFormat, appUid ? { appUid } : {}, usageValueOf([[0, memoryBytes, 0, 0, 0, 0]]), START_MS + afterMs);
  const read = async (untilMs: number, stepMs = STEP_MS, appUid?: string) => {
    const range = fitRange({ sinceMs: START_MS, stepMs }, START_MS + untilMs);
    const host = await store.read(usageFormat, {}, range);
    return usageHistoryOf(appUid ? await store.read(usageFormat, { appUid }, range) : host, host, stepMs);
  };
  const names = async () => (await folder.list()).map(({ name }) => name);
  return { store, folder, events, deleted, clock, add, read, names };
}

describe('the history on disk', () => {
  it('keeps 30 days in a file of fixed size, and a peak of one sample in the longest step', async () => {
    const { store, folder, add } = await open();
    for (let atMs = 0; atMs < 35 * DAY_MS; atMs += 4 * STEP_MS) {
      add(atMs, atMs === 6 * DAY_MS ? 700 : 100);
      if (atMs % DAY_MS === 0) await store.flush();
    }
    await store.flush();
    const month = await (await open(folder)).read(35 * DAY_MS, HOUR_MS);
    expect([month.atMs[0], month.atMs.length]).toEqual([START_MS + 5 * DAY_MS, 720]);
    expect([month.memoryBytes[24], month.memoryPeakBytes?.[24], month.memoryPeakBytes?.[25]]).toEqual([300, 700, 100]);
    expect((await folder.list())[0]?.sizeBytes).toBeLessThan(360 * 1024);
  });

  it('continues a step after a restart, and has a gap for the time without samples', async () => {
    const before = await open();
    before.add(0, 100);
    await before.store.flush();
    const { add, read } = await open(before.folder);
    add(10_000, 300);
    add(2 * STEP_MS, 50);
    expect(await read(3 * STEP_MS)).toMatchObject({ atMs: [START_MS, START_MS + 2 * STEP_MS], memoryBytes: [200, 50] });
  });

  it.each([5_000, 30_000, STEP_MS])('counts a replica that moves once, in steps of %i ms', async (stepMs) => {
    const [from, to] = [await open(), await open()];
    for (let atMs = 1_000; atMs < 600_000; atMs += 5_000) {
      for (const host of [from, to]) host.add(atMs, 1);
      (atMs < 400_000 ? from : to).add(atMs, 200, 'web');
    }
    const histories = await Promise.all([from, to].map(({ read }) => read(600_000, stepMs, 'web')));
    const total = totalOf(histories, stepMs, START_MS + DAY_MS);
    expect(total.memoryBytes.map(Math.round)).toEqual(Array(600_000 / stepMs).fill(200));
    const behind = [await from.read(10_000, 5_000), await to.read(5_000, 5_000)];
    expect(totalOf(behind, 5_000, START_MS + 6_000)).toMatchObject({ atMs: [START_MS], memoryBytes: [2] });
  });

  it('loses only the damaged points of a file, says so, and writes them again', async () => {
    const { store, folder, events, add, read } = await open();
    for (const step of [0, 1, 2]) add(step * STEP_MS, step === 1 ? 12_345 : 100);
    await store.flush();
    const file = Buffer.from(await folder.read('host.usage', 0, 2 ** 20));
    const value = Buffer.alloc(4);
    value.writeFloatBE(12_345);
    await folder.write('host.usage', file.lastIndexOf(value), Buffer.from('junk'));
    expect([(await read(3 * STEP_MS)).memoryBytes, events]).toEqual([[100, 100], ['metrics.damaged']]);
    await folder.put('host.usage', Buffer.alloc(file.length - 7, 0xa5));
    add(STEP_MS, 5);
    await store.flush();
    expect((await read(3 * STEP_MS)).memoryBytes).toEqual([5]);
  });

  it('serves its points while the disk is full, and later writes each once', async () => {
    const { store, folder, events, add, read } = await open();
    const write = folder.write.bind(folder);
    // The worst case: the bytes arrive, and the write still fails.
    folder.write = async (...request) => {
      await write(...request);
      throw new ShoalError('not-stored', verbatim('ENOSPC'));
    };
    for (const memoryBytes of [100, 400]) {
      add(0, memoryBytes);
      await store.flush();
    }
    expect([(await read(STEP_MS, 5_000)).memoryBytes, events]).toEqual([[250], ['metrics.failed']]);
    folder.write = write;
    await store.flush();
    for (const stepMs of [5_000, STEP_MS])
      expect((await (await open(folder)).read(STEP_MS, stepMs)).memoryBytes).toEqual([250]);
  });

  it('keeps its past, and goes on recording, when the clock jumps forward and back', async () => {
    const { store, add, read } = await open();
    for (const [atMs, memoryBytes] of [
      [0, 100],
      [STEP_MS, 100],
      [400 * DAY_MS, 9],
      [-50 * 365 * DAY_MS, 9],
      [STEP_MS, 300],
      [2 * STEP_MS, 50],
    ] as const) {
      add(atMs, memoryBytes);
      await store.flush();
    }
    expect((await read(3 * STEP_MS)).memoryBytes).toEqual([100, 200, 50]);
  });

  it('gives each team a share of the files, and removes those of deleted apps', async () => {
    const { store, events, deleted, clock, add, names } = await open(new FakeFolder(), 4);
    for (const uid of ['a1', 'a2', 'a3', 'a4', 'a5', 'b1', 'b2', 'b3']) add(0, 1, uid);
    await store.flush();
    expect([await names(), events]).toEqual([['a3.usage', 'a4.usage', 'b1.usage', 'b2.usage'], ['metrics.limited']]);
    await clock.advance(2 * HOUR_MS);
    for (const uid of ['a3', 'a5']) add(0, 1, uid);
    await store.flush();
    deleted.add('b1');
    await store.removeDeleted();
    expect(await names()).toEqual(['a3.usage', 'a5.usage', 'b2.usage']);
  });

  it('keeps the slow and the failing path of an hour among thousands of others', async () => {
    const { store } = await open();
    const route = { appUid: 'web', routeId: 'r' };
    const notable = [['/slow', 2, 0, 8_000, 5_000] as const, ['/broken', 3, 3, 3, 1] as const];
    for (let batch = 0; batch < 50; batch++) {
      const scan = Array.from({ length: 80 }, (_, index) => [`/scan/${batch}/${index}`, 9, 0, 18, 2] as const);
      store.add(pathsFormat, route, batch === 10 ? [...scan, ...notable] : scan, START_MS);
    }
    await store.flush();
    const hours = await store.read(pathsFormat, route, { sinceMs: START_MS, untilMs: START_MS + 1, stepMs: HOUR_MS });
    expect(hours.get(START_MS)).toEqual(expect.arrayContaining(notable));
  });
});
