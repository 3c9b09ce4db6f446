import { type Duplex, Transform } from 'node:stream';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { HostIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import type { Clock } from '../../lib/clock.ts';
import { Emitter } from '../../lib/emitter.ts';
import {
  type CallHandler,
  type CallOptions,
  isUplinkMethod,
  type StreamHandler,
  type Transport,
} from '../transport.ts';
import { gatedCodec } from './input-gate.ts';

/** What the relay needs to know about the hosts. The `workers` module provides it. */
export interface RelayRoutes {
  isWorker(hostId: HostId): boolean;
  /** Returns the peers that lead to a host, best first. An uplink first sends its worker the current view. @throws ShoalError host-unreachable */
  hopsTo(to: HostId): readonly HostId[] | Promise<readonly HostId[]>;
  /** Checks that a worker has a session here, and waits until it may send this much. Absent on a worker. @throws ShoalError */
  admit?(worker: HostId, sizeBytes: number, signal: AbortSignal): Promise<void>;
}

const METHOD = 'uplink.relay';
/** Added to the size of each request, so that a worker's byte rate also limits their number. */
const REQUEST_COST_BYTES = 16 * 1024;
const TIMEOUT_MAX_MS = 3_600_000;
/** From a worker to its uplink, to another worker's uplink, and to that worker. */
const HOPS_MAX = 3;
/** These errors show that a request did not reach its host, so another uplink may try. */
const UNSENT_CODES = ['mesh.dial-failed', 'uplink.not-connected'];

/** Precedes a relayed request, as one line. An uplink replaces `from` and `isFromWorker` if a worker has sent it. */
const Envelope = Type.Object({
  from: HostIdSchema,
  isFromWorker: Type.Boolean(),
  to: HostIdSchema,
  method: Type.String({ maxLength: 128 }),
  timeoutMs: Type.Number({ minimum: 0 }),
  hops: Type.Integer({ minimum: 0 }),
});
type Envelope = Type.Static<typeof Envelope>;
const envelopeCodec = gatedCodec(Envelope, METHOD);
const NEWLINE = 0x0a;

export const notConnected = (): ShoalError => new ShoalError('host-unreachable', msg('uplink.not-connected'));

/** Carries calls and streams. Those from or to a worker go through its uplink, and reach their handler with the true sender. */
export class Relay {
  readonly hostId: HostId;
  /** A worker tried something that only members may do. */
  readonly refused = new Emitter<[worker: HostId, what: string]>();
  readonly #routes: () => RelayRoutes;
  readonly #transport: Transport;
  readonly #clock: Clock;
  readonly #handlers = new Map<string, CallHandler>();
  readonly #streamHandlers = new Map<string, StreamHandler>();

  constructor(transport: Transport, clock: Clock, routes: () => RelayRoutes) {
    this.hostId = transport.hostId;
    this.#transport = transport;
    this.#clock = clock;
    this.#routes = routes;
    transport.handle(METHOD, async (peer, bytes, signal) => {
      const { envelope, body } = await this.#receive(peer, bytes, signal);
      if (envelope.to === this.hostId) return this.#find(this.#handlers, envelope)(envelope.from, body, signal);
      return this.#send('call', envelope, body, signal);
    });
    transport.handleStream(METHOD, async (peer, bytes, signal) => {
      const { envelope, body } = await this.#receive(peer, bytes, signal);
      if (envelope.to === this.hostId) return this.#find(this.#streamHandlers, envelope)(envelope.from, body, signal);
      const next = await this.#send('openStream', envelope, body, signal);
      if (signal.aborted) next.destroy();
      return (stream) => {
        this.#forward(stream, peer, next, signal);
        this.#forward(next, envelope.to, stream, signal);
      };
    });
  }

  handle(method: string, handler: CallHandler): void {
    this.#handlers.set(method, handler);
    if (!isUplinkMethod(method)) this.#transport.handle(method, handler);
    else
      this.#transport.handle(method, async (from, body, signal) => {
        // Small requests do not wait, so that heartbeats never queue behind data.
        if (body.length > 2 * REQUEST_COST_BYTES) await this.#routes().admit?.(from, body.length, signal);
        return handler(from, body, signal);
      });
  }

  handleStream(method: string, handler: StreamHandler): void {
    this.#streamHandlers.set(method, handler);
    this.#transport.handleStream(method, handler);
  }

  call(to: HostId, method: string, body: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    const envelope = this.#envelopeOf(to, method, options);
    return envelope
      ? this.#send('call', envelope, body, options.signal)
      : this.#transport.call(to, method, body, options);
  }

  openStream(to: HostId, method: string, header: Uint8Array, options: CallOptions): Promise<Duplex> {
    const envelope = this.#envelopeOf(to, method, options);
    if (envelope === undefined) return this.#transport.openStream(to, method, header, options);
    return this.#send('openStream', envelope, header, options.signal);
  }

  /** Returns undefined for a request that needs no relay. */
  #envelopeOf(to: HostId, method: string, { timeoutMs }: CallOptions): Envelope | undefined {
    const isFromWorker = this.#routes().isWorker(this.hostId);
    if (isUplinkMethod(method) || !(isFromWorker || this.#routes().isWorker(to))) return undefined;
    return { from: this.hostId, isFromWorker, to, method, timeoutMs, hops: 0 };
  }

  async #receive(peer: HostId, bytes: Uint8Array, signal: AbortSignal) {
    const isWorker = this.#routes().isWorker(peer);
    if (isWorker) await this.#routes().admit?.(peer, bytes.length + REQUEST_COST_BYTES, signal);
    const end = bytes.indexOf(NEWLINE);
    const { from, isFromWorker, to, method, hops, ...sent } = envelopeCodec.decode(bytes.subarray(0, Math.max(0, end)));
    if (isWorker && (from !== peer || to === peer || isUplinkMethod(method)))
      throw this.#refuse(peer, `relay ${method}`);
    const timeoutMs = Math.ceil(Math.min(sent.timeoutMs, TIMEOUT_MAX_MS));
    const envelope = { from, isFromWorker: isWorker || isFromWorker, to, method, timeoutMs, hops: isWorker ? 1 : hops };
    return { envelope, body: bytes.subarray(end + 1) };
  }

  #find<Handler>(handlers: ReadonlyMap<string, Handler>, { from, isFromWorker, method }: Envelope): Handler {
    // `Calls` would take a worker that this host does not know for a member.
    if (isFromWorker && !this.#routes().isWorker(from)) throw this.#refuse(from, method);
    const handler = handlers.get(method);
    if (handler === undefined) throw new ShoalError('invalid-request', msg('mesh.unknown-method'));
    return handler;
  }

  #refuse(worker: HostId, what: string): ShoalError {
    this.refused.emit(worker, what);
    return new ShoalError('forbidden', msg('uplink.refused', { what }));
  }

  async #send<Kind extends 'call' | 'openStream'>(
    kind: Kind,
    envelope: Envelope,
    body: Uint8Array,
    signal: AbortSignal | undefined,
  ): Promise<Awaited<ReturnType<Transport[Kind]>>> {
    const { to, timeoutMs, hops, isFromWorker } = envelope;
    const bytes = Buffer.concat([envelopeCodec.encode({ ...envelope, hops: hops + 1 }), Buffer.of(NEWLINE), body]);
    // Only the first member on the way may choose another uplink.
    const isLast = hops + (isFromWorker ? 1 : 2) >= HOPS_MAX;
    let failure: unknown = notConnected();
    for (const hop of await this.#within(timeoutMs, this.#routes().hopsTo(to))) {
      if (isLast && hop !== to) continue;
      try {
        const result = await this.#transport[kind](hop, METHOD, bytes, { timeoutMs, signal });
        return result as Awaited<ReturnType<Transport[Kind]>>;
      } catch (error) {
        if (!(error instanceof ShoalError && UNSENT_CODES.includes(error.codedMessage.code))) throw error;
        failure = error;
      }
    }
    throw failure;
  }

  /** A worker that is slow to store its view must not hold up the caller for longer than its call. */
  async #within<T>(timeoutMs: number, pending: T | Promise<T>): Promise<T> {
    if (!(pending instanceof Promise)) return pending;
    const { promise, reject } = Promise.withResolvers<never>();
    const timeOut = () => reject(new ShoalError('timeout', msg('mesh.call-timed-out', { timeoutMs })));
    return Promise.race([pending, promise]).finally(this.#clock.after(timeoutMs, timeOut));
  }

  /** Copies one direction of a stream. What comes from a worker counts towards its rate. */
  #forward(source: Duplex, sender: HostId, target: Duplex, signal: AbortSignal): void {
    const { admit, isWorker } = this.#routes();
    const isLimited = isWorker(sender);
    const limiter = new Transform({
      transform(chunk: Buffer, _encoding, done) {
        // Another uplink has limited a worker that has no session here.
        const admitted = isLimited ? admit?.(sender, chunk.length, signal).catch(() => undefined) : undefined;
        if (admitted === undefined) done(null, chunk);
        else void admitted.then(() => done(null, chunk));
      },
    });
    const close = () => {
      if (!source.readableEnded) target.destroy();
      else if (source.writableFinished) return;
      else if (target.writableFinished) target.destroy();
      else target.once('finish', () => target.destroy());
    };
    source.on('error', () => {}).once('close', close);
    if (source.destroyed) close();
    source.pipe(limiter).pipe(target);
  }
}
