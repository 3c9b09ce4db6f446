import { once } from 'node:events';
import { type MessageStream, StreamMessageEvent, type StreamMuxer, type StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';
import { describe, expect, it } from 'vitest';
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

describe('with the real yamux', () => {
  const ignore = () => {};
  const log: MessageStream['log'] = Object.assign(() => {}, {
    error: ignore,
    trace: ignore,
    enabled: false,
    newScope: () => log,
  });
  const plain = yamux({ enableKeepAlive: false })();
  const batching = batchingWindowUpdates(plain);

  /** Connects two muxers. The receiver closes each stream that the sender has closed. */
  function connect(factory: StreamMuxerFactory) {
    const received = { bytes: 0, replies: 0 };
    const outbound = new EventTarget();
    const inbound = new EventTarget();
    const muxerOn = (own: EventTarget, peer: EventTarget, direction: string) => {
      const send: MessageStream['send'] = (data) => {
        if (own === inbound) received.replies++;
        setImmediate(() => peer.dispatchEvent(new StreamMessageEvent(data)));
        return true;
      };
      return factory.createStreamMuxer(
        Object.assign(own, { direction, log, send, status: 'open' }) as unknown as MessageStream,
      );
    };
    const sender = muxerOn(outbound, inbound, 'outbound');
    muxerOn(inbound, outbound, 'inbound').addEventListener('stream', ({ detail: stream }) => {
      stream.addEventListener('message', ({ data }) => {
        received.bytes += data.byteLength;
      });
      stream.addEventListener('remoteCloseWrite', () => void stream.close());
    });

    /** Sends messages on a new stream, and waits until both sides have closed it. */
    async function transfer(count: number, sizeBytes: number): Promise<void> {
      const stream = await sender.createStream();
      const closed = once(stream, 'close');
      for (let sent = 0; sent < count; sent++) if (!stream.send(Buffer.alloc(sizeBytes))) await once(stream, 'drain');
      await stream.close();
      await closed;
    }
    return { sender, received, transfer };
  }

  it('is still needed, because yamux answers every message', async () => {
    const { received, transfer } = connect(plain);
    await transfer(100, 100);
    expect(received.replies).toBeGreaterThanOrEqual(100);
  });

  it('answers small messages only to open and close their stream', async () => {
    const { received, transfer } = connect(batching);
    await transfer(100, 100);
    expect(received).toEqual({ bytes: 10_000, replies: 2 });
  });

  it.each([1_000, 16_383, 300_000])(
    'never stalls a sender that fills many windows with messages of %i bytes',
    async (sizeBytes) => {
      const { received, transfer } = connect(batching);
      const count = Math.ceil(2_000_000 / sizeBytes);
      void transfer(count, sizeBytes);
      await expect.poll(() => received.bytes).toBe(count * sizeBytes);
    },
  );

  it('keeps the connection when it returns the window of streams that have ended', async () => {
    const { sender, received, transfer } = connect(batching);
    for (let stream = 0; stream < 100; stream++) await transfer(2, 1);
    // One reply is the batch of 64 streams.
    expect([sender.status, received]).toEqual(['open', { bytes: 200, replies: 201 }]);
  });
});
