import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { extract, pack } from 'tar-stream';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';

export const DOCKERFILE_NAME = '.shoal.Dockerfile';
const DOCKERFILE_KIB_MAX = 128;
const ENTRIES_MAX = 500_000;
const ENTRY_TYPES = ['file', 'directory', 'symlink', 'link'];

const normalize = (path: string) => posix.resolve('/', path).slice(1) || '.';

/**
 * Copies a build context, and appends the result of `prepare` as `DOCKERFILE_NAME`. All headers are written again, so that
 * Docker reads the same entries as this function, and no devices or extended attributes.
 *
 * @param path the file whose content `prepare` gets
 */
export async function* withDockerfile(
  context: AsyncIterable<Uint8Array>,
  path: string | undefined,
  prepare: (source: string) => Promise<string>,
): AsyncGenerator<Uint8Array> {
  const [input, output] = [extract(), pack()];
  const copy = async () => {
    let source: Uint8Array[] | undefined;
    let count = 0;
    // BuildKit detects the format from the first 1024 bytes. After an extended header, which a long or non-ASCII name needs, it
    // would read the whole archive as an unchecked Dockerfile. A name could also imitate the signature of a compressed file.
    output.entry({ name: './', type: 'directory', mode: 0o755, mtime: new Date(0) }, '');
    for await (const entry of input) {
      count += 1;
      if (count > ENTRIES_MAX) throw new ShoalError('too-large', msg('builder.too-many-files', { max: ENTRIES_MAX }));
      const { type, size, mode, mtime, linkname } = entry.header;
      const name = normalize(entry.header.name);
      if (name === '.' || name === DOCKERFILE_NAME || !ENTRY_TYPES.includes(type)) {
        entry.resume();
        continue;
      }
      const isDockerfile = name === normalize(path ?? '') && type === 'file' && size <= DOCKERFILE_KIB_MAX * 1024;
      const chunks = entry as AsyncIterable<Uint8Array>;
      const kept = isDockerfile ? await Array.fromAsync(chunks) : undefined;
      source = kept ?? source;
      await pipeline(
        Readable.from(kept ?? chunks),
        writable(output.entry({ name, type, size, mode, mtime, linkname })),
      );
    }
    if (path !== undefined && source === undefined)
      throw new ShoalError(
        'invalid-request',
        msg('builder.dockerfile-not-found', { path, maxKib: DOCKERFILE_KIB_MAX }),
      );
    output.entry(
      { name: DOCKERFILE_NAME, mode: 0o600, mtime: new Date(0) },
      await prepare(Buffer.concat(source ?? []).toString()),
    );
    output.finalize();
  };
  const fail = (error: Error) => output.destroy(error);
  pipeline(Readable.from(context), writable(input)).catch(fail);
  copy().catch(fail);
  try {
    yield* output as AsyncIterable<Uint8Array>;
  } catch (error) {
    if (error instanceof ShoalError) throw error;
    throw new ShoalError('invalid-request', msg('builder.context-unreadable', { reason: messageOfError(error) }));
  } finally {
    input.destroy();
  }
}

/** The streams of tar-stream work with Node's, but have their own types. */
const writable = (stream: object) => stream as NodeJS.WritableStream;
