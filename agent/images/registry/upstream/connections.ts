import type { Clock } from '../../../foundation/lib/clock.ts';
import { AuthCache } from './auth-cache.ts';
import { RegistryHttp, type RegistryHttpOptions } from './registry-http.ts';

/** Creates two sets of connections and tokens, so that an untrusted registry can neither reuse nor exhaust those of the others. */
export function createConnections(clock: Clock, options: RegistryHttpOptions) {
  const create = (http = new RegistryHttp(clock, options)) => ({ http, auth: new AuthCache(http, clock) });
  return { trusted: create(), untrusted: create() };
}

export type Connections = ReturnType<typeof createConnections>;
