import { BlockList, isIP, isIPv4, type LookupFunction } from 'node:net';
import type { Readable } from 'node:stream';
import type { Dispatcher, Pool } from 'undici';
import { formatBytes } from '../../../protocol/units.ts';
import { deadlineAfter } from '../lib/deadline-after.ts';
import { serverOf } from './destination.ts';

/** A server may be slow to respond, but one that does not accept a connection in this time is down. */
const CONNECT_MS = 10_000;
/** A registry may hash a large blob before it responds. */
const IDLE_MS = 5 * 60_000;
const KEEP_ALIVE_MS = 30_000;
const HEADER_BYTES = 32 * 1_024;
/** More than the 24 blobs that a tracker downloads at once, so that tag lookups never wait behind blob downloads. */
const CONNECTIONS_PER_SERVER = 32;
/** How many servers a client keeps idle connections to. */
const SERVERS_MAX = 8;
const REDIRECTS_MAX = 10;
const REDIRECT_STATUS = [301, 302, 303, 307, 308];
const URL_LENGTH_MAX = 8_192;
/** These headers are not lists, so only the first of several counts. */
const SINGLE_HEADERS = ['content-length', 'content-type', 'etag', 'location', 'retry-after'];

type HeaderValues = Readonly<Record<string, string | undefined>>;

/**
 * Checks the server of a URL, and returns the only addresses that the request may connect to, or undefined for any. It is called
 * for every request and every redirect, and throws to refuse one. A proxy looks up the name again.
 */
export type AddressRule = (url: URL, isProxied: boolean) => Promise<readonly string[] | undefined>;

/** The rule for a server that only a mesh admin or Shoal itself can choose. */
export const anyAddress: AddressRule = async () => undefined;

/** A streamed request body. It is opened again for a retry, and a chunk is valid only until the next one. */
export interface RequestBody {
  readonly sizeBytes: number;
  open(): AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

export interface HttpRequest {
  /** By default, POST if there is a body, and otherwise GET. */
  readonly method?: string | undefined;
  /** A user name and a password in it are sent as Basic authentication. */
  readonly url: URL;
  readonly resolve: AddressRule;
  readonly headers?: HeaderValues | undefined;
  /** Headers that the target of a redirect does not get, because it may be a third party. */
  readonly credentials?: HeaderValues;
  readonly body?: string | RequestBody | undefined;
  readonly canRedirect?: boolean;
  /** Also sends the credentials after redirects within the URL's origin. */
  readonly isOriginTrusted?: boolean;
  /** How long the upload, the wait for the response, or the download may make no progress. */
  readonly idleMs?: number | undefined;
}

export interface HttpResponse {
  readonly status: number;
  /** The names are in lower case. */
  readonly headers: HeaderValues;
  /** The bytes as they were sent, without decompression. */
  readonly body: Readable;
  /** The URL that responded, after redirects. */
  readonly url: URL;
  readonly hasLeftOrigin: boolean;
}

export interface HttpOptions {
  /** HTTP_PROXY, HTTPS_PROXY and NO_PROXY. The environment is not read. */
  readonly proxies?: Readonly<Record<string, string | undefined>> | undefined;
  /** Certificate authorities (PEM) that replace those of Node.js and the system. */
  readonly ca?: string | string[] | undefined;
  readonly isCertificateIgnored?: boolean;
  /** The time limit for a connection, a TLS handshake or a proxy's tunnel. */
  readonly connectMs?: number;
}

/** The connections to one origin, at one set of checked addresses or through a proxy. */
interface Server {
  readonly dispatcher: Dispatcher;
  hasIdleConnection(): boolean;
}

/** The client for all requests that leave the mesh. It keeps connections alive, and loads undici with its first request. */
export class HttpClient implements Disposable {
  readonly #options: HttpOptions;
  readonly #servers = new Map<string, Server>();
  /** Also has the dispatchers that were evicted, until their last request ends. */
  readonly #dispatchers = new Set<Dispatcher>();
  #isClosed = false;

  constructor(options: HttpOptions = {}) {
    this.#options = options;
  }

  /**
   * Resolves when the response headers arrive. The caller must read or destroy the body. Aborting the signal destroys it.
   *
   * @throws what the address rule throws, the signal's reason, or an error for `failureCodeOf`
   */
  async send(request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    let { url } = request;
    let hasLeftOrigin = false;
    for (let hops = 0; hops <= REDIRECTS_MAX; hops++) {
      const isTrusted = hops === 0 || (request.isOriginTrusted && !hasLeftOrigin);
      const headers = headersOf({ ...request, url, ...(!isTrusted && { credentials: {} }) });
      const response = await this.#exchange({ ...request, url, headers }, signal);
      if (!request.canRedirect || !REDIRECT_STATUS.includes(response.status))
        return { ...response, url, hasLeftOrigin };
      response.body.destroy();
      url = linkedUrl(response.headers.location, url);
      url.username = url.password = '';
      // After leaving the origin, never send credentials again. Otherwise a third party could choose a path to use them on.
      hasLeftOrigin ||= url.origin !== request.url.origin;
    }
    throw failure('TOO_MANY_REDIRECTS');
  }

