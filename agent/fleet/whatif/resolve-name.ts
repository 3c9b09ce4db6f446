import { Resolver } from 'node:dns/promises';

/** Returns the addresses of a name in DNS, or none if it is unknown or the servers are slow. It never rejects. */
export type ResolveName = (name: string) => Promise<readonly string[]>;

const QUERY_MS = 1_000;

/** Asks this host's name servers. `dns.lookup` would read /etc/hosts, and a slow server would block the threads that do file I/O. */
export const resolveName: ResolveName = async (name) => {
  const resolver = new Resolver({ timeout: QUERY_MS, tries: 1 });
  const timer = setTimeout(() => resolver.cancel(), QUERY_MS);
  const results = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]);
  clearTimeout(timer);
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
};
