import type { FileHandle } from 'node:fs/promises';
import { limits } from '../../../../protocol/limits.ts';
import { pieceCountOf } from '../core/pieces.ts';
import { writeFully } from './file-bytes.ts';

const HEAD = /^shoal-partial 1 (\d{1,15}) (\d{1,15})$/;
const PIECE = /^(\d{1,6}) ([0-9a-f]{64})$/;
const SYNCED = /^synced (\d{1,6})$/;

/** The parsed journal of a partial blob. */
export interface JournalRecord {
  readonly sizeBytes: number;
  readonly addedAtMs: number;
  readonly isPinned: boolean;
  /** The SHA-256 of each written piece, in lower-case hex. */
  readonly pieces: ReadonlyMap<number, string>;
  /** The pieces that a `synced` line covers. Their data is known to be on disk. */
  readonly syncedPieces: ReadonlySet<number>;
  /** The offset for the next line. An incomplete last line is overwritten. */
  readonly endBytes: number;
  readonly pieceLines: number;
}

/** Returns the text of a journal that lists these pieces as synced. */
export function journalText({
  sizeBytes,
  addedAtMs,
  isPinned,
  pieces,
}: Pick<JournalRecord, 'sizeBytes' | 'addedAtMs' | 'isPinned' | 'pieces'>): string {
  const lines = [`shoal-partial 1 ${sizeBytes} ${addedAtMs}`];
  if (isPinned) lines.push('pinned');
  for (const [piece, sha256] of pieces) lines.push(`${piece} ${sha256}`);
  if (pieces.size > 0) lines.push(`synced ${pieces.size}`);
  return `${lines.join('\n')}\n`;
}

/** Parses a journal up to the first incomplete or invalid line. Returns undefined if the header is invalid. */
export function parseJournal(text: string): JournalRecord | undefined {
  const end = text.indexOf('\n');
  const [, sizeText, addedText] = HEAD.exec(text.slice(0, Math.max(0, end))) ?? [];
  const sizeBytes = Number(sizeText);
  if (addedText === undefined || sizeBytes > limits.blobBytes) return undefined;
  const count = pieceCountOf(sizeBytes);
  const lines: (readonly [piece: number, sha256: string])[] = [];
  let endBytes = end + 1;
  let isPinned = false;
  let syncedLines = 0;
  for (let next = text.indexOf('\n', endBytes); next >= 0; next = text.indexOf('\n', endBytes)) {
    const line = text.slice(endBytes, next);
    const [, piece, sha256] = PIECE.exec(line) ?? [];
    const [, synced] = SYNCED.exec(line) ?? [];
    if (sha256 !== undefined && Number(piece) < count) lines.push([Number(piece), sha256]);
    else if (synced !== undefined && Number(synced) <= lines.length) syncedLines = Number(synced);
    else if (line === 'pinned' || line === 'unpinned') isPinned = line === 'pinned';
    else break;
    endBytes = next + 1;
  }
  const syncedPieces = new Set(lines.slice(0, syncedLines).map(([piece]) => piece));
  return {
    sizeBytes,
    addedAtMs: Number(addedText),
    isPinned,
    pieces: new Map(lines),
    syncedPieces,
    endBytes,
    pieceLines: lines.length,
  };
}

/**
 * Appends lines to a partial blob's journal, one at a time. If a write fails, the next line overwrites it, so a full disk
 * never leaves an incomplete line in the middle.
 */
export class Journal {
  #endBytes: number;
  #pieceLines: number;
  #last: Promise<void> = Promise.resolve();

  constructor(endBytes: number, pieceLines: number) {
    this.#endBytes = endBytes;
    this.#pieceLines = pieceLines;
  }

  /** The number of piece lines so far. An fsync that starts now covers all of them. */
  get pieceLines(): number {
    return this.#pieceLines;
  }

  async piece(file: FileHandle, piece: number, sha256: string): Promise<void> {
    await this.#append(file, `${piece} ${sha256}\n`, () => {
      this.#pieceLines++;
    });
  }

  /** Records that the data of the first `pieceLines` pieces is on disk. */
  synced(file: FileHandle, pieceLines: number): Promise<void> {
    return this.#append(file, `synced ${pieceLines}\n`);
  }

  pinned(file: FileHandle, isPinned: boolean): Promise<void> {
    return this.#append(file, isPinned ? 'pinned\n' : 'unpinned\n');
  }

  #append(file: FileHandle, line: string, onWritten?: () => void): Promise<void> {
    const written = this.#last.then(async () => {
      const bytes = Buffer.from(line, 'latin1');
      await writeFully(file, bytes, this.#endBytes);
      this.#endBytes += bytes.length;
      onWritten?.();
    });
    this.#last = written.catch(() => undefined);
    return written;
  }
}
