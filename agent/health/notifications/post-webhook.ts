import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { AllowList } from '../../../protocol/foundation/egress.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { resolveDestination, serverOf, type UserDestination } from '../../foundation/access/destination.ts';
import { failureCodeOf, HttpClient, type HttpResponse } from '../../foundation/access/http-client.ts';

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
    const request = {
      url: target,
      body,
      headers: { 'user-agent': 'Shoal', 'content-type': 'application/json', ...headers },
      resolve: () => (team ? resolveForTeam : resolve)({ ...serverOf(target), ...team }),
    };
    using http = new HttpClient();
    try {
      const response = await http.send(request, AbortSignal.timeout(TIMEOUT_MS));
      return { status: response.status, body: await readStart(response), retryAfter: response.headers['retry-after'] };
    } catch (error) {
      if (error instanceof ShoalError)
        return { reason: msg('channels.address-refused', { reason: messageOfError(error) }) };
      return { reason: msg('channels.unreachable', { host: target.host, code: failureCodeOf(error) }) };
    }
  };

async function readStart({ body }: HttpResponse): Promise<string> {
  let start = Buffer.alloc(0);
  try {
    for await (const chunk of body) {
      start = Buffer.concat([start, chunk]);
      if (start.length >= RESPONSE_BYTES_MAX) break;
    }
  } catch {
    // The status has arrived, so the receiver has the message even if its body breaks off.
  }
  return start.toString('utf8', 0, RESPONSE_BYTES_MAX);
}
