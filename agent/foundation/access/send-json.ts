import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { Agent, request as httpsRequest } from 'node:https';
import { tryJson } from '../lib/core/try-json.ts';
import { deadlineAfter } from '../lib/deadline-after.ts';
import { pinnedLookup, systemError } from './pinned-lookup.ts';

const TIMEOUT_MS = 20_000;
/** A page of GitHub has 100 pull requests, each with two repositories and a description of up to 256 KiB. */
const RESPONSE_BYTES_MAX = 32 * 1_024 ** 2;

interface JsonRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: object | undefined;
  /** The checked addresses of the URL's host. Without any, only a proxy can reach it. */
  readonly addresses: readonly string[];
  readonly proxies: Readonly<Record<string, string | undefined>>;
  /** Creates the error for a request without a response, from a code such as ETIMEDOUT. */
  readonly unavailable: (reason: string) => Error;
}

export interface JsonResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** Undefined if it is not JSON. */
  readonly body: unknown;
}

/** Sends one request, and follows no redirect. As with git, only HTTPS uses the proxy. */
export async function sendJson(request: JsonRequest, signal: AbortSignal): Promise<JsonResponse> {
  const { method, url, body, proxies } = request;
  const headers = { 'user-agent': 'shoal', ...(body && { 'content-type': 'application/json' }), ...request.headers };
  const deadline = AbortSignal.any([signal, deadlineAfter(TIMEOUT_MS)]);
  const options = { method, headers, lookup: pinnedLookup(url.hostname, request.addresses), signal: deadline };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      // A request reports no abort while it waits for a proxy's tunnel.
      deadline.addEventListener('abort', reject, { once: true });
      const sent =
        url.protocol === 'https:'
          ? httpsRequest(
              url,
              { ...options, agent: new Agent({ proxyEnv: { ...proxies }, timeout: TIMEOUT_MS }) },
              resolve,
            )
          : httpRequest(url, { ...options, agent: false }, resolve);
      sent.on('error', reject).end(body && JSON.stringify(body));
    });
    const chunks: Buffer[] = [];
    let sizeBytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      sizeBytes += chunk.length;
      if (sizeBytes > RESPONSE_BYTES_MAX) throw systemError('RESPONSE_TOO_LARGE');
      chunks.push(chunk);
    }
    const { statusCode: status = 0 } = response;
    return { status, headers: response.headers, body: tryJson(Buffer.concat(chunks).toString()) };
  } catch (error) {
    signal.throwIfAborted();
    const reason = deadline.aborted ? 'ETIMEDOUT' : ((error as NodeJS.ErrnoException).code ?? 'REQUEST_FAILED');
    throw request.unavailable(reason);
  }
}
