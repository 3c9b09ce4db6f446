import { type ClientRequest, Agent as HttpAgent, request as httpRequest, type IncomingMessage } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import type { LookupFunction } from 'node:net';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { UpstreamAccess } from '../../blobs/blobs.ts';
import { checkedLookup } from './checked-lookup.ts';
import { cancelled, connectionFailure, invalidResponse, statusFailure, timedOut } from './failures.ts';

const HEADER_BYTES = 32 * 1_024;
/** More than the 24 blobs that a tracker downloads at once, so that tag lookups never wait behind blob downloads. */
const SOCKETS_PER_ORIGIN = 32;
/** The total includes idle keep-alive connections. */
const SOCKETS = 128;
const IDLE_MS = 30_000;
const REDIRECTS_MAX = 10;
/** A registry may be slow to respond, but one that does not accept a connection in this time is down. */
const CONNECT_MS = 10_000;
const REDIRECT_STATUS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const URL_LENGTH_MAX = 8_192;
/** How long an upload may make no progress. A registry may hash a large blob before it responds. */
const UPLOAD_IDLE_MS = 5 * 60_000;

/** The body of a request. It is opened again for a retry, and a chunk is valid only until the next one. */
export interface RequestBody {
  readonly sizeBytes: number;
  open(): AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** A request to a registry, its token service or a redirect target. */
export interface HttpRequest {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE';
  readonly url: URL;
  readonly body?: RequestBody | undefined;
  /** Returns a redirect instead of following it. */
  readonly isRedirectReturned?: boolean;
  /** The registry that the request is for. It decides which addresses are allowed. */
  readonly access: UpstreamAccess;
  readonly headers: Readonly<Record<string, string>>;
  /** Sent only to the URL's own origin, because a redirect may lead to a third party. */
  readonly authorization: string | undefined;
  /** The registry and the requested resource, for error messages. */
  readonly resource: string;
  /** The time limit for receiving the response headers, including redirects. */
  readonly timeoutMs: number;
}

/** Settings for connecting to registries. */
interface ConnectOptions {
  /** Certificate authorities (PEM) that replace those of Node.js and the system. */
  readonly ca?: string;
  /** HTTP_PROXY, HTTPS_PROXY, NO_PROXY. */
  readonly proxies?: Readonly<Record<string, string>>;
}

/** An HTTP client with keep-alive, redirects and timeouts. It throws the errors that `Upstream` documents. */
export class HttpClient {
  readonly #clock: Clock;
  readonly #http: HttpAgent;
  readonly #https: HttpsAgent;
  readonly #hasProxy: boolean;
  #isClosed = false;

  constructor(clock: Clock, { ca, proxies = {} }: ConnectOptions = {}) {
    this.#clock = clock;
    this.#hasProxy = Boolean(proxies.HTTPS_PROXY || proxies.HTTP_PROXY);
    const socketLimits = { maxSockets: SOCKETS_PER_ORIGIN, maxTotalSockets: SOCKETS, timeout: IDLE_MS };
    const options = { keepAlive: true, proxyEnv: { ...proxies }, ...socketLimits };
    this.#http = new HttpAgent(options);
    this.#https = new HttpsAgent(ca === undefined ? options : { ...options, ca });
  }

  /**
   * Sends a request and follows redirects. The caller must read or destroy the response body. Aborting the signal destroys it.
   *
   * @throws ShoalError upstream-unavailable, timeout, cancelled, or upstream-denied if another origin asks for credentials
   */
  async send(spec: HttpRequest, signal: AbortSignal): Promise<IncomingMessage> {
    const overdue = new AbortController();
    const cancel = this.#clock.after(spec.timeoutMs, () => overdue.abort());
    try {
      return await this.#follow(spec, signal, overdue.signal);
    } finally {
      cancel();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#http.destroy();
    this.#https.destroy();
  }

  async #follow(spec: HttpRequest, signal: AbortSignal, overdue: AbortSignal): Promise<IncomingMessage> {
    let { url } = spec;
    let isSameOrigin = true;
    for (let hops = 0; hops <= REDIRECTS_MAX; hops++) {
      const response = await this.#sendWithRetry({ ...spec, url }, isSameOrigin, signal, overdue);
      if (spec.isRedirectReturned) return response;
      // Following another origin's challenge would send our credentials to any URL that it names.
      const isForeignChallenge = response.statusCode === 401 && !isSameOrigin;
      if (!REDIRECT_STATUS.has(response.statusCode ?? 0) && !isForeignChallenge) return response;
      response.destroy();
      if (isForeignChallenge) throw statusFailure(401, spec.resource);
      url = locationOf(response, url, spec.resource);
      // After leaving the origin, never send credentials again. Otherwise a third party could choose a path to use them on.
      isSameOrigin &&= url.origin === spec.url.origin;
    }
    throw invalidResponse(msg('registry.upstream-too-many-redirects', { resource: spec.resource }));
  }

