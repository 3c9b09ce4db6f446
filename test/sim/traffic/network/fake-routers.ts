import type { FakeSite } from '../../../../agent/foundation/mesh/nat-fake.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';

/** A NAT router. Hosts with the same address share it. */
export interface Router {
  readonly address: string;
  readonly ports: 'preserve' | 'random';
}

/** Returns the place of a host in the agents' fake network. */
export const siteOf = (host: number, router: Router | undefined): FakeSite =>
  router
    ? { address: `192.168.1.${host}`, lan: router.address, routerAddress: router.address }
    : { address: `203.0.113.${host}` };

/** Decides what WireGuard delivers between hosts behind NAT, from the states that their network services have. */
export class FakeRouters {
  /** The hosts that respond through the tunnel but forward nothing. */
  readonly brokenRelays = new Set<number>();
  readonly #mesh: MemoryMesh;
  readonly #routers: Map<number, Router | undefined>;

  constructor(mesh: MemoryMesh, routers: readonly (Router | undefined)[]) {
    this.#routers = new Map(routers.map((router, index) => [index + 1, router]));
    this.#mesh = mesh;
    for (const { number, dataplane } of mesh.hosts) {
      dataplane.wire = {
        reaches: (subnet) =>
          mesh.hosts.some((to) => to.dataplane.model?.local.subnet === subnet && this.path(number, to.number)),
        peers: () =>
          (dataplane.model?.local.peers ?? []).map(({ hostId, publicKey }) => {
            const other = mesh.hosts.findIndex(({ id }) => id === hostId) + 1;
            const handshakeAtS = this.#isLinked(number, other) ? Math.floor(mesh.clock.nowMs() / 1_000) : 0;
            return { publicKey, endpoint: this.#publicEndpoint(other), handshakeAtS };
          }),
      };
    }
  }

  /** Replaces the router of a host. */
  place(host: number, router: Router): void {
    this.#routers.set(host, router);
    this.#mesh.network.place(this.#mesh.host(host).id, siteOf(host, router));
  }

  /** Returns `direct` or the name of the relay, or undefined if packets are lost. */
  path(a: number, b: number): string | undefined {
    const relay = this.#pathOn(a, b)?.relay;
    if (relay !== this.#pathOn(b, a)?.relay) return undefined;
    const via = this.#mesh.hosts.find(({ id }) => id === relay);
    if (via === undefined) return this.#isLinked(a, b) ? 'direct' : undefined;
    const relayed = via.dataplane.model?.local.nat?.hostIds ?? [];
    const isCarried = [a, b].every(
      (end) => this.#isLinked(end, via.number) && relayed.includes(this.#mesh.host(end).id),
    );
    return isCarried && !this.brokenRelays.has(via.number) ? via.name : undefined;
  }

  #pathOn(from: number, to: number) {
    return this.#mesh.host(from).dataplane.model?.local.nat?.paths?.[this.#mesh.host(to).id];
  }

  #publicEndpoint(host: number): string {
    const router = this.#routers.get(host);
    return `${router?.address ?? `203.0.113.${host}`}:${router?.ports === 'random' ? 40_000 + host : 7_423}`;
  }

  #isLinked(a: number, b: number): boolean {
    if ([a, b].some((host) => this.#mesh.host(host).dataplane.isDown)) return false;
    const [ofA, ofB] = [this.#routers.get(a), this.#routers.get(b)];
    if (a === b || ofA === undefined || ofB === undefined) return true;
    const isOnOneLan = ofA.address === ofB.address;
    if (!isOnOneLan && (ofA.ports === 'random' || ofB.ports === 'random')) return false;
    const aims = (from: number, to: number) =>
      this.#pathOn(from, to)?.direct?.endpoint === (isOnOneLan ? `192.168.1.${to}:7423` : this.#publicEndpoint(to));
    return aims(a, b) && aims(b, a);
  }
}
