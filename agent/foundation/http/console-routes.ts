import { gzipSync } from 'node:zlib';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { publicRoute } from './permission.ts';
import type { Api } from './typed.ts';

/** The files of the built console, by relative path, such as `index.html` or `assets/main-3fa9.js`. */
export type ConsoleFiles = ReadonlyMap<string, Buffer>;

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
 * Serves the console at `/` without authentication: it contains only code, and prompts for a token itself. Files come from a map
 * in memory, so path traversal is impossible. Each file is compressed once, on its first request.
 */
export function consoleRoutes(app: Api, files: ConsoleFiles): void {
  const compressed = new Map<string, Buffer>();
  const gzipped = (name: string, content: Buffer): Buffer => {
    const known = compressed.get(name) ?? gzipSync(content, { level: 9 });
    compressed.set(name, known);
    return known;
  };

  const send = (request: FastifyRequest, reply: FastifyReply, name: string): FastifyReply => {
    const content = files.get(name);
    if (content === undefined) throw new ShoalError('not-found', missing(name, files.size));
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
    if (!/\bgzip\b/.test(String(request.headers['accept-encoding'] ?? ''))) return reply.send(content);
    return reply.header('content-encoding', 'gzip').send(gzipped(name, content));
  };

  const open = { config: publicRoute, schema: { hide: true } } as const;
  app.get('/', open, (request, reply) => send(request, reply, 'index.html'));
  for (const name of files.keys()) {
    if (name !== 'index.html') app.get(`/${name}`, open, (request, reply) => send(request, reply, name));
  }
}

const missing = (name: string, files: number): Message =>
  files === 0 ? msg('http.console-not-built') : msg('http.console-file-not-found', { name });
