import type { LookupFunction } from 'node:net';
import { isUnderLocalhost } from '../../../protocol/foundation/localhost.ts';

const LOOPBACK = { address: '127.0.0.1', family: 4 };

const toLoopback: LookupFunction = (_name, options, done) => {
  // The socket has a listener for its errors only after this call has returned.
  setImmediate(() => done(null, options.all ? [LOOPBACK] : LOOPBACK.address, LOOPBACK.family));
};

/**
 * Returns the `lookup` option for a connection to a URL. Names under `.localhost` count as loopback, so they must never go to
 * the system's resolver: without systemd-resolved, it asks DNS, which could answer with any address.
 */
export const lookupOf = ({ hostname }: URL): LookupFunction | undefined =>
  isUnderLocalhost(hostname) ? toLoopback : undefined;
