import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { problemOfError } from '../../../protocol/foundation/problem.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Problem } from '../../../protocol/schemas/foundation/common.ts';
import { FrameSplitter, framed } from './frame-stream.ts';
import { admitError, admitProblem, gatedCodec } from './worker/input-gate.ts';

export type Bytes = AsyncIterable<Uint8Array>;

const DATA = 0;
const END = 1;
const DATA_BYTES_MAX = 64 * 1_024;
const Outcome = Type.Object({ problem: Type.Optional(Problem) });
const outcomeCodec = gatedCodec(Outcome, 'transfer');
export const ignore = () => {};

/** The name of the host at the other end of each stream that this host has opened. */
export const peerNames = new WeakMap<Duplex, string>();

/** Sends bytes to another host, followed by a frame that says whether they are complete. Never rejects. */
export async function sendBytes(stream: Duplex, bytes: Bytes | readonly Uint8Array[]): Promise<void> {
  const closed = new AbortController();
  stream.once('close', () => closed.abort());
  const send = async (type: number, body: Uint8Array) => {
    if (stream.destroyed) throw new ShoalError('interrupted', msg('mesh.broken-off'));
    if (!stream.write(framed(Buffer.concat([Buffer.of(type), body])))) await once(stream, 'drain', closed);
  };
  let outcome = {};
  try {
    for await (const chunk of bytes)
      for (let at = 0; at < chunk.length; at += DATA_BYTES_MAX)
        await send(DATA, chunk.subarray(at, at + DATA_BYTES_MAX));
  } catch (error) {
    // The receiver would refuse a very long text.
    outcome = { problem: problemOfError(error instanceof ShoalError ? admitError(error) : error) };
  }
  await send(END, outcomeCodec.encode(outcome)).catch(ignore);
}

/** Reads what `sendBytes` sends. @throws ShoalError the sender's error, or host-unreachable if the stream breaks off */
export async function* receiveBytes(stream: Duplex): AsyncGenerator<Uint8Array> {
  const splitter = new FrameSplitter();
  try {
    for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
      for (const frame of splitter.push(chunk)) {
        if (frame[0] === DATA) {
          yield frame.subarray(1);
          continue;
        }
        const { problem } = outcomeCodec.decode(frame.subarray(1));
        if (problem === undefined) return;
        throw admitProblem(problem);
      }
    }
  } catch (error) {
    if (error instanceof ShoalError) throw error;
  }
  const host = peerNames.get(stream);
  throw new ShoalError('host-unreachable', host ? msg('mesh.broken-off-with', { host }) : msg('mesh.broken-off'));
}

/** Sends `input` on a stream while it reads the response, and then closes the stream. */
export async function* exchangeBytes(stream: Duplex, input: Bytes | undefined, signal: AbortSignal) {
  const close = () => stream.destroy();
  stream.on('error', ignore);
  signal.addEventListener('abort', close);
  try {
    signal.throwIfAborted();
    void sendBytes(stream, input ?? []);
    yield* receiveBytes(stream);
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}
