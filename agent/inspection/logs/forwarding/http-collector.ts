import { finished } from 'node:stream/promises';
import { rootCertificates } from 'node:tls';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { anyAddress, failureCodeOf, HttpClient } from '../../../foundation/access/http-client.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { ForwardedLine } from '../core/forwarded-line.ts';
import { type Collector, type CollectorTarget, collectorUnavailable } from './collector.ts';

const REQUEST_TIMEOUT_MS = 30_000;

/** Sends log lines as newline-delimited JSON in POST requests, over one keep-alive connection. */
export class HttpCollector implements Collector {
  readonly #target: CollectorTarget;
  readonly #http: HttpClient;

  constructor(target: CollectorTarget) {
    this.#target = target;
    const ca = target.caPem === undefined ? undefined : [...rootCertificates, target.caPem];
    this.#http = new HttpClient({ ca, isCertificateIgnored: !target.verify });
  }

  async send(lines: readonly ForwardedLine[], signal: AbortSignal): Promise<void> {
    const status = await this.#post(lines.map((line) => `${JSON.stringify(line)}\n`).join(''), signal);
    if (status >= 200 && status < 300) return;
    const code = status === 401 || status === 403 ? 'upstream-denied' : 'upstream-unavailable';
    throw new ShoalError(code, msg('logs.collector-status', { host: new URL(this.#target.url).host, status }));
  }

  close(): void {
    this.#http[Symbol.dispose]();
  }

  async #post(body: string, signal: AbortSignal): Promise<number> {
    const { url, header } = this.#target;
    const headers = { 'content-type': 'application/x-ndjson', ...(header && { [header.name]: header.value }) };
    const deadline = AbortSignal.any([signal, deadlineAfter(REQUEST_TIMEOUT_MS)]);
    try {
      const response = await this.#http.send({ url: new URL(url), resolve: anyAddress, headers, body }, deadline);
      // The body is not used, but it must be read to free the connection.
      await finished(response.body.resume()).catch(() => {});
      return response.status;
    } catch (error) {
      const isTimeout = signal.aborted || failureCodeOf(error) === 'ETIMEDOUT';
      throw collectorUnavailable(url, isTimeout ? msg('logs.collector-timeout') : messageOfError(error));
    }
  }
}
