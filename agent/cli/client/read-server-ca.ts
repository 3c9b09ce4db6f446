import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { exitCodes } from '../../../protocol/errors.ts';
import { CliError } from '../cli-error.ts';
import { systemReason } from '../local-file.ts';
import { lookupOf } from './lookup-of.ts';

const CONNECT_MS = 10_000;
const CHAIN_LENGTH_MAX = 8;

/** Returns the top of a server's certificate chain, and whether Node.js trusts the server. Nothing is sent after the handshake. */
export async function readServerCa(url: URL, signal: AbortSignal): Promise<{ pem: string; isTrusted: boolean }> {
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const socket = process.getBuiltinModule('node:tls').connect({
    host,
    lookup: lookupOf(url),
    port: Number(url.port || 443),
    ...(isIP(host) === 0 ? { servername: host } : {}),
    rejectUnauthorized: false,
  });
  socket.setTimeout(CONNECT_MS, () => socket.destroy(new Error('connection timed out')));
  try {
    await once(socket, 'secureConnect', { signal });
    let top = socket.getPeerCertificate(true);
    for (let depth = 0; depth < CHAIN_LENGTH_MAX; depth++) top = top.issuerCertificate ?? top;
    return { pem: new X509Certificate(top.raw).toString(), isTrusted: socket.authorized };
  } catch (cause) {
    const next = 'check the address and the firewall; the default is https://HOST:7443';
    throw new CliError(exitCodes.unreachable, `cannot connect to ${url.origin}: ${systemReason(cause)}`, {
      next,
      cause,
    });
  } finally {
    socket.destroy();
  }
}

/** Returns a certificate's fingerprint in the form that the API uses. */
export const fingerprintOf = (pem: string): string =>
  `sha256:${new X509Certificate(pem).fingerprint256.replaceAll(':', '').toLowerCase()}`;

/** Checks whether a CA's certificate is the pinned one or its renewal, which has the same key and is signed with it. */
export function isSameCa(pem: string, pinnedPem: string): boolean {
  try {
    const { publicKey } = new X509Certificate(pinnedPem);
    const offered = new X509Certificate(pem);
    return pem === pinnedPem || (offered.publicKey.equals(publicKey) && offered.verify(publicKey));
  } catch {
    // The pinned file is damaged.
    return false;
  }
}
