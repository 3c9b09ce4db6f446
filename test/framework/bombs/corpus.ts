// Small inputs that cause much work. Add one whenever the fuzzer or a report finds another.

import { createHash } from 'node:crypto';
import { zstdCompressSync } from 'node:zlib';
import { frameOf } from '../../../agent/data/backups/archive.ts';
import { writeSummary } from '../../../agent/data/backups/transfer/parts.ts';
import { DATA_FORMAT } from '../../../protocol/version.ts';
import { END, named, pax, rawEntry, sparse } from './raw-tar.ts';

const KiB = 1024;
const MiB = 1024 * KiB;
const FRAME_BYTES = 256 * KiB;

export function* repeat<T>(count: number, item: (index: number) => T): Generator<T> {
  for (let index = 0; index < count; index++) yield item(index);
}

const times = (count: number, bytes: Buffer) => repeat(count, () => bytes);
const manyKeys = (count: number) => Object.fromEntries(repeat(count, (index) => [`k${index.toString(36)}`, '']));
/** Returns text that does not compress, and is the same in each run. */
const noise = (seed: number, length: number) =>
  createHash('shake128', { outputLength: (length * 3) / 4 })
    .update(String(seed))
    .digest('base64url');

export interface TarBomb {
  readonly chunks: () => Iterable<Buffer>;
  /** A part of the error of a reader that reads every file. Absent if the archive is within the limits. */
  readonly refusal?: string;
}

export const tarBombs: Readonly<Record<string, TarBomb>> = {
  'a global header with a huge path': {
    chunks: () => [pax({ path: 'a/'.repeat(2_000_000) }, 'g'), ...times(2_000, named('f'))],
    refusal: 'limit of 128 KiB',
  },
  'a global header that many files would inherit': {
    chunks: () => [pax(manyKeys(13_000), 'g'), ...times(5_000, named('f'))],
  },
  'a global header that many extended headers copy': {
    chunks: () => [pax(manyKeys(7_000), 'g'), ...times(60, pax({ uid: '0' })), rawEntry()],
  },
  'headers without a file': { chunks: () => times(20_000, pax({ uid: '0' })), refusal: 'limit of 128 KiB' },
  'a long name that never arrives': {
    chunks: () => [rawEntry({ type: 'L', size: '17000000' }), ...times(1_000, END)],
    refusal: 'limit of 128 KiB',
  },
  'a long path': { chunks: () => [named('a'.repeat(100_000))], refusal: 'limit of 4096 characters' },
  'a long name': { chunks: () => [named('a'.repeat(4_000))], refusal: 'limit of 255 characters' },
  'a long link': {
    chunks: () => [pax({ linkpath: 'a'.repeat(100_000) }), rawEntry({ type: '2' })],
    refusal: 'limit of 4096 characters',
  },
  'deep folders': { chunks: () => [named('a/'.repeat(2_000))], refusal: 'limit of 512 levels' },
  'many empty files': { chunks: () => times(100, Buffer.concat([...times(1_000, rawEntry({ name: 'd/f' }))])) },
  'many of the longest paths': {
    chunks: () => repeat(5_000, (index) => named(`d/${String(index).padEnd(255, '长')}/${'abcdefg/'.repeat(475)}f`)),
  },
  'names that do not compress': {
    chunks: () => repeat(12_000, (index) => named(`d/${noise(index, 3_900).replace(/.{199}/g, '$&/')}`)),
  },
  'hard links to many files': {
    chunks: () => repeat(80_000, (index) => rawEntry({ name: 'd/f', type: '1', linkname: index.toString(36) })),
  },
  'a file of zeros': {
    chunks: () => [rawEntry({ size: (128 * MiB).toString(8) }), ...times(128, Buffer.alloc(MiB))],
  },
  'zeros after the end': { chunks: () => [rawEntry(), ...times(64, Buffer.alloc(MiB))] },
  'a sparse file of 900 TB': { chunks: () => [sparse('d/f', 9e14, [0])], refusal: 'limit of 1 GiB' },
  'a sparse file with endless holes': {
    chunks: () => [sparse('d/f', 1, [1e12, ...repeat(1_000_000, () => 0)])],
    refusal: 'limit of 500000 holes',
  },
  'a sparse file with the most empty segments': {
    chunks: () => [sparse('d/f', 1, [500_000, ...repeat(1_000_000, () => 0)])],
  },
  'a sparse file that reads the next entry': {
    chunks: () => [sparse('d/f', 600, [1, 0, 600], 'x'), rawEntry({ body: 'x'.repeat(600) })],
    refusal: 'damaged',
  },
  'a negative size': { chunks: () => [pax({ size: '-512' }), rawEntry()], refusal: 'damaged' },
  'a size of minus zero': { chunks: () => [pax({ size: '-0' }), rawEntry()], refusal: 'damaged' },
  'a size beyond all numbers': { chunks: () => [pax({ size: '9'.repeat(400) }), rawEntry()], refusal: 'damaged' },
};

