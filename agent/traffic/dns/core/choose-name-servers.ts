import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { NameServerRecord } from '../../../../protocol/schemas/traffic/dns.ts';
import { type Refused, refuse, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { normalizeName } from '../../ingress/core/route-validation.ts';
import type { DnsHost } from './wanted-addresses.ts';

const DEFAULT_COUNT = 3;
const POINTER = '/nameServerHosts';

export interface Candidate extends DnsHost {
  readonly hasPublicAddress: boolean;
  readonly hasNetworkService: boolean;
  /** Whether a container publishes port 53. Its team would answer for the DNS zone, and could get certificates for all names. */
  readonly isPortTaken: boolean;
}

interface Input {
  readonly zone: string;
  /** The hosts that the user has named, each as `HOST` or `HOST=NAME`. */
  readonly list?: readonly string[] | undefined;
  /** Sorted by name. */
  readonly hosts: readonly Candidate[];
  readonly current: readonly NameServerRecord[];
  readonly routeNames: ReadonlySet<string>;
}

type Choice = { readonly host: Candidate; readonly name?: string | undefined };

function whyUnsuitable({
  name: host,
  isBehindNat,
  isPortTaken,
  addresses,
  hasNetworkService,
}: Candidate): Message | undefined {
  if (isPortTaken) return msg('dns.host-port-taken', { host });
  if (isBehindNat) return msg('dns.host-behind-nat', { host });
  return addresses.length > 0 && hasNetworkService ? undefined : msg('dns.host-unsuitable', { host });
}

/** Keeps the current hosts, also those that are down, and fills each vacancy from the least used zone. */
function chooseHosts({ hosts, current }: Input): Choice[] | Refused {
  const chosen = current.flatMap(({ hostId }) => hosts.filter((host) => host.hostId === hostId && !host.isBehindNat));
  const usable = hosts.filter(
    (host) => chosen.includes(host) || (host.isAlive && !host.isLeaving && whyUnsuitable(host) === undefined),
  );
  // Resolvers on the internet would wait for a server with a private address.
  const publicHosts = usable.filter(({ hasPublicAddress }) => hasPublicAddress);
  const eligible = publicHosts.length >= 2 ? publicHosts : usable;
  const rank = (host: Candidate) =>
    2 * chosen.filter(({ zone }) => zone === host.zone).length + (host.isIngress ? 0 : 1);
  while (chosen.length < (current.length || DEFAULT_COUNT)) {
    const [next] = eligible.filter((host) => !chosen.includes(host)).sort((a, b) => rank(a) - rank(b));
    if (next === undefined) break;
    chosen.push(next);
  }
  if (chosen.length < 2) return refuse('conflict', msg('dns.too-few-hosts', { count: chosen.length }));
  return chosen.map((host) => ({ host }));
}

function findHosts({ hosts, current, list = [] }: Input): Choice[] | Refused {
  const choices: Choice[] = [];
  for (const entry of list) {
    const [, text = '', name] = /^([^=]*)(?:=(.*))?$/s.exec(entry) ?? [];
    const [host, other] = hosts.filter((each) => each.hostId === text || each.name === text);
    if (host === undefined || other)
      return refuseField('not-found', POINTER, msg('dns.host-not-found', { host: text }));
    const isKept = current.some(({ hostId }) => hostId === host.hostId) && !host.isBehindNat;
    const reason = isKept ? undefined : whyUnsuitable(host);
    if (reason !== undefined) return refuseField('conflict', POINTER, reason);
    choices.push({ host, name: name === undefined ? undefined : normalizeName(name) });
  }
  return choices.length < 2 ? refuseField('invalid-request', POINTER, msg('dns.too-few-named')) : choices;
}

/**
 * Returns the name servers of a DNS zone, sorted by name. A host keeps its name, and a replacement takes over a vacant one, so that few
 * records change at the registrar.
 */
export function chooseNameServers(input: Input): NameServerRecord[] | Refused {
  const { zone, current, routeNames } = input;
  const choices = input.list === undefined ? chooseHosts(input) : findHosts(input);
  if (!Array.isArray(choices)) return choices;
  const given = new Set(choices.map(({ name }) => name));
  const named = choices.map(({ host, name }) => ({
    host,
    name: name ?? current.find((each) => each.hostId === host.hostId && !given.has(each.name))?.name,
  }));
  const taken = new Set(named.map(({ name }) => name));
  const takeName = (): string => {
    let name = current.find((each) => !taken.has(each.name))?.name;
    for (let number = 1; name === undefined || taken.has(name) || routeNames.has(name); number++)
      name = `ns${number}.${zone}`;
    taken.add(name);
    return name;
  };
  return named
    .map(({ host, name }) => ({ name: name ?? takeName(), hostId: host.hostId, hostName: host.name }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
