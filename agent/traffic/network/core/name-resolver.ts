import { contains, gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import { appNamesOf } from '../../../../protocol/workloads/app-names.ts';
import { MultiMap } from '../../../foundation/lib/core/multi-map.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { defaultHostname, replicaName } from '../../../workloads/runtime/core/hostname.ts';
import { byId, keyOf, splitState } from './network-model.ts';
import {
  type AppNetworkState,
  defaultRoleOf,
  inRole,
  type NetworkApp,
  type NetworkContainer,
  type NetworkState,
  type NetworkUpdate,
  reachableFrom,
} from './network-state.ts';
import { activeEndpoints, namedEndpoints } from './ruleset.ts';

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

/** One meaning of a name. */
interface Entry {
  readonly name: string;
  readonly app: NetworkApp;
  /** The name resolves for containers on one of these networks. */
  readonly networks: readonly string[];
  readonly form: 'short' | 'qualified' | 'internal' | 'alias' | 'hostname';
  /** The container that has this host name. */
  readonly container?: NetworkContainer;
}

/** An app name may contain dots, so one name can have several forms. The lowest rank wins. */
const FORM_RANKS = { internal: 0, short: 1, qualified: 2, alias: 3, hostname: 4 } as const;
const OTHER_STACK_RANK = 10;

/** An entry that matches a query, after the prefix `tasks.`, `N.` or `ROLE.` was removed, if it has one. */
type Match = Entry & { readonly prefix?: string };

/** The container that asks. It is undefined for the host and its host-mode containers, which share one address. */
type Client = NetworkContainer | undefined;

const canReach = (client: Client, networks: readonly string[]): boolean =>
  client === undefined || networks.some((network) => client.networks.includes(network));

/** Returns the names of one container, with the one to show first. */
const hostnamesOf = (container: NetworkContainer): string[] => [
  ...new Set([container.hostname?.toLowerCase() ?? [], defaultHostname(container), replicaName(container)].flat()),
];

function entriesOf(app: NetworkApp, containers: readonly NetworkContainer[]): Entry[] {
  const names = appNamesOf(app);
  const ofHostMode = containers.filter(({ isHostMode }) => isHostMode).flatMap(reachableFrom);
  const networks = [...new Set([...app.networks.map(({ name }) => name), ...ofHostMode])];
  const entries: Entry[] = [];
  for (const form of ['short', 'qualified', 'internal'] as const)
    entries.push({ name: names[form].toLowerCase(), app, networks, form });
  for (const { name, aliases = [] } of app.networks)
    for (const alias of aliases) entries.push({ name: alias.toLowerCase(), app, networks: [name], form: 'alias' });
  for (const container of containers)
    for (const name of hostnamesOf(container))
      entries.push({ name, app, networks: container.networks, form: 'hostname', container });
  return entries;
}

/** Resolves the names of apps and containers for the clients on one host. */
export class NameResolver {
  readonly #range: string;
  readonly #subnet: string;
  /** Of the containers with the same replica number, the one to answer with comes first. */
  readonly #apps = new Map<string, AppNetworkState & { readonly entries: readonly Entry[] }>();
  // An address can reach its next owner one update before it leaves the former one.
  readonly #appsByAddress = new MultiMap<string, NetworkApp>();
  readonly #containersByAddress = new MultiMap<string, NetworkContainer>();
  readonly #entries = new MultiMap<string, Entry>();
  #lostHosts = new Set<string>();
  #dnsClients: NetworkState['dnsClients'];

  constructor(state: NetworkState) {
    this.#range = state.range;
    this.#subnet = state.subnet;
    this.update({ settings: state, apps: [...splitState(state)] });
  }

  /** Replaces the names of the apps in an update. */
  update({ settings, apps }: NetworkUpdate): void {
    const { peers, dnsClients } = settings;
    if (dnsClients !== undefined) this.#dnsClients = dnsClients ?? undefined;
    if (peers) this.#lostHosts = new Set(peers.flatMap(({ hostId, isLost }) => (isLost ? hostId : [])));
    for (const [key, { app, containers }] of apps) {
      this.#index(key, 'delete');
      const entries = app === undefined ? [] : entriesOf(app, containers);
      if (entries.length + containers.length === 0) this.#apps.delete(key);
      else this.#apps.set(key, { app, containers: containers.toSorted(bestReplicaFirst), entries });
      this.#index(key, 'add');
    }
  }

  /** Checks whether an address belongs to this host or to one of its containers. */
  isClient(address: string): boolean {
    return (
      address === gatewayOf(this.#subnet) ||
      (this.#containerAt(address) !== undefined && contains(this.#subnet, address))
    );
  }

  /** Resolves a name, without the trailing dot, for the client at this address. */
  resolve(clientAddress: string, queryName: string): Resolution {
    if (!this.isClient(clientAddress)) return { kind: 'refuse' };
    const client = this.#containerAt(clientAddress);
    const name = queryName.toLowerCase();
    const resolution =
      this.#reverse(name, client) ??
      this.#forward(name, client) ??
      this.#onNetwork(name, client) ??
      this.#outside(name, clientAddress);
    // `.invalid` never exists (RFC 6761). Internal containers get NXDOMAIN, because musl ignores REFUSED and waits 5 seconds.
    return resolution ?? { kind: client?.isInternal === true || name.endsWith('.invalid') ? 'not-found' : 'forward' };
  }

  #index(key: string, action: 'add' | 'delete'): void {
    const { app, containers = [], entries = [] } = this.#apps.get(key) ?? {};
    if (app?.address !== undefined) this.#appsByAddress[action](app.address, app);
    for (const each of containers) if (!each.isHostMode) this.#containersByAddress[action](each.address, each);
    for (const entry of entries) this.#entries[action](entry.name, entry);
  }

  #containerAt(address: string): NetworkContainer | undefined {
    return this.#containersByAddress.get(address).toSorted(byId).at(-1);
  }

  #isResponding({ phase, hostId }: NetworkContainer): boolean {
    return phase !== 'stopped' && !this.#lostHosts.has(hostId);
  }

  #forward(name: string, client: Client): Resolution | undefined {
    const matches = this.#bestMatches(name, client);
    const isOwnApp = matches.some((match) => match.form === 'short' && isOwnName(match, client));
    if (client?.hostname?.toLowerCase() === name && !isOwnApp)
      return { kind: 'found', addresses: [client.address], ttlS: REPLICA_TTL_S };
    if (matches.length === 0) return undefined;
    const named = matches.flatMap(({ container }) => container ?? []);
    const addresses = [
      ...new Set(
        named.length > 0 ? this.#newestOf(named) : matches.flatMap((match) => this.#addressesOf(match, client)),
      ),
    ];
    const isOfReplica = named.length > 0 || matches.every(({ prefix }) => isReplicaNumber(prefix));
    if (addresses.length === 0 && isOfReplica) return { kind: 'not-found' };
    const isStable = addresses.length > 0 && addresses.every((address) => this.#appsByAddress.get(address).length > 0);
    return { kind: 'found', addresses, ttlS: isStable ? APP_TTL_S : REPLICA_TTL_S };
  }

  /** Resolves Docker's form `NAME.NETWORK` for a Compose service. The network `shop--default` is `shop_default` in Docker. */
  #onNetwork(name: string, client: Client): Resolution | undefined {
    if (client === undefined || this.#apps.get(keyOf(client))?.app?.isCompose !== true) return undefined;
    const at = name.lastIndexOf('.');
    const network = name.slice(at + 1).replaceAll('_', '--');
    if (at < 0 || !client.networks.includes(network)) return undefined;
    return this.#forward(name.slice(0, at), { ...client, networks: [network] });
  }

  #outside(name: string, clientAddress: string): Resolution | undefined {
    const { outsideNames = {} } = this.#dnsClients?.find(({ address }) => address === clientAddress) ?? {};
    const address = Object.hasOwn(outsideNames, name) ? outsideNames[name] : undefined;
    return address === undefined ? undefined : { kind: 'found', addresses: [address], ttlS: REPLICA_TTL_S };
  }

  /** Answers for the whole range of the mesh, because no other server knows it, and many would not respond at all. */
  #reverse(queryName: string, client: Client): Resolution | undefined {
    const address = /^(\d{1,3}(?:\.\d{1,3}){3})\.in-addr\.arpa$/.exec(queryName)?.[1]?.split('.').reverse().join('.');
    if (address === undefined || !contains(this.#range, address)) return undefined;
    const names = this.#namesAt(address, client);
    // PostgreSQL, MariaDB and sshd accept a name only if it leads back to the address.
    const confirmed = names.find((name) => {
      const resolution = this.#forward(name.toLowerCase(), client);
      return resolution?.kind === 'found' && resolution.addresses.includes(address);
    });
    const name = confirmed ?? names[0];
    return name === undefined ? { kind: 'not-found' } : { kind: 'pointer', name, ttlS: REPLICA_TTL_S };
  }

  /** Lists the names of an address, if the client may know them. */
  #namesAt(address: string, client: Client): readonly string[] {
    const container = this.#containerAt(address);
    if (container !== undefined && canReach(client, container.networks))
      return [...hostnamesOf(container), `${container.replica}.${appNamesOf(container).internal}`];
    const [app] = this.#appsByAddress.get(address).toSorted((a, b) => compareText(keyOf(a), keyOf(b)));
    const names = app && appNamesOf(app);
    return names && this.#bestMatches(names.internal.toLowerCase(), client).some((match) => match.app === app)
      ? [names.short, names.internal]
      : [];
  }

  /** Returns the meanings of a name that the client can see and that rank best. Several apps may share an alias. */
  #bestMatches(name: string, client: Client): readonly Match[] {
    const [, prefix, rest = ''] = /^([^.]+)\.(.+)$/.exec(name) ?? [];
    const hasPrefix = ({ roles }: NetworkApp) =>
      prefix === 'tasks' || isReplicaNumber(prefix) || roles?.some((role) => role.name === prefix);
    const ofApps = this.#entries.get(rest).filter(({ form, app }) => form !== 'hostname' && hasPrefix(app));
    const matches: readonly Match[] = [
      ...this.#entries.get(name),
      ...(prefix === undefined ? [] : ofApps.map((entry) => ({ ...entry, prefix }))),
    ];
    // The host reaches every network, so it gets only the unambiguous names.
    const visible = matches.filter((match) =>
      client ? canReach(client, match.networks) || isOfStoppedNeighbour(match, client) : match.form === 'internal',
    );
    const rankOf = ({ app, form, prefix }: Match): number =>
      (app.stack === client?.stack ? 0 : OTHER_STACK_RANK) + 2 * FORM_RANKS[form] + (prefix === undefined ? 0 : 1);
    const best = Math.min(...visible.map(rankOf));
    const ranked = visible.filter((match) => rankOf(match) === best);
    // Two stewards can create `Web` and `web` at the same time. Their traffic must never be mixed.
    return ranked.filter(
      ({ form, app }) =>
        FORM_RANKS[form] >= FORM_RANKS.alias ||
        !ranked.some((other) => other.app.stack === app.stack && compareText(other.app.app, app.app) < 0),
    );
  }

  /** A replacement takes over a host name when it starts, because it may turn healthy only after its peers have called it back. */
  #newestOf(named: readonly NetworkContainer[]): readonly string[] {
    const sorted = named.filter((container) => this.#isResponding(container)).sort(newestRunningFirst);
    return [...Map.groupBy(sorted, replicaName).values()].flatMap(([newest]) => newest?.address ?? []);
  }

  #addressesOf(match: Match, client: Client): readonly string[] {
    const { app, prefix } = match;
    // Only connections to the app address are reset when the role moves.
    const isDirect = app.isDnsrr && defaultRoleOf(app) === undefined;
    if (prefix === undefined && app.address !== undefined && !isDirect && !isOwnName(match, client))
      return [app.address];
    if (prefix !== undefined && prefix !== 'tasks' && !isReplicaNumber(prefix))
      return [inRole(app, prefix)?.address ?? []].flat();
    // During a rollout that changes networks, only some replicas share one with the client.
    const replicas = (this.#apps.get(keyOf(app))?.containers ?? []).filter(
      (each) => this.#isResponding(each) && canReach(client, reachableFrom(each)),
    );
    if (client !== undefined && isOwnName(match, client))
      return [client, ...replicas.filter(({ phase }) => phase === undefined)].map(({ address }) => address);
    if (prefix === undefined || prefix === 'tasks') {
      const reachable = new Set(replicas.map(({ address }) => address));
      const endpoints = prefix === undefined ? namedEndpoints(app) : activeEndpoints(app);
      return endpoints.map(({ address }) => address).filter((address) => reachable.has(address));
    }
    // Each cluster numbers its replicas from 0.
    const numbered = replicas.filter(({ replica }) => replica === Number(prefix));
    const chosen = numbered.find(({ cluster }) => cluster === client?.cluster) ?? numbered[0];
    return chosen === undefined ? [] : [chosen.address];
  }
}

const isReplicaNumber = (prefix = ''): boolean => /^(0|[1-9]\d{0,5})$/.test(prefix);

/** Checks whether a Compose service asks for itself. Programs bind to that name, and find their peers by it. */
const isOwnName = ({ app, prefix }: Match, client: Client): boolean =>
  app.isCompose === true && prefix === undefined && client !== undefined && keyOf(client) === keyOf(app);

/**
 * An undeployed app, such as a database during its upgrade, is on no network. Its stack still gets its address, which refuses
 * connections at once. A forwarded query could take many seconds to fail.
 */
const isOfStoppedNeighbour = ({ app, form, prefix }: Match, client: NetworkContainer): boolean =>
  form === 'internal' && prefix === undefined && app.stack === client.stack && namedEndpoints(app).length === 0;

/** Container IDs sort by their time of creation. */
const newestRunningFirst = (a: NetworkContainer, b: NetworkContainer): number =>
  Number(a.phase !== undefined) - Number(b.phase !== undefined) || compareText(b.id, a.id);

const bestReplicaFirst = (a: NetworkContainer, b: NetworkContainer): number =>
  compareText(a.cluster, b.cluster) || Number(b.isReady) - Number(a.isReady) || newestRunningFirst(a, b);
