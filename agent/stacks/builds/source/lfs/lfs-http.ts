import { Agent as HttpAgent, request as httpRequest, type IncomingMessage } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import { serverOf } from '../../../../foundation/access/destination.ts';
import { pinnedLookup, systemError } from '../../../../foundation/access/pinned-lookup.ts';
import type { ConnectionOptions } from '../git-connection.ts';

const REDIRECTS_MAX = 5;
const IDLE_MS = 60_000;
const REDIRECT_STATUS = [301, 302, 303, 307, 308];
const RESERVED_HEADER = /^(host|connection|upgrade|expect|content-length|transfer-encoding|accept-encoding|proxy-.*)$/i;

/** A URL and the headers that authorize a request to it, as the Git LFS API writes them. */
export interface LfsLink {
  readonly href: string;
  readonly header?: Readonly<Record<string, string>> | null;
}

export const invalidResponse = () => new ShoalError('invalid-request', msg('build-source.lfs-invalid'));

/** Sends requests under the address rules of the repository. The program git-lfs would connect to any URL that it is given. */
export class LfsHttp implements Disposable {
  readonly #options: ConnectionOptions;
  readonly #signal: AbortSignal;
  readonly #http = new HttpAgent({ keepAlive: true });
  readonly #https: HttpsAgent;

  constructor(options: ConnectionOptions, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
    this.#https = new HttpsAgent({ keepAlive: true, proxyEnv: { ...options.proxies } });
  }

  /**
   * Returns a successful response. The target of a redirect gets none of the link's headers.
   *
   * @param from the URL that supplied the link. HTTPS never leads to HTTP.
   * @param body makes it a POST request to the API
   */
  async send({ href, header }: LfsLink, from: string, body?: object, redirects = 0): Promise<IncomingMessage> {
    const url = URL.parse(href, from);
    const isAllowed = url?.protocol === 'https:' || (url?.protocol === 'http:' && from.startsWith('http:'));
    if (!isAllowed || redirects > REDIRECTS_MAX) throw invalidResponse();
    const response = await this.#request(url, header, body);
    const { statusCode: status = 0, headers } = response;
    if (status === 200) return response;
    response.destroy();
    if (REDIRECT_STATUS.includes(status) && headers.location)
      return this.send({ href: headers.location }, url.href, body, redirects + 1);
    const code = status === 429 || status >= 500 ? 'git-unavailable' : 'invalid-request';
    throw new ShoalError(code, msg('build-source.lfs-status', { host: url.host, status }));
  }

  [Symbol.dispose](): void {
    this.#http.destroy();
    this.#https.destroy();
  }

  async #request(url: URL, header: LfsLink['header'], body: object | undefined): Promise<IncomingMessage> {
    const { resolve, allowList } = this.#options;
    const addresses = await resolve({ ...serverOf(url), allowList });
    const type = 'application/vnd.git-lfs+json';
    const headers = {
      'user-agent': 'git-lfs/3 (Shoal)',
      ...Object.fromEntries(Object.entries(header ?? {}).filter(([name]) => !RESERVED_HEADER.test(name))),
      ...(body && { accept: type, 'content-type': type }),
    };
    const [request, agent] = url.protocol === 'https:' ? [httpsRequest, this.#https] : [httpRequest, this.#http];
    const options = { agent, headers, method: body ? 'POST' : 'GET', timeout: IDLE_MS, signal: this.#signal };
    return new Promise((done, fail) => {
      const sent = request(url, { ...options, lookup: pinnedLookup(url.hostname, addresses) }, done);
      sent
        .on('timeout', () => sent.destroy(systemError('ETIMEDOUT')))
        .on('error', fail)
        .end(body && JSON.stringify(body));
    });
  }
}
