import type { Writable } from 'node:stream';

/**
 * Writes bytes to a stream and waits until the operating system has accepted them, so that the buffer can be reused.
 *
 * @param gone must abort when the stream closes. A failed write closes the stream, so a disconnect is reported once,
 * through this signal, and not also as a write error.
 * @throws the abort reason of `gone`
 */
export async function writeOut(to: Writable, bytes: Uint8Array, gone: AbortSignal): Promise<void> {
  gone.throwIfAborted();
  await new Promise<void>((resolve) => {
    const done = () => {
      gone.removeEventListener('abort', done);
      resolve();
    };
    gone.addEventListener('abort', done);
    to.write(bytes, (error) => {
      if (!error) done();
    });
  });
  gone.throwIfAborted();
}
