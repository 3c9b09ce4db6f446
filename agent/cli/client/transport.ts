import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientOptions, WebSocket } from 'ws';
import { exitCodes } from '../../../protocol/errors.ts';
import { decodeWarnings, WARNINGS_HEADER } from '../../../protocol/foundation/command-warnings.ts';
import { ALTERNATIVES_HEADER, INCOMPLETE_HEADER, REMOVED_HEADER } from '../../../protocol/foundation/member-headers.ts';
import { problemOf } from '../../../protocol/foundation/problem.ts';
import { verbatim } from '../../../protocol/messages/message.ts';
import type { Problem } from '../../../protocol/schemas/foundation/common.ts';
import { ApiError, CliError } from '../cli-error.ts';
import type { LoadListings } from '../listing.ts';
import { systemReason } from '../local-file.ts';
import type { LocalAgent } from './local-agent.ts';
import { lookupOf } from './lookup-of.ts';
import { MemberAddresses } from './member-addresses.ts';
import { readProblem } from './read-problem.ts';
import type { Upload } from './send-request.ts';
import { NotConnectedError, readBody, sendRequest } from './send-request.ts';
import type { Target } from './target.ts';

export const BODY_MAX_BYTES = 64 * 1024 * 1024;
/** How many times every address is tried before a request fails. */
const ROUNDS = 3;
const BACKOFF_MS = 150;

export interface TransportOptions extends Pick<LocalAgent, 'socketPathOf'> {
  /** The time limit for one request to one member. For a stream, it covers only the response headers. */
  readonly requestTimeoutMs: number;
  /** Receives one line per attempt, for --debug. */
  readonly trace: (line: string) => void;
  readonly warn: (line: string) => void;
  /** Sent with every request. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Aborts all requests in flight. */
  readonly signal: AbortSignal;
  /** The commands that errors may suggest. */
  readonly listings: LoadListings;
}

interface Request {
  readonly method: string;
  readonly path: string;
  readonly body?: string | Upload | undefined;
  /** True for a file transfer, whose duration depends on its size. Only --timeout limits it. */
  readonly isTransfer?: boolean;
  readonly headers: Readonly<Record<string, string>>;
}

/** The error codes for which a listing helps, with the advice that follows the command. */
const ADVICE: Partial<Record<string, string>> = {
  'not-found': '',
  'already-exists': '   (then choose another name)',
  conflict: '   (check the current state)',
};

/**
 * Suggests the command that lists the resources an error is about. It prefers the kind that a field error points at,
 * then the last collection in the request path.
 */
async function listHint(problem: Problem, path: string, loadListings: LoadListings): Promise<string | undefined> {
  const advice = ADVICE[problem.code];
  if (advice === undefined) return undefined;
  // The pointer '/cluster' refers to the collection 'clusters'.
  const inFields = (problem.errors ?? []).map(({ pointer }) => (pointer.split('/')[1] ?? '').replace(/s?$/, 's'));
  // In '/v1/stacks/shop/apps/web', every second segment is a collection.
  const inPath = path.split(/[/?]/).filter((_, index) => index % 2 === 0);
  // The field '/host' of a route is a DNS name, not a host of the mesh.
  const isHostAName = inPath.includes('routes');
  const candidates = [...(isHostAName ? [] : inFields), ...inPath.reverse()];
  const listings = await loadListings();
  const [listing] = candidates.flatMap((name) => listings.filter(({ collections }) => collections?.includes(name)));
  return listing && `shoal ${listing.command}${advice}`;
}

/** Sends HTTP requests to a mesh. Any member can serve any request, so a failed request moves on to the next address. */
export class Transport {
  readonly target: Target;
  readonly #options: TransportOptions;
  readonly #addresses: MemberAddresses;
  readonly #warned = new Set<string>();

  constructor(target: Target, options: TransportOptions) {
    this.target = target;
    this.#options = options;
    this.#addresses = new MemberAddresses(target);
  }

