import type { Writable } from 'node:stream';

/**
 * Waits until the system has the bytes: then their memory may be used again.
 *
 * @param gone aborted once the stream is closed, which a write that fails leads to: whoever left is told of once, and not as a fault
 * @throws the reason of `gone`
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
