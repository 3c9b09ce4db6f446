import { describe, expect, it } from 'vitest';
import type { LogRange } from '../../../agent/docker/engine.ts';
import { LogSource, type LogSourceParts } from '../../../agent/logs/log-source.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { LogRequest } from '../../../protocol/schemas/logs.ts';

const PIECE = 'x'.repeat(limits.logLineBytes);
const line = (text: string) => [{ text, isLineEnd: true }];
/** A line of about a megabyte, as the engine notes it. */
const long = [...Array.from({ length: 63 }, () => ({ text: PIECE, isLineEnd: false })), ...line('end')];

/** Reads the newest lines of a log of such messages: their first characters, and how often the engine was asked. */
async function newest(
  log: readonly { readonly text: string; readonly isLineEnd: boolean; readonly stream?: 'stderr' }[],
  tail: number,
  wanted: Partial<LogRequest> = {},
) {
  const messages = log.map(({ text, isLineEnd, stream = 'stdout' }, n) => ({
    ...{ stream, at: `2030-01-01T00:00:00.${String(n).padStart(9, '0')}Z`, isLineEnd },
    bytes: Buffer.from(text),
  }));
  let asked = 0;
  const engine = {
    async *logs(_id: string, { tail = log.length, stream, until = '~' }: LogRange) {
      asked += 1;
      // It counts first and then leaves out what is not wanted.
      const counted = messages.slice(-tail);
      yield counted.filter((message) => message.at <= until && message.stream === (stream ?? message.stream));
    },
  };
  const parts = { transport: { handleStream: () => {} }, clock: { nowMs: () => 0 }, find: () => ({ engineId: 'e' }) };
  const source = new LogSource({ ...parts, engine } as unknown as LogSourceParts);
  const request = { containerId: 'ct_1' as ContainerId, follow: false, tail, ...wanted };
  const lines: string[] = [];
  for await (const records of source.read(request, new AbortController().signal)) {
    lines.push(...records.map(({ text = '' }) => text.slice(0, 3)));
  }
  return { lines, asked };
}

/** Shows that a tail is as many lines as were asked for, whatever the engine counts. */
describe('the newest lines of a log', () => {
  const short = ['a', 'b', 'c', 'd', 'e'].flatMap(line);

  it('are as many as wanted, at one question, when all are short', async () => {
    expect(await newest(short, 3)).toEqual({ lines: ['c', 'd', 'e'], asked: 1 });
    expect(await newest(short, 10)).toEqual({ lines: ['a', 'b', 'c', 'd', 'e'], asked: 1 });
    expect((await newest(short, 0)).lines).toEqual([]);
  });

  it('are not fewer for a long one among them', async () => {
    const log = [...short, ...long, ...line('z')];
    expect((await newest(log, 4)).lines).toEqual(['d', 'e', 'xxx', 'z']);
    expect((await newest(log, 10)).lines).toEqual(['a', 'b', 'c', 'd', 'e', 'xxx', 'z']);
  });

  it('begin where the first of them begins', async () => {
    expect((await newest([...short, ...long], 1)).lines).toEqual(['xxx']);
  });

  it('are those of one output, or until a moment, however many others came later', async () => {
    const log = [{ text: 'bad', isLineEnd: true, stream: 'stderr' as const }, ...short];
    expect((await newest(log, 2, { stream: 'stderr' })).lines).toEqual(['bad']);
    expect((await newest(log, 2, { until: '2030-01-01T00:00:00.000000002Z' })).lines).toEqual(['a', 'b']);
  });

  it('are not looked for without an end where somebody writes lines without one', async () => {
    const endless = Array.from({ length: 10_000 }, () => ({ text: PIECE, isLineEnd: false }));
    expect((await newest([...short, ...endless, ...line('z')], 100)).asked).toBe(2);
  });

  it('are all there when they are too much to be held back', async () => {
    const log = Array.from({ length: 400 }, () => line(PIECE)).flat();
    expect((await newest(log, 300)).lines).toHaveLength(300);
  });
});
