import type { Readable } from 'node:stream';
import { tryJson } from '../../lib/core/try-json.ts';

/** Limit on one line of a stream. Docker never sends a valid line this long. */
const LINE_MAX_BYTES = 1024 * 1024;

/** Parses a stream of newline-delimited JSON objects, skipping lines that are not JSON. */
export async function* jsonLines(stream: Readable): AsyncGenerator<Record<string, unknown>> {
  let rest = '';
  stream.setEncoding('utf8');
  for await (const chunk of stream as AsyncIterable<string>) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    if (rest.length > LINE_MAX_BYTES) throw new Error('Docker sent a line that exceeds the size limit');
    for (const line of lines) {
      const value = parse(line);
      if (value !== undefined) yield value;
    }
  }
  const last = parse(rest);
  if (last !== undefined) yield last;
}

function parse(line: string): Record<string, unknown> | undefined {
  const value = tryJson(line);
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined;
}
