import { randomUUID } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg, verbatim } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';

const TIMEOUT_MS = 60_000;
/** Enough for a directory of about 80,000 files. */
const RESPONSE_BYTES_MAX = 4 * 1024 ** 2;
const PATH_LENGTH_MAX = 4_096;

/** Sends requests to `serve-files.sh`, one at a time. */
export class ScriptClient {
  readonly #stream: Duplex;
  readonly #clock: Clock;
  readonly #chunks: AsyncIterator<Buffer>;
  readonly #boundary = randomUUID();
  readonly #turns = new Limiter(1);

  constructor(stream: Duplex, clock: Clock) {
    this.#stream = stream;
    this.#clock = clock;
    this.#chunks = stream[Symbol.asyncIterator]();
    stream.write(`${this.#boundary}\n`);
  }

  /** Returns the operation's output. @throws ShoalError not-found, forbidden, conflict, timeout, host-unreachable */
  async run(operation: string, path: string, a: string | number = '', b = 0, data?: Uint8Array): Promise<Buffer> {
    const lines = [operation, asOperand(path), String(a), String(b)];
    if (lines.some((line) => line.length > PATH_LENGTH_MAX || line.includes('\n') || line.includes('\0')))
      throw new ShoalError('invalid-request', msg('files.bad-path'));
    const request = Buffer.concat([Buffer.from(`${lines.join('\n')}\n`), data ?? Buffer.alloc(0)]);
    const response = await this.#turns.run(() => this.#send(request, path));
    const at = response.lastIndexOf(`${this.#boundary}:`);
    const markBytes = this.#boundary.length + 1;
    const status = response.subarray(at + markBytes, -markBytes).toString('utf8', 0, 3 * PATH_LENGTH_MAX);
    if (status.startsWith('0 ')) return response.subarray(0, at);
    throw errorOf(path, status);
  }

  async #send(request: Buffer, path: string): Promise<Buffer> {
    const stream = this.#stream;
    const cancel = this.#clock.after(TIMEOUT_MS, () =>
      stream.destroy(new ShoalError('timeout', msg('files.timeout', { path }))),
    );
    try {
      stream.write(request);
      return await this.#receive(path);
    } catch (error) {
      stream.destroy();
      throw streamError(stream.errored ?? error);
    } finally {
      cancel();
    }
  }

  async #receive(path: string): Promise<Buffer> {
    const end = `${this.#boundary}.`;
    let response = Buffer.alloc(0);
    let length = 0;
    while (response.toString('latin1', length - end.length, length) !== end) {
      const { done, value } = await this.#chunks.next();
      if (done) throw new ShoalError('host-unreachable', msg('files.interrupted'));
      const needed = length + value.length;
      if (needed > RESPONSE_BYTES_MAX) throw new ShoalError('too-large', msg('files.too-many-entries', { path }));
      if (needed > response.length) response = Buffer.concat([response], 2 * needed);
      length += value.copy(response, length);
    }
    return response.subarray(0, length);
  }
}

/** Makes sure that no tool takes a path for an option. */
export const asOperand = (path: string): string => (path.startsWith('/') ? path : `./${path}`);

/** Explains why a stream to a container has failed. */
export const streamError = (cause: unknown): ShoalError =>
  cause instanceof ShoalError ? cause : new ShoalError('host-unreachable', msg('files.interrupted'), { cause });

function errorOf(path: string, status: string): ShoalError {
  const line = status.replace(/^\d+ /, '').split('\n')[0] ?? '';
  const reason = line.split(': ').at(-1) || `exit ${status}`;
  if (/^no such file|nonexistent/i.test(reason)) return new ShoalError('not-found', msg('files.not-found', { path }));
  if (/^permission denied|not permitted/i.test(reason))
    return new ShoalError('forbidden', msg('files.denied', { path }));
  // A missing tool is named before the last colon.
  const text = (reason.endsWith('not found') ? line : reason).slice(0, 200).replace(/\p{C}/gu, '?');
  return new ShoalError('conflict', msg('files.failed', { path, reason: verbatim(text) }));
}
