import { limits } from '../../../../protocol/limits.ts';
import type { FileRecord } from '../../../../protocol/schemas/workloads/file.ts';
import type { RecordKey } from '../../../foundation/catalog/core/record-kind.ts';
import { fileRecords } from '../records.ts';

/** Identifies a file content of an app. */
interface ContentName {
  readonly stack: string;
  readonly app: string;
  readonly sha256: string;
}

interface Chunk {
  readonly key: RecordKey<FileRecord>;
  readonly value: FileRecord;
}

/** Bytes per `String.fromCharCode` call, safely below the argument limit of any JavaScript engine. */
const CALL_BYTES = 8_192;

/** Splits a content into the records that store it. */
export function chunksOf({ stack, app, sha256 }: ContentName, content: Uint8Array): Chunk[] {
  const count = Math.max(1, Math.ceil(content.length / limits.fileChunkBytes));
  return Array.from({ length: count }, (_, index) => {
    const bytes = content.subarray(index * limits.fileChunkBytes, (index + 1) * limits.fileChunkBytes);
    const whole = { stack, app, sizeBytes: bytes.length, contentBase64: toBase64(bytes) };
    const value = count === 1 ? whole : { ...whole, chunk: { sha256, index, count } };
    return { key: fileRecords.key(stack, app, sha256, index), value };
  });
}

/** Reads the records of a content in order. Returns undefined unless all of them are present. */
export function readChunks(
  { stack, app, sha256 }: ContentName,
  get: (key: RecordKey<FileRecord>) => FileRecord | undefined,
): Chunk[] | undefined {
  const chunks: Chunk[] = [];
  for (let index = 0; index < (chunks[0]?.value.chunk?.count ?? 1); index++) {
    const key = fileRecords.key(stack, app, sha256, index);
    const value = get(key);
    if (value === undefined) return undefined;
    chunks.push({ key, value });
  }
  return chunks;
}

/** Returns the keys of the records that store a content of this size. */
export const chunkKeysOf = ({ stack, app, sha256 }: ContentName, sizeBytes: number): RecordKey<FileRecord>[] =>
  Array.from({ length: Math.max(1, Math.ceil(sizeBytes / limits.fileChunkBytes)) }, (_, index) =>
    fileRecords.key(stack, app, sha256, index),
  );

function toBase64(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += CALL_BYTES) {
    text += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + CALL_BYTES));
  }
  return btoa(text);
}
