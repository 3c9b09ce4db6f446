import { pipeline, Readable, type Writable } from 'node:stream';
import { pipeline as transfer } from 'node:stream/promises';
import type { Header } from 'tar-stream';

type Stream<T> = AsyncIterable<T> | Iterable<T>;

/** An entry of a tar archive. Its body can be read only until the next entry. */
export interface TarItem {
  readonly header: Partial<Header> & Pick<Header, 'name'>;
  readonly body: Stream<Uint8Array>;
}

/** Streams a tar archive. An error of `items` is passed on. */
export async function* packTar(items: Stream<TarItem>): AsyncGenerator<Uint8Array> {
  const archive = (await import('tar-stream')).default.pack();
  const write = async () => {
    for await (const { header, body } of items) await transfer(body, archive.entry(header) as unknown as Writable);
    archive.finalize();
  };
  write().catch((error) => archive.destroy(error));
  yield* archive as AsyncIterable<Uint8Array>;
}

/** Yields the entries of a tar archive, without checking their names. */
export async function* unpackTar(archive: Stream<Uint8Array>): AsyncGenerator<TarItem> {
  const items = (await import('tar-stream')).default.extract();
  // An error also destroys `items`, whose reader reports it.
  pipeline(Readable.from(archive, { objectMode: false }), items as unknown as Writable, () => {});
  for await (const item of items) {
    yield { header: item.header, body: item.header.type === 'file' ? (item as AsyncIterable<Uint8Array>) : [] };
    item.resume();
  }
}
