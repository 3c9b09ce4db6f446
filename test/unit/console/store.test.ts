import { describe, expect, it } from 'vitest';
import { eventStreamParser } from '../../../console/api/event-stream.ts';
import { linkTo, parseRoute } from '../../../console/store/link.ts';
import { retryDelayMs } from '../../../console/store/retry.ts';
import { merge, reuse } from '../../../console/store/reuse.ts';

describe('an event stream', () => {
  it('is parsed into messages at any chunk boundary, ignoring heartbeats', () => {
    const text = ': begin\n\nevent: changes\ndata: {"a":1}\n\n: still here\n\nid: 7\nevent: changes\ndata: {"a":2}\n\n';
    for (let cut = 0; cut <= text.length; cut++) {
      const parse = eventStreamParser();
      const messages = [...parse(text.slice(0, cut)), ...parse(text.slice(cut))];
      expect(messages.map(({ event, data }) => `${event} ${data}`)).toEqual(['changes {"a":1}', 'changes {"a":2}']);
    }
  });

  it('fails when a message exceeds the size limit', () => {
    const parse = eventStreamParser();
    expect(() => {
      for (let chunk = 0; chunk < 100; chunk++) parse(`data: ${'x'.repeat(64 * 1_024)}`);
    }).toThrow(/max buffer size/);
  });
});

describe('reloaded lists', () => {
  const keyOf = ({ id }: { id: string }) => id;

  it('keep their identity when nothing changed, and reuse the unchanged items', () => {
    const before = [
      { id: 'a', n: 1 },
      { id: 'b', n: 1 },
    ];
    expect(reuse(before, structuredClone(before), keyOf)).toBe(before);
    const after = reuse(
      before,
      [
        { id: 'b', n: 1 },
        { id: 'a', n: 2 },
      ],
      keyOf,
    );
    expect(after).toEqual([
      { id: 'b', n: 1 },
      { id: 'a', n: 2 },
    ]);
    expect(after[0]).toBe(before[1]);
    expect(reuse(before, before.slice(0, 1), keyOf)).toEqual([{ id: 'a', n: 1 }]);
  });
});

it('a delta updates items in place, appends new ones and reuses the rest', () => {
  const before = [{ id: 'a' }, { id: 'b' }, { id: 'c' }];
  const changed = [{ id: 'b', n: 2 }, { id: 'd' }];
  const after = merge<{ id: string; n?: number }>(before, changed, new Set(['a']), ({ id }) => id);
  expect(after).toEqual([{ id: 'b', n: 2 }, { id: 'c' }, { id: 'd' }]);
  expect(after[1]).toBe(before[2]);
});

it('retries back off exponentially up to 5 s, with jitter', () => {
  expect([0, 1, 2, 3].map((tries) => retryDelayMs(tries, 1))).toEqual([500, 1_000, 2_000, 4_000]);
  expect(retryDelayMs(1_000, 1)).toBe(5_000);
  expect(retryDelayMs(1_000, 0)).toBe(2_500);
});

it('any name round-trips through a link, and a malformed link does not throw', () => {
  const parts = ['apps', 'a/b?c#d', '<script>', '%', '名'];
  const link = linkTo(parts, { q: 'x & y', none: undefined, empty: '' });
  expect(parseRoute(link).parts).toEqual(parts);
  expect([...parseRoute(link).query]).toEqual([['q', 'x & y']]);
  expect(parseRoute('#/images/%E0%A4%A').parts).toEqual(['images', '%E0%A4%A']);
  expect(parseRoute('').parts).toEqual([]);
});