  /**
   * Retries if a keep-alive connection turns out to be dead, for example after the registry restarted. The registry never
   * received that request. Each attempt uses up one dead connection.
   */
  async #sendWithRetry(
    spec: HttpRequest,
    isSameOrigin: boolean,
    signal: AbortSignal,
    overdue: AbortSignal,
  ): Promise<IncomingMessage> {
    const lookup = await checkedLookup(spec.url, spec.access, this.#hasProxy);
    if (this.#isClosed) throw connectionFailure(undefined, spec.resource);
    for (let tries = 1; ; tries++) {
      const request = this.#request(spec, isSameOrigin, lookup);
      const cancel = this.#limitConnect(request, spec);
      try {
        return await responseOf(request, spec, signal, overdue);
      } catch (error) {
        const isStale = request.reusedSocket && !signal.aborted && !overdue.aborted && !this.#isClosed;
        if (!isStale || tries > SOCKETS_PER_ORIGIN) throw error;
      } finally {
        cancel();
      }
    }
  }

  #limitConnect(request: ClientRequest, { url, resource }: HttpRequest): () => void {
    const cancel = this.#clock.after(CONNECT_MS, () => {
      // `destroy` alone reports nothing while the request still waits for a socket, such as a proxy tunnel.
      request.emit('error', timedOut(resource, CONNECT_MS));
      request.destroy();
    });
    request.once('socket', (socket) => {
      if (socket.connecting) socket.once(url.protocol === 'https:' ? 'secureConnect' : 'connect', cancel);
      else cancel();
    });
    return cancel;
  }

  #request(
    { method, url, headers, authorization, body }: HttpRequest,
    isSameOrigin: boolean,
    lookup: LookupFunction,
  ): ClientRequest {
    const options = {
      method,
      lookup,
      maxHeaderSize: HEADER_BYTES,
      headers: {
        'user-agent': 'shoal',
        // The digest covers the bytes as stored, so they must not be re-encoded.
        'accept-encoding': 'identity',
        ...headers,
        ...(body && { 'content-length': body.sizeBytes }),
        ...(authorization !== undefined && isSameOrigin ? { authorization } : {}),
      },
    };
    return url.protocol === 'https:'
      ? httpsRequest(url, { ...options, agent: this.#https })
      : httpRequest(url, { ...options, agent: this.#http });
  }
}

/** Sends a request and resolves with the response. */
function responseOf(
  request: ClientRequest,
  { resource, timeoutMs, body }: HttpRequest,
  signal: AbortSignal,
  overdue: AbortSignal,
): Promise<IncomingMessage> {
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const onAbort = () => {
    reject(cancelled(resource));
    request.destroy();
  };
  const onLate = () => {
    reject(timedOut(resource, timeoutMs));
    request.destroy();
  };
  signal.addEventListener('abort', onAbort, { once: true });
  overdue.addEventListener('abort', onLate, { once: true });
  request.once('response', (response) => {
    overdue.removeEventListener('abort', onLate);
    // The reader of the body receives these errors too.
    response.on('error', () => {});
    resolve(response);
  });
  request.on('error', (error) => reject(connectionFailure(error, resource)));
  request.once('close', () => {
    signal.removeEventListener('abort', onAbort);
    overdue.removeEventListener('abort', onLate);
    reject(connectionFailure(undefined, resource));
  });
  if (signal.aborted) onAbort();
  else if (overdue.aborted) onLate();
  else if (body === undefined) request.end();
  else writeBody(request, body, resource).catch((error: Error) => request.destroy(error));
  return promise;
}

/** Waits for each write, because the blob store reuses its buffer. */
async function writeBody(request: ClientRequest, body: RequestBody, resource: string): Promise<void> {
  let endWrite = () => {};
  request.once('close', () => endWrite());
  request.setTimeout(UPLOAD_IDLE_MS, () => request.destroy(timedOut(resource, UPLOAD_IDLE_MS)));
  let leftBytes = body.sizeBytes;
  // After an early refusal, the rest of the body is not wanted.
  request.once('response', (response) => response.once('close', () => leftBytes > 0 && request.destroy()));
  for await (const chunk of body.open()) {
    if (request.destroyed) return;
    leftBytes -= chunk.length;
    await new Promise<void>((resolve) => {
      endWrite = resolve;
      request.write(chunk, () => resolve());
    });
  }
  request.end();
}

/** Returns the URL in a response's `Location` header. @throws ShoalError upstream-unavailable if it is invalid or insecure */
export function locationOf(response: IncomingMessage, from: URL, resource: string): URL {
  const { location } = response.headers;
  const url = location !== undefined && location.length <= URL_LENGTH_MAX ? URL.parse(location, from.href) : null;
  // Never downgrade from HTTPS to HTTP.
  const isAllowed =
    url !== null && (url.protocol === 'https:' || (url.protocol === 'http:' && from.protocol === 'http:'));
  if (!isAllowed) throw invalidResponse(msg('registry.upstream-invalid-redirect', { resource }));
  url.username = url.password = '';
  return url;
}

/**
 * Reads a small response body into memory.
 *
 * @throws ShoalError upstream-unavailable if the body is too large or interrupted; timeout; cancelled
 */
export async function readBody(
  response: IncomingMessage,
  {
    maxBytes,
    timeoutMs,
    resource,
  }: { readonly maxBytes: number; readonly timeoutMs: number; readonly resource: string },
  clock: Clock,
  signal: AbortSignal,
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  let isLate = false;
  const cancel = clock.after(timeoutMs, () => {
    isLate = true;
    response.destroy();
  });
  try {
    for await (const chunk of response as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > maxBytes) throw invalidResponse(msg('registry.upstream-response-too-large', { resource, maxBytes }));
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    if (signal.aborted) throw cancelled(resource);
    throw isLate ? timedOut(resource, timeoutMs) : connectionFailure(error, resource);
  } finally {
    cancel();
  }
}
