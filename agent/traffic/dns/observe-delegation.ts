import type { NameServer } from '../../../protocol/schemas/traffic/dns-zone.ts';
import { addressRecord, type Observation } from './core/delegation.ts';
import { isWithin } from './core/zones.ts';
import type { DnsClient } from './dns-client.ts';

/** How many servers of the parent zone are asked. A top-level domain has thirteen. */
const PARENT_SERVERS = 4;

/** Returns undefined if a lookup fails. */
export async function addressesOf(client: DnsClient, name: string): Promise<string[] | undefined> {
  const [ipv4, ipv6] = await Promise.all([client.resolve(name, 'A'), client.resolve(name, 'AAAA')]);
  return ipv4 && ipv6 && [...ipv4, ...ipv6];
}

/** Returns the names of the servers of the closest zone that contains a name. */
export async function closestServersOf(client: DnsClient, name: string): Promise<string[]> {
  const labels = name.split('.');
  for (let start = 0; start < labels.length; start++) {
    const parent = labels.slice(start).join('.');
    const [names, aliases] = await Promise.all([client.resolve(parent, 'NS'), client.resolve(parent, 'CNAME')]);
    if (names === undefined) return [];
    // The NS records of an alias are those of its target.
    if (names.length > 0 && !aliases?.length) return names.toSorted();
  }
  return [];
}

async function askParent(client: DnsClient, name: string, zone: string): Promise<Observation['parents']> {
  const addresses = (await addressesOf(client, name)) ?? [];
  // The first is IPv4 and the last is IPv6, if the server has both.
  for (const address of new Set([...addresses.slice(0, 1), ...addresses.slice(-1)])) {
    const response = await client.askNs(address, zone);
    if (typeof response === 'string' || response.isError) continue;
    const records = response.records.filter((record) => record.type !== 'NS' || record.name === zone);
    // A server that is no authority for the parent refers to another zone.
    if (response.isAuthoritative || records.some(({ type }) => type === 'NS') || response.records.length === 0)
      return [{ name, records }];
  }
  return [];
}

/**
 * Asks the servers of the parent zone and each live name server directly, so that no cache hides a change.
 *
 * @param waitForStart waits a moment and returns true while a name server may still be starting. It is then asked again
 */
export async function observeDelegation(
  client: DnsClient,
  zone: string,
  servers: readonly NameServer[],
  waitForStart: () => Promise<boolean>,
): Promise<Omit<Observation, 'from'>> {
  const alive = servers.filter(({ state }) => state === 'healthy');
  const parents = closestServersOf(client, zone.slice(zone.indexOf('.') + 1)).then((names) =>
    Promise.all(names.slice(0, PARENT_SERVERS).map((name) => askParent(client, name, zone))),
  );
  // A failed lookup says nothing about the records.
  const resolved = alive
    .filter(({ name }) => !isWithin(name, zone))
    .map(async ({ name, addresses }) =>
      ((await addressesOf(client, name)) ?? addresses).map((address) => addressRecord(name, address)),
    );
  const faults = new Map<string, 'silent' | 'not-authoritative'>();
  const ask = async (address: string): Promise<void> => {
    const response = await client.askNs(address, zone);
    if (response === 'no-route' || (response !== 'silent' && response.isAuthoritative)) return;
    if (await waitForStart()) return ask(address);
    faults.set(address, response === 'silent' ? response : 'not-authoritative');
  };
  await Promise.all(alive.flatMap(({ addresses }) => addresses.map(ask)));
  return { parents: (await parents).flat(), resolved: (await Promise.all(resolved)).flat(), faults };
}
