import { promisify } from 'node:util';
import { constants, type ZstdOptions, zstdCompress, zstdDecompress } from 'node:zlib';

type Codec = (bytes: Uint8Array, options: ZstdOptions) => Promise<Buffer>;

export interface Zstd {
  readonly compress: Codec;
  readonly decompress: Codec;
}

/** Works in the thread pool of Node.js. */
export const pooledZstd: Zstd = { compress: promisify(zstdCompress), decompress: promisify(zstdDecompress) };

/** Frames are independent, so damage loses only this much of a log. */
const FRAME_BYTES = 256 * 1024;
/**
 * Each frame follows a skippable frame (RFC 8878, 3.1.2) with its number, so that it can be found after damage. `zstdcat` ignores
 * those. This is their magic number, and their size of 4 bytes.
 */
const MARKER = Buffer.from('5e2a4d1804000000', 'hex');
const HEAD_BYTES = MARKER.length + 4;
/** With room for a whole frame and its end, a frame needs one turn in the thread pool. */
const chunkSize = FRAME_BYTES + 1;

/** Compresses the content of a segment. */
export async function compressSegment(zstd: Zstd, content: Uint8Array): Promise<Buffer> {
  const parts: Buffer[] = [];
  for (let number = 0; number * FRAME_BYTES < content.length; number++) {
    const head = Buffer.concat([MARKER], HEAD_BYTES);
    head.writeUInt32LE(number, MARKER.length);
    const frame = content.subarray(number * FRAME_BYTES, (number + 1) * FRAME_BYTES);
    // With the size, decompression needs no window buffer.
    const options = { pledgedSrcSize: frame.length, params: { [constants.ZSTD_c_checksumFlag]: 1 } };
    parts.push(head, await zstd.compress(frame, options));
  }
  return Buffer.concat(parts);
}

/** Fills `content` with that of a segment from an offset. What is damaged reads as zeros, as after a power cut in a plain file. */
export async function decompressSegment(zstd: Zstd, file: Buffer, from: number, content: Buffer): Promise<Buffer> {
  const to = from + content.fill(0).length;
  const frames: Promise<unknown>[] = [];
  for (let at = file.indexOf(MARKER); at >= 0 && at + HEAD_BYTES < file.length;) {
    const next = file.indexOf(MARKER, at + HEAD_BYTES);
    const start = file.readUInt32LE(at + MARKER.length) * FRAME_BYTES;
    if (start < to && start + FRAME_BYTES > from) {
      const frame = file.subarray(at + HEAD_BYTES, next < 0 ? undefined : next);
      frames.push(
        zstd
          .decompress(frame, { chunkSize, maxOutputLength: FRAME_BYTES })
          .then((bytes) => {
            bytes.copy(content, Math.max(0, start - from), Math.max(0, from - start));
            release(bytes);
          })
          .catch(() => {}),
      );
    }
    at = next;
  }
  await Promise.all(frames);
  return content;
}

/** Frees a frame's own buffer. Left to the garbage collector, these buffers cause full collections that take longer than the search. */
function release({ buffer }: Buffer): void {
  if (buffer instanceof ArrayBuffer && buffer.byteLength === chunkSize) buffer.transfer(0);
}
