import { createCipheriv, createDecipheriv } from 'node:crypto';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { ByteReader } from '../../../protocol/foundation/byte-reader.ts';
import { msg } from '../../../protocol/messages/message.ts';

/*
 * A stored stream is a sequence of frames: a 32-bit length, a compressed and encrypted chunk, and its tag. As in the STREAM
 * construction (Hoang, Reyhanitabar, Rogaway and Vizár, 2015), the nonce is the frame's number, which detects reordering.
 * Only the last chunk is shorter than CHUNK_BYTES, which detects truncation.
 */

const ALGORITHM = 'aes-256-gcm';
export const KEY_BYTES = 32;
/** Small enough that one chunk blocks the event loop for only a few milliseconds. */
export const CHUNK_BYTES = 256 * 1024;
const LENGTH_BYTES = 4;
const TAG_BYTES = 16;

/** Binds a data key to its blob. */
export const keyPurposeOf = (digest: Digest): string => `archives/${digest}`;

function nonceOf(frame: number): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUIntBE(frame, 6, 6);
  return nonce;
}

/** Compresses and encrypts a stream, and yields one frame at a time. A key must never be used twice. */
export async function* encrypt(plain: AsyncIterable<Uint8Array>, key: Uint8Array): AsyncGenerator<Uint8Array> {
  await using reader = new ByteReader(plain);
  for (let frame = 0, isLast = false; !isLast; frame++) {
    const chunk = await reader.read(CHUNK_BYTES);
    isLast = chunk.length < CHUNK_BYTES;
    const compressed = zstdCompressSync(chunk);
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeUInt32BE(compressed.length);
    const cipher = createCipheriv(ALGORITHM, key, nonceOf(frame));
    yield Buffer.concat([length, cipher.update(compressed), cipher.final(), cipher.getAuthTag()]);
  }
}

/** Reverses `encrypt`. It yields only authenticated data. @throws ShoalError conflict if the stream was changed */
export async function* decrypt(
  stored: AsyncIterable<Uint8Array>,
  key: Uint8Array,
  firstFrame = 0,
): AsyncGenerator<{ chunk: Buffer; storedBytes: number }> {
  await using reader = new ByteReader(stored);
  for (let frame = firstFrame, isLast = false; !isLast; frame++) {
    const length = await reader.read(LENGTH_BYTES);
    if (length.length < LENGTH_BYTES || length.readUInt32BE() > 2 * CHUNK_BYTES) throw corrupt();
    const chunk = decryptFrame(await reader.read(length.readUInt32BE()), await reader.read(TAG_BYTES), key, frame);
    isLast = chunk.length < CHUNK_BYTES;
    yield { chunk, storedBytes: LENGTH_BYTES + length.readUInt32BE() + TAG_BYTES };
  }
}

function decryptFrame(body: Buffer, tag: Buffer, key: Uint8Array, frame: number): Buffer {
  try {
    const decipher = createDecipheriv(ALGORITHM, key, nonceOf(frame), { authTagLength: TAG_BYTES }).setAuthTag(tag);
    const compressed = decipher.update(body);
    decipher.final();
    return zstdDecompressSync(compressed, { maxOutputLength: CHUNK_BYTES });
  } catch (cause) {
    throw corrupt(cause);
  }
}

export const corrupt = (cause?: unknown) => new ShoalError('conflict', msg('archives.corrupt'), { cause });
