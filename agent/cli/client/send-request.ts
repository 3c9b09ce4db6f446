import type { ClientRequest, IncomingMessage } from 'node:http';
import type { RequestOptions } from 'node:https';
import type { Readable } from 'node:stream';
import { lookupOf } from './lookup-of.ts';

/** Opens a streamed request body. It is called again for each attempt. */
export type Upload = () => Readable;

export interface SendOptions {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Upload | undefined;
  readonly signal: AbortSignal;
  readonly ca?: string | undefined;
  /** A unix socket to connect to instead of the URL's host and port. */
  readonly socketPath?: string | undefined;
  readonly connectTimeoutMs: number;
}

/** The connection could not be established, so the request was never sent. */
export class NotConnectedError extends Error {
  constructor(cause: Error) {
    super(cause.message, { cause });
    this.name = 'NotConnectedError';
  }
}

/**
 * Sends one HTTP request to one address, without retries. Resolves when the response headers arrive.
 *
 * @throws NotConnectedError if the request was not sent; after any other error, it may have been executed
 */
export async function sendRequest(url: URL, options: SendOptions): Promise<IncomingMessage> {
  // A static import would load https and TLS on every run.
  const { request } = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  // Node.js frames the body only for POST and PUT. Without a length, a DELETE body would be read as the next request.
  const length = typeof options.body === 'string' ? { 'content-length': Buffer.byteLength(options.body) } : {};
  const headers = { ...options.headers, ...length };
  const { method, signal, ca, socketPath } = options;
  const settings: RequestOptions = { method, headers, signal, ca, socketPath, lookup: lookupOf(url) };
  return new Promise((resolve, reject) => {
    const outgoing: ClientRequest = request(url, settings);
    const tooSlow = () => outgoing.destroy(Object.assign(new Error('connection timed out'), { code: 'ETIMEDOUT' }));
    const timer = setTimeout(tooSlow, options.connectTimeoutMs);
    let isConnected = false;
    const connected = () => {
      isConnected = true;
      clearTimeout(timer);
    };
    const ready = url.protocol === 'https:' ? 'secureConnect' : 'connect';
    outgoing.on('socket', (socket) => (socket.pending ? socket.once(ready, connected) : connected()));
    outgoing.on('error', (error) => {
      clearTimeout(timer);
      reject(isConnected ? error : new NotConnectedError(error));
    });
    outgoing.on('response', resolve);
    if (typeof options.body !== 'function') return void outgoing.end(options.body);
    const upload = options.body().on('error', (error) => outgoing.destroy(error));
    upload.pipe(outgoing).on('close', () => upload.destroy());
  });
}

/** Reads the whole body as text. Throws a `RangeError` if it is larger than `maxBytes`. */
export const readBody = async (response: IncomingMessage, maxBytes: number): Promise<string> =>
  (await readBytes(response, maxBytes)).toString('utf8');

/** Reads the whole body. Throws a `RangeError` if it is larger than `maxBytes`. */
export async function readBytes(response: IncomingMessage, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response) {
    size += chunk.length;
    if (size > maxBytes) throw new RangeError(`the response is larger than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
