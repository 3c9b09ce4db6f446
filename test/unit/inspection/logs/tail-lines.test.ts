import { describe, expect, it } from 'vitest';
import type { LogRange } from '../../../../agent/foundation/docker/engine.ts';
import { LogSource, type LogSourceDeps } from '../../../../agent/inspection/logs/log-source.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { LogRequest } from '../../../../protocol/schemas/inspection/logs.ts';
import { callsOver } from '../../../framework/calls-over.ts';

const PART = 'x'.repeat(limits.logLineBytes);
const line = (text: string) => [{ text, isLineEnd: true }];
/** A line of about 1 MB, split into messages as Docker does. */
const long = [...Array.from({ length: 63 }, () => ({ text: PART, isLineEnd: false })), ...line('end')];

/** Reads the tail of a log. Returns the first characters of each line, and the number of requests to Docker. */
async function readTail(
  log: readonly { readonly text: string; readonly isLineEnd: boolean; readonly stream?: 'stderr' }[],
  tail: number,
  wanted: Partial<LogRequest> = {},
) {
  const messages = log.map(({ text, isLineEnd, stream = 'stdout' }, n) => ({
    stream,
    at: `2030-01-01T00:00:00.${String(n).padStart(9, '0')}Z`,
    isLineEnd,
    bytes: Buffer.from(text),
  }));
  let requests = 0;
  const engine = {
    async *logs(_id: string, { tail = log.length, stream, until = '~' }: LogRange) {
      requests += 1;
      // Like Docker, apply `tail` first and the filters afterwards.
      const counted = messages.slice(-tail);
      yield counted.filter((message) => message.at <= until && message.stream === (stream ?? message.stream));
    },
  };
  const deps = { calls: callsOver(), clock: { nowMs: () => 0 }, find: () => ({ engineId: 'e' }) };
  const history = { sourcesOf: () => ({ async *next() {} }) };
  const source = new LogSource({ ...deps, engine, history } as unknown as LogSourceDeps);
  const request = { containerId: 'ct_1' as ContainerId, follow: false, tail, ...wanted };
  const lines: string[] = [];
  for await (const records of source.read(request, new AbortController().signal)) {
    lines.push(...records.map(({ text = '' }) => text.slice(0, 3)));
  }
  return { lines, requests };
}

/** Tests that a tail has the requested number of lines, although Docker counts messages instead of lines. */
describe('the tail of a log', () => {
  const short = ['a', 'b', 'c', 'd', 'e'].flatMap(line);

  it('takes one request if all lines are short', async () => {
    expect(await readTail(short, 3)).toEqual({ lines: ['c', 'd', 'e'], requests: 1 });
    expect(await readTail(short, 10)).toEqual({ lines: ['a', 'b', 'c', 'd', 'e'], requests: 1 });
    expect((await readTail(short, 0)).lines).toEqual([]);
  });

  it('has the requested number of lines if one of them is long', async () => {
    const log = [...short, ...long, ...line('z')];
    expect((await readTail(log, 4)).lines).toEqual(['d', 'e', 'xxx', 'z']);
    expect((await readTail(log, 10)).lines).toEqual(['a', 'b', 'c', 'd', 'e', 'xxx', 'z']);
  });

  it('starts at the beginning of its first line', async () => {
    expect((await readTail([...short, ...long], 1)).lines).toEqual(['xxx']);
  });

  it('counts only lines that match `stream` or `until`, however many others follow', async () => {
    const log = [{ text: 'bad', isLineEnd: true, stream: 'stderr' as const }, ...short];
    expect((await readTail(log, 2, { stream: 'stderr' })).lines).toEqual(['bad']);
    expect((await readTail(log, 2, { until: '2030-01-01T00:00:00.000000002Z' })).lines).toEqual(['a', 'b']);
  });

  it('limits the search if a container writes a huge line', async () => {
    const endless = Array.from({ length: 10_000 }, () => ({ text: PART, isLineEnd: false }));
    expect((await readTail([...short, ...endless, ...line('z')], 100)).requests).toBe(2);
  });

  it('is complete even if it is too large to buffer', async () => {
    const log = Array.from({ length: 400 }, () => line(PART)).flat();
    expect((await readTail(log, 300)).lines).toHaveLength(300);
    expect((await readTail([...log, ...long], 100)).lines).toHaveLength(100);
  });
});
