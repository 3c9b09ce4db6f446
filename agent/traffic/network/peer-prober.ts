import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { SubnetRecord } from '../../../protocol/schemas/traffic/network.ts';
import type { Dataplane } from './dataplane.ts';

/** Limit on concurrent probes. */
const PROBES_MAX = 16;

/**
 * Finds out which hosts respond through the tunnel. That tells a host without power from one whose agent is dead: the containers of the
 * second still work, and their connections must not be reset.
 */
export class PeerProber {
  readonly #dataplane: Pick<Dataplane, 'probe'>;
  #unreachable: ReadonlySet<HostId> = new Set();
  #responding: ReadonlySet<HostId> = new Set();

  constructor(dataplane: Pick<Dataplane, 'probe'>) {
    this.#dataplane = dataplane;
  }

  isUnreachable(hostId: HostId): boolean {
    return this.#unreachable.has(hostId);
  }

  /** Checks whether a host responded to the last probe. One that could not be probed is neither this nor unreachable. */
  hasResponded(hostId: HostId): boolean {
    return this.#responding.has(hostId);
  }

  /** Probes these hosts and forgets all others. Returns whether any result changed. */
  async probe(hosts: readonly SubnetRecord[], signal: AbortSignal): Promise<boolean> {
    const unreachable = new Set<HostId>();
    const responding = new Set<HostId>();
    const queue = [...hosts];
    const work = async (): Promise<void> => {
      for (let allocation = queue.pop(); allocation !== undefined; allocation = queue.pop()) {
        const { hostId, subnet } = allocation;
        const isReachable = await this.#isReachable(subnet, signal);
        if (isReachable) responding.add(hostId);
        else if (isReachable === false || this.#unreachable.has(hostId)) unreachable.add(hostId);
      }
    };
    await Promise.all(Array.from({ length: Math.min(PROBES_MAX, queue.length) }, work));
    const hasChanged = unreachable.symmetricDifference(this.#unreachable).size > 0;
    this.#unreachable = unreachable;
    this.#responding = responding;
    return hasChanged;
  }

  async #isReachable(subnet: string, signal: AbortSignal): Promise<boolean | undefined> {
    try {
      return (await this.#dataplane.probe(subnet, 'quick', signal)).isReachable;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      // The local network service is down, which says nothing about the peer.
      return undefined;
    }
  }
}
