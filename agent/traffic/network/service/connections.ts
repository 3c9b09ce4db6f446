import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { BALANCED_MARK } from '../core/ruleset.ts';
import type { StaleFlows } from '../core/stale-flows.ts';
import { countLines, run } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

/** Starting a program blocks this process for milliseconds, so the response to the agent goes first. */
const START_DELAY_MS = 10;
const DELETE_UDP = 'conntrack -D -p udp --dst-nat --reply-src ';

/** Above this, all of a client's connections to the address are closed, also those that it has just made to the new holder. */
const PORTS_LISTED_MAX = 200;

const replySourceOf = (line: string): string => / src=.* src=(\S+)/.exec(line)?.[1] ?? '';

/** Counts the established TCP connections that the table has sent to these endpoints. */
export function countConnections(addresses: readonly string[]): Promise<number> {
  const wanted = new Set(addresses);
  const filter = ['-p', 'tcp', '--state', 'ESTABLISHED', '--mark', `${BALANCED_MARK}/${BALANCED_MARK}`];
  return countLines('conntrack', ['-L', ...filter], (line) => wanted.has(replySourceOf(line)));
}

/** Returns the network namespace of the local container with an address. */
export type NamespaceOf = (address: string) => string | undefined;

/** Ends stale connections in the background, so that a large conntrack table does not delay the next state. */
export class FlowCleaner {
  readonly #failures: TaskFailures;
  readonly #commands = new Set<string>();
  readonly #resets = new Set<string>();
  readonly #namespaceOf: NamespaceOf;
  #isRunning = false;

  constructor(failures: TaskFailures, namespaceOf: NamespaceOf) {
    this.#failures = failures;
    this.#namespaceOf = namespaceOf;
  }

  add({ filters, subnets, resets = [] }: StaleFlows): void {
    for (const filter of resets) this.#resets.add(filter);
    for (const subnet of subnets) this.#commands.add(`ss --kill --tcp --numeric dst ${subnet}`);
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
    for (const filter of this.#resets) {
      this.#resets.delete(filter);
      const clients = new Map<string, { readonly target: string; readonly ports: string[] }>();
      const onFlow = (line: string): boolean => {
        const [, source, target = '', port = ''] = / src=([\d.]+) dst=([\d.]+) sport=(\d+)/.exec(line) ?? [];
        if (source === undefined) return false;
        const client = clients.get(source) ?? { target, ports: [] };
        if (client.ports.length <= PORTS_LISTED_MAX) client.ports.push(port);
        clients.set(source, client);
        return true;
      };
      await this.#failures.attempt('ending the connections to a role', async () => {
        await countLines('conntrack', ['-D', ...filter.split(' ')], onFlow).catch(unlessNoFlows);
        for (const [source, { target, ports }] of clients) await this.#closeSockets(source, target, ports);
      });
    }
  }

  /** A source without a namespace is this host, or a container in host mode. */
  async #closeSockets(source: string, target: string, ports: readonly string[]): Promise<void> {
    const namespace = this.#namespaceOf(source);
    const only =
      ports.length > PORTS_LISTED_MAX ? '' : ` and ( ${ports.map((port) => `sport = :${port}`).join(' or ')} )`;
    const args = ['--kill', '--tcp', '--numeric', `src ${source} and dst ${target}${only}`];
    if (namespace === undefined) return void (await run('ss', args));
    await run('nsenter', [`--net=${namespace}`, 'ss', ...args]).catch((error: unknown) => {
      // Otherwise the container has exited.
      if (existsSync(namespace)) throw error;
    });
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
    if (this.#resets.size > 0) void this.#drain();
  }
}

/** conntrack also fails when no connection matches. */
function unlessNoFlows(error: unknown): void {
  if (!String(error).includes(' 0 flow entries')) throw error;
}
