import { Agent } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from 'acme-client';
import { messageOfError, ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import { backoffMs } from '../lib/core/backoff.ts';
import type { Acme, AcmeOrder, AcmeOutcome } from './acme.ts';
import { generateKey, parseCertificate } from './pem.ts';

type Library = typeof import('acme-client');

const ORDER_TIMEOUT_MS = 120_000;
const REQUEST_TIMEOUT_MS = 30_000;
const RESPONSE_BYTES_MAX = 256 * 1024;
const POLL_FIRST_MS = 250;
const POLL_MAX_MS = 5_000;

/**
 * Orders certificates with acme-client, which is loaded on first use. Its HTTP settings are global, so a process must run one order
 * at a time. The library's own retries and polling are not used, because they cannot be cancelled.
 */
export const httpAcme: Acme = {
  async order(order, cancelled): Promise<AcmeOutcome> {
    const signal = AbortSignal.any([cancelled, AbortSignal.timeout(ORDER_TIMEOUT_MS)]);
    const { default: library } = await import('acme-client');
    using http = configureHttp(library, order, signal);
    try {
      const { keyPem } = generateKey();
      const certPem = await obtain(library, order, keyPem, signal);
      const { names, ...certificate } = parseCertificate({ certPem, keyPem }, Date.now());
      if (!names.includes(order.name)) return { ok: false, reason: msg('certificates.acme-wrong-name', { names }) };
      return { ok: true, certificate };
    } catch (error) {
      const { directory } = order;
      if (signal.aborted) return { ok: false, reason: msg('certificates.acme-timeout', { directory }) };
      const reason = messageOfError(error);
      if (error instanceof ShoalError) {
        const invalid = error.fieldErrors[0]?.detail;
        return { ok: false, reason: invalid ? msg('certificates.acme-unusable', { reason: invalid }) : reason };
      }
      return { ok: false, reason: msg('certificates.acme-refused', { reason }), ...http.retryAfter() };
    }
  },
};

async function obtain(library: Library, request: AcmeOrder, keyPem: string, signal: AbortSignal): Promise<string> {
  const { name, directory, email, accountKeyPem } = request;
  const client = new library.Client({ directoryUrl: directory, accountKey: accountKeyPem });
  await client.createAccount({ termsOfServiceAgreed: true, contact: [`mailto:${email}`] });
  const order = await client.createOrder({ identifiers: [{ type: 'dns', value: name }] });
  const pending = (await client.getAuthorizations(order)).filter(({ status }) => status === 'pending');
  for (const { challenges } of pending) {
    const challenge = challenges.find(({ type }) => type === 'http-01');
    if (challenge === undefined) throw new ShoalError('conflict', msg('certificates.no-http-challenge'));
    await client.completeChallenge(challenge);
  }
  if ((await waitWhile('pending', client, order, signal)).status === 'invalid') {
    const challenges = (await client.getAuthorizations(order)).flatMap(({ challenges }) => challenges);
    const reason = detailOf(challenges.find(({ error }) => error !== undefined)?.error);
    throw new ShoalError('conflict', msg('certificates.challenge-failed', { name, reason }));
  }
  const [, csr] = await library.crypto.createCsr({ altNames: [name] }, keyPem);
  await client.finalizeOrder(order, csr);
  const finished = await waitWhile('processing', client, order, signal);
  if (finished.status !== 'valid') throw new Error(detailOf(finished.error));
  return client.getCertificate(finished);
}

async function waitWhile(
  status: string,
  client: Client,
  order: Parameters<Client['getOrder']>[0],
  signal: AbortSignal,
) {
  for (let polls = 1; ; polls++) {
    await sleep(backoffMs(polls, POLL_FIRST_MS, POLL_MAX_MS), undefined, { signal });
    const current = await client.getOrder(order);
    if (current.status !== status) return current;
  }
}

/** Returns the text of a problem document (RFC 8555, section 6.7). */
const detailOf = (problem: object | undefined): string =>
  problem !== undefined && 'detail' in problem ? String(problem.detail) : JSON.stringify(problem ?? {});

/** Applies the limits and trusted CAs of one order to the library's requests. Dispose the result to close its connections. */
function configureHttp({ axios }: Library, { directory, caPem }: AcmeOrder, signal: AbortSignal) {
  const httpsAgent = new Agent(caPem === undefined ? {} : { ca: caPem });
  const limits = { timeout: REQUEST_TIMEOUT_MS, maxContentLength: RESPONSE_BYTES_MAX, maxRedirects: 0 };
  let retryAfter = '';
  Object.assign(axios.defaults, { ...limits, httpsAgent, signal });
  // The library's interceptors retry without a time limit, and hide the cause of network errors.
  axios.interceptors.request.clear();
  axios.interceptors.response.clear();
  axios.interceptors.response.use(
    (response) => {
      if (response.status >= 400) retryAfter = String(response.headers['retry-after'] ?? '');
      return response;
    },
    (error: unknown) => {
      const reason = messageOfError(error);
      throw new ShoalError('host-unreachable', msg('certificates.acme-unreachable', { directory, reason }));
    },
  );
  return {
    /** Returns the `Retry-After` of the last error response, which is a number of seconds or a date. */
    retryAfter(): { retryAfterMs?: number } {
      const retryAfterMs = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1_000 : Date.parse(retryAfter) - Date.now();
      return retryAfterMs > 0 ? { retryAfterMs } : {};
    },
    [Symbol.dispose]: () => httpsAgent.destroy(),
  };
}
