import { signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import type { Usage } from '../../protocol/schemas/usage.ts';
import { call } from '../api/client.ts';
import { useItem } from './resource.ts';
import { extended, TRAIL_SLOTS, type Trail, withPast } from './trails.ts';

/** The interval at which hosts sample usage. */
const POLL_MS = 5_000;
/** After this long without a sample, the stored samples are discarded. */
const FORGET_MS = 4 * POLL_MS;

/** The limit on the number of series to backfill. Each one needs its own request. */
const PASTS_MAX = 40;
/** Kept low because a browser allows six connections per origin, shared by all tabs. */
const PASTS_AT_ONCE = 2;

const trails = signal<ReadonlyMap<string, Trail>>(new Map());
/** Counts how often the samples were discarded. */
const beginnings = signal(0);
let seen: Usage | undefined;
let seenMs = 0;

/** Totals are polled less often, because each request queries every host. */
const SUM_POLL_MS = 15_000;

/** Returns the current usage of all hosts and containers. */
export function useUsage(): Usage | undefined {
  return useItem('getUsage', { pollMs: SUM_POLL_MS }).value;
}

/** Polls the current usage and returns the recent samples of each host and container, by id. */
export function useUsageTrails(): ReadonlyMap<string, Trail> {
  const { value } = useItem('getUsage', { pollMs: POLL_MS });
  useEffect(() => {
    if (value === undefined || value === seen) return;
    const isAnew = Date.now() - seenMs > FORGET_MS;
    seen = value;
    seenMs = Date.now();
    trails.value = extended(isAnew ? new Map() : trails.peek(), value);
    if (isAnew) beginnings.value += 1;
  }, [value]);
  return trails.value;
}

/** Backfills the recent samples of the first few hosts or containers from the history that their hosts keep. */
export function usePasts(of: 'hosts' | 'containers', ids: readonly string[]): void {
  const latest = useRef(ids);
  latest.current = ids;
  // The first id changes when the list belongs to a different app.
  const [first] = ids;
  const { value: beginning } = beginnings;
  useEffect(() => {
    const over = new AbortController();
    const isShort = (id: string): boolean => (trails.peek().get(id)?.cpuMilli.length ?? TRAIL_SLOTS) < TRAIL_SLOTS;
    const queue = latest.current.slice(0, PASTS_MAX).filter(isShort);
    for (let line = 0; line < PASTS_AT_ONCE; line++) void readPasts(of, queue, over.signal);
    return () => over.abort();
  }, [of, first, beginning]);
}

async function readPasts(of: 'hosts' | 'containers', queue: string[], over: AbortSignal): Promise<void> {
  for (let id = queue.shift(); id !== undefined && !over.aborted; id = queue.shift()) {
    // If the request fails, the series starts from now.
    const request = { query: { since: '5m', step: '5s' }, signal: over } as const;
    const history = await (of === 'hosts'
      ? call('getHostMetrics', { ...request, params: { host: id } })
      : call('getContainerMetrics', { ...request, params: { container: id } })
    ).catch(() => undefined);
    const trail = trails.peek().get(id);
    if (history !== undefined && trail !== undefined)
      trails.value = new Map(trails.peek()).set(id, withPast(trail, history));
  }
}
