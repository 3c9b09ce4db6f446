import { pipeline } from 'node:stream';
import { constants, createGzip } from 'node:zlib';
import { gunzip } from '../../../protocol/archives/decompress.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { ByteReader } from '../../../protocol/foundation/byte-reader.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';

export type Archive = AsyncIterable<Uint8Array>;

const chunkSize = 256 * 1024;
/** The position of `ustar` in a tar header (POSIX.1-1988). */
const MAGIC_AT = 257;
/** A pipeline's error also destroys its last stream, whose reader reports it. */
const ignore = () => {};

/** Turns a tar archive into a .tar.gz file. If the archive fails, the file gets no checksum, so it cannot be imported. */
export const toArchiveFile = (archive: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> =>
  pipeline(archive, createGzip({ level: constants.Z_BEST_SPEED, chunkSize }), ignore);

/** Yields the tar archive in a .tar.gz file. @throws ShoalError too-large, or invalid-request if it is damaged or another format */
export async function* fromArchiveFile(file: Archive): AsyncGenerator<Uint8Array> {
  const invalid = msg('archives.invalid-file');
  await using reader = new ByteReader(gunzip(file, limits.archiveBytes, invalid));
  let chunk = await reader.read(chunkSize);
  if (chunk.toString('latin1', MAGIC_AT, MAGIC_AT + 5) !== 'ustar') throw new ShoalError('invalid-request', invalid);
  for (; chunk.length > 0; chunk = await reader.read(chunkSize)) yield chunk;
}

/** Passes an archive on, and reports how many bytes have been read so far. */
export async function* counted(archive: Archive, onProgress: (bytes: number) => void): Archive {
  let bytes = 0;
  for await (const chunk of archive) {
    bytes += chunk.length;
    onProgress(bytes);
    yield chunk;
  }
}