const jsonFrame = (value: object) => frameOf(Buffer.from(JSON.stringify(value)));

/** Returns a part of a backup's download, whose frames are already compressed. */
export const partOf = (part: object, frames: Iterable<Buffer>): Buffer =>
  Buffer.concat([jsonFrame(part), ...Array.from(frames, frameOf), frameOf(Buffer.alloc(0))]);

export const framesOf = (content: Buffer): Iterable<Buffer> =>
  repeat(Math.ceil(content.length / FRAME_BYTES), (index) =>
    zstdCompressSync(content.subarray(index * FRAME_BYTES, (index + 1) * FRAME_BYTES)),
  );

const HEAD = { type: 'shoal-backup', version: DATA_FORMAT };

/** Returns the download of a stack, with any text as its description. */
export const downloadOf = (json: string, ...parts: Buffer[]): Buffer =>
  Buffer.concat([
    partOf(HEAD, framesOf(Buffer.from(json))),
    ...parts,
    writeSummary({ missingBlobs: 0, deniedImages: 0 }),
  ]);

const createdAt = '2026-01-01T00:00:00.000Z';

/** Returns a valid description of a stack with one volume. */
export const descriptionOf = (fields: object = {}, definition: object = {}) => ({
  stack: 'shop',
  project: 'shop',
  takenAt: createdAt,
  leftOut: [],
  failed: [],
  images: [],
  volumes: [{ name: 'data', hostName: 'a', isEmpty: false, settings: { sharing: 'shared', createdAt } }],
  definition: {
    settings: {},
    apps: [],
    versions: [],
    files: [],
    routes: [],
    links: [],
    databases: [],
    volumes: [],
    filled: [],
    secrets: [],
    ...definition,
  },
  ...fields,
});

const described = (...args: Parameters<typeof descriptionOf>) => JSON.stringify(descriptionOf(...args));
const emptyObjects = (sizeBytes: number) => `[${'{},'.repeat(sizeBytes / 3 - 1)}{}]`;
const fileOf = (index: number) => ({
  stack: 'shop',
  app: 'web',
  sizeBytes: 96 * KiB,
  contentBase64: String(index).padEnd(128 * KiB, 'A'),
});
const imageOf = (index: number) => ({
  repository: `shop/a${index}`,
  digest: `sha256:${'0'.repeat(64)}`,
  mediaType: 'a/b',
  blobs: [...repeat(4_096, () => `sha256:${'1'.repeat(64)}`)],
});

export interface UploadBomb {
  readonly file: () => Buffer;
  /** A part of the response. Absent if the upload is accepted. */
  readonly refusal?: string;
}

/** Downloads of a stack. */
export const downloadBombs: Readonly<Record<string, UploadBomb>> = {
  'millions of objects': { file: () => downloadOf(emptyObjects(15 * MiB)), refusal: 'limit of 262144 values' },
  'deep nesting': { file: () => downloadOf('['.repeat(15 * MiB)), refusal: '64 levels' },
  'an endless description': {
    file: () => partOf(HEAD, times(10_000, zstdCompressSync(Buffer.alloc(FRAME_BYTES, ' ')))),
    refusal: 'larger than',
  },
  'a frame that unpacks to 256 MiB': {
    file: () => partOf(HEAD, [zstdCompressSync(Buffer.alloc(256 * MiB))]),
    refusal: 'damaged',
  },
  'empty frames': { file: () => partOf(HEAD, times(50_000, zstdCompressSync(''))), refusal: 'damaged' },
  'the most unknown fields': { file: () => downloadOf(described(manyKeys(260_000))) },
  'the longest text': { file: () => downloadOf(described({ note: '长'.padEnd(15.9 * MiB) })) },
  'the most files': { file: () => downloadOf(described({}, { files: [...repeat(126, fileOf)] })) },
  'the most blobs': { file: () => downloadOf(described({ images: [...repeat(54, imageOf)] })) },
  'many blobs that no image needs': {
    file: () => {
      const part = partOf({ type: 'blob', digest: `sha256:${'1'.repeat(63)}2`, sizeBytes: 0 }, []);
      return downloadOf(described({ images: [...repeat(54, imageOf)] }), Buffer.concat([...times(20_000, part)]));
    },
  },
  'a volume of zeros': {
    file: () => {
      const frames = times(1_024, zstdCompressSync(Buffer.alloc(FRAME_BYTES)));
      return downloadOf(described(), partOf({ type: 'volume', index: 0 }, frames));
    },
  },
};

/** Manifests of images. */
export const manifestBombs: Readonly<Record<string, UploadBomb>> = {
  'a million objects': { file: () => Buffer.from(emptyObjects(3 * MiB)), refusal: 'limit of 131072 values' },
  'deep nesting': { file: () => Buffer.from('['.repeat(4 * MiB)), refusal: '64 levels' },
};
