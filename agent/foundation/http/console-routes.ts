import { gzipSync } from 'node:zlib';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { publicRoute } from './permission.ts';
import type { Api } from './typed.ts';

/** Functions that read the files of the built console, by relative path, such as `index.html` or `assets/main-3fa9.js`. */
export type ConsoleFiles = ReadonlyMap<string, () => Promise<Buffer>>;

const types: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
};

/** The Content Security Policy: no inline scripts, no other origins and no embedding in frames. */
const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

const YEAR_S = 365 * 86_400;

/**
 * Serves the console at `/` without authentication: it contains only code, and prompts for a token itself. Only the files in
 * the map are read, so path traversal is impossible. Each file is compressed once, on its first request.
 */
export function consoleRoutes(app: Api, files: ConsoleFiles): void {
  const compressed = new Map<string, Buffer>();
  const gzipped = async (name: string, read: () => Promise<Buffer>): Promise<Buffer> => {
    const known = compressed.get(name) ?? gzipSync(await read(), { level: 9 });
    compressed.set(name, known);
    return known;
  };

  const send = async (request: FastifyRequest, reply: FastifyReply, name: string): Promise<Buffer> => {
    const read = files.get(name);
    if (read === undefined) throw new ShoalError('not-found', missing(name, files.size));
    const wantsGzip = /\bgzip\b/.test(String(request.headers['accept-encoding'] ?? ''));
    const content = await (wantsGzip ? gzipped(name, read) : read());
    const isHashed = name.startsWith('assets/');
    reply
      .type(types[name.slice(name.lastIndexOf('.') + 1)] ?? 'application/octet-stream')
      .header('cache-control', isHashed ? `public, max-age=${YEAR_S}, immutable` : 'no-cache')
      .header('content-security-policy', policy)
      .header('x-content-type-options', 'nosniff')
      .header('x-frame-options', 'DENY')
      .header('referrer-policy', 'no-referrer')
      .header('cross-origin-opener-policy', 'same-origin')
      .header('vary', 'accept-encoding');
    if (wantsGzip) reply.header('content-encoding', 'gzip');
    return content;
  };

  const open = { config: publicRoute, schema: { hide: true } } as const;
  app.get('/', open, (request, reply) => send(request, reply, 'index.html'));
  app.get<{ Params: { '*': string } }>('/assets/*', open, (request, reply) =>
    send(request, reply, `assets/${request.params['*']}`),
  );
  for (const name of files.keys()) {
    if (name !== 'index.html' && !name.startsWith('assets/'))
      app.get(`/${name}`, open, (request, reply) => send(request, reply, name));
  }
}

const missing = (name: string, files: number): Message =>
  files === 0 ? msg('http.console-not-built') : msg('http.console-file-not-found', { name });
