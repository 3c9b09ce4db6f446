import { getEventListeners } from 'node:events';
import { promiseHooks } from 'node:v8';
import { expect, it } from 'vitest';
import { type LogBatch, MergedLogs } from '../../../../agent/inspection/logs/merged-logs.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import type { LogLine } from '../../../../protocol/schemas/inspection/logs.ts';

/** Tests that merging logs uses constant memory, however long it runs. */

const line: LogLine = {
  type: 'line',
  containerId: 'ct_1' as ContainerId,
  container: 'shop-web-0',
  hostName: 'h1',
  replica: 0,
  at: '2030-01-01T00:00:00.5Z',
  stream: 'stdout',
  text: 'hello',
};

async function* endless(isLive: boolean): AsyncGenerator<LogBatch> {
  for (;;) yield { entries: [line], isLive };
}

const logOf = (next: () => Promise<IteratorResult<LogBatch>>): AsyncIterable<LogBatch> => ({
  [Symbol.asyncIterator]: () => ({ next }),
});

it('a long history leaves no listeners behind', async () => {
  const { signal } = new AbortController();
  const merged = new MergedLogs(signal);
  merged.add(endless(false), false);
  const entries = merged.entries(false);
  for (let read = 0; read < 100; read++) await entries.next();
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
});

it('an idle log does not leak promises while another log is busy', async () => {
  const merged = new MergedLogs(new AbortController().signal);
  const silence = Promise.withResolvers<IteratorResult<LogBatch>>();
  for (const log of [logOf(() => silence.promise), endless(true)]) merged.add(log, true);
  const entries = merged.entries(true);
  // A heap query would take many seconds in a worker that has run other test files.
  const pending = new Set<Promise<unknown>>();
  const stop = promiseHooks.createHook({ init: (each) => pending.add(each), settled: (each) => pending.delete(each) });
  for (let read = 0; read < 5_000; read++) await entries.next();
  stop();
  expect(pending.size).toBeLessThan(1_000);
  silence.resolve({ done: true, value: undefined });
});

it.each([false, true])('a failing log ends the merge with its error (live: %s)', async (isLive) => {
  const merged = new MergedLogs(new AbortController().signal);
  const broken = logOf(() => Promise.reject(new Error('broken')));
  merged.add(broken, isLive);
  await expect(merged.entries(true).next()).rejects.toThrow('broken');
});

it("lines that arrive while another container's lines are being sent are not lost", async () => {
  const merged = new MergedLogs(new AbortController().signal);
  const late = Promise.withResolvers<void>();
  async function* once(text: string, when?: Promise<void>): AsyncGenerator<LogBatch> {
    await when;
    yield { entries: [{ ...line, text }], isLive: true };
    yield { entries: [], isLive: true };
  }
  for (const log of [once('late', late.promise), once('early')]) merged.add(log, true);
  const read = [];
  for await (const entries of merged.entries(false)) {
    read.push(...entries);
    late.resolve();
    await new Promise(setImmediate);
  }
  expect(read).toMatchObject([{ text: 'early' }, { text: 'late' }]);
});
