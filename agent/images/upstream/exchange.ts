import { type ClientRequest, Agent as HttpAgent, request as httpRequest, type IncomingMessage } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import type { Clock } from '../../lib/clock.ts';
import { brokenFailure, cancelled, garbage, late, statusFailure } from './failures.ts';

const HEADER_BYTES = 32 * 1_024;
/** More than the 24 blobs that a tracker downloads at once, so that tag lookups never wait behind blob downloads. */
const SOCKETS_PER_ORIGIN = 32;
/** The total includes idle keep-alive connections. */
const SOCKETS = 128;
const IDLE_MS = 30_000;
const REDIRECTS_MAX = 5;
const REDIRECT_STATUS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const URL_LENGTH_MAX = 8_192;

/** A request to a registry, its token service or a redirect target. */
export interface Question {
  readonly method: 'GET' | 'HEAD';
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  /** Sent only to the URL's own origin, because a redirect may lead to a third party. */
  readonly authorization: string | undefined;
  /** The registry and the requested resource, for error messages. */
  readonly place: string;
  /** The time limit for receiving the response headers, including redirects. */
  readonly timeoutMs: number;
}

/** Settings for connecting to registries. */
interface Way {
  /** Certificate authorities (PEM) that replace those of Node.js and the system. */
  readonly ca?: string;
  /** HTTP_PROXY, HTTPS_PROXY, NO_PROXY. */
  readonly proxies?: Readonly<Record<string, string>>;
}

/** An HTTP client with keep-alive, redirects and timeouts. It throws the errors that `Upstream` documents. */
export class Exchange {
  readonly #clock: Clock;
  readonly #http: HttpAgent;
  readonly #https: HttpsAgent;
  #isClosed = false;

  constructor(clock: Clock, { ca, proxies = {} }: Way = {}) {
    this.#clock = clock;
    const bounds = { maxSockets: SOCKETS_PER_ORIGIN, maxTotalSockets: SOCKETS, timeout: IDLE_MS };
    const options = { keepAlive: true, proxyEnv: { ...proxies }, ...bounds };
    this.#http = new HttpAgent(options);
    this.#https = new HttpsAgent(ca === undefined ? options : { ...options, ca });
  }

  /**
   * Sends a request and follows redirects. The caller must read or destroy the response body. Aborting the signal destroys it.
   *
   * @throws ShoalError upstream-unavailable, timeout, cancelled, or upstream-denied if another origin asks for credentials
   */
  async ask(question: Question, signal: AbortSignal): Promise<IncomingMessage> {
    const overdue = new AbortController();
    const cancel = this.#clock.after(question.timeoutMs, () => overdue.abort());
    try {
      return await this.#follow(question, signal, overdue.signal);
    } finally {
      cancel();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#http.destroy();
    this.#https.destroy();
  }

  async #follow(question: Question, signal: AbortSignal, overdue: AbortSignal): Promise<IncomingMessage> {
    let { url } = question;
    let isHome = true;
    for (let hops = 0; hops <= REDIRECTS_MAX; hops++) {
      const answer = await this.#onKeptOrFresh({ ...question, url }, isHome, signal, overdue);
      // Following another origin's challenge would send our credentials to any URL that it names.
      const isStrangersChallenge = answer.statusCode === 401 && !isHome;
      if (!REDIRECT_STATUS.has(answer.statusCode ?? 0) && !isStrangersChallenge) return answer;
      answer.destroy();
      if (isStrangersChallenge) throw statusFailure(401, question.place);
      url = redirectOf(answer, url, question.place);
      // After leaving the origin, never send credentials again. Otherwise a third party could choose a path to use them on.
      isHome &&= url.origin === question.url.origin;
    }
    throw garbage(question.place, 'the registry redirects too often');
  }

  /**
   * Retries if a keep-alive connection turns out to be dead, for example after the registry restarted. The registry never
   * received that request. Each attempt uses up one dead connection.
   */
  async #onKeptOrFresh(
    question: Question,
    isHome: boolean,
    signal: AbortSignal,
    overdue: AbortSignal,
  ): Promise<IncomingMessage> {
    for (let tries = 1; ; tries++) {
      const request = this.#request(question, isHome);
      try {
        return await answerOf(request, question, signal, overdue);
      } catch (error) {
        const isStale = request.reusedSocket && !signal.aborted && !overdue.aborted && !this.#isClosed;
        if (!isStale || tries > SOCKETS_PER_ORIGIN) throw error;
      }
    }
  }

  #request({ method, url, headers, authorization }: Question, isHome: boolean): ClientRequest {
    const options = {
      method,
      maxHeaderSize: HEADER_BYTES,
      headers: {
        'user-agent': 'shoal',
        // The digest covers the bytes as stored, so they must not be re-encoded.
        'accept-encoding': 'identity',
        ...headers,
        ...(authorization !== undefined && isHome ? { authorization } : {}),
      },
    };
    return url.protocol === 'https:'
      ? httpsRequest(url, { ...options, agent: this.#https })
      : httpRequest(url, { ...options, agent: this.#http });
  }
}

/** Sends a request and resolves with the response. */
function answerOf(
  request: ClientRequest,
  { place, timeoutMs }: Question,
  signal: AbortSignal,
  overdue: AbortSignal,
): Promise<IncomingMessage> {
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const onAbort = () => {
    reject(cancelled(place));
    request.destroy();
  };
  const onLate = () => {
    reject(late(place, timeoutMs));
    request.destroy();
  };
  signal.addEventListener('abort', onAbort, { once: true });
  overdue.addEventListener('abort', onLate, { once: true });
  request.once('response', (answer) => {
    overdue.removeEventListener('abort', onLate);
    // The reader of the body receives these errors too.
    answer.on('error', () => {});
    resolve(answer);
  });
  request.on('error', (error) => reject(brokenFailure(error, place)));
  request.once('close', () => {
    signal.removeEventListener('abort', onAbort);
    overdue.removeEventListener('abort', onLate);
    reject(brokenFailure(undefined, place));
  });
  if (signal.aborted) onAbort();
  else if (overdue.aborted) onLate();
  else request.end();
  return promise;
}

function redirectOf(answer: IncomingMessage, from: URL, place: string): URL {
  const { location } = answer.headers;
  const url = location !== undefined && location.length <= URL_LENGTH_MAX ? URL.parse(location, from.href) : null;
  // Never downgrade from HTTPS to HTTP.
  const isFit = url !== null && (url.protocol === 'https:' || (url.protocol === 'http:' && from.protocol === 'http:'));
  if (!isFit) throw garbage(place, 'the registry redirects to a place that is not fit');
  url.username = url.password = '';
  return url;
}

/**
 * Reads a small response body into memory.
 *
 * @throws ShoalError upstream-unavailable if the body is too large or interrupted; timeout; cancelled
 */
export async function readBody(
  answer: IncomingMessage,
  { maxBytes, timeoutMs, place }: { readonly maxBytes: number; readonly timeoutMs: number; readonly place: string },
  clock: Clock,
  signal: AbortSignal,
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  let isLate = false;
  const cancel = clock.after(timeoutMs, () => {
    isLate = true;
    answer.destroy();
  });
  try {
    for await (const chunk of answer as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > maxBytes) throw garbage(place, `the answer has more than ${maxBytes} bytes`);
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    if (signal.aborted) throw cancelled(place);
    throw isLate ? late(place, timeoutMs) : brokenFailure(error, place);
  } finally {
    cancel();
  }
}
