import { hash as digest } from 'node:crypto';
import { AuditEntry } from '../../../protocol/schemas/foundation/audit.ts';
import type { Inspection } from '../../../protocol/schemas/foundation/audit-calls.ts';
import { tryJson } from '../lib/core/try-json.ts';
import { validatorOf } from '../lib/validator-of.ts';

const suffixOf = (hash: string): string => `,"hash":"${hash}"}`;

/** Formats an entry as a line of JSON. The last field, `hash`, is the SHA-256 of the line without that field. */
export function toLine(entry: object): { readonly line: Buffer; readonly hash: string } {
  const json = JSON.stringify(entry);
  const hash = digest('sha256', json);
  return { line: Buffer.from(`${json.slice(0, -1)}${suffixOf(hash)}\n`), hash };
}

/** Parses a line. Returns undefined if it is not an entry or does not match its hash. */
export function parseLine(line: string): AuditEntry | undefined {
  const entry = tryJson(line);
  if (!validatorOf(AuditEntry).Check(entry)) return undefined;
  return digest('sha256', `${line.slice(0, -suffixOf(entry.hash).length)}}`) === entry.hash ? entry : undefined;
}

/** Removes an unfinished last line, which a power loss can leave behind. */
export const wholeLines = (content: Buffer): Buffer => content.subarray(0, content.lastIndexOf('\n') + 1);

/** Returns the finished lines of a file. */
export const linesOf = (content: Buffer): string[] => content.toString().split('\n').slice(0, -1);

/** Follows the hash chain through some lines, up to the first one that breaks it. */
export function inspect(lines: readonly string[]): Inspection {
  const hashes: string[] = [];
  let first: AuditEntry | undefined;
  for (const line of lines) {
    const entry = parseLine(line);
    if (entry === undefined || (first !== undefined && entry.previousHash !== hashes.at(-1))) break;
    first ??= entry;
    hashes.push(entry.hash);
  }
  return {
    hashes,
    isCorrupt: hashes.length < lines.length,
    ...(first && { previousHash: first.previousHash, hostName: first.hostName }),
  };
}
