import { BALANCED_MARK } from '../core/ruleset.ts';
import type { StaleFlows } from '../core/stale-flows.ts';
import { countLines, run } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

/** Counts the established TCP connections that the table has sent to these endpoints. */
export function countConnections(addresses: readonly string[]): Promise<number> {
  const wanted = new Set(addresses);
  const filter = ['-p', 'tcp', '--state', 'ESTABLISHED', '--mark', `${BALANCED_MARK}/${BALANCED_MARK}`];
  // The second `src` of a line is the source of the replies.
  return countLines('conntrack', ['-L', ...filter], (line) => wanted.has(/ src=.* src=(\S+)/.exec(line)?.[1] ?? ''));
}

/** Ends stale connections in the background, so that a large conntrack table does not delay the next state. */
export class FlowCleaner {
  readonly #failures: TaskFailures;
  readonly #commands = new Set<string>();
  #isRunning = false;

  constructor(failures: TaskFailures) {
    this.#failures = failures;
  }

  add({ filters, subnets }: StaleFlows): void {
    for (const subnet of subnets) this.#commands.add(`ss --kill --tcp --numeric dst ${subnet}`);
    for (const filter of filters) this.#commands.add(`conntrack -D ${filter}`);
    if (!this.#isRunning) void this.#drain();
  }

  /** Iterating over a set also visits what is added meanwhile. */
  async #drain(): Promise<void> {
    this.#isRunning = true;
    for (const command of this.#commands) {
      this.#commands.delete(command);
      const [program = '', ...args] = command.split(' ');
      // conntrack also fails when no connection matches.
      await this.#failures.attempt(`ending stale connections with ${program}`, () =>
        run(program, args).catch((error: unknown) => {
          if (!String(error).includes(' 0 flow entries')) throw error;
        }),
      );
    }
    this.#isRunning = false;
  }
}
