import type { Duplex } from 'node:stream';
import type Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../lib/clock.ts';
import { Emitter } from '../lib/emitter.ts';
import { validatorOf } from '../lib/validator-of.ts';
import { peerNames } from './byte-streams.ts';
import type { BodyCodec } from './codec/body.ts';
import type { CallDefinition, Method, StreamDefinition } from './define-call.ts';
import type { CallOptions, Transport } from './transport.ts';
import { type Admitted, admit, admitBody, admitError, refusedMessage } from './worker/input-gate.ts';

/** Handles a valid request. The signal aborts when the caller stops waiting. A thrown ShoalError reaches the caller. */
type Handler<Request, Response> = (
  request: Request,
  context: { readonly from: HostId; readonly signal: AbortSignal },
) => Response | Promise<Response>;

/** Without `allowWorker`, a handler refuses all workers. */
interface ServeOptions<Request> {
  /** Checks whether a worker may make this request. */
  readonly allowWorker?: (request: Request, from: HostId) => boolean;
}

export interface CallsDeps {
  readonly transport: Pick<Transport, 'hostId' | 'call' | 'handle' | 'openStream' | 'handleStream'>;
  readonly clock: Clock;
  readonly hostName: (hostId: HostId) => string;
  readonly isWorker?: (hostId: HostId) => boolean;
  /** Checks whether a host is in another zone. */
  readonly isFar?: (hostId: HostId) => boolean;
  /** Calls `onLost` once, when a host is dead or gone. Returns the unsubscribe function. */
  readonly watchHostLoss: (hostId: HostId, onLost: (error: ShoalError) => void) => () => void;
}

/**
 * The shortest default timeout of a call to another zone. A call without an open connection takes about seven round trips, which is
 * 1.4 s if the zones are 100 ms apart.
 */
const FAR_CALL_MS = 3_000;

/** Returns the extra time that a call gets to send a large body: 250 ms per 128 KiB, which is 4 Mbit/s. */
const transferMs = (body: Uint8Array): number => Math.floor(body.length / (128 * 1_024)) * 250;
function isTimedOut(signal: AbortSignal | undefined): boolean {
  const reason: unknown = signal?.reason;
  return reason instanceof ShoalError
    ? reason.code === 'timeout'
    : reason instanceof Error && reason.name === 'TimeoutError';
}
const either = (own: AbortSignal, other: AbortSignal | undefined) => (other ? AbortSignal.any([own, other]) : own);

/** Makes and serves all calls and streams between agents. It validates all that it receives, and passes what a worker sends through the gate. */
export class Calls {
  readonly hostId: HostId;
  /** A worker made a call or opened a stream that it may not. */
  readonly workerRefused = new Emitter<[from: HostId, method: Method]>();
  /** The gate has refused a worker's message. */
  readonly workerInputRefused = new Emitter<[from: HostId, field: string]>();
  readonly #deps: CallsDeps;
  readonly #handlers = new Map<Method, unknown>();

  constructor(deps: CallsDeps) {
    this.hostId = deps.transport.hostId;
    this.#deps = deps;
  }