  /**
   * Returns the first successful response. The caller reads its body.
   *
   * @param isSafeToRetry if false, the request is retried only when it certainly had no effect
   * @throws ApiError for an error response, or CliError with exit code 5 if no member responds
   */
  async send(request: Request, isSafeToRetry: boolean): Promise<IncomingMessage> {
    const addresses = this.#addresses;
    const reasons = new Map<string, string>();
    let notReady: ApiError | undefined;
    let unconfirmed: ApiError | undefined;
    for (let attempt = 0; attempt < addresses.all.length * ROUNDS; attempt++) {
      const round = attempt / addresses.all.length;
      if (attempt > 0 && Number.isInteger(round)) await this.#backOff(round);
      const url = this.member();
      try {
        const response = await this.#sendTo(url, request);
        if ((response.statusCode ?? 0) < 400) return response;
        const error = await this.errorOf(await readProblem(response, BODY_MAX_BYTES), request.path);
        const { code } = error.problem;
        if (code === 'not-ready') notReady = error;
        else if (code === 'not-replicated' && isSafeToRetry && isRepeatable(request)) unconfirmed = error;
        else throw error;
        reasons.set(this.endpointOf(url), error.message);
      } catch (error) {
        if (error instanceof ApiError || this.#options.signal.aborted) throw error;
        if (!isSafeToRetry && !(error instanceof NotConnectedError)) throw outcomeUnknown(url, error);
        reasons.set(this.endpointOf(url), connectionReason(error));
      }
      addresses.tryLast(url);
    }
    if (unconfirmed !== undefined) throw unconfirmed;
    if (notReady !== undefined && reasons.size === 1) throw notReady;
    throw unreachable(reasons, this.target);
  }

  /** Sends a request to one member, and handles the headers of its response. @throws NotConnectedError if it has left the mesh */
  async #sendTo(url: URL, request: Request): Promise<IncomingMessage> {
    const response = await this.#attempt(url, request);
    const { headers, statusCode = 0 } = response;
    this.#addresses.learn(url, headers[ALTERNATIVES_HEADER]?.toString());
    const hadNoEffect = request.method === 'GET' || (statusCode >= 400 && statusCode < 500);
    if (headers[REMOVED_HEADER] !== undefined && hadNoEffect && this.#addresses.all.length > 1) {
      response.destroy();
      throw new NotConnectedError(new Error('this host was removed from the mesh'));
    }
    await this.#addresses
      .responded(url)
      .catch((error: unknown) =>
        this.#options.warn(`cannot save the addresses of ${this.target.source}: ${systemReason(error)}`),
      );
    this.#warnOfMember(response);
    for (const { detail } of decodeWarnings(headers[WARNINGS_HEADER]?.toString())) this.#options.warn(detail);
    return response;
  }

