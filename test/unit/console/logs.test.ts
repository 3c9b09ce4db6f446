import { describe, expect, it } from 'vitest';
import { plain, segmentsOf } from '../../../console/screens/inspection/logs/ansi.ts';
import { filtersOf, logQueryOf } from '../../../console/screens/inspection/logs/log-filters.ts';
import { asJson, fileLine, rowPart } from '../../../console/screens/inspection/logs/row-text.ts';
import { windowOf } from '../../../console/screens/inspection/logs/window-of.ts';
import { LOG_ROWS_MAX, LogBuffer, LogQueue } from '../../../console/store/log-buffer.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import type { LogLine } from '../../../protocol/schemas/inspection/logs.ts';

const ESC = '\u001b';
const line = (text: string): LogLine => ({
  type: 'line',
  containerId: 'ct_1' as ContainerId,
  container: 'shop-web-0',
  hostName: 'h1',
  replica: 0,
  at: '2030-01-01T00:00:00.5Z',
  stream: 'stdout',
  text,
});

/** Checks that only styles are applied from a log line, whatever escape sequences it contains. */
describe('escape sequences', () => {
  const table: readonly { readonly name: string; readonly input: string; readonly expected: readonly string[] }[] = [
    { name: 'plain text', input: 'all is well', expected: ['all is well|'] },
    { name: 'a colour and a reset', input: `${ESC}[31mbad${ESC}[0m ok`, expected: ['bad|ansi-fg-1', ' ok|'] },
    { name: 'no parameter is a reset', input: `${ESC}[1mA${ESC}[mB`, expected: ['A|ansi-bold', 'B|'] },
    {
      name: 'several at once',
      input: `${ESC}[1;4;92;44mA`,
      expected: ['A|ansi-fg-2 ansi-bg-4 ansi-bold ansi-underline'],
    },
    {
      name: 'single attributes are reset',
      input: `${ESC}[1;31mA${ESC}[22;39mB`,
      expected: ['A|ansi-fg-1 ansi-bold', 'B|'],
    },
    {
      name: '256 colours',
      input: `${ESC}[38;5;196mA${ESC}[38;5;9mB${ESC}[48;5;238mC`,
      expected: ['A|ansi-fg-1', 'B|ansi-fg-1', 'C|ansi-fg-1 ansi-bg-8'],
    },
    {
      name: 'true colour',
      input: `${ESC}[38;2;10;200;20mA${ESC}[38;2;128;128;128;4mB`,
      expected: ['A|ansi-fg-2', 'B|ansi-fg-8 ansi-underline'],
    },
    { name: 'a cursor is not moved', input: `a${ESC}[2J${ESC}[10;10Hb${ESC}[?25lc`, expected: ['a|', 'b|', 'c|'] },
    {
      name: 'a title is not set',
      input: `a${ESC}]0;owned\u0007b${ESC}]8;;http://x${ESC}\\c`,
      expected: ['a|', 'b|', 'c|'],
    },
    { name: 'an unterminated sequence', input: `a${ESC}]0;open`, expected: ['a|'] },
    { name: 'a trailing escape', input: `a${ESC}`, expected: ['a|'] },
    { name: 'unknown sequences', input: `a${ESC}(Bb${ESC}c${ESC}[99mc`, expected: ['a|', 'b|', 'c|'] },
    {
      name: 'control characters are drawn',
      input: 'a\u0000\u0007\tb\u0085\r',
      expected: ['a\u2400\u2407\tb\ufffd\u240d|'],
    },
    { name: 'markup is text', input: '<img src=x onerror=1>', expected: ['<img src=x onerror=1>|'] },
    { name: 'nothing', input: '', expected: [] },
  ];
  it.each(table)('$name', ({ input, expected }) => {
    expect(segmentsOf(input).map(({ text, classes }) => `${text}|${classes}`)).toEqual(expected);
    expect(plain(input)).toBe(expected.map((part) => part.replace(/\|[^|]*$/, '')).join(''));
  });
});

