import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Result } from '../../../foundation/lib/controllers/controller.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { followLines } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 60_000;
/** A monitor that has run for this long works. */
const STABLE_AFTER_MS = 10_000;
/** The memory of `nft monitor` grows with every replacement of the table, so a monitor is restarted after this many lines. */
const LINES_MAX = 20_000;
/**
 * These programs print a line for each change that may need a repair, and use no CPU in between. nftables 1.1.3 cannot limit its monitor
 * to deleted rules: it rejects `monitor destroy rules`.
 */
const MONITORS = {
  nft: ['monitor', 'rules'],
  ip: ['-4', '-oneline', '-details', 'monitor', 'link', 'address', 'route', 'rule'],
} as const;

export interface MonitorDeps {
  readonly clock: Clock;
  readonly failures: TaskFailures;
}

/** Calls `onLine` whenever firewall rules change (`nft`), or interfaces, addresses or routes change (`ip`), until the monitor ends. */
export async function monitorKernel(
  program: keyof typeof MONITORS,
  { clock, failures }: MonitorDeps,
  signal: AbortSignal,
  onLine: (line: string) => void,
): Promise<Result> {
  const task = `${program} monitor`;
  const renewal = new AbortController();
  let lines = 0;
  const ended = followLines(program, MONITORS[program], AbortSignal.any([signal, renewal.signal]), (line) => {
    onLine(line);
    if (++lines >= LINES_MAX) renewal.abort();
  });
  const cancel = clock.after(STABLE_AFTER_MS, () => failures.clear(task));
  const error = await ended;
  cancel();
  return { requeueAfterMs: backoffMs(error ? failures.add(task, error) : 1, RETRY_FIRST_MS, RETRY_MAX_MS) };
}
