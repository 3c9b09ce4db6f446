import { signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import type { Usage } from '../../protocol/schemas/inspection/usage.ts';
import { call } from '../api/client.ts';
import { appendSample, backfill, RECENT_SAMPLES, type RecentUsage } from './recent-usage.ts';
import { useItem } from './resource.ts';

/** The interval at which hosts sample usage. */
const POLL_MS = 5_000;
/** After this long without a sample, the stored samples are discarded. */
const FORGET_MS = 4 * POLL_MS;

/** The limit on the number of series to backfill. Each one needs its own request. */
const BACKFILLS_MAX = 40;
/** Kept low because a browser allows six connections per origin, shared by all tabs. */
const BACKFILL_CONCURRENCY = 2;

const recentUsage = signal<ReadonlyMap<string, RecentUsage>>(new Map());
/** Counts how often the samples were discarded. */
const resets = signal(0);
let seen: Usage | undefined;
let seenMs = 0;

/** Totals are polled less often, because each request queries every host. */
const SUM_POLL_MS = 15_000;

/** Returns the current usage of all hosts and containers. */
export function useUsage(): Usage | undefined {
  return useItem('getUsage', { pollMs: SUM_POLL_MS }).value;
}

/** Polls the current usage and returns the recent samples of each host and container, by id. */
export function useRecentUsage(): ReadonlyMap<string, RecentUsage> {
  const { value } = useItem('getUsage', { pollMs: POLL_MS });
  useEffect(() => {
    if (value === undefined || value === seen) return;
    const isExpired = Date.now() - seenMs > FORGET_MS;
    seen = value;
    seenMs = Date.now();
    recentUsage.value = appendSample(isExpired ? new Map() : recentUsage.peek(), value);
    if (isExpired) resets.value += 1;
  }, [value]);
  return recentUsage.value;
}

/** Backfills the recent samples of the first few hosts or containers from the history that their hosts keep. */
export function useBackfill(of: 'hosts' | 'containers', ids: readonly string[]): void {
  const latest = useRef(ids);
  latest.current = ids;
  // The first id changes when the list belongs to a different app.
  const [first] = ids;
  const { value: resetCount } = resets;
  useEffect(() => {
    const controller = new AbortController();
    const isShort = (id: string): boolean =>
      (recentUsage.peek().get(id)?.cpuMilli.length ?? RECENT_SAMPLES) < RECENT_SAMPLES;
    const queue = latest.current.slice(0, BACKFILLS_MAX).filter(isShort);
    for (let worker = 0; worker < BACKFILL_CONCURRENCY; worker++) void runBackfill(of, queue, controller.signal);
    return () => controller.abort();
  }, [of, first, resetCount]);
}

async function runBackfill(of: 'hosts' | 'containers', queue: string[], abortSignal: AbortSignal): Promise<void> {
  for (let id = queue.shift(); id !== undefined && !abortSignal.aborted; id = queue.shift()) {
    // If the request fails, the series starts from now.
    const request = { query: { since: '5m', step: '5s' }, signal: abortSignal } as const;
    const history = await (of === 'hosts'
      ? call('getHostMetrics', { ...request, params: { host: id } })
      : call('getContainerMetrics', { ...request, params: { container: id } })
    ).catch(() => undefined);
    const samples = recentUsage.peek().get(id);
    if (history !== undefined && samples !== undefined)
      recentUsage.value = new Map(recentUsage.peek()).set(id, backfill(samples, history));
  }
}
