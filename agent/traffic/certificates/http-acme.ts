import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from 'acme-client';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { anyAddress, type HttpOptions, sendOnce } from '../../foundation/access/http-client.ts';
import { backoffMs } from '../../foundation/lib/core/backoff.ts';
import type { Acme, AcmeOrder, AcmeOutcome } from './acme.ts';
import { generateKey, parseCertificate } from './pem.ts';
import { loadX509 } from './x509-signer.ts';

type Library = typeof import('acme-client');

const ORDER_TIMEOUT_MS = 120_000;
const DNS_ORDER_TIMEOUT_MS = 240_000;
const REQUEST_TIMEOUT_MS = 30_000;
const RESPONSE_BYTES_MAX = 256 * 1024;
const POLL_FIRST_MS = 250;
const POLL_MAX_MS = 5_000;
const CAA_PROBLEM = 'urn:ietf:params:acme:error:caa';

/** A failure that another type of challenge may avoid. */
class ChallengeError extends ShoalError {
  constructor(reason: Message) {
    super('conflict', reason);
  }
}

/**
 * Orders certificates with acme-client, which is loaded on first use. Its HTTP settings are global, so a process must run one order
 * at a time. The library's own retries and polling are not used, because they cannot be cancelled.
 */
export const httpAcme = (proxies: HttpOptions['proxies']): Acme => ({
  async order(order, cancelled): Promise<AcmeOutcome> {
    const timeoutMs = order.publishTxt ? DNS_ORDER_TIMEOUT_MS : ORDER_TIMEOUT_MS;
    const signal = AbortSignal.any([cancelled, AbortSignal.timeout(timeoutMs)]);
    await loadX509();
    const { default: library } = await import('acme-client');
    const http = configureHttp(library, order, proxies, signal);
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
      if (error instanceof ChallengeError) return { ok: false, reason, isChallengeFailure: true };
      if (error instanceof ShoalError) {
        const invalid = error.fieldErrors[0]?.detail;
        return { ok: false, reason: invalid ? msg('certificates.acme-unusable', { reason: invalid }) : reason };
      }
      return { ok: false, reason: msg('certificates.acme-refused', { reason }), ...http.retryAfter() };
    }
  },
});

async function obtain(library: Library, request: AcmeOrder, keyPem: string, signal: AbortSignal): Promise<string> {
  const { name, directory, email, accountKeyPem, publishTxt } = request;
  const challengeType = publishTxt ? 'dns-01' : 'http-01';
  const client = new library.Client({ directoryUrl: directory, accountKey: accountKeyPem });
  await client.createAccount({ termsOfServiceAgreed: true, contact: [`mailto:${email}`] });
  const order = await client.createOrder({ identifiers: [{ type: 'dns', value: name }] });
  const pending = (await client.getAuthorizations(order)).filter(({ status }) => status === 'pending');
  for (const { challenges } of pending) {
    const challenge = challenges.find(({ type }) => type === challengeType);
    if (challenge === undefined) throw new ChallengeError(msg('certificates.challenge-not-offered', { challengeType }));
    await publishTxt?.(await client.getChallengeKeyAuthorization(challenge), signal).catch((error: unknown) => {
      throw new ChallengeError(messageOfError(error));
    });
    if (!publishTxt) await request.publishToken?.(challenge.token, signal);
    await client.completeChallenge(challenge);
  }
  if ((await waitWhile('pending', client, order, signal)).status === 'invalid') {
    const challenges = (await client.getAuthorizations(order)).flatMap(({ challenges }) => challenges);
    const problem = challenges.find(({ error }) => error !== undefined)?.error;
    const params = { name, reason: detailOf(problem) };
    if (problem !== undefined && 'type' in problem && problem.type === CAA_PROBLEM)
      throw new ShoalError('conflict', msg('certificates.caa-forbids', params));
    throw new ChallengeError(
      publishTxt ? msg('certificates.dns-challenge-failed', params) : msg('certificates.challenge-failed', params),
    );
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

/** Sends the library's requests with Shoal's client, under the limits and trusted CAs of one order. */
function configureHttp({ axios }: Library, order: AcmeOrder, proxies: HttpOptions['proxies'], signal: AbortSignal) {
  const { directory, caPem: ca } = order;
  const options = { ca, proxies, resolve: anyAddress, timeoutMs: REQUEST_TIMEOUT_MS, maxBytes: RESPONSE_BYTES_MAX };
  let retryAfter = '';
  // The library's interceptors retry without a time limit, and hide the cause of network errors.
  axios.interceptors.request.clear();
  axios.interceptors.response.clear();
  axios.defaults.adapter = async (config) => {
    try {
      const request = {
        url: new URL(config.url ?? ''),
        method: config.method?.toUpperCase(),
        headers: config.headers.toJSON(true) as Record<string, string>,
        body: config.data,
      };
      const { status, headers, bytes } = await sendOnce({ ...options, ...request }, signal);
      if (status >= 400) retryAfter = headers['retry-after'] ?? '';
      return { config, status, statusText: '', headers, data: bytes.toString() };
    } catch (error) {
      const reason = messageOfError(error);
      throw new ShoalError('host-unreachable', msg('certificates.acme-unreachable', { directory, reason }));
    }
  };
  return {
    /** Returns the `Retry-After` of the last error response, which is a number of seconds or a date. */
    retryAfter(): { retryAfterMs?: number } {
      const retryAfterMs = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1_000 : Date.parse(retryAfter) - Date.now();
      return retryAfterMs > 0 ? { retryAfterMs } : {};
    },
  };
}
