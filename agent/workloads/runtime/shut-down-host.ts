import { mayBeRunning } from '../../foundation/hosts/core/placed-container.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { CLIENTS_WAIT_MS, type DependenciesOf, mayNeed, shutdownLimitMs } from './core/shutdown.ts';
import type { HostAgent } from './host-agent.ts';

const POLL_MS = 100;
/** Time for the last host record, events and log lines to reach other hosts. */
const REPORT_MS = 1_000;

/**
 * Stops all containers because the machine is shutting down, clients first, and waits for that. The next agent process starts them again.
 *
 * @param holdMs how long the host keeps serving first, while its address expires in the caches of DNS resolvers
 * @param onLimit receives the longest time that this will take
 */
export async function shutDownHost(
  host: Pick<HostAgent, 'beginShutdown' | 'stopForShutdown' | 'record'>,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
  dependenciesOf: DependenciesOf,
  holdMs: number,
  onLimit?: (limitMs: number) => void,
): Promise<void> {
  const sleep = (delayMs: number) => new Promise<void>((resolve) => clock.after(delayMs, resolve));
  if (holdMs > 0) {
    log.info({ holdMs }, 'the machine is shutting down, and keeps serving until it has left the DNS answers');
    host.beginShutdown();
    onLimit?.(holdMs);
    await sleep(holdMs);
  }
  const all = host.beginShutdown();
  const limitMs = shutdownLimitMs(all);
  log.info({ limitMs }, 'the machine is shutting down, so its containers leave routing and stop');
  onLimit?.(limitMs + REPORT_MS);
  const startMs = clock.monotonicMs();
  const identities = all.map(({ identity }) => identity);
  const clientsOf = new Map(
    identities.map((server) => [
      server.containerId,
      identities.filter((client) => mayNeed(client, server, dependenciesOf)),
    ]),
  );
  for (;;) {
    const { engine, containers } = host.record();
    const elapsedMs = clock.monotonicMs() - startMs;
    const running = new Set(engine.state === 'ready' ? containers.filter(mayBeRunning).map(({ id }) => id) : []);
    for (const [id, clients] of clientsOf) {
      const isNeeded = running.has(id) && clients.some(({ containerId }) => running.has(containerId));
      if (isNeeded && elapsedMs < CLIENTS_WAIT_MS) continue;
      clientsOf.delete(id);
      host.stopForShutdown(id);
    }
    if (running.size === 0 || elapsedMs >= limitMs) break;
    await sleep(POLL_MS);
  }
  const record = host.record();
  const containers = record.containers.filter(mayBeRunning).map(({ name }) => name);
  if (containers.length === 0) log.info({}, 'stopped all containers');
  else log.warn({ containers, engine: record.engine.state }, 'Docker did not stop all containers');
  await sleep(REPORT_MS);
}
