import { type Kind, keysOf, type Live, type Unknown } from './kind.ts';
import type { Mesh } from './mesh.ts';
import { isMapping } from './values.ts';

export async function unknownHost(host: string, list: readonly string[], mesh: Mesh): Promise<Unknown | undefined> {
  if (!(await mesh.lacks('listHosts', host))) return undefined;
  return { list, reason: `there is no host ${host}; correct the name, or add it with: shoal host add` };
}

/** Lists the hosts that values name at any depth: in a constraint or a selector, in a host path to back up, or as a name server. */
function hostsIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(hostsIn);
  if (!isMapping(value)) return [];
  const { label, values, hostName, path, nameServerHosts } = value;
  if (label === 'host' && Array.isArray(values)) return values;
  if (typeof hostName === 'string' && path !== undefined) return [hostName];
  if (Array.isArray(nameServerHosts)) return nameServerHosts.map((each) => String(each).replace(/=.*/, ''));
  return Object.values(value).flatMap(hostsIn);
}

/** Finds an unknown host in the values of an entry. One that the mesh has there already was removed since, and is no misspelling. */
export async function unknownHostIn(
  entry: Live & { readonly kind: Kind },
  live: Live | undefined,
  mesh: Mesh,
): Promise<Unknown | undefined> {
  const stored = hostsIn(live?.values);
  for (const host of hostsIn(entry.values).filter((each) => !stored.includes(each))) {
    const unknown = await unknownHost(host, keysOf(entry.kind, entry.names), mesh);
    if (unknown) return unknown;
  }
  return undefined;
}
