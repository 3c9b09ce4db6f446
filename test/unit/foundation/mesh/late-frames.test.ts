import type { MessageStream, StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';
import { expect, it, vi } from 'vitest';
import { droppingLateFrames } from '../../../../agent/foundation/mesh/libp2p/late-frames.ts';

const ignore = () => {};
const log: MessageStream['log'] = Object.assign(() => {}, {
  error: ignore,
  trace: ignore,
  enabled: false,
  newScope: () => log,
});

/** Opens a stream on a connection that has just closed. `runDeferred` runs what the muxer has left to a microtask. */
function openLate(factory: StreamMuxerFactory) {
  const abort = vi.fn();
  const send = () => {
    throw new Error('Cannot write to a stream that is closed');
  };
  const connection = Object.assign(new EventTarget(), { direction: 'outbound', log, abort, send });
  const muxer = factory.createStreamMuxer(connection as unknown as MessageStream);
  const deferred: (() => void)[] = [];
  using _ = vi.spyOn(globalThis, 'queueMicrotask').mockImplementation((task) => void deferred.push(task));
  void muxer.createStream();
  return { abort, runDeferred: () => deferred.map((task) => task()) };
}

const muxing = yamux({ enableKeepAlive: false });

it('is still needed, because yamux throws where nothing can catch it', () => {
  expect(openLate(muxing()).runDeferred).toThrow('Cannot write');
});

it('ends only the connection', () => {
  const { abort, runDeferred } = openLate(droppingLateFrames(muxing()));
  runDeferred();
  expect(abort).toHaveBeenCalledOnce();
});
