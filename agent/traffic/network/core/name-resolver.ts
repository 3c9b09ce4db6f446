import { contains, gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import { appNamesOf } from '../../../../protocol/workloads/app-names.ts';
import { replicaName } from '../../../workloads/runtime/core/hostname.ts';
import { type Client, canReach, isReplicaNumber, type Match, matchName } from './match-name.ts';
import { hostnamesOf, NameIndex, newestRunningFirst } from './name-index.ts';
import { keyOf, splitState } from './network-model.ts';
import {
  defaultRoleOf,
  inRole,
  type NetworkApp,
  type NetworkContainer,
  type NetworkState,
  type NetworkUpdate,
  reachableFrom,
} from './network-state.ts';
import { activeEndpoints, namedEndpoints } from './ruleset.ts';

/*
 * Answers the DNS queries of one host and its containers. `match-name.ts` decides which app or container a name means.
 *
 * - An app's name, such as `web`, gives the app address, or the addresses of its replicas if it has none or uses DNS round robin.
 * - `tasks.web` gives the replicas that get traffic, `0.web` gives replica 0, and `primary.web` gives the address of that role.
 * - A container's host name gives that container. A Compose service that asks for its own name gets its own address first.
 * - No answer has a replica that is stopped, or whose host is lost.
 * - Any other name is forwarded to the host's name servers, unless the client is only on internal networks.
 */

/** An app address never changes, but its app can be deleted and created again. */
const APP_TTL_S = 10;
export const REPLICA_TTL_S = 1;

/** What to do with a DNS query. */
export type Resolution =
  /** The name is ours. The list is empty if it has no address at the moment. */
  | { readonly kind: 'found'; readonly addresses: readonly string[]; readonly ttlS: number }
  /** The answer to a reverse lookup. */
  | { readonly kind: 'pointer'; readonly name: string; readonly ttlS: number }
  | { readonly kind: 'not-found' }
  | { readonly kind: 'forward' }
  /** The client is neither this host nor one of its containers. */
  | { readonly kind: 'refuse' };

/** Resolves the names of apps and containers for the clients on one host. */
export class NameResolver {
  readonly #range: string;
  readonly #subnet: string;
  readonly #index = new NameIndex();
  #lostHosts = new Set<string>();
  #dnsClients: NetworkState['dnsClients'];

  constructor(state: NetworkState) {
    this.#range = state.range;
    this.#subnet = state.subnet;
    this.update({ settings: state, apps: [...splitState(state)] });
  }

  /** Resolves a name, without the trailing dot, for the client at this address. */
  resolve(clientAddress: string, queryName: string): Resolution {
    if (!this.isClient(clientAddress)) return { kind: 'refuse' };
    const client = this.#index.containerAt(clientAddress);
    const name = queryName.toLowerCase();
    const resolution =
      this.#resolveReverse(name, client) ??
      this.#resolveInMesh(name, client) ??
      this.#resolveOnNetwork(name, client) ??
      this.#resolveOutside(name, clientAddress);
    if (resolution !== undefined) return resolution;
    // `.invalid` never exists (RFC 6761). Internal containers get NXDOMAIN, because musl ignores REFUSED and waits 5 seconds.
    return { kind: client?.isInternal === true || name.endsWith('.invalid') ? 'not-found' : 'forward' };
  }

  /** Replaces the names of the apps in an update. */
  update({ settings, apps }: NetworkUpdate): void {
    const { peers, dnsClients } = settings;
    if (dnsClients !== undefined) this.#dnsClients = dnsClients ?? undefined;
    if (peers) this.#lostHosts = new Set(peers.flatMap(({ hostId, isLost }) => (isLost ? hostId : [])));
    for (const [key, state] of apps) this.#index.set(key, state);
  }

  /** Checks whether an address belongs to this host or to one of its containers. */
  isClient(address: string): boolean {
    if (address === gatewayOf(this.#subnet)) return true;
    return this.#index.containerAt(address) !== undefined && contains(this.#subnet, address);
  }

  /** Answers for the whole range of the mesh, because no other server knows it, and many would not respond at all. */
  #resolveReverse(queryName: string, client: Client): Resolution | undefined {
    const address = reversedAddressIn(queryName);
    if (address === undefined || !contains(this.#range, address)) return undefined;
    const names = this.#namesAt(address, client);
    // PostgreSQL, MariaDB and sshd accept a name only if it leads back to the address.
    const confirmed = names.find((name) => {
      const resolution = this.#resolveInMesh(name.toLowerCase(), client);
      return resolution?.kind === 'found' && resolution.addresses.includes(address);
    });
    const name = confirmed ?? names[0];
    return name === undefined ? { kind: 'not-found' } : { kind: 'pointer', name, ttlS: REPLICA_TTL_S };
  }

  /** Resolves the name of an app or a container. Returns undefined if the client knows none by that name. */
  #resolveInMesh(name: string, client: Client): Resolution | undefined {
    const matches = matchName(this.#index, name, client);
    const isOwnApp = matches.some((match) => match.form === 'short' && isOwnName(match, client));
    if (client?.hostname?.toLowerCase() === name && !isOwnApp)
      return { kind: 'found', addresses: [client.address], ttlS: REPLICA_TTL_S };
    if (matches.length === 0) return undefined;

    const containers = matches.flatMap(({ container }) => container ?? []);
    const isHostname = containers.length > 0;
    const found = isHostname ? this.#newestOf(containers) : matches.flatMap((each) => this.#addressesOf(each, client));
    const addresses = [...new Set(found)];
    // An app exists even without an address, but a replica that does not run has no name.
    const isOfReplica = isHostname || matches.every(({ prefix }) => isReplicaNumber(prefix));
    if (addresses.length === 0 && isOfReplica) return { kind: 'not-found' };
    const isStable = addresses.length > 0 && addresses.every((address) => this.#index.appAt(address) !== undefined);
    return { kind: 'found', addresses, ttlS: isStable ? APP_TTL_S : REPLICA_TTL_S };
  }

  /** Resolves Docker's form `NAME.NETWORK` for a Compose service. The network `shop--default` is `shop_default` in Docker. */
  #resolveOnNetwork(name: string, client: Client): Resolution | undefined {
    if (client === undefined || this.#index.appOf(client)?.isCompose !== true) return undefined;
    const at = name.lastIndexOf('.');
    const network = name.slice(at + 1).replaceAll('_', '--');
    if (at < 0 || !client.networks.includes(network)) return undefined;
    return this.#resolveInMesh(name.slice(0, at), { ...client, networks: [network] });
  }

  /** Resolves the names of containers outside the mesh that this client has been given. */
  #resolveOutside(name: string, clientAddress: string): Resolution | undefined {
    const { outsideNames = {} } = this.#dnsClients?.find(({ address }) => address === clientAddress) ?? {};
    const address = Object.hasOwn(outsideNames, name) ? outsideNames[name] : undefined;
    return address === undefined ? undefined : { kind: 'found', addresses: [address], ttlS: REPLICA_TTL_S };
  }

  /** Lists the names of an address, if the client may know them. */
  #namesAt(address: string, client: Client): readonly string[] {
    const container = this.#index.containerAt(address);
    if (container !== undefined && canReach(client, container.networks))
      return [...hostnamesOf(container), `${container.replica}.${appNamesOf(container).internal}`];
    const app = this.#index.appAt(address);
    if (app === undefined) return [];
    const { short, internal } = appNamesOf(app);
    const isKnown = matchName(this.#index, internal.toLowerCase(), client).some((match) => match.app === app);
    return isKnown ? [short, internal] : [];
  }

  /** A replacement takes over a host name when it starts, because it may turn healthy only after its peers have called it back. */
  #newestOf(named: readonly NetworkContainer[]): readonly string[] {
    const sorted = named.filter((container) => this.#isResponding(container)).sort(newestRunningFirst);
    return [...Map.groupBy(sorted, replicaName).values()].flatMap(([newest]) => newest?.address ?? []);
  }

  /** Returns the addresses for a name of an app, with or without a prefix. */
  #addressesOf(match: Match, client: Client): readonly string[] {
    const { app, prefix } = match;
    if (client !== undefined && isOwnName(match, client)) {
      const running = this.#replicasOf(app, client).filter(({ phase }) => phase === undefined);
      return [client, ...running].map(({ address }) => address);
    }
    if (prefix === undefined) return this.#addressesOfApp(app, client);
    if (prefix === 'tasks') return this.#reachableOf(activeEndpoints(app), app, client);
    if (isReplicaNumber(prefix)) return this.#addressOfReplica(app, Number(prefix), client);
    const roleAddress = inRole(app, prefix)?.address;
    return roleAddress === undefined ? [] : [roleAddress];
  }

  #addressesOfApp(app: NetworkApp, client: Client): readonly string[] {
    // An app with a default role never uses round robin, because only connections to the app address are reset when the role moves.
    const isRoundRobin = app.isDnsrr && defaultRoleOf(app) === undefined;
    if (app.address !== undefined && !isRoundRobin) return [app.address];
    return this.#reachableOf(namedEndpoints(app), app, client);
  }

  /** Each cluster numbers its replicas from 0, so the client's own cluster comes first. */
  #addressOfReplica(app: NetworkApp, number: number, client: Client): readonly string[] {
    const numbered = this.#replicasOf(app, client).filter(({ replica }) => replica === number);
    const chosen = numbered.find(({ cluster }) => cluster === client?.cluster) ?? numbered[0];
    return chosen === undefined ? [] : [chosen.address];
  }

  #reachableOf(endpoints: readonly { readonly address: string }[], app: NetworkApp, client: Client): readonly string[] {
    const reachable = new Set(this.#replicasOf(app, client).map(({ address }) => address));
    return endpoints.map(({ address }) => address).filter((address) => reachable.has(address));
  }

  /** Lists the replicas that a client can talk to. During a rollout that changes networks, only some share one with it. */
  #replicasOf(app: NetworkApp, client: Client): readonly NetworkContainer[] {
    return this.#index
      .containersOf(app)
      .filter((container) => this.#isResponding(container) && canReach(client, reachableFrom(container)));
  }

  #isResponding({ phase, hostId }: NetworkContainer): boolean {
    return phase !== 'stopped' && !this.#lostHosts.has(hostId);
  }
}

/** Returns `10.0.1.2` for the name `2.1.0.10.in-addr.arpa`, and undefined for a name of another form. */
function reversedAddressIn(name: string): string | undefined {
  const reversed = /^(\d{1,3}(?:\.\d{1,3}){3})\.in-addr\.arpa$/.exec(name)?.[1];
  return reversed?.split('.').reverse().join('.');
}

/** Checks whether a Compose service asks for itself. Programs bind to that name, and find their peers by it. */
const isOwnName = ({ app, prefix }: Match, client: Client): boolean =>
  app.isCompose === true && prefix === undefined && client !== undefined && keyOf(client) === keyOf(app);
