import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { ShoalError } from '../../protocol/errors.ts';
import { resolveDestination, serverOf } from '../access/destination.ts';

const TIMEOUT_MS = 10_000;

/** Posts JSON. Returns undefined on success, or a reason that never contains the URL or the response body. */
export type PostWebhook = (url: string, body: string) => Promise<string | undefined>;

/** Connects to an address that `resolveDestination` has checked, and follows no redirects. */
export async function postWebhook(url: string, body: string, resolve = resolveDestination): ReturnType<PostWebhook> {
  try {
    const target = new URL(url);
    const [hostname] = await resolve(serverOf(target));
    if (hostname === undefined) return 'ENOTFOUND';
    const request = target.protocol === 'https:' ? httpsRequest : httpRequest;
    // Node.js verifies the certificate against the Host header.
    const headers = { host: target.host, 'content-type': 'application/json' };
    const status = await new Promise<number>((done, fail) => {
      const options = { method: 'POST', hostname, headers, agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
      request(target, options, (response) => {
        done(response.statusCode ?? 0);
        response.destroy();
      })
        .on('error', fail)
        .end(body);
    });
    return status >= 200 && status < 300 ? undefined : `HTTP ${status}`;
  } catch (error) {
    if (error instanceof ShoalError) return 'ADDRESS_NOT_ALLOWED';
    const { code = 'REQUEST_FAILED' } = error as NodeJS.ErrnoException;
    return code === 'ABORT_ERR' ? 'ETIMEDOUT' : code;
  }
}
