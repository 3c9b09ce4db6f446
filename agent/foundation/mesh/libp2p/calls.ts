import type { Stream } from '@libp2p/interface';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { deadlineAfter } from '../../lib/deadline-after.ts';
import type { Log } from '../../lib/log.ts';
import { CallSlots } from '../call-slots.ts';
import type { CallHandler, CallOptions } from '../transport.ts';
import {
  CALL_FRAME_BYTES,
  type CallReply,
  type CallRequest,
  decodeReply,
  decodeRequest,
  ENVELOPE_BYTES,
  encodeReply,
  encodeRequest,
} from './envelope.ts';
import { FrameReader, withLength } from './framing.ts';
import { STREAM_IDLE_MS } from './stream-pool.ts';

/** How long a caller has to send its request after it opens a stream. */
const REQUEST_MS = 10_000;
/** How long a stream waits for another request. Callers close unused streams well before this. */
const NEXT_REQUEST_MS = 3 * STREAM_IDLE_MS;
/** The maximum timeout that a caller may request. */
const CALL_MS_MAX = 3_600_000;

/** Provides the stream for a call and takes it back afterwards. */
export interface CallStreams {
  /** Returns a stream that was passed to `keep`, if there is one. */
  readonly take?: () => Stream | undefined;
  /** Opens a new stream. Rejects with ShoalError host-unreachable. */
  readonly open: (signal: AbortSignal) => Promise<Stream>;
  /** Takes a stream back for reuse. Without this function, each call uses a new stream. */
  readonly keep?: (stream: Stream) => void;
}

/**
 * Makes one call and returns the response body.
 *
 * @throws ShoalError timeout, cancelled, host-unreachable, too-large, or the peer's error
 */
export async function makeCall(
  streams: CallStreams,
  request: Omit<CallRequest, 'timeoutMs' | 'keepAlive'>,
  options: CallOptions,
): Promise<Uint8Array> {
  const reply = await sendRequest(streams.take?.(), streams, request, options);
  if (!reply.ok) throw reply.error;
  return reply.body;
}

/** Sends on the pooled stream if there is one. Retries on a new stream if the peer closed it without reading. */
async function sendRequest(
  kept: Stream | undefined,
  streams: CallStreams,
  request: Omit<CallRequest, 'timeoutMs' | 'keepAlive'>,
  options: CallOptions,
): Promise<CallReply> {
  const { open, keep } = streams;
  const { timeoutMs, signal: cancel } = options;
  if (request.body.length > limits.callBodyBytes) throw new ShoalError('too-large', msg('mesh.request-too-large'));
  const deadline = deadlineAfter(timeoutMs);
  const signal = cancel === undefined ? deadline : AbortSignal.any([cancel, deadline]);
  let stream = kept;
  try {
    signal.throwIfAborted();
    stream ??= await open(signal);
    const keepAlive = keep !== undefined;
    const waitMs = Math.max(1, Math.min(timeoutMs, CALL_MS_MAX));
    stream.send(withLength(encodeRequest({ ...request, keepAlive, timeoutMs: waitMs })));
    if (!keepAlive) closeWrite(stream);
    const reply = decodeReply(await readFrame(stream, CALL_FRAME_BYTES, signal));
    if (reply === undefined) throw new ShoalError('internal', msg('mesh.response-malformed'));
    if (reply.keepAlive && keep !== undefined) keep(stream);
    else closeWrite(stream);
    return reply;
  } catch (cause) {
    stream?.abort(new Error('the call ended'));
    if (kept !== undefined && cause instanceof EndOfStream) return sendRequest(undefined, streams, request, options);
    if (cancel?.aborted) throw new ShoalError('interrupted', msg('mesh.call-cancelled'), { cause });
    if (deadline.aborted) throw new ShoalError('timeout', msg('mesh.call-timed-out', { timeoutMs }), { cause });
    if (cause instanceof ShoalError) throw cause;
    throw new ShoalError('host-unreachable', msg('mesh.connection-closed'), { cause });
  }
}

/** Serves inbound calls, at most `limits.callsPerPeer` at once for each peer. */
export class CallServer {
  readonly #log: Log;
  readonly #slots = new CallSlots();
  /** Streams with a call in progress. */
  readonly #busy = new Set<Stream>();

  constructor(log: Log) {
    this.#log = log;
  }

