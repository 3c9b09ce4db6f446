import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { AllowList } from '../../../protocol/egress.ts';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { resolveDestination, serverOf, type UserDestination } from '../../foundation/access/destination.ts';

const TIMEOUT_MS = 10_000;
const RESPONSE_BYTES_MAX = 8_192;

export interface WebhookRequest {
  readonly url: string;
  /** JSON, unless `headers` say otherwise. Without a body, the method is GET. */
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The rules of the team that has chosen the URL. */
  readonly team?: { readonly allowList: AllowList | undefined };
}

export interface WebhookResponse {
  readonly status: number;
  /** The start of the body. */
  readonly body: string;
  readonly retryAfter?: string | undefined;
}

/** Sends a request. Returns the response, or why there is none, in a message that has only the host of the URL. */
export type PostWebhook = (request: WebhookRequest) => Promise<WebhookResponse | { readonly reason: Message }>;

type Resolve = (destination: UserDestination) => Promise<string[]>;

/** Connects to an address that has been checked, and follows no redirects. */
export const httpWebhooks =
  (resolveForTeam: Resolve, resolve: Resolve = resolveDestination): PostWebhook =>
  async ({ url, body, headers, team }) => {
    const target = new URL(url);
    const unreachable = (code: string) => ({ reason: msg('channels.unreachable', { host: target.host, code }) });
    try {
      const [hostname] = await (team ? resolveForTeam : resolve)({ ...serverOf(target), ...team });
      if (hostname === undefined) return unreachable('ENOTFOUND');
      const request = target.protocol === 'https:' ? httpsRequest : httpRequest;
      const options = {
        method: body === undefined ? 'GET' : 'POST',
        hostname,
        // Node.js verifies the certificate against the Host header.
        headers: { host: target.host, 'user-agent': 'Shoal', 'content-type': 'application/json', ...headers },
        agent: false,
        signal: AbortSignal.timeout(TIMEOUT_MS),
      };
      const response = await new Promise<IncomingMessage>((done, fail) =>
        request(target, options, done).on('error', fail).end(body),
      );
      const retryAfter = response.headers['retry-after'];
      return { status: response.statusCode ?? 0, body: await readStart(response), retryAfter };
    } catch (error) {
      if (error instanceof ShoalError)
        return { reason: msg('channels.address-refused', { reason: messageOfError(error) }) };
      const { code = 'REQUEST_FAILED' } = error as NodeJS.ErrnoException;
      return unreachable(code === 'ABORT_ERR' ? 'ETIMEDOUT' : code);
    }
  };

async function readStart(response: IncomingMessage): Promise<string> {
  let start = Buffer.alloc(0);
  try {
    for await (const chunk of response) {
      start = Buffer.concat([start, chunk]);
      if (start.length >= RESPONSE_BYTES_MAX) break;
    }
  } catch {
    // The status has arrived, so the receiver has the message even if its body breaks off.
  }
  return start.toString('utf8', 0, RESPONSE_BYTES_MAX);
}
