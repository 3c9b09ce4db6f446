import type { IncomingMessage } from 'node:http';
import { isMessage } from '../../../protocol/messages/template.ts';
import type { Problem } from '../../../protocol/schemas/foundation/common.ts';
import { readBody } from './send-request.ts';

/** Reads the problem document of an error response. Invalid fields are dropped, since a proxy may have sent it. */
export async function readProblem(response: IncomingMessage, maxBytes: number): Promise<Problem> {
  const status = response.statusCode ?? 0;
  const found = parseObject(await readBody(response, maxBytes));
  const text = (name: keyof Problem, fallback: string): string => {
    const value = found[name];
    return typeof value === 'string' ? value : fallback;
  };
  const instance = text('instance', '');
  return {
    type: text('type', 'about:blank'),
    title: text('title', `HTTP ${status} ${response.statusMessage ?? ''}`.trim()),
    status,
    detail: text('detail', ''),
    ...(isMessage(found.codedDetail) ? { codedDetail: found.codedDetail } : {}),
    code: text('code', ''),
    retryable: found.retryable === true,
    ...(instance === '' ? {} : { instance }),
    ...(Array.isArray(found.errors) ? { errors: found.errors.filter(isFieldError) } : {}),
  };
}

/** Parses a JSON object. Returns an empty object for anything else, such as a proxy's HTML page. */
function parseObject(text: string): { readonly [name: string]: unknown } {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}

const isFieldError = (value: unknown): value is { pointer: string; detail: string } =>
  typeof value === 'object' &&
  value !== null &&
  'pointer' in value &&
  typeof value.pointer === 'string' &&
  'detail' in value &&
  typeof value.detail === 'string';
