import { cloudflare } from './cloudflare.ts';
import type { DnsProvider } from './dns-provider.ts';
import { rfc2136 } from './rfc2136.ts';

/** Passes each call to the adapter of its provider. */
export function realProviders(proxies: Readonly<Record<string, string | undefined>>): DnsProvider {
  const api = cloudflare(proxies);
  return {
    read: (access, ...rest) => (access.type === 'rfc2136' ? rfc2136.read(access, ...rest) : api.read(access, ...rest)),
    apply: (access, ...rest) =>
      access.type === 'rfc2136' ? rfc2136.apply(access, ...rest) : api.apply(access, ...rest),
  };
}
