import { Agent as HttpAgent, type IncomingMessage, request } from 'node:http';
import { Agent as HttpsAgent, request as secureRequest } from 'node:https';
import { rootCertificates } from 'node:tls';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { ForwardedLine } from '../core/forwarded-line.ts';
import { type Collector, type CollectorTarget, collectorUnavailable } from './collector.ts';

const REQUEST_TIMEOUT_MS = 30_000;

/** Sends log lines as newline-delimited JSON in POST requests, over one keep-alive connection. */
export class HttpCollector implements Collector {
  readonly #target: CollectorTarget;
  readonly #agent: HttpAgent;

  constructor(target: CollectorTarget) {
    this.#target = target;
    const { url, caPem, verify } = target;
    const options = { keepAlive: true, maxSockets: 1 };
    this.#agent = url.startsWith('https:')
      ? new HttpsAgent({
          ...options,
          rejectUnauthorized: verify,
          ...(caPem === undefined ? {} : { ca: [...rootCertificates, caPem] }),
        })
      : new HttpAgent(options);
  }

  async send(lines: readonly ForwardedLine[], signal: AbortSignal): Promise<void> {
    const { statusCode = 0 } = await this.#post(lines.map((line) => `${JSON.stringify(line)}\n`).join(''), signal);
    if (statusCode >= 200 && statusCode < 300) return;
    const code = statusCode === 401 || statusCode === 403 ? 'upstream-denied' : 'upstream-unavailable';
    throw new ShoalError(
      code,
      msg('logs.collector-status', { host: new URL(this.#target.url).host, status: statusCode }),
    );
  }

  close(): void {
    this.#agent.destroy();
  }

  #post(body: string, signal: AbortSignal): Promise<IncomingMessage> {
    const { url, header } = this.#target;
    const send = url.startsWith('https:') ? secureRequest : request;
    return new Promise((resolve, reject) => {
      const outgoing = send(url, {
        method: 'POST',
        agent: this.#agent,
        signal: AbortSignal.any([signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS)]),
        headers: {
          'content-type': 'application/x-ndjson',
          'content-length': Buffer.byteLength(body),
          ...(header === undefined ? {} : { [header.name]: header.value }),
        },
      });
      outgoing.on('error', (error) => {
        const isTimeout = error.name === 'AbortError' || error.name === 'TimeoutError';
        reject(collectorUnavailable(url, isTimeout ? msg('logs.collector-timeout') : messageOfError(error)));
      });
      outgoing.on('response', (response) => {
        // The body is not used, but it must be read to free the connection.
        response.resume().on('error', () => {});
        response.once('close', () => resolve(response));
      });
      outgoing.end(body);
    });
  }
}
