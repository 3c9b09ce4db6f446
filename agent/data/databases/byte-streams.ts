import { pipeline, Readable, type Transform } from 'node:stream';
import { type Bytes, ignore } from '../../foundation/mesh/byte-streams.ts';

/** Passes bytes through zlib. An error of the input ends the output with that error, and without a trailer. */
export const through = (bytes: Bytes, transform: Transform): Bytes =>
  pipeline(Readable.from(bytes, { objectMode: false }), transform, ignore);

/** Reads at least `size` bytes, unless there are fewer. `all` starts with them again. */
export async function peek(bytes: Bytes, size: number): Promise<{ readonly head: Buffer; readonly all: Bytes }> {
  const rest = bytes[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < size) {
    const next = await rest.next();
    if (next.done) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* all() {
    try {
      yield head;
      yield* { [Symbol.asyncIterator]: () => rest };
    } finally {
      await rest.return?.();
    }
  }
  return { head, all: all() };
}

export async function drain(bytes: Bytes): Promise<void> {
  for await (const _ of bytes);
}
