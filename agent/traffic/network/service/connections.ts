import { setTimeout as delay } from 'node:timers/promises';
import { BALANCED_MARK } from '../core/ruleset.ts';
import type { StaleFlows } from '../core/stale-flows.ts';
import { type Flow, type NamespaceOf, parseOpenFlow, resetClients } from './reset-clients.ts';
import { readLines, run } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

/** Starting a program blocks this process for milliseconds, so the response to the agent goes first. */
const START_DELAY_MS = 10;
/** Nobody waits for the flows of a container that is gone, so those of a whole batch of a rollout share one listing. */
const GONE_DELAY_MS = 200;
/** conntrack reads the whole table for each filter, and a client may be waiting for the next round. */
const FILTERS_AT_ONCE = 32;
const DELETE_UDP = '-p udp --dst-nat --reply-src ';
/** Matches the filters that select flows only by an address, or by that and `DELETE_UDP`. */
const BY_ADDRESS = new RegExp(`^(${DELETE_UDP}|--orig-src |--reply-src )\\S+$`);
const OF_GONE_CONTAINER = /^--(orig|reply)-src \S+$/;

/** Further clients in one batch are reset only when they send. */
const RESETS_MAX = 50_000;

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
  await readLines('conntrack', ['-L', ...filter], (line) => {
    const [, address = ''] = sourcesOf(line);
    counts.set(address, (counts.get(address) ?? 0) + 1);
  });
  return counts;
}

/** Finds filters that match no flow. A deploy or a removal has many such filters, so one listing saves a program for each. */
async function findUnused(filters: readonly string[]): Promise<ReadonlySet<string>> {
  const unused = new Set(filters.filter((filter) => BY_ADDRESS.test(filter)));
  if (unused.size < 2) return new Set();
  const scope = unused.values().every((filter) => filter.startsWith(DELETE_UDP)) ? ['-p', 'udp', '--dst-nat'] : [];
  const onFlow = (line: string): void => {
    const [original, reply] = sourcesOf(line);
    if (line.startsWith('udp')) unused.delete(DELETE_UDP + reply);
    unused.delete(`--orig-src ${original}`);
    unused.delete(`--reply-src ${reply}`);
  };
  await readLines('conntrack', ['-L', ...scope], onFlow).catch(() => unused.clear());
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
    const isUrgent = () =>
      this.#subnets.size > 0 || [...this.#resets, ...this.#filters].some((filter) => !OF_GONE_CONTAINER.test(filter));
    this.#isRunning = true;
    while (hasWaitingClients() || this.#filters.size > 0) {
      const dueMs = performance.now() + GONE_DELAY_MS;
      do await delay(START_DELAY_MS);
      while (!isUrgent() && performance.now() < dueMs);
      await this.#closeSockets(takeAll(this.#subnets));
      const resets = takeAll(this.#resets);
      const filters = takeAll(this.#filters);
      const unused = await findUnused([...resets, ...filters]);
      // Resets go first, because other filters may match their flows too.
      for (const batch of batchesOf(resets, unused)) await this.#reset(batch);
      for (const batch of batchesOf(filters, unused)) {
        if (hasWaitingClients()) for (const filter of batch) this.#filters.add(filter);
        else await this.#failures.attempt('ending stale connections with conntrack', () => deleteFlows(batch));
      }
    }
    this.#isRunning = false;
  }

  async #closeSockets(subnets: readonly string[]): Promise<void> {
    if (subnets.length === 0) return;
    const args = ['--kill', '--tcp', '--numeric', subnets.map((subnet) => `dst ${subnet}`).join(' or ')];
    await this.#failures.attempt('ending stale connections with ss', () => run('ss', args));
  }

  /** Forgets connections, and closes the sockets of their clients. */
  async #reset(filters: readonly string[]): Promise<void> {
    const flows: Flow[] = [];
    const onFlow = (line: string): void => {
      const flow = parseOpenFlow(line);
      if (flow !== undefined && flows.length < RESETS_MAX) flows.push(flow);
    };
    await this.#failures.attempt('resetting stale connections', async () => {
      await deleteFlows(filters, onFlow);
      await resetClients(flows, this.#namespaceOf);
    });
  }
}

function* batchesOf(filters: readonly string[], unused: ReadonlySet<string>): Generator<string[]> {
  const used = filters.filter((filter) => !unused.has(filter));
  while (used.length > 0) yield used.splice(0, FILTERS_AT_ONCE);
}

/** Deletes the flows that match any of the filters, and passes each to `onFlow`. Before version 1.4.7, conntrack takes only one filter. */
async function deleteFlows(filters: readonly string[], onFlow: (line: string) => void = () => {}): Promise<void> {
  const commands = filters.map((filter) => `-D ${filter}\n`).join('');
  const deleteAll = () =>
    readLines('conntrack', ['--load-file', '-'], onFlow, commands).then(
      () => true,
      () => false,
    );
  if (filters.length > 1 && (await deleteAll())) return;
  for (const filter of filters) await readLines('conntrack', ['-D', ...filter.split(' ')], onFlow).catch(unlessNoFlows);
}

/** conntrack also fails when no connection matches. */
function unlessNoFlows(error: unknown): void {
  if (!String(error).includes(' 0 flow entries')) throw error;
}
