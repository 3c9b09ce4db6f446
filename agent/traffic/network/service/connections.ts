import { setTimeout as delay } from 'node:timers/promises';
import { BALANCED_MARK } from '../core/ruleset.ts';
import type { StaleFlows } from '../core/stale-flows.ts';
import { type Flow, type NamespaceOf, parseOpenFlow, resetClients } from './reset-clients.ts';
import { countLines, run } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

/** Starting a program blocks this process for milliseconds, so the response to the agent goes first. */
const START_DELAY_MS = 10;
const DELETE_UDP = 'conntrack -D -p udp --dst-nat --reply-src ';

/** Further clients of one server are reset only when they send. */
const RESETS_MAX = 20_000;

const replySourceOf = (line: string): string => / src=.* src=(\S+)/.exec(line)?.[1] ?? '';

/** Counts the established TCP connections that the table has sent to these endpoints. */
export function countConnections(addresses: readonly string[]): Promise<number> {
  const wanted = new Set(addresses);
  const filter = ['-p', 'tcp', '--state', 'ESTABLISHED', '--mark', `${BALANCED_MARK}/${BALANCED_MARK}`];
  return countLines('conntrack', ['-L', ...filter], (line) => wanted.has(replySourceOf(line)));
}

/** Ends stale connections in the background, so that a large conntrack table does not delay the next state. */
export class FlowCleaner {
  readonly #failures: TaskFailures;
  readonly #commands = new Set<string>();
  readonly #subnets = new Set<string>();
  readonly #resets = new Set<string>();
  readonly #namespaceOf: NamespaceOf;
  #isRunning = false;

  constructor(failures: TaskFailures, namespaceOf: NamespaceOf) {
    this.#failures = failures;
    this.#namespaceOf = namespaceOf;
  }

  add({ filters, subnets, resets = [] }: StaleFlows): void {
    for (const filter of resets) this.#resets.add(filter);
    for (const subnet of subnets) this.#subnets.add(subnet);
    for (const filter of filters) this.#commands.add(`conntrack -D ${filter}`);
    if (!this.#isRunning) void this.#drain();
  }

  /** An app's first ready replica withdraws all others at once, and few have UDP flows. One listing then saves a program for each. */
  async #skipUnused(): Promise<void> {
    const commands = [...this.#commands].filter((command) => command.startsWith(DELETE_UDP));
    if (commands.length < 2) return;
    const unused = new Set(commands);
    for (const command of commands) this.#commands.delete(command);
    const onFlow = (line: string) => unused.delete(DELETE_UDP + replySourceOf(line));
    await countLines('conntrack', ['-L', '-p', 'udp', '--dst-nat'], onFlow).catch(() => unused.clear());
    for (const command of commands) if (!unused.has(command)) this.#commands.add(command);
  }

  /** Forgets connections, and closes the sockets of their clients. It goes first, because other filters may match them too. */
  async #reset(): Promise<void> {
    for (const subnet of this.#subnets) {
      this.#subnets.delete(subnet);
      const args = ['--kill', '--tcp', '--numeric', 'dst', subnet];
      await this.#failures.attempt('ending stale connections with ss', () => run('ss', args));
    }
    for (const filter of this.#resets) {
      this.#resets.delete(filter);
      const flows: Flow[] = [];
      const onFlow = (line: string): boolean => {
        const flow = parseOpenFlow(line);
        if (flow !== undefined && flows.length < RESETS_MAX) flows.push(flow);
        return true;
      };
      await this.#failures.attempt('resetting stale connections', async () => {
        await countLines('conntrack', ['-D', ...filter.split(' ')], onFlow).catch(unlessNoFlows);
        await resetClients(flows, this.#namespaceOf);
      });
    }
  }

  /** Iterating over a set also visits what is added meanwhile. */
  async #drain(): Promise<void> {
    this.#isRunning = true;
    await delay(START_DELAY_MS);
    await this.#reset();
    await this.#skipUnused();
    for (const command of this.#commands) {
      await this.#reset();
      this.#commands.delete(command);
      const [program = '', ...args] = command.split(' ');
      await this.#failures.attempt(`ending stale connections with ${program}`, () =>
        run(program, args).catch(unlessNoFlows),
      );
    }
    this.#isRunning = false;
    if (this.#resets.size + this.#subnets.size > 0) void this.#drain();
  }
}

/** conntrack also fails when no connection matches. */
function unlessNoFlows(error: unknown): void {
  if (!String(error).includes(' 0 flow entries')) throw error;
}
