import type { Socket } from 'node:net';
import { createSecureContext, type SecureContext, type Server, type TlsOptions } from 'node:tls';
import type { Log } from './log.ts';

/** A certificate followed by its chain, and its private key, in PEM. */
export interface TlsKeyPair {
  readonly cert: string;
  readonly key: string;
}

export interface TlsCertificates {
  readonly host: TlsKeyPair;
  /** Served instead to clients that ask for this name (SNI). */
  readonly named?: TlsKeyPair & { readonly name: string };
}

/** Supplies the certificates of this host's TLS listeners. */
export interface TlsSource {
  /** @throws ShoalError if this host cannot get a certificate yet */
  certificates(): Promise<TlsCertificates>;
}

const HANDSHAKE_MS = 10_000;

/**
 * Creates a TLS server that asks the source before each handshake. Certificates therefore change without a restart, and a host
 * that has no TLS clients never loads the signing library.
 */
export function withTlsSource<S extends Server>(create: (options: TlsOptions) => S, source: TlsSource, log: Log): S {
  let current: TlsCertificates | undefined;
  let namedContext: SecureContext | undefined;
  const server = create({
    handshakeTimeout: HANDSHAKE_MS,
    SNICallback: (name, done) => done(null, name.toLowerCase() === current?.named?.name ? namedContext : undefined),
  });
  server.on('tlsClientError', (_error, socket) => socket.destroy());
  // SNICallback is not called for an IP address, so the handshake itself has to wait for the certificate.
  const handshakes = server.listeners('connection');
  server.removeAllListeners('connection').on('connection', async (socket: Socket) => {
    socket.on('error', () => socket.destroy());
    try {
      const next = await source.certificates();
      const before = current;
      current = next;
      if (next.host.cert !== before?.host.cert) server.setSecureContext(next.host);
      if (next.named?.cert !== before?.named?.cert) namedContext = next.named && createSecureContext(next.named);
      if (!socket.writable || socket.readableEnded) socket.destroy();
      else for (const handshake of handshakes) handshake.call(server, socket);
    } catch (error) {
      log.debug({ error }, 'closing a TLS connection, because this host has no certificate');
      socket.destroy();
    }
  });
  return server;
}
