import { lookup } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { addressesOf, isLocalAddress, resolveDestination, serverOf } from '../../../foundation/access/destination.ts';
import type { UpstreamAccess } from '../../blobs/blobs.ts';
import { invalidResponse } from './failures.ts';

/** A host behind a proxy may get no DNS response for public names. The proxy then decides alone. */
const PROXIED_LOOKUP_MS = 2_000;

async function resolveUntrusted(url: URL, { allowList }: UpstreamAccess): Promise<string[]> {
  try {
    return await resolveDestination({ ...serverOf(url), allowList, isPublicOnly: true });
  } catch (error) {
    throw error instanceof ShoalError ? invalidResponse(error.codedMessage) : error;
  }
}

/** A registry that a mesh admin chose may lead to a private network. It may lead to a local address only if it has one itself. */
async function resolveTrusted({ hostname: host }: URL, access: UpstreamAccess): Promise<string[]> {
  const addresses = await addressesOf(host);
  const address = addresses.find(isLocalAddress);
  if (address === undefined || (await addressesOf(new URL(access.url).hostname)).some(isLocalAddress)) return addresses;
  throw invalidResponse(msg('access.blocked-address', { host, address }));
}

/**
 * Returns the DNS lookup for a request to a registry, its token service or a redirect target. It checks the addresses that the socket
 * connects to, so DNS rebinding has no effect. A proxy may have any address.
 *
 * @throws ShoalError upstream-unavailable
 */
export async function checkedLookup(url: URL, access: UpstreamAccess, hasProxy = false): Promise<LookupFunction> {
  if (!access.isUntrusted && url.hostname === new URL(access.url).hostname) return lookup;
  const resolve = () => (access.isUntrusted ? resolveUntrusted : resolveTrusted)(url, access);
  // Node.js calls no lookup for an address, through a proxy, or if it can reuse the connection of another team.
  const isAddress = url.hostname.startsWith('[') || isIP(url.hostname) !== 0;
  if (isAddress || (access.isUntrusted && access.allowList !== undefined)) await resolve();
  else if (hasProxy && access.isUntrusted)
    await Promise.race([resolve(), sleep(PROXIED_LOOKUP_MS, undefined, { ref: false })]);
  return (name, options, done) => {
    if (name !== url.hostname) return lookup(name, options, done);
    const respond = (addresses: readonly string[]) => {
      const [first] = addresses;
      if (first === undefined) done(Object.assign(new Error('unknown host'), { code: 'ENOTFOUND' }), []);
      else
        done(null, options.all ? addresses.map((address) => ({ address, family: isIP(address) })) : first, isIP(first));
    };
    resolve().then(respond, (error: Error) => done(error, []));
  };
}
