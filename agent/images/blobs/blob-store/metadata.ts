import { tryJson } from '../../../foundation/lib/core/try-json.ts';
import { pieceCountOf } from '../core/pieces.ts';
import { HASH_BYTES } from './file-bytes.ts';

/** The content of a complete blob's `.meta` file. The file's mtime is the blob's last-use time. */
export interface Metadata {
  readonly sizeBytes: number;
  readonly addedAtMs: number;
  readonly isPinned: boolean;
  readonly isBackup: boolean;
  /** The concatenated SHA-256 hashes of the pieces. */
  readonly pieces: Buffer;
}

export function encodeMetadata({ sizeBytes, addedAtMs, isPinned, isBackup, pieces }: Metadata): string {
  return JSON.stringify({ version: 1, sizeBytes, addedAtMs, isPinned, isBackup, pieces: pieces.toString('base64') });
}

/** Parses a `.meta` file. Returns undefined if it is invalid. */
export function decodeMetadata(text: string): Metadata | undefined {
  const value = tryJson(text);
  if (typeof value !== 'object' || value === null || !('version' in value) || value.version !== 1) return undefined;
  if (!('sizeBytes' in value && 'addedAtMs' in value && 'isPinned' in value && 'pieces' in value)) return undefined;
  const { sizeBytes, addedAtMs, isPinned, pieces } = value;
  if (typeof sizeBytes !== 'number' || !Number.isSafeInteger(sizeBytes) || sizeBytes < 0) return undefined;
  if (typeof addedAtMs !== 'number' || typeof isPinned !== 'boolean' || typeof pieces !== 'string') return undefined;
  const table = Buffer.from(pieces, 'base64');
  if (table.length !== pieceCountOf(sizeBytes) * HASH_BYTES) return undefined;
  const isBackup = 'isBackup' in value && value.isBackup === true;
  return { sizeBytes, addedAtMs, isPinned, isBackup, pieces: table };
}
