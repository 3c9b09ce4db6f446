import { crc32 } from 'node:zlib';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';

const CHECKSUM_BYTES = 4;

/** Appends a CRC-32 of the key and the value. LevelDB has checksums of its own, but its Node.js binding never verifies them. */
export function withChecksum(key: string, value: Uint8Array): Uint8Array {
  const stored = Buffer.concat([value], value.length + CHECKSUM_BYTES);
  stored.writeUInt32BE(crc32(key, crc32(value)), value.length);
  return stored;
}

/** Returns a stored value without its checksum. @throws ShoalError internal if the key or the value is corrupt */
export function verified(key: string, stored: Uint8Array): Uint8Array {
  const value = stored.subarray(0, -CHECKSUM_BYTES);
  const isIntact =
    stored.length >= CHECKSUM_BYTES &&
    new DataView(stored.buffer).getUint32(stored.byteOffset + value.length) === crc32(key, crc32(value));
  if (!isIntact) throw new ShoalError('internal', msg('mesh.store-corrupt'));
  return value;
}