  serve<Q, R>(
    call: CallDefinition<Q, R>,
    handle: NoInfer<Handler<Q, R>>,
    options: NoInfer<ServeOptions<Q>> = {},
  ): void {
    const { method, response } = call;
    if (this.#handlers.has(method)) throw new Error(`${method} already has a handler`);
    this.#handlers.set(method, handle);
    this.#deps.transport.handle(method, async (from, body, signal) =>
      response.encode(await handle(this.#admit(from, call, body, options), { from, signal })),
    );
  }

  /**
   * Calls any member. A call to this host goes directly to the handler, and its timeout only aborts the handler's signal.
   *
   * @throws ShoalError host-unreachable, timeout, cancelled, invalid-request for an invalid response, or the handler's error
   */
  async call<Q, R>(
    to: HostId,
    call: CallDefinition<Q, R>,
    request: NoInfer<Q>,
    options: Partial<CallOptions> = {},
  ): Promise<R> {
    const { transport, clock, watchHostLoss } = this.#deps;
    const { method, transfers = 0, isEndedByHostLoss } = call;
    let { timeoutMs = Math.max(call.timeoutMs, this.#deps.isFar?.(to) ? FAR_CALL_MS : 0), signal } = options;
    const end = new AbortController();
    using cleanup = new DisposableStack();
    if (to === this.hostId) {
      cleanup.defer(clock.after(timeoutMs, () => end.abort(this.#timeout(to, method, timeoutMs))));
      const handle = this.#handlers.get(method) as Handler<Q, R>;
      return await handle(request, { from: to, signal: either(end.signal, signal) });
    }
    this.#checkTarget(to, call);
    if (isEndedByHostLoss) {
      cleanup.defer(watchHostLoss(to, (error) => end.abort(error)));
      signal = either(end.signal, signal);
    }
    const body = call.request.encode(request);
    timeoutMs += transfers * transferMs(body);
    const startMs = clock.monotonicMs();
    try {
      return this.#decode(to, method, call.response, await transport.call(to, method, body, { timeoutMs, signal }));
    } catch (error) {
      if (end.signal.aborted) throw end.signal.reason;
      // The caller's own deadline has passed first.
      if (isTimedOut(options.signal)) throw this.#timeout(to, method, clock.monotonicMs() - startMs);
      throw this.#explain(error, to, method, timeoutMs);
    }
  }

  /** Like `call`, but returns undefined if another host does not respond, refuses or does not know the call. */
  async tryCall<Q, R>(to: HostId, call: CallDefinition<Q, R>, request: NoInfer<Q>, options?: Partial<CallOptions>) {
    try {
      return await this.call(to, call, request, options);
    } catch (error) {
      if (error instanceof ShoalError && to !== this.hostId) return undefined;
      throw error;
    }
  }

  /** `accept` throws to refuse, or returns the function that receives the stream. Its signal aborts when the stream closes. */
  serveStream<Q>(
    definition: StreamDefinition<Q>,
    accept: NoInfer<Handler<Q, (stream: Duplex) => void>>,
    options: NoInfer<ServeOptions<Q>> = {},
  ): void {
    this.#deps.transport.handleStream(definition.method, async (from, header, signal) =>
      accept(this.#admit(from, definition, header, options), { from, signal }),
    );
  }

  /**
   * Opens a stream to another member. It fails as soon as that host is lost, so the caller must listen for its `error` event.
   *
   * @throws ShoalError the same errors as `call`
   */
  async open<Q>(
    to: HostId,
    definition: StreamDefinition<Q>,
    request: NoInfer<Q>,
    signal?: AbortSignal,
  ): Promise<Duplex> {
    const { transport, watchHostLoss } = this.#deps;
    const { method, timeoutMs } = definition;
    this.#checkTarget(to, definition);
    try {
      const stream = await transport.openStream(to, method, definition.request.encode(request), { timeoutMs, signal });
      peerNames.set(stream, this.#deps.hostName(to));
      const unwatch = watchHostLoss(to, (error) => stream.destroy(error));
      return stream.once('close', unwatch);
    } catch (error) {
      throw this.#explain(error, to, method, timeoutMs);
    }
  }

  /** Checks a value that a host has sent inside a stream. Returns undefined if it is invalid. */
  accept<S extends Type.TSchema>(from: HostId, method: Method, schema: S, value: unknown): Type.Static<S> | undefined {
    if (!this.#deps.isWorker?.(from)) return validatorOf(schema).Check(value) ? (value as Type.Static<S>) : undefined;
    const admitted = this.#reported(from, method, admit(schema, value, this.#identityOf(from)));
    return admitted.ok ? admitted.value : undefined;
  }

  /** @throws ShoalError invalid-request */
  #decode<T>(from: HostId, method: Method, codec: BodyCodec<T>, bytes: Uint8Array): T {
    if (!this.#deps.isWorker?.(from)) return codec.decode(bytes);
    const admitted = this.#reported(from, method, admitBody(codec, bytes, this.#identityOf(from)));
    if (!admitted.ok) throw refusedMessage(`${this.#deps.hostName(from)}, ${method}`, admitted.pointer);
    return admitted.value;
  }

  /** A worker speaks only for itself, so fields with these names always name it. */
  #identityOf(hostId: HostId) {
    return { hostId, hostName: this.#deps.hostName(hostId) };
  }

  #reported<T>(from: HostId, method: Method, admitted: Admitted<T>): Admitted<T> {
    if (!admitted.ok) this.workerInputRefused.emit(from, `${method} ${admitted.pointer}`.trim());
    return admitted;
  }

  /** Decodes a request. @throws ShoalError forbidden if it is from a worker that may not make it */
  #admit<Q>(from: HostId, call: StreamDefinition<Q>, body: Uint8Array, { allowWorker }: ServeOptions<Q>): Q {
    if (!this.#deps.isWorker?.(from)) return call.request.decode(body);
    if (allowWorker !== undefined) {
      const request = this.#decode(from, call.method, call.request, body);
      if (allowWorker(request, from)) return request;
    }
    this.workerRefused.emit(from, call.method);
    throw new ShoalError('forbidden', msg('workers.call-refused', { activity: msg(`calls.${call.method}`) }));
  }

  #checkTarget<Q>(to: HostId, { method, toWorkers }: StreamDefinition<Q>): void {
    if (toWorkers || !this.#deps.isWorker?.(to)) return;
    const host = this.#deps.hostName(to);
    const activity = msg(`calls.${method}`);
    throw new ShoalError('forbidden', msg('workers.call-unsupported', { host, activity }));
  }

  /** Names the host and the call if the host itself failed, or in the transport's timeout. A timeout that the host reports is about something else. */
  #explain(thrown: unknown, to: HostId, method: Method, timeoutMs: number): unknown {
    if (!(thrown instanceof ShoalError)) return thrown;
    const error = this.#deps.isWorker?.(to) ? admitError(thrown) : thrown;
    const { code, codedMessage: reason } = error;
    if (code === 'internal' || code === 'not-stored') {
      const host = this.#deps.hostName(to);
      const activity = msg(`calls.${method}`);
      return new ShoalError(code, msg('mesh.host-failed', { host, activity, reason }));
    }
    const isOwn = reason.code === 'mesh.call-timed-out' && reason.params.timeoutMs === timeoutMs;
    return isOwn ? this.#timeout(to, method, timeoutMs) : error;
  }

  #timeout(to: HostId, method: Method, timeoutMs: number): ShoalError {
    const host = this.#deps.hostName(to);
    const seconds = Math.round(timeoutMs / 100) / 10;
    return new ShoalError('timeout', msg('mesh.host-timed-out', { host, seconds, activity: msg(`calls.${method}`) }));
  }
}
