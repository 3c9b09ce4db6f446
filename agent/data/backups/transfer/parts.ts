import { StringDecoder } from 'node:string_decoder';
import { zstdCompressSync } from 'node:zlib';
import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { unzstdFrames } from '../../../../protocol/archives/decompress.ts';
import { takeTurns } from '../../../../protocol/archives/turns.ts';
import { type BackupSummary, SUMMARY_BYTES } from '../../../../protocol/data/backup-file.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { DigestSchema } from '../../../../protocol/schemas/images/image.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { DATA_FORMAT } from '../../../../protocol/version.ts';
import type { Archive } from '../../../foundation/lib/archive-file.ts';
import { checkComplexity, tryUntrustedJson } from '../../../foundation/lib/core/try-json.ts';
import { migrateDescription } from '../../../foundation/migrations/core/migrate.ts';
import { checkFormat, damaged, frameOf, readFrame } from '../archive.ts';

/*
 * A download is a sequence of frames: a 32-bit big-endian length, then that many bytes. A part is one frame of JSON, the frames of
 * its content, each compressed with zstd, and an empty frame.
 * The first part describes the backup, and the last frame is the summary.
 */

/** Small enough that one frame blocks the event loop for only a few milliseconds. */
const FRAME_BYTES = 256 * 1024;
/** Handling a frame costs about as much as this much data, even if it is empty. */
const FRAME_WORK_BYTES = 2 * 1024;
/**
 * The limits of a description after decompression. Any developer can upload that of a stack. While it is imported, it takes about five
 * times its size in memory, and up to 100 bytes for each value.
 */
const DESCRIPTIONS = {
  stack: { sizeBytes: 16 * 1024 ** 2, values: 256 * 1024 },
  mesh: { sizeBytes: 32 * 1024 ** 2, values: 2 * 1024 ** 2 },
} as const;
type Scope = keyof typeof DESCRIPTIONS;
const count = Type.Integer({ minimum: 0 });

const Part = Type.Union([
  Type.Object({ type: Type.Literal('shoal-backup'), version: count, isOfMesh: Type.Optional(Type.Boolean()) }),
  /** The archive of all records and mesh keys. */
  Type.Object({ type: Type.Literal('catalog') }),
  /** A tar archive. `index` counts the volumes of the description. */
  Type.Object({ type: Type.Literal('volume'), index: count }),
  Type.Object({
    type: Type.Literal('blob'),
    digest: DigestSchema,
    sizeBytes: Type.Integer({ minimum: 0, maximum: limits.blobBytes }),
  }),
  Type.Object({ type: Type.Literal('end') }),
]);
type Part = Type.Static<typeof Part>;
type ReadPart = Part & { readonly content: Archive };

export async function* writePart(part: Part, content: Archive): Archive {
  yield frameOf(Buffer.from(JSON.stringify(part)));
  await using reader = new ByteReader(content);
  for (let chunk = await reader.read(FRAME_BYTES); chunk.length > 0; chunk = await reader.read(FRAME_BYTES))
    yield frameOf(zstdCompressSync(chunk));
  yield frameOf(new Uint8Array());
}

/** Writes the first part. @throws ShoalError too-large if it could not be read again */
export function writeDescription(description: object, isOfMesh: boolean): Archive {
  const text = JSON.stringify(description);
  const json = Buffer.from(text);
  const scope = isOfMesh ? 'mesh' : 'stack';
  checkSize(scope, json.length);
  checkComplexity(text, DESCRIPTIONS[scope].values);
  return writePart({ type: 'shoal-backup', version: DATA_FORMAT, isOfMesh }, ReadableStream.from([json]));
}

export const writeSummary = (summary: BackupSummary): Buffer =>
  frameOf(Buffer.from(JSON.stringify({ type: 'end', ...summary }).padEnd(SUMMARY_BYTES)));

function checkSize(scope: Scope, sizeBytes: number): void {
  const max = DESCRIPTIONS[scope].sizeBytes;
  if (sizeBytes > max) throw new ShoalError('too-large', msg('backups.too-large', { max: formatBytes(max) }));
}

/** Only the last frame may be short, because tiny frames cause much work for their size. It never closes `frames`, so that the rest can be skipped. */
async function* decompressed(frames: AsyncIterator<Buffer>): Archive {
  const unclosed = { [Symbol.asyncIterator]: () => ({ next: () => frames.next() }) };
  let hasEnded = false;
  for await (const chunk of unzstdFrames(unclosed, FRAME_BYTES, msg('backups.damaged'))) {
    if (hasEnded) throw damaged();
    hasEnded = chunk.length < FRAME_BYTES;
    yield chunk;
  }
}

async function* readParts(reader: ByteReader): AsyncGenerator<ReadPart, undefined> {
  const validator = Compile(Part);
  const work = takeTurns();
  const next = async () => {
    const frame = await readFrame(reader, 2 * FRAME_BYTES);
    await work(FRAME_WORK_BYTES + frame.length);
    return frame;
  };
  async function* readContent() {
    for (let frame = await next(); frame.length > 0; frame = await next()) yield frame;
  }
  for (;;) {
    const part = tryUntrustedJson((await next()).toString());
    if (!validator.Check(part)) throw damaged();
    if (part.type === 'end') break;
    const frames = readContent();
    yield { ...part, content: decompressed(frames) };
    for await (const _skipped of frames);
  }
  if ((await reader.read(1)).length > 0) throw damaged();
}

/**
 * Reads the description of a download, without validating it. `parts` yields the rest, and throws unless the download is complete.
 *
 * @param onSize is told how much of the description has been decompressed, and may throw
 * @throws ShoalError invalid-request, too-large, unsupported-format
 */
export async function readDownload(reader: ByteReader, scope: Scope, onSize: (sizeBytes: number) => void = () => {}) {
  const parts = readParts(reader);
  const { value: first } = await parts.next();
  if (first?.type !== 'shoal-backup') throw damaged();
  checkFormat(first.version);
  if ((first.isOfMesh ? 'mesh' : 'stack') !== scope)
    throw new ShoalError('invalid-request', msg(first.isOfMesh ? 'backups.is-of-mesh' : 'backups.is-of-stack'));
  const decoder = new StringDecoder();
  let json = '';
  let sizeBytes = 0;
  for await (const chunk of first.content) {
    sizeBytes += chunk.length;
    checkSize(scope, sizeBytes);
    onSize(sizeBytes);
    json += decoder.write(chunk);
  }
  const description: object = Object(tryUntrustedJson(json + decoder.end(), DESCRIPTIONS[scope].values));
  return { description: migrateDescription(description), parts };
}
