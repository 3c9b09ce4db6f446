import type { MessageStream, StreamMuxer } from '@libp2p/interface';
import { expect, it } from 'vitest';
import { batchingWindowUpdates } from '../../../../agent/foundation/mesh/libp2p/batch-window-updates.ts';

const [DATA, UPDATE] = [0, 1];
const FIN = 4;

function frame(type: number, flags: number, stream: number, length: number): Buffer {
  const bytes = Buffer.from([0, type, 0, flags, ...Buffer.alloc(8)]);
  bytes.writeUInt32BE(stream, 4);
  bytes.writeUInt32BE(length, 8);
  return bytes;
}

/** Returns the `send` that a muxer gets, and what has reached the connection. */
function open() {
  const written: Uint8Array[] = [];
  const connection = { send: (bytes: Uint8Array) => written.push(bytes) > 0 } as MessageStream;
  let given = connection;
  const createStreamMuxer = (wrapped: MessageStream) => {
    given = wrapped;
    return {} as StreamMuxer;
  };
  batchingWindowUpdates({ protocol: '', createStreamMuxer }).createStreamMuxer(connection);
  return { send: given.send, written };
}

it('returns the window of many small messages in one write, and loses none of it', () => {
  const { send, written } = open();
  send(frame(UPDATE, 0, 3, 7));
  for (let message = 0; message < 256; message++) send(frame(UPDATE, 0, 1, 128));
  const step = frame(UPDATE, 0, 1, 16_384);
  expect(written).toEqual([Buffer.concat([frame(UPDATE, 0, 3, 7), step]), step]);
});

it('passes on all other frames at once', () => {
  const { send, written } = open();
  const frames = [frame(UPDATE, FIN, 1, 0), frame(DATA, 0, 1, 0)];
  for (const each of frames) send(each);
  expect(written).toEqual(frames);
});

it('does not keep the updates of streams that have ended', () => {
  const { send, written } = open();
  for (let stream = 0; stream < 1_000; stream++) send(frame(UPDATE, 0, stream, 1));
  expect(Buffer.concat(written).length / 12).toBeGreaterThan(900);
});
