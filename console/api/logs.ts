import type { ApiLine, ApiQuery } from '../../protocol/api-client.ts';
import { open, type RequestOptions } from './client.ts';

/** The app, apps, run or container whose log is read. */
export type LogSource =
  | { readonly stack: string; readonly app: string; readonly run?: string }
  | { readonly stack: string; readonly apps: readonly string[] }
  | { readonly container: string };
export type LogQuery = ApiQuery<'readAppLogs'>;

/** A download is truncated at this size because the tab holds it in memory. The CLI streams logs of any size. */
const DOWNLOAD_CHARS_MAX = 64 * 1024 * 1024;
const DOWNLOAD_TIMEOUT_MS = 10 * 60_000;

/** Requests a log. The response has server-sent events if the query has `follow`, and one JSON entry per line otherwise. */
export function openLog(params: LogSource, query: LogQuery, options: RequestOptions): Promise<Response> {
  if ('container' in params) return open('readContainerLogs', { params, query, ...options });
  if ('apps' in params) {
    const { previous: _previous, container: _container, containerName: _name, replica: _replica, ...rest } = query;
    return open('readStackLogs', {
      params: { stack: params.stack },
      query: { ...rest, apps: params.apps.join() },
      ...options,
    });
  }
  return params.run !== undefined
    ? open('readRunLogs', { params: { ...params, run: params.run }, query, ...options })
    : open('readAppLogs', { params, query, ...options });
}

export const parseLogEntry = (json: string): ApiLine<'readAppLogs'> => JSON.parse(json);

/** Returns a function that takes chunks of text and returns the non-empty lines that each chunk completes. */
export function lineSplitter(): (chunk: string) => readonly string[] {
  let rest = '';
  return (chunk) => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    return lines.filter((line) => line !== '');
  };
}

/** Downloads a log as plain text. `isTruncated` is set when it exceeds the size limit. @throws ApiProblem */
export async function downloadLog(
  source: LogSource,
  query: LogQuery,
  format: (entry: ApiLine<'readAppLogs'>) => string,
): Promise<{ readonly blob: Blob; readonly isTruncated: boolean }> {
  const { body } = await openLog(source, query, { timeoutMs: DOWNLOAD_TIMEOUT_MS });
  const parts: string[] = [];
  let chars = 0;
  if (body !== null) {
    const split = lineSplitter();
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    for (let next = await reader.read(); !next.done && chars < DOWNLOAD_CHARS_MAX; next = await reader.read()) {
      const text = split(next.value)
        .map((line) => `${format(parseLogEntry(line))}\n`)
        .join('');
      parts.push(text);
      chars += text.length;
    }
    if (chars >= DOWNLOAD_CHARS_MAX) await reader.cancel();
  }
  return { blob: new Blob(parts, { type: 'text/plain' }), isTruncated: chars >= DOWNLOAD_CHARS_MAX };
}
