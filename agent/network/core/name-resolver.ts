import { contains, gatewayOf } from '../../../protocol/ipv4.ts';
import { serviceNamesOf } from '../../../protocol/service-names.ts';
import { compareText } from '../../lib/core/order.ts';
import type { NetworkContainer, NetworkService, NetworkState } from './network-state.ts';

/** A service address never changes, but its app can be deleted and created again. */
const SERVICE_TTL_S = 10;
const REPLICA_TTL_S = 1;

/** What to do with a DNS query. */
export type Resolution =
  /** The name is ours. The list is empty if it has no address at the moment. */
  | { readonly kind: 'found'; readonly addresses: readonly string[]; readonly ttlS: number }
  | { readonly kind: 'not-found' }
  | { readonly kind: 'forward' }
  /** The client is neither this host nor one of its containers. */
  | { readonly kind: 'refuse' };

/** One meaning of a name. */
interface Entry {
  readonly service: NetworkService;
  /** The name resolves for containers on one of these networks. */
  readonly networks: readonly string[];
  readonly form: 'short' | 'qualified' | 'internal' | 'alias';
}

/** An app name may contain dots, so one name can have several forms. The lowest rank wins. */
const FORM_RANKS: Readonly<Record<Entry['form'], number>> = { internal: 0, short: 1, qualified: 2, alias: 3 };

/** An entry that matches a query, after the prefix `tasks.` or `N.` was removed, if it has one. */
type Match = Entry & { readonly prefix?: string };

const keyOf = ({ group, app }: { readonly group: string; readonly app: string }): string => `${group}/${app}`;

/** Resolves the names of services for the clients on one host. Build one for each state. */
export class NameResolver {
  readonly #gateway: string;
  readonly #clients: ReadonlyMap<string, NetworkContainer>;
  readonly #entries = new Map<string, Entry[]>();
  /** The containers of each service. Of those with the same replica number, the one to answer with comes first. */
  readonly #replicas: ReadonlyMap<string, readonly NetworkContainer[]>;

  constructor({ subnet, peers, containers, services }: NetworkState) {
    this.#gateway = gatewayOf(subnet);
    const local = containers.filter(({ address, isHostMode }) => !isHostMode && contains(subnet, address));
    this.#clients = new Map(local.map((container) => [container.address, container]));

    const lost = new Set(peers.filter(({ isLost }) => isLost).map(({ hostId }) => hostId));
    const preferred = containers.toSorted(
      (a, b) =>
        compareText(a.cluster, b.cluster) ||
        Number(lost.has(a.hostId)) - Number(lost.has(b.hostId)) ||
        Number(b.isReady) - Number(a.isReady) ||
        b.version - a.version,
    );
    this.#replicas = Map.groupBy(preferred, keyOf);

    for (const service of services) {
      const names = serviceNamesOf(service);
      const networks = service.networks.map(({ name }) => name);
      // An app in host mode is on no network, but its group can reach it.
      if (this.#replicas.get(keyOf(service))?.some(({ isHostMode }) => isHostMode))
        networks.push(`${service.group}/default`);
      for (const form of ['short', 'qualified', 'internal'] as const)
        this.#add(names[form].toLowerCase(), { service, networks, form });
      for (const { name, aliases = [] } of service.networks)
        for (const alias of aliases) this.#add(alias.toLowerCase(), { service, networks: [name], form: 'alias' });
    }
  }

  /** Checks whether an address belongs to this host or to one of its containers. */
  isClient(address: string): boolean {
    return address === this.#gateway || this.#clients.has(address);
  }

  /** Resolves a name, without the trailing dot, for the client at this address. */
  resolve(clientAddress: string, queryName: string): Resolution {
    if (!this.isClient(clientAddress)) return { kind: 'refuse' };
    const client = this.#clients.get(clientAddress);
    const name = queryName.toLowerCase();
    const matches = this.#bestMatches(name, client);
    if (matches.length === 0) {
      // `.invalid` never exists (RFC 6761). Internal containers get NXDOMAIN, because musl ignores REFUSED and waits 5 seconds.
      return client?.isInternal === true || name.endsWith('.invalid') ? { kind: 'not-found' } : { kind: 'forward' };
    }
    const addresses = [...new Set(matches.flatMap((match) => this.#addressesOf(match, client)))];
    if (addresses.length === 0 && matches.every(({ prefix }) => prefix !== undefined && prefix !== 'tasks'))
      return { kind: 'not-found' };
    const isStable = matches.every(({ prefix, service }) => prefix === undefined && service.address !== undefined);
    return { kind: 'found', addresses, ttlS: isStable ? SERVICE_TTL_S : REPLICA_TTL_S };
  }

  #add(name: string, entry: Entry): void {
    const entries = this.#entries.get(name);
    if (entries === undefined) this.#entries.set(name, [entry]);
    else entries.push(entry);
  }

  /** Returns the meanings of a name that the client can see and that rank best. Several services may share an alias. */
  #bestMatches(name: string, client: NetworkContainer | undefined): readonly Match[] {
    const [, prefix, rest = ''] = /^(tasks|0|[1-9]\d{0,5})\.(.+)$/.exec(name) ?? [];
    const matches: readonly Match[] = [
      ...(this.#entries.get(name) ?? []),
      ...(prefix === undefined ? [] : (this.#entries.get(rest) ?? []).map((entry) => ({ ...entry, prefix }))),
    ];
    // The host and its host-mode containers share one address and reach every network, so they get only the unambiguous names.
    const visible = matches.filter(({ form, networks }) =>
      client === undefined ? form === 'internal' : networks.some((network) => client.networks.includes(network)),
    );
    const rankOf = ({ service, form, prefix }: Match): number =>
      (service.group === client?.group ? 0 : 8) + 2 * FORM_RANKS[form] + (prefix === undefined ? 0 : 1);
    const best = Math.min(...visible.map(rankOf));
    const ranked = visible.filter((match) => rankOf(match) === best);
    // Two stewards can create `Web` and `web` at the same time. Their traffic must never be mixed.
    return ranked.filter(
      ({ form, service }) =>
        form === 'alias' ||
        !ranked.some(
          (other) => other.service.group === service.group && compareText(other.service.app, service.app) < 0,
        ),
    );
  }

  #addressesOf({ service, prefix }: Match, client: NetworkContainer | undefined): readonly string[] {
    if (prefix === undefined && service.address !== undefined) return [service.address];
    if (prefix === undefined || prefix === 'tasks')
      return service.endpoints.filter(({ weight }) => weight > 0).map(({ address }) => address);
    // Each cluster numbers its replicas from 0.
    const numbered = this.#replicas.get(keyOf(service))?.filter(({ replica }) => replica === Number(prefix)) ?? [];
    const chosen = numbered.find(({ cluster }) => cluster === client?.cluster) ?? numbered[0];
    return chosen === undefined ? [] : [chosen.address];
  }
}
