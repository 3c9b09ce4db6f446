import { setTimeout as delay } from 'node:timers/promises';
import { BALANCED_MARK } from '../core/ruleset.ts';
import type { StaleFlows } from '../core/stale-flows.ts';
import { type Flow, type NamespaceOf, parseOpenFlow, resetClients } from './reset-clients.ts';
import { countLines, run } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

/** Starting a program blocks this process for milliseconds, so the response to the agent goes first. */
const START_DELAY_MS = 10;
const DELETE_UDP = '-p udp --dst-nat --reply-src ';
/** Matches the filters that select flows only by an address, or by that and `DELETE_UDP`. */
const BY_ADDRESS = new RegExp(`^(${DELETE_UDP}|--orig-src |--reply-src )\\S+$`);

/** Further clients of one server are reset only when they send. */
const RESETS_MAX = 20_000;

/** Returns the original source and the reply source in a line of `conntrack -L`. */
const sourcesOf = (line: string): readonly string[] => / src=(\S+).* src=(\S+)/.exec(line)?.slice(1) ?? [];

/** Counts the established TCP connections that the table has sent to endpoints. Callers that arrive during a listing share the next one. */
export class ConnectionCounter {
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<ReadonlyMap<string, number>> | undefined;

  async count(addresses: readonly string[]): Promise<number> {
    this.#next ??= this.#running.then(() => {
      this.#next = undefined;
      const counts = countByEndpoint();
      this.#running = counts.catch(() => {});
      return counts;
    });
    const counts = await this.#next;
    return [...new Set(addresses)].reduce((sum, address) => sum + (counts.get(address) ?? 0), 0);
  }
}

async function countByEndpoint(): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  const filter = ['-p', 'tcp', '--state', 'ESTABLISHED', '--mark', `${BALANCED_MARK}/${BALANCED_MARK}`];
  await countLines('conntrack', ['-L', ...filter], (line) => {
    const [, address = ''] = sourcesOf(line);
    counts.set(address, (counts.get(address) ?? 0) + 1);
    return true;
  });
  return counts;
}

/** Finds filters that match no flow. A deploy or a removal has many such filters, so one listing saves a program for each. */
async function findUnused(filters: readonly string[]): Promise<ReadonlySet<string>> {
  const unused = new Set(filters.filter((filter) => BY_ADDRESS.test(filter)));
  if (unused.size < 2) return new Set();
  const scope = unused.values().every((filter) => filter.startsWith(DELETE_UDP)) ? ['-p', 'udp', '--dst-nat'] : [];
  const onFlow = (line: string): boolean => {
    const [original, reply] = sourcesOf(line);
    if (line.startsWith('udp')) unused.delete(DELETE_UDP + reply);
    unused.delete(`--orig-src ${original}`);
    return unused.delete(`--reply-src ${reply}`);
  };
  await countLines('conntrack', ['-L', ...scope], onFlow).catch(() => unused.clear());
  return unused;
}

function takeAll(set: Set<string>): readonly string[] {
  const items = [...set];
  set.clear();
  return items;
}

/** Ends stale connections in the background, so that a large conntrack table does not delay the next state. */
export class FlowCleaner {
  readonly #failures: TaskFailures;
  readonly #filters = new Set<string>();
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
    for (const filter of filters) this.#filters.add(filter);
    if (!this.#isRunning) void this.#drain();
  }

  async #drain(): Promise<void> {
    const hasWaitingClients = () => this.#subnets.size + this.#resets.size > 0;
    this.#isRunning = true;
    while (hasWaitingClients() || this.#filters.size > 0) {
      await delay(START_DELAY_MS);
      for (const subnet of takeAll(this.#subnets)) await this.#closeSockets(subnet);
      const resets = takeAll(this.#resets);
      const filters = takeAll(this.#filters);
      const unused = await findUnused([...resets, ...filters]);
      // Resets go first, because other filters may match their flows too.
      for (const filter of resets) if (!unused.has(filter)) await this.#reset(filter);
      for (const filter of filters.filter((each) => !unused.has(each))) {
        if (hasWaitingClients()) this.#filters.add(filter);
        else await this.#forget(filter);
      }
    }
    this.#isRunning = false;
  }

  async #closeSockets(subnet: string): Promise<void> {
    const args = ['--kill', '--tcp', '--numeric', 'dst', subnet];
    await this.#failures.attempt('ending stale connections with ss', () => run('ss', args));
  }

  /** Forgets connections, and closes the sockets of their clients. */
  async #reset(filter: string): Promise<void> {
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

  async #forget(filter: string): Promise<void> {
    await this.#failures.attempt('ending stale connections with conntrack', () =>
      run('conntrack', ['-D', ...filter.split(' ')]).catch(unlessNoFlows),
    );
  }
}

/** conntrack also fails when no connection matches. */
function unlessNoFlows(error: unknown): void {
  if (!String(error).includes(' 0 flow entries')) throw error;
}
