import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Topic } from '../../../../agent/foundation/catalog/core/topics.ts';
import { ListChanges } from '../../../../agent/foundation/http/list-changes.ts';

/** Creates a mutable list and its change tracker. */
function follow() {
  const items = new Map<string, number>();
  const watchers = new Set<(topics: ReadonlySet<Topic>) => void>();
  const changes = new ListChanges({
    platform: {
      watch: (watcher) => {
        watchers.add(watcher);
        return () => watchers.delete(watcher);
      },
    },
    topics: ['containers'],
    items: () => [...items].map(([id, value]) => ({ id, value })),
    idOf: ({ id }) => id,
  });
  const notify = (topic: Topic = 'containers'): void => {
    for (const watcher of watchers) watcher(new Set([topic]));
  };
  return { items, watchers, changes, notify };
}

afterEach(() => vi.useRealTimers());

describe('changes of a list', () => {
  it('are stale for a new client and for a revision from another member', () => {
    const { changes } = follow();
    for (const revision of ['0', 'f'.repeat(16).concat('.1'), '', '.', 'x.y']) {
      expect(changes.since(revision)).toMatchObject({ stale: true, items: [], removed: [] });
    }
    changes.stop();
  });

  it('contain only changed items and removed ids, and are empty when nothing changed', () => {
    const { items, changes, notify } = follow();
    items.set('a', 1).set('b', 1);
    const { revision } = changes.since('0');
    expect(changes.since(revision)).toEqual({ items: [], removed: [], revision, stale: false });
    items.set('b', 2);
    items.delete('a');
    notify();
    const next = changes.since(revision);
    expect(next).toMatchObject({ items: [{ id: 'b', value: 2 }], removed: ['a'], stale: false });
    notify('events');
    notify();
    expect(changes.since(next.revision)).toEqual({ items: [], removed: [], revision: next.revision, stale: false });
    changes.stop();
  });

  it('are stale after too many changes, or when removals have been forgotten', () => {
    const { items, changes, notify } = follow();
    const { revision } = changes.since('0');
    for (let at = 0; at < 501; at++) items.set(`i${at}`, at);
    notify();
    expect(changes.since(revision).stale).toBe(true);
    const before = changes.since(changes.since('0').revision).revision;
    for (let round = 0; round < 1_100; round++) {
      items.set('came', round);
      notify();
      changes.since('0');
      items.delete('came');
      items.set(`kept${round}`, 0);
      notify();
      changes.since('0');
      items.delete(`kept${round}`);
      notify();
    }
    expect(changes.since(before).stale).toBe(true);
    changes.stop();
  });

  it('are forgotten after a minute without requests', () => {
    vi.useFakeTimers();
    const { changes, watchers } = follow();
    const { revision } = changes.since('0');
    expect(watchers.size).toBe(1);
    vi.advanceTimersByTime(60_001);
    expect(watchers.size).toBe(0);
    expect(changes.since(revision).stale).toBe(true);
    changes.stop();
  });

  it('always reproduce the list, for any sequence of changes and requests', async () => {
    const step = fc.record({
      id: fc.constantFrom('a', 'b', 'c', 'd'),
      value: fc.option(fc.nat(3)),
      asks: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const { items, changes, notify } = follow();
        let seen = new Map<string, number>();
        let { revision } = changes.since('0');
        const ask = (): void => {
          const response = changes.since(revision);
          revision = response.revision;
          if (response.stale) seen = new Map(items);
          for (const { id, value } of response.items) seen.set(id, value);
          for (const id of response.removed) seen.delete(id);
        };
        for (const { id, value, asks } of steps) {
          if (value === null) items.delete(id);
          else items.set(id, value);
          notify();
          if (asks) ask();
        }
        ask();
        expect(new Map([...seen].sort())).toEqual(new Map([...items].sort()));
        changes.stop();
      }),
    );
  });
});
