import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';

const PREFIX_BYTES = 4;
/** The largest frame between members. */
const FRAME_BYTES_MAX = 128 * 1024;

/** Prefixes a frame with its length as a big-endian u32. */
export function framed(frame: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES + frame.length);
  bytes.writeUInt32BE(frame.length);
  bytes.set(frame, PREFIX_BYTES);
  return bytes;
}

/** Splits a byte stream into length-prefixed frames. */
export class FrameSplitter {
  #rest: Buffer = Buffer.alloc(0);

  /** Adds a chunk and returns the frames that it completes. @throws ShoalError too-large as soon as a length prefix exceeds the limit */
  push(chunk: Buffer): Uint8Array[] {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const frames: Uint8Array[] = [];
    let at = 0;
    while (at + PREFIX_BYTES <= bytes.length) {
      const length = bytes.readUInt32BE(at);
      if (length > FRAME_BYTES_MAX) throw new ShoalError('too-large', msg('terminal.frame-too-large'));
      const end = at + PREFIX_BYTES + length;
      if (end > bytes.length) break;
      frames.push(bytes.subarray(at + PREFIX_BYTES, end));
      at = end;
    }
    this.#rest = bytes.subarray(at);
    return frames;
  }
}
