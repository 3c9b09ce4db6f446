import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { KeyedQueue } from '../../../foundation/lib/keyed-queue.ts';
import { readIfPresent, writePrivateFile } from '../../../foundation/lib/local-files.ts';
import type { NetworkModel } from '../core/network-model.ts';
import { BRIDGE, type NetworkState } from '../core/network-state.ts';
import { type ContainerLink, NO_IPV6_RULE, type PortBindings, PortRules } from '../core/port-rules.ts';
import { TABLE } from '../core/ruleset.ts';
import { listIfPresent, loadTable } from './kernel.ts';
import type { NftSession } from './nft-session.ts';
import { run } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

const WAITING_MAX = 16;
const LOADING = 'loading the port filter';
const LIST_VETHS = ['-json', 'link', 'show', 'type', 'veth'];

/** An entry of `ip -json link`. */
interface Veth {
  readonly ifindex: number;
  /** The index of its other end, if that is in another namespace. */
  readonly link_index?: number;
  readonly master?: string;
}

/** Keeps each port of the bridge bound to its container's addresses, for as long as the port exists. */
export class PortFilter {
  readonly #path: string;
  readonly #failures: TaskFailures;
  readonly #nft: NftSession;
  readonly #state: () => NetworkModel | undefined;
  readonly #changes = new KeyedQueue(WAITING_MAX);
  #bindings: PortBindings = { ports: [], starting: [] };
  /** What the kernel has, if that is known, and the state that it was made from. */
  #loaded: { readonly rules: PortRules; readonly state: NetworkState } | undefined;

  constructor(directory: string, failures: TaskFailures, nft: NftSession, state: () => NetworkModel | undefined) {
    this.#path = join(directory, 'ports.json');
    this.#failures = failures;
    this.#nft = nft;
    this.#state = state;
  }

  /** Reads the bindings from before a restart of the service. */
  async resume(): Promise<void> {
    const saved = await readIfPresent(this.#path);
    if (saved !== undefined) this.#bindings = JSON.parse(saved.toString());
  }

  /** See `Dataplane.bindPorts`. */
  bind(links: readonly ContainerLink[], starting: readonly string[]): Promise<void> {
    return this.#changes.run('', async () => {
      const veths: Veth[] = JSON.parse(await run('ip', LIST_VETHS));
      const present = veths.filter(({ master }) => master === BRIDGE);
      const ports = this.#bindings.ports.filter(({ index }) => present.some(({ ifindex }) => ifindex === index));
      const unknown = [...starting];
      for (const link of links.filter((each) => ports.every((port) => port.namespacePath !== each.namespacePath))) {
        const ends = await this.#failures.attempt("finding a container's port", () => vethsIn(link.namespacePath));
        // A container must not escape the filter by making the search fail.
        if (ends === undefined) unknown.push(link.address);
        const port = present.find((each) => ends?.some((end) => arePair(each, end)));
        if (port !== undefined) ports.push({ ...link, index: port.ifindex });
      }
      await this.#load({ ports, starting: unknown });
      await writePrivateFile(this.#path, JSON.stringify(this.#bindings));
    });
  }

  /** Returns the network namespace of a local container, once its port is bound. */
  namespaceOf(address: string): string | undefined {
    return this.#bindings.ports.findLast((port) => port.address === address)?.namespacePath;
  }

  /** Follows a new state, which may exempt other containers. A failure becomes the service's warning. */
  async update(): Promise<void> {
    if (this.#relevantState() === this.#loaded?.state) return;
    await this.#failures.attempt(LOADING, () => this.#changes.run('', () => this.#load(this.#bindings)));
  }

  /** Restores the tables if they were changed from outside. */
  async repair(): Promise<void> {
    const check = async (): Promise<void> => {
      const state = this.#relevantState();
      if (state === undefined) return;
      const rules = new PortRules();
      rules.update(state, this.#bindings);
      const [bridge, ipv6] = await Promise.all([
        listIfPresent('table', 'bridge', TABLE),
        listIfPresent('table', 'ip6', TABLE),
      ]);
      const isIntact = bridge.includes(rules.stamp) && rules.table.hasSizeOf(bridge) && ipv6.includes(NO_IPV6_RULE);
      this.#loaded = isIntact ? { rules, state } : undefined;
      await this.#load(this.#bindings);
    };
    await this.#failures.attempt(LOADING, () => this.#changes.run('', check));
  }

  /** Only the rules for a container that routes depend on the containers of other hosts. Otherwise the same state is the same object. */
  #relevantState(): NetworkState | undefined {
    const model = this.#state();
    return model?.local.containers.some((each) => each.canUseAnyAddress) ? model.state() : model?.local;
  }

  /** Changes only what differs. If that fails, it replaces the tables. A state that arrives meanwhile has its own turn. */
  async #load(bindings: PortBindings): Promise<void> {
    const state = this.#relevantState();
    if (state !== undefined) {
      const rules = this.#loaded?.rules ?? new PortRules();
      const script = rules.update(state, bindings);
      const canUpdate = this.#loaded !== undefined;
      this.#loaded = undefined;
      if (!canUpdate) await loadTable(rules);
      else if (script !== '') await this.#nft.run(script).catch(() => loadTable(rules));
      this.#loaded = { rules, state };
    }
    this.#bindings = bindings;
  }
}

const arePair = (a: Veth, b: Veth): boolean => a.link_index === b.ifindex && b.link_index === a.ifindex;

/** Lists the links of a container, or none if it has exited. */
const vethsIn = (namespacePath: string): Promise<Veth[]> =>
  run('nsenter', [`--net=${namespacePath}`, 'ip', ...LIST_VETHS]).then(JSON.parse, (error: unknown) =>
    existsSync(namespacePath) && !String(error).includes('Invalid argument') ? Promise.reject(error) : [],
  );
