import { createServer, type IncomingMessage, type Server, type ServerResponse, STATUS_CODES } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { Socket } from 'node:net';
import { ConnectionLimit } from '../../../foundation/lib/connection-limit.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { takeConnections } from '../../../foundation/lib/take-connections.ts';
import { type TlsSource, withTlsSource } from '../../../foundation/lib/tls-source.ts';
import { RegistryError } from './registry-error.ts';

/** Each connection can buffer a blob chunk of up to 1 MiB for a slow client. */
export const CONNECTIONS_MAX = 512;
const HEADER_BYTES_MAX = 16 * 1024;
const HEADERS_MS = 15_000;
const KEEP_ALIVE_MS = 30_000;
/** How often the server checks for clients that have timed out. */
const CHECK_INTERVAL_MS = 5_000;

export interface HttpServer {
  /** Serves a connection that a listener has accepted. */
  accept(socket: Socket): void;
  /** Closes all connections. */
  close(): void;
}

export type Handle = (request: IncomingMessage, response: ServerResponse) => void;

/**
 * Creates an HTTP server with limits on connections and headers. There is no limit on a request's total time, because one
 * request can upload a layer of many gigabytes. The code that reads a body applies an idle timeout instead.
 *
 * @param tls without it the server uses plain HTTP, which Docker accepts only on loopback addresses
 */
export function createHttpServer(tls: TlsSource | undefined, handle: Handle, log: Log): HttpServer {
  const server = newServer(tls, log);
  const current = new WeakMap<Socket, ServerResponse>();
  const connections = new ConnectionLimit(server, CONNECTIONS_MAX);
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    current.set(request.socket, response);
    response.once('close', connections.hold(request.socket));
    handle(request, response);
  });
  server.on('clientError', (error: Error & { readonly code?: string }, socket: Socket) => {
    const response = current.get(socket);
    const isResponding = response?.headersSent === true && !response.writableFinished;
    // Never write an error response into the middle of a blob.
    if (isResponding || !socket.writable || error.code === 'ECONNRESET') {
      socket.destroy();
      return;
    }
    socket.on('error', () => socket.destroy());
    socket.write(rawResponse(error.code));
    socket.destroySoon();
  });
  return {
    accept: takeConnections(server),
    close: () => server.close().closeAllConnections(),
  };
}

function newServer(tls: TlsSource | undefined, log: Log): Server {
  const options = {
    maxHeaderSize: HEADER_BYTES_MAX,
    headersTimeout: HEADERS_MS,
    requestTimeout: 0,
    keepAliveTimeout: KEEP_ALIVE_MS,
    connectionsCheckingInterval: CHECK_INTERVAL_MS,
  };
  if (tls === undefined) return createServer(options);
  return withTlsSource((more) => createTlsServer({ ...options, ...more }), tls, log);
}

/** Builds a raw HTTP response for a malformed request, which has no `ServerResponse`. */
function rawResponse(code: string | undefined): string {
  const error = badRequest(code);
  const head = [
    `HTTP/1.1 ${error.status} ${STATUS_CODES[error.status]}`,
    'Content-Type: application/json',
    `Content-Length: ${Buffer.byteLength(error.body)}`,
    'Connection: close',
  ];
  return `${head.join('\r\n')}\r\n\r\n${error.body}`;
}

/** Maps the error codes of Node.js and its HTTP parser to responses. */
function badRequest(code: string | undefined): RegistryError {
  switch (code) {
    case 'HPE_HEADER_OVERFLOW':
      return new RegistryError(431, 'UNSUPPORTED', 'The headers are too large.');
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new RegistryError(408, 'UNSUPPORTED', 'Timed out waiting for the request.');
    default:
      return new RegistryError(400, 'UNSUPPORTED', 'Malformed HTTP request.');
  }
}