/** Checks that only the visible rows of a long list are rendered. */
describe('the visible range of a long list', () => {
  const view = { rows: 10_000, rowPx: 20, tall: [], scrollPx: 0, heightPx: 400 };
  it('starts at the top', () => {
    expect(windowOf(view)).toEqual({ start: 0, end: 33, topPx: 0, totalPx: 200_000 });
  });
  it('follows the scroll position', () => {
    expect(windowOf({ ...view, scrollPx: 100_000 })).toEqual({
      start: 4_988,
      end: 5_033,
      topPx: 99_760,
      totalPx: 200_000,
    });
  });
  it('ends with the list, even after the list got shorter', () => {
    expect(windowOf({ ...view, scrollPx: 199_600 }).end).toBe(10_000);
    expect(windowOf({ ...view, rows: 3, scrollPx: 199_600 })).toEqual({ start: 3, end: 3, topPx: 60, totalPx: 60 });
    expect(windowOf({ ...view, rows: 0 })).toEqual({ start: 0, end: 0, topPx: 0, totalPx: 0 });
  });
  it('accounts for expanded rows', () => {
    const tall = [
      { index: 2, extraPx: 1_000 },
      { index: 50, extraPx: 300 },
    ];
    expect(windowOf({ ...view, tall }).totalPx).toBe(201_300);
    // Within the details of row 2.
    expect(windowOf({ ...view, tall, scrollPx: 500 }).start).toBe(0);
    // Row 20 is pushed down by 1,000 px.
    expect(windowOf({ ...view, tall, scrollPx: 1_400 })).toMatchObject({ start: 8, topPx: 1_160 });
  });
});

/** Checks that memory use is limited for a log of any length and rate, and that dropped lines are counted. */
describe('the log buffer', () => {
  it('keeps the newest rows', () => {
    const buffer = new LogBuffer();
    buffer.push(
      Array.from({ length: LOG_ROWS_MAX + 500 }, (_, index) => line(String(index))),
      0,
    );
    expect([buffer.rows.length, buffer.evicted, buffer.total]).toEqual([LOG_ROWS_MAX, 500, LOG_ROWS_MAX + 500]);
    expect(buffer.rows[0]).toMatchObject({ seq: 500, entry: { text: '500' } });
  });

  it('also limits the number of characters', () => {
    const buffer = new LogBuffer();
    for (let round = 0; round < 20; round++)
      buffer.push(
        Array.from({ length: 100 }, () => line('x'.repeat(16_384))),
        0,
      );
    expect(buffer.rows.length).toBeLessThan(1_100);
    expect(buffer.total).toBe(2_000);
  });

  it('merges adjacent markers for skipped lines', () => {
    const buffer = new LogBuffer();
    buffer.push([line('a')], 0);
    buffer.push([], 5);
    buffer.push([line('b')], 7);
    expect(buffer.rows.map((row) => ('skipped' in row ? row.skipped : 'line'))).toEqual(['line', 12, 'line']);
  });

  it('drops and counts the oldest messages when the queue overflows', () => {
    const queue = new LogQueue();
    queue.push(Array.from({ length: LOG_ROWS_MAX }, (_, index) => String(index)));
    queue.push(['x', 'y']);
    expect(queue.take(2)).toEqual({ messages: ['2', '3'], skipped: 2 });
    expect(queue.take(LOG_ROWS_MAX).messages.at(-1)).toBe('y');
    expect([queue.isEmpty, queue.take(1)]).toEqual([true, { messages: [], skipped: 0 }]);
  });
});

it('converts the filters in the URL to the API query', () => {
  const choice = filtersOf(new URLSearchParams('q=error&since=15m&stream=stderr&replica=2&from=2030-01-01T00:00'));
  expect(logQueryOf(choice)).toEqual({ grep: 'error', since: '15m', tail: 1000, stream: 'stderr', replica: 2 });
  expect(logQueryOf(choice, true).tail).toBeUndefined();
  const custom = logQueryOf(filtersOf(new URLSearchParams('since=custom&from=2030-01-01T00:00&to=nonsense')));
  expect(custom.since).toBe(new Date('2030-01-01T00:00').toISOString());
  expect(custom.until).toBeUndefined();
});

it('pretty-prints JSON, with or without colours, and leaves other lines unchanged', () => {
  expect(asJson(`${ESC}[32m{"a":[1]}${ESC}[0m`)).toBe('{\n  "a": [\n    1\n  ]\n}');
  expect([asJson('{broken'), asJson('7'), asJson('[ok] done')]).toEqual([undefined, undefined, undefined]);
});

it('truncates a long line in a row, and writes all of it without colours to a file', () => {
  expect(rowPart('x'.repeat(5_000)).length).toBeLessThan(1_010);
  expect(fileLine(line(`${ESC}[1mbold${ESC}[0m`))).toBe('2030-01-01T00:00:00.5Z shop-web-0 stdout bold');
});
