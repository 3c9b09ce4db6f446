import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { damaged, frameOf, readFrame } from '../archive.ts';

/** Small enough that compressing it blocks the event loop for only a few milliseconds. */
export const LOG_WRITE_BYTES_MAX = 1024 ** 2;
const HEADER_BYTES_MAX = 128;
const HEADER = /^([0-9A-F]{24}|[0-9A-F]{8}\.history) (\d+) (\d+) (\d+)$/;

/** Bytes of one file in `pg_wal`. A piece is a sequence of these, and applying one twice changes nothing. */
export interface LogWrite {
  readonly file: string;
  readonly offset: number;
  /** The LSN that the log has reached with it. */
  readonly lsn: number;
  /** The server has flushed all of it after this time. */
  readonly afterMs: number;
  readonly bytes: Buffer;
}

export function encodeLogWrite({ file, offset, lsn, afterMs, bytes }: LogWrite): Buffer {
  const compressed = zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: 1 } });
  const parts = [frameOf(Buffer.from(`${file} ${offset} ${lsn} ${afterMs}`)), frameOf(compressed)];
  // A slice of Node's buffer pool would keep the whole pool in memory.
  return Buffer.from(new Uint8Array(Buffer.concat(parts)).buffer);
}

/** Streams a piece. An empty frame ends it. */
export async function* encodePiece(writes: readonly Buffer[]): AsyncGenerator<Uint8Array> {
  yield* writes;
  yield frameOf(Buffer.alloc(0));
}

/** @throws ShoalError invalid-request if the piece is damaged */
export async function* decodePiece(chunks: readonly Uint8Array[]): AsyncGenerator<LogWrite> {
  await using reader = new ByteReader(ReadableStream.from(chunks));
  for (;;) {
    const header = (await readFrame(reader, HEADER_BYTES_MAX)).toString();
    if (header === '') return;
    const [, file, offset, lsn, afterMs] = HEADER.exec(header) ?? [];
    if (file === undefined) throw damaged();
    const bytes = zstdDecompressSync(await readFrame(reader, 2 * LOG_WRITE_BYTES_MAX), {
      maxOutputLength: LOG_WRITE_BYTES_MAX,
    });
    yield { file, offset: Number(offset), lsn: Number(lsn), afterMs: Number(afterMs), bytes };
  }
}
