import { lookup } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';

/** Returns an error like those of Node.js, which are told apart by their `code`. */
export const systemError = (code: string) => Object.assign(new Error(code), { code });

/** Gives the server its checked addresses. Any other name is that of the proxy. */
export const pinnedLookup =
  (host: string, addresses: readonly string[]): LookupFunction =>
  (name, options, done) => {
    if (name !== host) return lookup(name, options, done);
    const all = addresses.map((address) => ({ address, family: isIP(address) }));
    // Node.js listens for the socket's errors only after this call has returned.
    setImmediate(() => {
      if (all[0] === undefined) done(systemError('ENOTFOUND'), []);
      else done(null, options.all ? all : all[0].address, all[0].family);
    });
  };
