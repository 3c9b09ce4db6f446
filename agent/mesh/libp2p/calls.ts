import type { Stream } from '@libp2p/interface';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { deadlineAfter } from '../../lib/deadline-after.ts';
import type { Log } from '../../lib/log.ts';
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
import { KEPT_MS } from './kept-streams.ts';

/** A caller has this long to send its request once its stream is open. Milliseconds. */
const REQUEST_MS = 10_000;
/** The caller ends a stream that it does not need much earlier. Milliseconds. */
const NEXT_REQUEST_MS = 3 * KEPT_MS;
/** The longest a handler may be asked to run. Milliseconds. */
const CALL_MS_MAX = 3_600_000;

/** Where the stream of a call comes from and goes to. */
export interface CallStreams {
  /** One that was given to `keep`, if there is any. */
  readonly take?: () => Stream | undefined;
  /** A new one. Rejects with ShoalError host-unreachable. */
  readonly open: (signal: AbortSignal) => Promise<Stream>;
  /** Takes one back on which another call may follow; without it there is one call to a stream. */
  readonly keep?: (stream: Stream) => void;
}

/**
 * Makes one call.
 *
 * @throws ShoalError timeout, cancelled, host-unreachable, too-large, or what the other side answered
 */
export async function makeCall(
  streams: CallStreams,
  request: Omit<CallRequest, 'timeoutMs' | 'keepAlive'>,
  options: CallOptions,
): Promise<Uint8Array> {
  const reply = await exchange(streams.take?.(), streams, request, options);
  if (!reply.ok) throw reply.error;
  return reply.body;
}

/** On a kept stream, or on a new one when there is none or the other side ended it without having read the request. */
async function exchange(
  kept: Stream | undefined,
  streams: CallStreams,
  request: Omit<CallRequest, 'timeoutMs' | 'keepAlive'>,
  options: CallOptions,
): Promise<CallReply> {
  const { open, keep } = streams;
  const { timeoutMs, signal: cancel } = options;
  if (request.body.length > limits.callBodyBytes)
    throw new ShoalError('too-large', 'The body of the call is too large.');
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
    if (reply === undefined) throw new ShoalError('internal', "The host's answer cannot be read.");
    if (reply.keepAlive && keep !== undefined) keep(stream);
    else closeWrite(stream);
    return reply;
  } catch (cause) {
    stream?.abort(new Error('the call ended'));
    if (kept !== undefined && cause instanceof EndOfStream) return exchange(undefined, streams, request, options);
    if (cancel?.aborted) throw new ShoalError('cancelled', 'The call was cancelled.', { cause });
    if (deadline.aborted) throw new ShoalError('timeout', `No answer within ${timeoutMs} ms.`, { cause });
    if (cause instanceof ShoalError) throw cause;
    throw new ShoalError('host-unreachable', 'The connection ended before the answer came.', { cause });
  }
}

/** Answers calls, at most `limits.callsPerPeer` at once for each peer. */
export class CallServer {
  readonly #log: Log;
  readonly #running = new Map<HostId, number>();
  /** Streams whose call is being answered. */
  readonly #busy = new Set<Stream>();

  constructor(log: Log) {
    this.#log = log;
  }

  /** Breaks off what is being answered. Streams that wait for a request end later, and by that tell that none was read. */
  stop(): void {
    for (const stream of this.#busy) stream.abort(new Error('this agent stops'));
  }

  /**
   * Serves the calls on this stream, one after the other. `maxBytes` bounds the bodies of request and answer; `find` is asked anew for
   * each call.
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
      this.#log.debug({ peer: from, error: String(error) }, 'a stream for calls ended before a request was complete');
      stream.abort(error instanceof Error ? error : new Error('the request is broken'));
    }
  }

  /** @returns whether another call may follow */
  async #serveOne(serving: Serving, waitMs: number): Promise<boolean> {
    const { stream, maxBytes } = serving;
    const frame = await during(stream, waitMs, (signal) => readFrame(stream, maxBytes + ENVELOPE_BYTES, signal));
    const request = decodeRequest(frame);
    // The caller was told that nothing is read any more, and asks elsewhere.
    if (stream.writeStatus !== 'writable') return false;
    const reply = request === undefined ? refusal('The request cannot be read.') : await this.#answer(request, serving);
    if (stream.writeStatus !== 'writable') return false;
    const isTooLarge = reply.ok && reply.body.length > maxBytes;
    const tooLarge = new ShoalError('too-large', 'The answer is too large for one call.');
    const keepAlive = request?.keepAlive === true;
    stream.send(withLength(encodeReply(isTooLarge ? { ok: false, error: tooLarge } : reply, keepAlive)));
    if (!keepAlive) closeWrite(stream);
    return keepAlive;
  }

  async #answer(request: CallRequest, { stream, from, find }: Serving): Promise<CallReply> {
    const handler = find(request.method);
    if (handler === undefined) return refusal('There is no such method.');
    const running = this.#running.get(from) ?? 0;
    if (running >= limits.callsPerPeer) {
      return { ok: false, error: new ShoalError('rate-limited', 'Too many calls of one host at once.') };
    }
    this.#running.set(from, running + 1);
    this.#busy.add(stream);
    try {
      const timeoutMs = Math.min(request.timeoutMs, CALL_MS_MAX);
      return { ok: true, body: await during(stream, timeoutMs, (signal) => handler(from, request.body, signal)) };
    } catch (error) {
      return { ok: false, error: this.#errorOf(error, request) };
    } finally {
      this.#busy.delete(stream);
      const left = (this.#running.get(from) ?? 1) - 1;
      if (left === 0) this.#running.delete(from);
      else this.#running.set(from, left);
    }
  }

  /** Errors without a code stay here: their text is for our log, not for other hosts. */
  #errorOf(error: unknown, request: CallRequest): ShoalError {
    if (error instanceof ShoalError) return error;
    this.#log.error({ error, method: request.method, call: request.id }, 'a call handler failed');
    return new ShoalError('internal', 'The host failed to answer.');
  }
}

interface Serving {
  readonly stream: Stream;
  readonly from: HostId;
  readonly maxBytes: number;
  readonly find: (method: string) => CallHandler | undefined;
}

/**
 * One step of a call, with a signal that is aborted when the time is up or the caller is gone. A stream serves many: nothing of the
 * step is left on it.
 */
async function during<T>(stream: Stream, timeoutMs: number, step: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const end = new AbortController();
  const timer = setTimeout(() => end.abort(new DOMException('The time is up.', 'TimeoutError')), timeoutMs).unref();
  const isGone = () => end.abort(new ShoalError('cancelled', 'The caller is gone.'));
  stream.addEventListener('close', isGone);
  try {
    return await step(end.signal);
  } finally {
    clearTimeout(timer);
    stream.removeEventListener('close', isGone);
  }
}

const refusal = (detail: string): CallReply => ({ ok: false, error: new ShoalError('invalid-request', detail) });

/** Nothing more comes from this side. */
function closeWrite(stream: Stream): void {
  stream.close().catch((error) => stream.abort(error));
}

/** The other side closed its direction of a stream that still works. */
class EndOfStream extends Error {
  override readonly message = 'the stream ended before its frame was complete';
}

/** The next frame of the other side. Rejects when its direction or the stream ends before, or on abort. */
function readFrame(stream: Stream, maxBytes: number, signal: AbortSignal): Promise<Uint8Array> {
  const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
  const reader = new FrameReader(maxBytes);
  const cleanup = new AbortController();
  const options = { signal: cleanup.signal };
  const isEnded = () => reject(stream.status === 'open' ? new EndOfStream() : new Error('the stream broke off'));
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