  /** Converts the problem that a request to `path` returned into an error with a next step. */
  async errorOf(problem: Problem, path: string): Promise<ApiError> {
    return new ApiError(problem, await listHint(problem, path, this.#options.listings));
  }

  /** Returns the address of the member that responded last. */
  member(): URL {
    const [member] = this.#addresses.all;
    if (member === undefined) throw new CliError(exitCodes.unreachable, 'no API address is configured');
    return member;
  }

  /** Makes the next request try all other addresses first. */
  preferAnotherMember(): void {
    this.#addresses.tryLast(this.member());
  }

  /** Returns where requests for a member really go, for messages. */
  endpointOf(member: URL): string {
    return this.#options.socketPathOf(member) ?? member.origin;
  }

  /** Loads the WebSocket client, and returns a function that connects to the member that responded last. */
  async webSockets(): Promise<(path: string, options?: ClientOptions) => WebSocket> {
    // The built-in client cannot use a unix socket or pause reading, and hides the response to a refused upgrade.
    const ws = await import('ws');
    return (path, options) => {
      const member = this.member();
      const socketPath = this.#options.socketPathOf(member);
      const overTcp = { ca: this.target.ca, lookup: lookupOf(member) };
      const via = socketPath === undefined ? overTcp : { createConnection: () => connect(socketPath) };
      return new ws.WebSocket(resolve(member, path), { ...options, ...via, perMessageDeflate: false });
    };
  }

  /** Sends one GET request to one address, without failover, and returns the response whatever its status. */
  async probe(url: URL, path: string): Promise<{ readonly status: number; readonly text: string }> {
    const response = await this.#attempt(url, { method: 'GET', path, headers: { accept: '*/*' } });
    return { status: response.statusCode ?? 0, text: await readBody(response, BODY_MAX_BYTES) };
  }

  async #attempt(member: URL, { method, path, body, headers, isTransfer }: Request): Promise<IncomingMessage> {
    const isStream = headers.accept !== 'application/json' && headers.accept !== '*/*';
    const { requestTimeoutMs, signal, trace } = this.#options;
    const deadline = new AbortController();
    const expire = () => deadline.abort(new Error(`no response within ${requestTimeoutMs} ms`));
    const timer = isTransfer ? undefined : setTimeout(expire, requestTimeoutMs).unref();
    const url = resolve(member, path);
    const { token } = this.target;
    const auth: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` };
    try {
      const response = await sendRequest(url, {
        method,
        body,
        headers: { ...this.#options.headers, ...headers, ...auth, 'user-agent': 'shoal-cli' },
        signal: AbortSignal.any([signal, deadline.signal]),
        ca: this.target.ca,
        socketPath: this.#options.socketPathOf(member),
        connectTimeoutMs: Math.min(requestTimeoutMs, this.#addresses.all.length > 1 ? 2_000 : 10_000),
      });
      trace(`${method} ${url.href} -> ${response.statusCode}`);
      if (isStream) clearTimeout(timer);
      else response.once('close', () => clearTimeout(timer));
      return response;
    } catch (error) {
      clearTimeout(timer);
      trace(`${method} ${url.href} -> ${connectionReason(error)}`);
      throw deadline.signal.aborted ? deadline.signal.reason : error;
    }
  }

  #warnOfMember({ headers }: IncomingMessage): void {
    const host = headers['x-shoal-host'];
    if (headers['x-shoal-warning'] === 'single-copy')
      this.#warnOnce(
        'single-copy',
        `the change is stored only on ${host}, which cannot reach any other member. It is lost if that host fails before it reconnects`,
      );
    if (headers[INCOMPLETE_HEADER] !== undefined)
      this.#warnOnce('incomplete', `${host} cannot read some records, so lists may be incomplete. See: shoal status`);
  }

  #warnOnce(topic: string, text: string): void {
    if (this.#warned.has(topic)) return;
    this.#warned.add(topic);
    this.#options.warn(text);
  }

  /** Waits with exponential backoff and full jitter. */
  async #backOff(round: number): Promise<void> {
    await sleep(Math.random() * BACKOFF_MS * 2 ** round, undefined, { signal: this.#options.signal });
  }
}

/** Returns whether a request still succeeds if an earlier attempt was applied. A delete or a conditional change would fail. */
const isRepeatable = ({ method, headers }: Request): boolean =>
  'idempotency-key' in headers || (method === 'PUT' && !('if-match' in headers));

/** Appends an API path to a member's address, which may have a path prefix if the member is behind a proxy. */
const resolve = (member: URL, path: string): URL => new URL(member.pathname.replace(/\/$/, '') + path, member);

function connectionReason(error: unknown): string {
  if (error instanceof NotConnectedError) return connectionReason(error.cause);
  if (error instanceof AggregateError) return error.errors.map(connectionReason).join(', ');
  if (!(error instanceof Error)) return 'failed';
  const code = 'code' in error ? String(error.code) : '';
  if (code === 'ECONNREFUSED') return 'connection refused';
  if (code === 'ENOENT' && 'address' in error) return 'the agent is not running, or is older than this CLI';
  if (code === 'ECONNRESET') return 'connection reset';
  return error.message === '' ? code || 'failed' : error.message;
}

function outcomeUnknown(url: URL, cause: unknown): CliError {
  const message = `${url.origin} did not respond (${connectionReason(cause)}); the request may have been executed`;
  return new CliError(exitCodes.unreachable, message, { next: 'check the result before you try again', cause });
}

function unreachable(reasons: ReadonlyMap<string, string>, target: Target): CliError {
  const lines = [...reasons].map(([origin, reason]) => `${origin}: ${reason}`);
  const next =
    target.source === 'this host'
      ? 'check that the agent is running (systemctl status shoal), or use another host: shoal login https://HOST:7443'
      : 'shoal context ls   (to add a mesh, or to trust its new CA: shoal login https://HOST:7443)';
  const message = 'cannot connect to any member of the mesh';
  const problem = problemOf('host-unreachable', verbatim(`${message}: ${lines.join('; ')}`));
  return new CliError(exitCodes.unreachable, message, { lines, next, problem });
}