  /**
   * Aborts the calls in progress. Idle streams are closed gracefully later, which signals to the caller that no request
   * was read and that it can retry.
   */
  stop(): void {
    for (const stream of this.#busy) stream.abort(new Error('the agent is stopping'));
  }

  /**
   * Serves the calls on one stream in sequence. `maxBytes` limits the request and response bodies. `find` looks up the
   * handler again for each call.
   */
  async serve(
    stream: Stream,
    from: HostId,
    maxBytes: number,
    find: (method: string) => CallHandler | undefined,
  ): Promise<void> {
    let waitMs = REQUEST_MS;
    try {
      while (await this.#serveOne({ stream, from, maxBytes, find }, waitMs)) waitMs = NEXT_REQUEST_MS;
    } catch (error) {
      this.#log.debug({ peer: from, error: String(error) }, 'call stream closed before the request was complete');
      stream.abort(error instanceof Error ? error : new Error('the request is broken'));
    }
  }

  /** @returns whether another call may follow */
  async #serveOne(serving: Serving, waitMs: number): Promise<boolean> {
    const { stream, maxBytes } = serving;
    const frame = await during(stream, waitMs, (signal) => readFrame(stream, maxBytes + ENVELOPE_BYTES, signal));
    const request = decodeRequest(frame);
    // This side has already closed the stream, so the caller retries on another one.
    if (stream.writeStatus !== 'writable') return false;
    const reply =
      request === undefined ? refusal(msg('mesh.request-malformed')) : await this.#respond(request, serving);
    if (stream.writeStatus !== 'writable') return false;
    const isTooLarge = reply.ok && reply.body.length > maxBytes;
    const tooLarge = new ShoalError('too-large', msg('mesh.response-too-large'));
    const keepAlive = request?.keepAlive === true;
    stream.send(withLength(encodeReply(isTooLarge ? { ok: false, error: tooLarge } : reply, keepAlive)));
    if (!keepAlive) closeWrite(stream);
    return keepAlive;
  }

  async #respond(request: CallRequest, { stream, from, find }: Serving): Promise<CallReply> {
    const handler = find(request.method);
    if (handler === undefined) return refusal(msg('mesh.unknown-method'));
    this.#busy.add(stream);
    try {
      using _slot = this.#slots.take(from, request.method, request.team);
      const timeoutMs = Math.min(request.timeoutMs, CALL_MS_MAX);
      return { ok: true, body: await during(stream, timeoutMs, (signal) => handler(from, request.body, signal)) };
    } catch (error) {
      return { ok: false, error: this.#errorOf(error, request) };
    } finally {
      this.#busy.delete(stream);
    }
  }

  /** Replaces an uncoded error with `internal`. Its text is logged here and is not sent to other hosts. */
  #errorOf(error: unknown, request: CallRequest): ShoalError {
    if (error instanceof ShoalError) return error;
    this.#log.error({ error, method: request.method, call: request.id }, 'a call handler failed');
    return new ShoalError('internal', msg('mesh.handler-failed'));
  }
}

interface Serving {
  readonly stream: Stream;
  readonly from: HostId;
  readonly maxBytes: number;
  readonly find: (method: string) => CallHandler | undefined;
}

/**
 * Runs one step of a call with a signal that aborts on timeout or when the caller disconnects. Removes its listener
 * afterwards, because the stream is reused.
 */
async function during<T>(stream: Stream, timeoutMs: number, step: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const end = new AbortController();
  const timer = setTimeout(
    () => end.abort(new DOMException('The operation timed out.', 'TimeoutError')),
    timeoutMs,
  ).unref();
  const isGone = () => end.abort(new ShoalError('interrupted', msg('mesh.caller-disconnected')));
  stream.addEventListener('close', isGone);
  try {
    return await step(end.signal);
  } finally {
    clearTimeout(timer);
    stream.removeEventListener('close', isGone);
  }
}

const refusal = (detail: Message): CallReply => ({ ok: false, error: new ShoalError('invalid-request', detail) });

/** Closes the write side of a stream. */
function closeWrite(stream: Stream): void {
  stream.close().catch((error) => stream.abort(error));
}

/** The peer closed its write side gracefully while the stream was still open. */
class EndOfStream extends Error {
  override readonly message = 'the stream ended before its frame was complete';
}

/** Reads the next frame. Rejects if the peer's write side or the stream closes first, or if the signal aborts. */
function readFrame(stream: Stream, maxBytes: number, signal: AbortSignal): Promise<Uint8Array> {
  const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
  const reader = new FrameReader(maxBytes);
  const cleanup = new AbortController();
  const options = { signal: cleanup.signal };
  const isEnded = () => reject(stream.status === 'open' ? new EndOfStream() : new Error('the stream was aborted'));
  stream.addEventListener(
    'message',
    (event) => {
      try {
        for (const chunk of event.data instanceof Uint8Array ? [event.data] : event.data) {
          const [frame] = reader.push(chunk);
          if (frame !== undefined) return resolve(frame);
        }
      } catch (error) {
        reject(error);
      }
    },
    options,
  );
  stream.addEventListener('end', isEnded, options);
  stream.addEventListener('close', isEnded, options);
  signal.addEventListener('abort', () => reject(signal.reason), options);
  if (signal.aborted) reject(signal.reason);
  else if (stream.readableEnded || stream.status !== 'open') isEnded();
  return promise.finally(() => cleanup.abort());
}
