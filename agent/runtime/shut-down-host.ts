import { mayBeRunning } from '../hosts/core/placed-container.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import type { HostAgent } from './host-agent.ts';

const POLL_MS = 100;
/** Time for the last host record, events and log lines to reach other hosts. */
const REPORT_MS = 1_000;

/**
 * Stops all containers because the machine is shutting down, and waits for that. The next agent process starts them again.
 *
 * @param onLimit receives the longest time that this will take
 */
export async function shutDownHost(
  host: Pick<HostAgent, 'beginShutdown' | 'record'>,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
  onLimit?: (limitMs: number) => void,
): Promise<void> {
  const sleep = (delayMs: number) => new Promise<void>((resolve) => clock.after(delayMs, resolve));
  const limitMs = host.beginShutdown();
  log.info({ limitMs }, 'the machine is shutting down, so its containers leave routing and stop');
  onLimit?.(limitMs + REPORT_MS);
  const deadlineMs = clock.monotonicMs() + limitMs;
  let record = host.record();
  while (record.engine.state === 'ready' && record.containers.some(mayBeRunning) && clock.monotonicMs() < deadlineMs) {
    await sleep(POLL_MS);
    record = host.record();
  }
  const containers = record.containers.filter(mayBeRunning).map(({ name }) => name);
  if (containers.length === 0) log.info({}, 'stopped all containers');
  else log.warn({ containers, engine: record.engine.state }, 'Docker did not stop all containers');
  await sleep(REPORT_MS);
}