  /** Ends all requests and connections. */
  [Symbol.dispose](): void {
    this.#isClosed = true;
    for (const dispatcher of this.#dispatchers) void dispatcher.destroy();
  }

  async #exchange({ method, url, resolve, headers, body, idleMs = IDLE_MS }: HttpRequest, signal: AbortSignal) {
    const proxy = proxyFor(url, this.#options.proxies ?? {});
    // The bundle has only the default export of a CommonJS package.
    const [addresses, { default: undici }] = await Promise.all([resolve(url, proxy !== undefined), import('undici')]);
    for (let retries = 0; ; retries++) {
      if (this.#isClosed) throw failure('ECONNABORTED');
      const server = this.#serverAt(undici, url.origin, proxy ?? addresses);
      const mayBeStale = server.hasIdleConnection() && retries < CONNECTIONS_PER_SERVER;
      try {
        const response = await server.dispatcher.request({
          origin: url.origin,
          path: url.pathname + url.search,
          method: method ?? (body === undefined ? 'GET' : 'POST'),
          headers: { ...headers },
          // The types of undici lack the async iterables that it accepts.
          body: typeof body === 'object' ? (copiesOf(body) as unknown as Readable) : (body ?? null),
          signal,
          headersTimeout: idleMs,
          bodyTimeout: idleMs,
          // By default, undici closes the connection after HEAD.
          ...(method === 'HEAD' && { reset: false }),
        });
        // The reader of the body receives these errors too.
        response.body.on('error', () => {});
        return { status: response.statusCode, headers: joinHeaders(response.headers), body: response.body };
      } catch (error) {
        // An idle connection may be dead, for example after the server restarted. The server never received that request.
        if (!mayBeStale || !['ECONNRESET', 'EPIPE'].includes(failureCodeOf(error))) throw error;
      }
    }
  }

  /** A connection is reused only by requests that may connect to the same addresses. */
  #serverAt(undici: Undici, origin: string, via: Route): Server {
    const key = `${origin} ${typeof via === 'object' ? via.toSorted() : via}`;
    const server = this.#servers.get(key) ?? connect(undici, origin, via, this.#options);
    this.#servers.delete(key);
    this.#servers.set(key, server);
    this.#dispatchers.add(server.dispatcher);
    for (const [oldest, { dispatcher }] of [...this.#servers].slice(0, -SERVERS_MAX)) {
      this.#servers.delete(oldest);
      dispatcher.close(() => this.#dispatchers.delete(dispatcher));
    }
    return server;
  }
}

type Undici = typeof import('undici').default;
/** The URL of a proxy, the checked addresses, or undefined for any address. */
type Route = string | readonly string[] | undefined;

function connect({ Pool, ProxyAgent }: Undici, origin: string, via: Route, options: HttpOptions): Server {
  const { connectMs = CONNECT_MS } = options;
  const trust = { ...(options.ca && { ca: options.ca }), rejectUnauthorized: !options.isCertificateIgnored };
  const limits = {
    allowH2: false,
    connections: CONNECTIONS_PER_SERVER,
    connectTimeout: connectMs,
    keepAliveTimeout: KEEP_ALIVE_MS,
    keepAliveMaxTimeout: KEEP_ALIVE_MS,
    maxHeaderSize: HEADER_BYTES,
  };
  let pool: Pool | undefined;
  const factory = (to: string | URL, settings: object) => {
    pool = new Pool(to, { ...settings, ...limits });
    return pool;
  };
  const dispatcher =
    typeof via === 'string'
      ? new ProxyAgent({
          ...limits,
          uri: via,
          requestTls: trust,
          proxyTls: trust,
          factory,
          clientFactory: (to, settings) => new Pool(to, { ...settings, headersTimeout: connectMs }),
        })
      : factory(origin, { connect: { ...trust, ...(via && { lookup: pinnedLookup(via) }) } });
  return { dispatcher, hasIdleConnection: () => (pool?.stats.free ?? 0) > 0 };
}

/** Gives a socket the checked addresses, so that a second DNS response has no effect. */
const pinnedLookup =
  (addresses: readonly string[]): LookupFunction =>
  (_name, options, done) => {
    const all = addresses.map((address) => ({ address, family: isIP(address) }));
    // The socket has a listener for its errors only after this call has returned.
    setImmediate(() => {
      if (all[0] === undefined) done(failure('ENOTFOUND'), []);
      else done(null, options.all ? all : all[0].address, all[0].family);
    });
  };

/** An entry of NO_PROXY is `*`, a host with its subdomains and an optional port, or a range of IPv4 addresses such as `A-B`. */
function proxyFor(url: URL, { HTTP_PROXY, HTTPS_PROXY, NO_PROXY = '' }: HeaderValues): string | undefined {
  const { host, port } = serverOf(url);
  const isExcluded = (entry: string) => {
    const [first = '', last = ''] = entry.split('-');
    if (![first, last, host].every(isIPv4)) {
      const suffix = entry.replace(/^(\*?\.)?/, '.');
      return (
        entry === '*' || host === `[${entry}]` || [`.${host}`, `.${host}:${port}`].some((it) => it.endsWith(suffix))
      );
    }
    const range = new BlockList();
    range.addRange(first, last);
    return range.check(host);
  };
  const proxy = url.protocol === 'https:' ? HTTPS_PROXY : HTTP_PROXY;
  return proxy &&
    !NO_PROXY.toLowerCase()
      .match(/[^\s,]+/g)
      ?.some(isExcluded)
    ? proxy
    : undefined;
}

function headersOf({ url, headers, credentials, body }: HttpRequest): HeaderValues {
  const login = url.username + url.password && decodeURIComponent(`${url.username}:${url.password}`);
  const entries = [
    // A digest covers the bytes as stored, so they must not be re-encoded.
    { 'user-agent': 'shoal', 'accept-encoding': 'identity' },
    { authorization: login ? `Basic ${Buffer.from(login).toString('base64')}` : undefined },
    { ...headers, ...credentials },
    { 'content-length': typeof body === 'object' ? String(body.sizeBytes) : undefined },
  ].flatMap(Object.entries<string | undefined>);
  return Object.fromEntries(
    entries.flatMap(([name, value]) => (value === undefined ? [] : [[name.toLowerCase(), value]])),
  );
}

const joinHeaders = (headers: Dispatcher.ResponseData['headers']): HeaderValues =>
  Object.fromEntries(
    Object.entries(headers).map(([name, value]) => {
      const values = [value].flat();
      return [name, SINGLE_HEADERS.includes(name) ? values[0] : values.join(', ')];
    }),
  );

/** undici asks for the next chunk before the socket has written the previous one. */
async function* copiesOf(body: RequestBody): AsyncGenerator<Buffer> {
  for await (const chunk of body.open()) yield Buffer.from(chunk);
}

/** Resolves a link or a redirect that a server has sent. HTTPS never leads to HTTP. @throws INVALID_LINK */
export function linkedUrl(href: string | undefined, from: URL): URL {
  const url = href !== undefined && href.length <= URL_LENGTH_MAX ? URL.parse(href, from.href) : null;
  if (url?.protocol === 'https:' || (url?.protocol === 'http:' && from.protocol === 'http:')) return url;
  throw failure('INVALID_LINK');
}

/** Reads a body into memory. @throws RESPONSE_TOO_LARGE, or the error of the connection */
export async function readBody({ body }: HttpResponse, maxBytes: number): Promise<Buffer<ArrayBuffer>> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of body as AsyncIterable<Buffer>) {
    sizeBytes += chunk.length;
    if (sizeBytes > maxBytes)
      throw failure('RESPONSE_TOO_LARGE', `the response is larger than ${formatBytes(maxBytes)}`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** Sends one request on its own connection, and reads the response. The time limit covers both. @throws as `send` and `readBody` */
export async function sendOnce(
  request: HttpRequest & HttpOptions & { readonly timeoutMs: number; readonly maxBytes: number },
  signal: AbortSignal,
) {
  using http = new HttpClient(request);
  const response = await http.send(request, AbortSignal.any([signal, deadlineAfter(request.timeoutMs)]));
  return { status: response.status, headers: response.headers, bytes: await readBody(response, request.maxBytes) };
}

const failure = (code: string, message = code) => Object.assign(new Error(message), { code });

/** Returns the code of a failed request as Node.js would name it, such as ETIMEDOUT. The error's text may have a secret URL. */
export function failureCodeOf(error: unknown): string {
  const { name = '', message = '', code } = Object(error) as Partial<NodeJS.ErrnoException>;
  if (name.endsWith('TimeoutError')) return 'ETIMEDOUT';
  if (name === 'SocketError' || name === 'ResponseContentLengthMismatchError') return 'ECONNRESET';
  if (/^proxy /i.test(message)) return 'ERR_PROXY_TUNNEL';
  return typeof code === 'string' ? code : 'REQUEST_FAILED';
}
