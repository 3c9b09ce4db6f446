import { describe, expect, it } from 'vitest';
import type { ContainerId } from '../../../protocol/ids.ts';
import { LogPosition, timestampKey } from '../../../protocol/inspection/log-position.ts';
import type { LogLine } from '../../../protocol/schemas/inspection/logs.ts';

const lineOf = (hostName: string, time: string, change: Partial<LogLine> = {}): LogLine => ({
  type: 'line',
  containerId: `ct_${hostName}` as ContainerId,
  container: 'web',
  hostName,
  replica: 0,
  at: `2030-01-01T${time}Z`,
  stream: 'stdout',
  text: '',
  ...change,
});

const msOf = (time: string): number => Date.parse(`2030-01-01T${time}Z`);

describe('a log that resumes after a broken connection', () => {
  it.each([
    { name: 'no line was received', lines: [], since: undefined },
    { name: 'a minute after the last line', lines: [['h1', '12:00:00', '12:00:00']], since: '90s' },
    {
      name: 'a host has been quiet for long',
      lines: [
        ['h1', '03:00:00', '11:59:00'],
        ['h2', '12:00:00', '12:00:00'],
      ],
      since: '90s',
    },
    { name: "a host's clock is ahead", lines: [['h1', '12:05:00', '12:00:00']], since: '90s' },
    {
      name: 'the connection broke while old lines were being read',
      lines: [['h1', '11:00:00', '12:00:00']],
      since: '3690s',
    },
  ])('is requested from the last line on: $name', ({ lines, since }) => {
    const position = new LogPosition();
    for (const [host = '', at = '', came = ''] of lines) {
      expect(position.take(lineOf(host, at), msOf(came))).toBe(true);
    }
    expect(position.resume(msOf('12:01:00'))).toBe(since);
  });

  it('shows each new line once, on stdout or stderr, and no line from before the requested range', () => {
    const position = new LogPosition();
    const nowMs = msOf('12:00:01');
    const take = (time: string, change: Partial<LogLine> = {}) => position.take(lineOf('h1', time, change), nowMs);
    const moment = '12:00:00.000000001';
    expect([take(moment), take(moment)]).toEqual([true, true]);
    position.resume(nowMs);
    expect(take(moment)).toBe(false);
    expect(take('11:59:59', { stream: 'stderr' })).toBe(false);
    expect(take('12:00:00.000000002', { stream: 'stderr' })).toBe(true);
    expect(take('12:00:00.000000002')).toBe(true);
  });
});

it('timestamp keys sort as text, whatever their number of digits', () => {
  const moments = ['00Z', '00.05Z', '00.5Z', '00.51Z'].map((seconds) => timestampKey(`2030-01-01T00:00:${seconds}`));
  expect([...moments].sort()).toEqual(moments);
});
