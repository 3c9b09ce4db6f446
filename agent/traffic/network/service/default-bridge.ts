import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { KeyedQueue } from '../../../foundation/lib/keyed-queue.ts';
import { type BridgePort, type BuildGuard, renderBuildRules } from '../core/build-rules.ts';
import { CONTAINER_LINK } from '../core/kernel-events.ts';
import { interfaceName } from '../core/literals.ts';
import { run } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

/** Builds end with their agent. Rules that it has left behind would hold up the operator's new containers. */
const LEASE_MS = 60_000;
const WAITING_MAX = 16;

/** An entry of `ip -json address`. */
interface Link {
  readonly ifindex: number;
  readonly ifname: string;
  readonly flags: readonly string[];
  readonly address: string;
  /** The index of its other end, if that is in another namespace. */
  readonly link_index?: number;
  readonly addr_info?: readonly { readonly family: string; readonly local: string }[];
}

/** Reads and guards Docker's default bridge, where build steps run next to the operator's own containers. */
export class DefaultBridge {
  readonly #clock: Clock;
  readonly #failures: TaskFailures;
  /** Exists while the rules do, so that a restarted service removes them too. */
  readonly #leasePath: string;
  readonly #changes = new KeyedQueue(WAITING_MAX);
  #peers = new Map<number, BridgePort['peer']>();
  #cancelExpiry = (): void => {};

  constructor(directory: string, clock: Clock, failures: TaskFailures) {
    this.#clock = clock;
    this.#failures = failures;
    this.#leasePath = join(directory, 'build-guard');
    if (existsSync(this.#leasePath)) this.#renewLease();
  }

  /** See `Dataplane.bridgePorts`. */
  async ports(bridge: string): Promise<BridgePort[]> {
    const links: Link[] = JSON.parse(await run('ip', ['-json', 'link', 'show', 'master', interfaceName(bridge)]));
    const isDockers = ({ ifname }: Link) => CONTAINER_LINK.test(ifname);
    const connected = links.filter((link) => isDockers(link) && link.flags.includes('LOWER_UP'));
    const found = await findPeers(connected.filter(({ ifindex }) => this.#peers.get(ifindex) === undefined));
    this.#peers = new Map(connected.map(({ ifindex }) => [ifindex, found.get(ifindex) ?? this.#peers.get(ifindex)]));
    return [
      ...links.filter((link) => !isDockers(link)).map(({ ifindex }) => ({ index: ifindex })),
      ...[...this.#peers].flatMap(([index, peer]) => (peer === undefined ? [] : { index, peer })),
    ];
  }

  /** See `Dataplane.guardBuilds`. */
  guard(guard: BuildGuard | undefined): Promise<void> {
    return this.#changes.run('rules', async () => {
      this.#renewLease();
      await writeFile(this.#leasePath, '');
      await run('nft', ['-f', '-'], renderBuildRules(guard));
      if (guard !== undefined) return;
      this.#cancelExpiry();
      await rm(this.#leasePath);
    });
  }

  #renewLease(): void {
    this.#cancelExpiry();
    this.#cancelExpiry = this.#clock.after(LEASE_MS, () => {
      void this.#failures.attempt('removing the rules for builds', () => this.guard(undefined));
    });
  }
}

/**
 * Reads the addresses at the other end of each port. A step can forge packets, but cannot change its interface.
 * Docker does not name a step's namespace, so the mounted ones are searched, starting with the newest.
 */
async function findPeers(ports: readonly Link[]): Promise<Map<number, BridgePort['peer']>> {
  const peers = new Map<number, BridgePort['peer']>();
  const mounts = ports.length === 0 ? '' : await readFile('/proc/self/mountinfo', 'utf8');
  for (const [, path] of [...mounts.matchAll(/^\d+ \d+ \S+ net:\[\d+\] (\S+)/gm)].reverse()) {
    if (peers.size === ports.length) break;
    // The namespace may be gone by now.
    const links: Link[] = JSON.parse(
      await run('nsenter', [`--net=${path}`, 'ip', '-json', 'address']).catch(() => '[]'),
    );
    for (const port of ports) {
      const end = links.find((link) => link.link_index === port.ifindex && link.ifindex === port.link_index);
      const address = end?.addr_info?.find(({ family }) => family === 'inet')?.local;
      if (end !== undefined && address !== undefined) peers.set(port.ifindex, { address, mac: end.address });
    }
  }
  return peers;
}
