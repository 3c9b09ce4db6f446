/** The byte range `[start, end)`. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** At most 15 digits, so that the number is a safe integer. */
const NUMBER = '([0-9]{1,15})';
const fromTo = new RegExp(`^bytes=${NUMBER}-${NUMBER}?$`);
const lastOnes = new RegExp(`^bytes=-${NUMBER}$`);
const chunk = new RegExp(`^(?:bytes )?${NUMBER}-${NUMBER}(?:/(?:[0-9]{1,15}|\\*))?$`);

/**
 * Parses a `Range` header (RFC 9110, 14.1.2). Returns undefined, meaning the whole blob, if the header is missing, is
 * malformed or has several ranges.
 */
export function parseRange(header: string | undefined, sizeBytes: number): ByteRange | 'unsatisfiable' | undefined {
  if (header === undefined) return undefined;
  const suffix = lastOnes.exec(header)?.[1];
  if (suffix !== undefined) {
    const start = Math.max(0, sizeBytes - Number(suffix));
    return start < sizeBytes ? { start, end: sizeBytes } : 'unsatisfiable';
  }
  const [, first, last] = fromTo.exec(header) ?? [];
  if (first === undefined) return undefined;
  const start = Number(first);
  if (last !== undefined && Number(last) < start) return undefined;
  if (start >= sizeBytes) return 'unsatisfiable';
  return { start, end: last === undefined ? sizeBytes : Math.min(sizeBytes, Number(last) + 1) };
}

/** Parses a chunk's `Content-Range`, such as `0-99` (distribution spec, "Pushing a blob in chunks"). Returns undefined if invalid. */
export function parseContentRange(header: string): ByteRange | undefined {
  const [, first, last] = chunk.exec(header) ?? [];
  if (first === undefined || last === undefined || Number(last) < Number(first)) return undefined;
  return { start: Number(first), end: Number(last) + 1 };
}

/** Formats an upload's progress as a `Range` header. The format cannot express an empty upload, so that is `0-0`. */
export const uploadedRange = (offsetBytes: number): string => `0-${Math.max(0, offsetBytes - 1)}`;
