import type { LogEntry } from '../../protocol/schemas/logs.ts';
import { linesIn } from '../store/log-stream.ts';
import { open } from './client.ts';

/** A download is truncated at this size because the tab holds it in memory. The CLI streams logs of any size. */
const CHARS_MAX = 64 * 1024 * 1024;
const PATIENCE_MS = 10 * 60_000;

/** Downloads a log as plain text. `isTruncated` is set when it exceeds the size limit. @throws ApiProblem */
export async function readLogText(
  path: string,
  query: URLSearchParams,
  textOf: (entry: LogEntry) => string,
): Promise<{ readonly blob: Blob; readonly isCut: boolean }> {
  const { body } = await open('GET', `${path}?${query}`, {}, PATIENCE_MS);
  const parts: string[] = [];
  let chars = 0;
  if (body !== null) {
    const cut = linesIn();
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    for (let next = await reader.read(); !next.done && chars < CHARS_MAX; next = await reader.read()) {
      const text = cut(next.value)
        .messages.map((message) => `${textOf(JSON.parse(message) as LogEntry)}\n`)
        .join('');
      parts.push(text);
      chars += text.length;
    }
    if (chars >= CHARS_MAX) await reader.cancel();
  }
  return { blob: new Blob(parts, { type: 'text/plain' }), isCut: chars >= CHARS_MAX };
}

/** Starts a browser download of the blob. */
export function saveFile(blob: Blob, name: string): void {
  const url = URL.createObjectURL(blob);
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
