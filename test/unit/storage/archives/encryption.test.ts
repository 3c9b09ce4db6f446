import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { CHUNK_BYTES, decrypt, encrypt, KEY_BYTES } from '../../../../agent/storage/archives/encryption.ts';

const key = randomBytes(KEY_BYTES);
const framesOf = (plain: Buffer, withKey = key) => Array.fromAsync(encrypt(Readable.from([plain]), withKey));
const read = (frames: readonly Uint8Array[]) =>
  buffer(Readable.from(decrypt(Readable.from(frames), key)).map(({ chunk }) => chunk));

it.each([0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, 2 * CHUNK_BYTES + 1])('%i bytes survive encryption', async (size) => {
  const plain = randomBytes(size);
  expect((await read(await framesOf(plain))).equals(plain)).toBe(true);
});

it.each<[string, (frames: Uint8Array[]) => Uint8Array[] | Promise<Uint8Array[]>]>([
  ['is empty', () => []],
  ['lacks its last frame', (frames) => frames.slice(0, -1)],
  ['lacks its last byte', (frames) => [Buffer.concat(frames).subarray(0, -1)]],
  ['has swapped frames', (frames) => [...frames.slice(0, 2).reverse(), ...frames.slice(2)]],
  ['has a flipped bit', (frames) => [Buffer.concat(frames).map((byte, at) => (at === 100 ? byte ^ 1 : byte))]],
  ['claims a huge frame', () => [Buffer.alloc(100, 255)]],
  ['has another key', () => framesOf(Buffer.of(1), randomBytes(KEY_BYTES))],
])('an archive that %s is refused', async (_what, change) => {
  await expect(read(await change(await framesOf(randomBytes(2 * CHUNK_BYTES))))).rejects.toThrow('corrupt');
});
