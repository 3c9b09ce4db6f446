import { Readable } from 'node:stream';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CatalogApi } from '../catalog/api.ts';
import { SharedLimit } from '../lib/shared-limit.ts';
import type { Authenticator } from './auth.ts';

/** The interval of heartbeat comments. They keep proxies from closing an idle stream, and let each side detect a dead peer. */
export const HEARTBEAT_MS = 5_000;
const EXPIRY_CHECK_MS = 2_000;
const TEXT_BUFFER_BYTES = 64 * 1024;

/** One server-sent event. `data` is written as JSON, on one line. */
export interface StreamEvent {
  readonly id?: string;
  readonly event: string;
  readonly data: unknown;
}

/** Serializes an event in the `text/event-stream` format. */
export const eventText = ({ id, event, data }: StreamEvent): string =>
  `${id === undefined ? '' : `id: ${id}\n`}event: ${event}\ndata: ${JSON.stringify(data)}\n\n`;

/** One client's stream of server-sent events (WHATWG HTML). A client that reads too slowly is disconnected. */
export class EventStream extends Readable {
  readonly #heartbeat = setInterval(() => this.#write(': still here\n\n'), HEARTBEAT_MS);
  #onRead: (() => void) | undefined;
  #isEnded = false;
  readonly #filter: (data: unknown) => unknown;

  /** @param filter removes from an event's data what the client may not see */
  constructor(filter = (data: unknown) => data) {
    super();
    this.#filter = filter;
    // Send a first byte now. Otherwise the client would not receive the status and headers until the first event.
    this.#write(': begin\n\n');
  }

  override _read(): void {
    const onRead = this.#onRead;
    this.#onRead = undefined;
    onRead?.();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearInterval(this.#heartbeat);
    done(error);
  }

  send({ id, event, data }: StreamEvent): void {
    this.#write(eventText({ ...(id === undefined ? {} : { id }), event, data: this.#filter(data) }));
  }

  /** Signals backpressure. A sender with a backlog should stop, and continue from `whenRead`. */
  get isFull(): boolean {
    return this.readableLength > limits.apiStreamQueueBytes / 2;
  }

  /** Calls `onRead` once, when the client has read most of the queue. Replaces any earlier callback. */
  whenRead(onRead: () => void): void {
    this.#onRead = onRead;
  }

  /** Flushes the queue, even to a slow client, and closes the stream. Later events are dropped. */
  end(): void {
    clearInterval(this.#heartbeat);
    if (this.#isEnded || this.destroyed) return;
    this.#isEnded = true;
    this.push(null);
  }

  #write(text: string): void {
    if (this.#isEnded || this.destroyed) return;
    this.push(text);
    if (this.readableLength > limits.apiStreamQueueBytes) this.destroy();
  }
}

/** Tracks a server's open streams, limits their number, and ends them when the server stops. */
export class EventStreams {
  readonly #platform: Pick<CatalogApi & Authenticator, 'watch' | 'isRevoked'>;
  /** The open streams and the request of each. */
  readonly #open = new Map<EventStream | Readable, FastifyRequest>();
  readonly #limit = new SharedLimit('api-streams', limits.apiStreams);
  #unwatch: (() => void) | undefined;
  #isClosed = false;

  constructor(platform: Pick<CatalogApi & Authenticator, 'watch' | 'isRevoked'>) {
    this.#platform = platform;
  }

  /**
   * Responds with a stream of server-sent events.
   *
   * @param begin sends the first events and returns a cleanup function, which is called when the stream closes
   */
  sendEvents(reply: FastifyReply, begin: (stream: EventStream) => () => void): FastifyReply {
    const { actor } = reply.request;
    this.#checkCanOpen(reply.request);
    const stream = new EventStream(actor && ((data) => reply.request.redact(data)));
    this.#track(stream, reply);
    stream.once('close', begin(stream));
    return reply.type('text/event-stream').header('cache-control', 'no-store').send(stream);
  }

  /**
   * Responds with streamed text or bytes, which are produced only as fast as the client reads them.
   *
   * @param make produces the text. Its signal aborts when the stream closes.
   */
  sendText(
    reply: FastifyReply,
    type: string,
    make: (signal: AbortSignal) => AsyncIterable<string | Uint8Array>,
  ): FastifyReply {
    this.#checkCanOpen(reply.request);
    const gone = new AbortController();
    const chunks = reply.request.actor?.restriction ? masking(reply.request, type, make) : make;
    const stream = Readable.from(chunks(gone.signal), { objectMode: false, highWaterMark: TEXT_BUFFER_BYTES });
    this.#track(stream, reply);
    stream.once('close', () => gone.abort());
    return reply.type(type).header('cache-control', 'no-store').send(stream);
  }

  close(): void {
    this.#isClosed = true;
    for (const stream of this.#open.keys()) end(stream);
  }

  /** Tracks a stream until it closes. Ends it when its response closes (at once for HEAD) or when its permissions change. */
  #track(stream: EventStream | Readable, { raw, request }: FastifyReply): void {
    this.#open.set(stream, request);
    raw.once('close', () => stream.destroy());
    stream.once('close', this.#limit.take(request.actor && request.tenant()).release);
    this.#unwatch ??= this.#watchPermissions();
    stream.once('close', () => {
      this.#open.delete(stream);
      if (this.#open.size > 0) return;
      this.#unwatch?.();
      this.#unwatch = undefined;
    });
  }

  #watchPermissions(): () => void {
    const check = (): void => {
      for (const [stream, request] of this.#open) {
        if (request.actor === undefined) continue;
        if (this.#platform.isRevoked(request.actor) || !request.isPermitted()) end(stream);
      }
    };
    // A token expires without any change to the catalog.
    const timer = setInterval(check, EXPIRY_CHECK_MS);
    const unwatch = this.#platform.watch((topics) => topics.has('members') && check());
    return () => {
      clearInterval(timer);
      unwatch();
    };
  }

  /** Enforces the stream limit. Also catches a token that was revoked after authentication. */
  #checkCanOpen(request: FastifyRequest): void {
    const { actor } = request;
    if (this.#isClosed) throw new ShoalError('not-ready', msg('http.stopping'));
    if (actor !== undefined && this.#platform.isRevoked(actor)) {
      throw new ShoalError('unauthenticated', msg('http.token-revoked'));
    }
    const tenant = actor && request.tenant();
    if (!this.#limit.hasRoomFor(tenant)) throw new ShoalError('rate-limited', this.#limit.refusalOf(tenant));
  }
}

/** Masks the JSON lines of a stack, which arrive as whole lines. @throws ShoalError forbidden for any other stream */
function masking(
  request: FastifyRequest,
  type: string,
  make: (signal: AbortSignal) => AsyncIterable<string | Uint8Array>,
) {
  const mask = type === 'application/x-ndjson' && request.mask();
  if (!mask) throw new ShoalError('forbidden', msg('access.restricted', { what: type }));
  return async function* (signal: AbortSignal) {
    for await (const chunk of make(signal))
      yield Buffer.from(chunk)
        .toString()
        .replace(/[^\n]+/g, (line) => JSON.stringify(mask(JSON.parse(line))));
  };
}

const end = (stream: EventStream | Readable): void => {
  if (stream instanceof EventStream) stream.end();
  else stream.destroy();
};
