import type { Log } from '../../lib/log.ts';
import { BALANCED_MARK } from '../core/ruleset.ts';
import type { StaleFlows } from '../core/stale-flows.ts';
import { countLines, run } from './run.ts';

/** Each filter scans the whole conntrack table. This many finish well within the time limit of a command. */
const FILTERS_PER_COMMAND = 32;

/** Counts the established TCP connections that the table has sent to these endpoints. */
export function countConnections(addresses: readonly string[]): Promise<number> {
  const wanted = new Set(addresses);
  const filter = ['-p', 'tcp', '--state', 'ESTABLISHED', '--mark', `${BALANCED_MARK}/${BALANCED_MARK}`];
  // The second `src` of a line is the source of the replies.
  return countLines('conntrack', ['-L', ...filter], (line) => wanted.has(/ src=.* src=(\S+)/.exec(line)?.[1] ?? ''));
}

/** Ends stale connections in the background, so that a large conntrack table does not delay the next state. */
export class FlowCleaner {
  readonly #log: Log;
  readonly #filters = new Set<string>();
  readonly #subnets = new Set<string>();
  #isRunning = false;

  constructor(log: Log) {
    this.#log = log;
  }

  add({ filters, subnets }: StaleFlows): void {
    for (const filter of filters) this.#filters.add(filter);
    for (const subnet of subnets) this.#subnets.add(subnet);
    if (!this.#isRunning) void this.#drain();
  }

  async #drain(): Promise<void> {
    const warn = (error: unknown): void => this.#log.warn({ error }, 'could not end stale connections');
    this.#isRunning = true;
    while (this.#subnets.size + this.#filters.size > 0) {
      for (const subnet of take(this.#subnets, this.#subnets.size))
        await run('ss', ['--kill', '--tcp', '--numeric', 'dst', subnet]).catch(warn);
      const script = take(this.#filters, FILTERS_PER_COMMAND).map((filter) => `-D ${filter}\n`);
      if (script.length > 0) await run('conntrack', ['--load-file', '-'], script.join('')).catch(warn);
    }
    this.#isRunning = false;
  }
}

function take(pending: Set<string>, count: number): string[] {
  const taken = [...pending.values().take(count)];
  for (const item of taken) pending.delete(item);
  return taken;
}
