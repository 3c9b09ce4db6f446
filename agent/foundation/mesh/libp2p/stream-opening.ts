import type { Duplex } from 'node:stream';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { deadlineAfter } from '../../lib/deadline-after.ts';
import type { Log } from '../../lib/log.ts';
import type { CallOptions, StreamHandler } from '../transport.ts';
import {
  CALL_FRAME_BYTES,
  decodeReply,
  decodeRequest,
  ENVELOPE_BYTES,
  encodeReply,
  encodeRequest,
} from './envelope.ts';
import { withLength } from './framing.ts';

/** How long a peer has to send the request after it opens a stream. */
const HEAD_MS = 10_000;
const PREFIX_BYTES_MAX = 4;

/** The request that opens a stream. It is encoded as a call request with the header as its body. */
export interface StreamRequest {
  readonly method: string;
  readonly header: Uint8Array;
  readonly id: string;
}

/**
 * Opens a bidirectional byte stream. The stream starts with a request and a reply, as in a call.
 *
 * @throws ShoalError timeout, cancelled, host-unreachable, too-large, or the peer's error
 */
export async function openStream(
  open: (signal: AbortSignal) => Promise<Duplex>,
  { method, header, id }: StreamRequest,
  { timeoutMs, signal: cancel }: CallOptions,
): Promise<Duplex> {
  if (header.length > limits.streamHeaderBytes) throw new ShoalError('too-large', msg('mesh.stream-header-too-large'));
  const deadline = deadlineAfter(timeoutMs);
  const signal = cancel === undefined ? deadline : AbortSignal.any([cancel, deadline]);
  let stream: Duplex | undefined;
  try {
    signal.throwIfAborted();
    stream = await open(signal);
    stream.write(withLength(encodeRequest({ method, body: header, id, timeoutMs: Math.max(1, timeoutMs) })));
    const reply = decodeReply(await readHead(stream, CALL_FRAME_BYTES, signal));
    if (reply === undefined) throw new ShoalError('internal', msg('mesh.response-malformed'));
    if (!reply.ok) throw reply.error;
    return stream;
  } catch (cause) {
    stream?.on('error', () => {}).destroy();
    if (cancel?.aborted) throw new ShoalError('interrupted', msg('mesh.call-cancelled'), { cause });
    if (deadline.aborted) throw new ShoalError('timeout', msg('mesh.call-timed-out', { timeoutMs }), { cause });
    if (cause instanceof ShoalError) throw cause;
    throw new ShoalError('host-unreachable', msg('mesh.connection-closed'), { cause });
  }
}

/** Serves inbound streams, at most `limits.streamsPerPeer` at once for each peer. */
export class StreamServer {
  readonly #log: Log;
  readonly #open = new Map<HostId, number>();

  constructor(log: Log) {
    this.#log = log;
  }

  async serve(stream: Duplex, from: HostId, find: (method: string) => StreamHandler | undefined): Promise<void> {
    stream.on('error', (error) => this.#log.debug({ peer: from, error: String(error) }, 'stream failed'));
    const gone = new AbortController();
    stream.once('close', () => gone.abort(new ShoalError('interrupted', msg('mesh.caller-disconnected'))));
    this.#count(from, 1);
    stream.once('close', () => this.#count(from, -1));
    try {
      const head = await readHead(
        stream,
        limits.streamHeaderBytes + ENVELOPE_BYTES,
        AbortSignal.any([gone.signal, AbortSignal.timeout(HEAD_MS)]),
      );
      const request = decodeRequest(head);
      const handler = request && find(request.method);
      if (request === undefined || handler === undefined) {
        throw new ShoalError('invalid-request', msg('mesh.unknown-stream'));
      }
      if ((this.#open.get(from) ?? 0) > limits.streamsPerPeer) {
        throw new ShoalError('rate-limited', msg('mesh.too-many-streams'));
      }
      const begin = await handler(from, request.body, gone.signal);
      stream.write(withLength(encodeReply({ ok: true, body: new Uint8Array() })));
      begin(stream);
    } catch (error) {
      if (!(error instanceof ShoalError))
        this.#log.debug({ peer: from, error: String(error) }, 'failed to accept a stream');
      const known = error instanceof ShoalError ? error : new ShoalError('internal', msg('mesh.handler-failed'));
      stream.end(withLength(encodeReply({ ok: false, error: known })));
      stream.resume();
    }
  }

  #count(from: HostId, change: number): void {
    const now = (this.#open.get(from) ?? 0) + change;
    if (now > 0) this.#open.set(from, now);
    else this.#open.delete(from);
  }
}

/** Reads the first frame and leaves any bytes after it in the stream. */
async function readHead(stream: Duplex, maxBytes: number, signal: AbortSignal): Promise<Uint8Array> {
  const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
  const cleanup = new AbortController();
  let got = Buffer.alloc(0);
  const look = () => {
    for (let chunk: Buffer | null = stream.read(); chunk !== null; chunk = stream.read()) {
      got = Buffer.concat([got, chunk]);
      const size = sizeOf(got);
      if (size === undefined) continue;
      if (Number.isNaN(size.length) || size.length > maxBytes)
        return reject(new RangeError('the first frame is too large'));
      const end = size.at + size.length;
      if (got.length < end) continue;
      stream.removeListener('readable', look);
      if (got.length > end) stream.unshift(got.subarray(end));
      return resolve(got.subarray(size.at, end));
    }
  };
  const isEnded = () => reject(new Error('the stream ended before its first frame was complete'));
  stream.on('readable', look);
  stream.once('end', isEnded).once('close', isEnded);
  signal.addEventListener('abort', () => reject(signal.reason), { signal: cleanup.signal });
  if (signal.aborted) reject(signal.reason);
  if (stream.destroyed) isEnded();
  return promise.finally(() => {
    cleanup.abort();
    stream.removeListener('readable', look).removeListener('end', isEnded).removeListener('close', isEnded);
  });
}

/** Parses a length prefix. Returns undefined if it is incomplete, and a length of NaN if it is invalid. */
function sizeOf(bytes: Uint8Array): { readonly length: number; readonly at: number } | undefined {
  let length = 0;
  for (let at = 0; at < PREFIX_BYTES_MAX; at++) {
    const byte = bytes[at];
    if (byte === undefined) return undefined;
    length += (byte & 0x7f) * 2 ** (7 * at);
    if (byte < 0x80) return { length, at: at + 1 };
  }
  return { length: Number.NaN, at: 0 };
}
