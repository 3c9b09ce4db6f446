import { limits } from '../../../../protocol/limits.ts';

export interface FileLines {
  readonly lines: readonly { readonly text: string; readonly isCut: boolean }[];
  readonly consumedBytes: number;
  /** True if the bytes that follow are the rest of a line that was truncated. */
  readonly isCutting: boolean;
}

interface SplitOptions {
  readonly isCutting: boolean;
  /** Also returns a last line without a line ending. */
  readonly isFinal: boolean;
  readonly maxLines: number;
}

const NEWLINE = 0x0a;
const COMPRESSED = /\.(gz|bz2|xz|zst|zip|lz4)$/;
const decoder = new TextDecoder();

/** Splits a part of a file into lines. It skips the zeros that a writer leaves if it keeps its offset after a truncation. */
export function splitLines(bytes: Uint8Array, { isCutting, isFinal, maxLines }: SplitOptions): FileLines {
  const lines: FileLines['lines'][number][] = [];
  let at = 0;
  while (lines.length < maxLines) {
    while (at < bytes.length && bytes[at] === 0) at += 1;
    if (at === bytes.length) break;
    const newline = bytes.indexOf(NEWLINE, at);
    const end = newline === -1 ? bytes.length : newline;
    const isCut = end - at > limits.logLineBytes;
    if (newline === -1 && !isCut && !isCutting && !isFinal) break;
    const kept = bytes.subarray(at, Math.min(end, at + limits.logLineBytes));
    if (!isCutting) lines.push({ text: decoder.decode(kept).replace(/\r$/, ''), isCut });
    isCutting = newline === -1 && (isCut || isCutting);
    at = Math.min(end + 1, bytes.length);
  }
  return { lines, consumedBytes: at, isCutting };
}

/** Checks a file name against a pattern in which `*` stands for any text. A `*` matches neither hidden nor compressed files. */
export function matchesName(pattern: string, name: string): boolean {
  const [first = '', ...rest] = pattern.split('*');
  const last = rest.pop();
  if (last === undefined) return name === pattern;
  if (!name.startsWith(first) || COMPRESSED.test(name) || (first === '' && name.startsWith('.'))) return false;
  let at = first.length;
  for (const part of rest) {
    at = name.indexOf(part, at);
    if (at === -1) return false;
    at += part.length;
  }
  return name.slice(at).endsWith(last);
}
