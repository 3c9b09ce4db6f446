import type { Duplex } from 'node:stream';

const BUFFERED_BYTES_MAX = 512 * 1024;

/** Copies between two sockets in both directions, with backpressure. `onSent` reports the bytes that were read from `local`. */
export function splice(local: Duplex, remote: Duplex, onSent: (bytes: number) => void = () => {}): void {
  copy(local, remote, onSent);
  copy(remote, local, () => {});
}

/** Works like `pipe`, but joins small writes and frees each chunk at once. Otherwise a gigabyte causes dozens of full collections. */
function copy(from: Duplex, to: Duplex, onRead: (bytes: number) => void): void {
  if (from.destroyed) to.destroy();
  from.on('data', (chunk: Buffer<ArrayBuffer>) => {
    onRead(chunk.length);
    if (to.writableCorked === 0) {
      to.cork();
      setImmediate(() => to.uncork());
    }
    to.write(chunk, (error) => {
      if (!error && chunk.length === chunk.buffer.byteLength) chunk.buffer.transfer(0);
    });
    if (to.writableLength > BUFFERED_BYTES_MAX) from.pause();
  });
  to.on('drain', () => from.resume());
  from
    .on('end', () => to.end())
    .on('close', () => (to.writableFinished ? to.destroy() : to.end().once('finish', () => to.destroy())));
}
