import { lookup } from 'node:dns/promises';
import { isIP, isIPv6 } from 'node:net';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Peer } from '../core/network-state.ts';
import { parseEndpoint } from '../core/tunnel-changes.ts';

const REFRESH_MS = 20_000;

/** Resolves the host names of peers in the background. Given a name that does not resolve, `wg` would retry for a minute and then fail. */
export class EndpointResolver {
  readonly #clock: Clock;
  readonly #onResolved: () => void;
  readonly #names = new Map<string, { address?: string; refreshAtMs: number }>();

  constructor(clock: Clock, onResolved: () => void) {
    this.#clock = clock;
    this.#onResolved = onResolved;
  }

  /** Returns the numeric `ADDRESS:PORT` of each peer whose address is known by now, by public key. */
  resolve(peers: readonly Peer[]): ReadonlyMap<string, string> {
    const endpoints = new Map<string, string>();
    const unused = new Set(this.#names.keys());
    for (const peer of peers) {
      const endpoint = parseEndpoint(peer.endpoint);
      if (endpoint === undefined) continue;
      unused.delete(endpoint.host);
      const address = isIP(endpoint.host) === 0 ? this.#addressOf(endpoint.host) : endpoint.host;
      if (address !== undefined)
        endpoints.set(peer.publicKey, `${isIPv6(address) ? `[${address}]` : address}:${endpoint.port}`);
    }
    for (const name of unused) this.#names.delete(name);
    return endpoints;
  }

  #addressOf(name: string): string | undefined {
    const entry = this.#names.get(name) ?? { refreshAtMs: 0 };
    this.#names.set(name, entry);
    if (entry.refreshAtMs > this.#clock.monotonicMs()) return entry.address;
    entry.refreshAtMs = Number.POSITIVE_INFINITY;
    void lookup(name, { order: 'ipv4first' })
      .catch(() => undefined)
      .then((found) => {
        entry.refreshAtMs = this.#clock.monotonicMs() + REFRESH_MS;
        if (found === undefined || found.address === entry.address) return;
        entry.address = found.address;
        this.#onResolved();
      });
    return entry.address;
  }
}
