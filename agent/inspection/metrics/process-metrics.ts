import { readdir } from 'node:fs/promises';
import { monitorEventLoopDelay, performance } from 'node:perf_hooks';

/** The sampling interval of the event loop lag. At 10 ms, the sampling itself would show in the CPU usage of an idle agent. */
const LAG_RESOLUTION_MS = 100;

/** One metric of the agent's process. */
export interface ProcessMetric {
  readonly name: string;
  readonly help: string;
  readonly isTotal: boolean;
  readonly read: () => number | Promise<number>;
}

/**
 * Returns the metrics of the agent's process, under the names of prom-client's default metrics. The default metrics are not used,
 * because they also time every garbage collection, which cost 3 % of the agent's CPU time during a deployment.
 */
export function processMetrics(): readonly ProcessMetric[] {
  let lag: ReturnType<typeof monitorEventLoopDelay> | undefined;
  // Measuring starts with the first scrape, so it costs nothing on an agent that is never scraped.
  const measured = () => {
    if (lag === undefined) {
      lag = monitorEventLoopDelay({ resolution: LAG_RESOLUTION_MS });
      lag.enable();
    }
    return lag;
  };
  /** Returns a percentile of the event loop lag in seconds, excluding the sampling interval. */
  const lagAt = (percentile: number): number => {
    const nanoseconds = measured().percentile(percentile);
    return Number.isFinite(nanoseconds) ? Math.max(0, nanoseconds / 1e9 - LAG_RESOLUTION_MS / 1_000) : 0;
  };
  const gauge = (name: string, help: string, read: ProcessMetric['read']) => ({ name, help, isTotal: false, read });
  return [
    {
      name: 'process_cpu_seconds_total',
      help: 'User and system CPU time of the agent in seconds',
      isTotal: true,
      read: () => {
        const { user, system } = process.cpuUsage();
        return (user + system) / 1e6;
      },
    },
    gauge(
      'process_start_time_seconds',
      'Start time of the agent in seconds since the Unix epoch',
      () => performance.timeOrigin / 1_000,
    ),
    gauge('process_resident_memory_bytes', 'Resident memory of the agent', () => process.memoryUsage.rss()),
    gauge('process_open_fds', 'Open file descriptors', async () => (await readdir('/proc/self/fd')).length),
    gauge('nodejs_heap_size_used_bytes', 'Heap memory used by the main thread', () => process.memoryUsage().heapUsed),
    gauge('nodejs_external_memory_bytes', 'Memory used outside the heap', () => process.memoryUsage().external),
    gauge('nodejs_eventloop_lag_max_seconds', 'Longest event loop lag since the last scrape', () => lagAt(100)),
    gauge('nodejs_eventloop_lag_p50_seconds', 'Median event loop lag since the last scrape', () => lagAt(50)),
    gauge('nodejs_eventloop_lag_p99_seconds', '99th percentile of event loop lag since the last scrape', () => {
      const p99 = lagAt(99);
      measured().reset();
      return p99;
    }),
  ];
}
