import { createHash, randomUUID } from 'node:crypto';
import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { folderOf } from '../core/buckets.ts';
import type { SizedBlob } from '../core/sizes.ts';
import type { SignedRequest, SignedResponse, SignedSender, StoredRange } from '../outbound/outbound.ts';
import type { BucketAccess, Buckets, ObjectState } from './buckets.ts';

/** Larger blobs are uploaded in parts of this size. S3 needs at least 5 MiB, and allows 10,000 parts. */
const PART_BYTES = 32 * 1_024 ** 2;
const PARTS = 10_000;
const PART_ATTEMPTS = 3;
const REQUEST_MS = 60_000;
/** Pushes and `shoal status` wait for these requests. */
const QUICK_MS = 3_000;
const CHECK_MS = 10_000;

interface S3Request extends Pick<SignedRequest, 'method' | 'expected'> {
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: string | (StoredRange & { readonly sha256: string });
  readonly timeoutMs?: number;
  /** A 404 is returned instead of thrown, unless it says that the bucket does not exist. */
  readonly mayBeMissing?: boolean;
}

/** Implements `Buckets` with the S3 API. Every body is signed with its hash, so the server refuses data that changed on the way. */
export class S3Buckets implements Buckets {
  readonly #sender: SignedSender;

  constructor(sender: SignedSender) {
    this.#sender = sender;
  }

  async check(bucket: BucketAccess, isWriting: boolean, signal: AbortSignal): Promise<void> {
    const body = randomUUID();
    const probe = { key: `checks/${body}`, timeoutMs: isWriting ? CHECK_MS : QUICK_MS };
    if (isWriting) {
      await this.#send(bucket, { ...probe, method: 'PUT', body }, signal);
      const { text } = await this.#send(bucket, { ...probe, method: 'GET' }, signal);
      await this.#send(bucket, { ...probe, method: 'DELETE' }, signal);
      if (text !== body) throw invalidResponse(bucket);
    }
    // A key that may not list objects gets 403 here, and could not tell a missing object from a refusal.
    await this.#send(bucket, { ...probe, method: 'GET', mayBeMissing: true }, signal);
  }

  async put(bucket: BucketAccess, blob: SizedBlob, signal: AbortSignal): Promise<void> {
    const { digest, sizeBytes } = blob;
    const partBytes = Math.max(PART_BYTES, Math.ceil(sizeBytes / PARTS));
    const parts = (await this.#sender.hashParts(blob, partBytes, signal)).map((sha256, index) => ({
      digest,
      sha256,
      start: index * partBytes,
      end: Math.min(sizeBytes, (index + 1) * partBytes),
    }));
    const key = keyOf(digest);
    const [first, second] = parts;
    if (first !== undefined && second === undefined) {
      await this.#send(bucket, { method: 'PUT', key, body: first }, signal);
      return;
    }
    const begun = await this.#send(bucket, { method: 'POST', key, query: { uploads: '' }, body: '' }, signal);
    const uploadId = elementOf(begun.text, 'UploadId');
    if (uploadId === undefined) throw invalidResponse(bucket);
    try {
      const listed: string[] = [];
      for (const [index, body] of parts.entries()) {
        const query = { partNumber: String(index + 1), uploadId };
        const etag = await this.#putPart(bucket, { method: 'PUT', key, query, body }, signal);
        listed.push(`<Part><PartNumber>${query.partNumber}</PartNumber><ETag>${etag}</ETag></Part>`);
      }
      const body = `<CompleteMultipartUpload>${listed.join('')}</CompleteMultipartUpload>`;
      const request = { method: 'POST', key, query: { uploadId }, body, timeoutMs: 10 * REQUEST_MS } as const;
      const response = await this.#send(bucket, request, signal);
      // The server sends the status 200 before it knows the result.
      if (!response.text.includes('<CompleteMultipartUploadResult')) throw refusal(bucket, response);
    } catch (error) {
      // The parts of an unfinished upload are invisible, but are billed.
      const abort = { method: 'DELETE', key, query: { uploadId }, timeoutMs: QUICK_MS } as const;
      await this.#send(bucket, abort, new AbortController().signal).catch(() => undefined);
      throw error;
    }
  }

  async stat(bucket: BucketAccess, blob: SizedBlob, signal: AbortSignal): Promise<ObjectState> {
    const request = { method: 'HEAD', key: keyOf(blob.digest), mayBeMissing: true, timeoutMs: QUICK_MS } as const;
    const { status, sizeBytes = blob.sizeBytes } = await this.#send(bucket, request, signal);
    if (status !== 404) return sizeBytes === blob.sizeBytes ? 'intact' : 'corrupt';
    // The response to HEAD does not say whether the whole bucket is missing.
    await this.check(bucket, false, signal);
    return 'missing';
  }

  async verify(bucket: BucketAccess, blob: SizedBlob, signal: AbortSignal): Promise<ObjectState> {
    const request = { method: 'GET', key: keyOf(blob.digest), mayBeMissing: true, expected: blob } as const;
    const { status, isExpected } = await this.#send(bucket, request, signal);
    if (status === 404) return 'missing';
    return isExpected ? 'intact' : 'corrupt';
  }

  async delete(bucket: BucketAccess, digest: Digest, signal: AbortSignal): Promise<void> {
    await this.#send(bucket, { method: 'DELETE', key: keyOf(digest), mayBeMissing: true }, signal);
  }

  async urlOf(bucket: BucketAccess, digest: Digest): Promise<string> {
    return (await sign(bucket, { method: 'GET', url: objectUrl(bucket, keyOf(digest)).href, signQuery: true })).url
      .href;
  }

  async #putPart(bucket: BucketAccess, request: S3Request, signal: AbortSignal): Promise<string> {
    for (let attempt = 1; ; attempt++) {
      try {
        const { etag = '' } = await this.#send(bucket, request, signal);
        if (!/^[^<>&]+$/.test(etag)) throw invalidResponse(bucket);
        return etag;
      } catch (error) {
        if (attempt === PART_ATTEMPTS || signal.aborted) throw error;
      }
    }
  }

  async #send(bucket: BucketAccess, request: S3Request, signal: AbortSignal): Promise<SignedResponse> {
    const { method, key, query, body, expected, timeoutMs = REQUEST_MS } = request;
    const url = objectUrl(bucket, key);
    url.search = Object.entries(query ?? {})
      .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
      .join('&');
    const hash =
      typeof body === 'object'
        ? body.sha256
        : createHash('sha256')
            .update(body ?? '')
            .digest('hex');
    const { headers } = await sign(bucket, { method, url: url.href, headers: { 'x-amz-content-sha256': hash } });
    const signed = {
      method,
      url: url.href,
      headers: Object.fromEntries(headers),
      body: typeof body === 'string' ? new TextEncoder().encode(body) : body,
      expected,
      resource: resourceOf(bucket),
      timeoutMs,
    };
    const response = await this.#sender.send(signed, signal).catch((error: unknown) => {
      throw aboutBucket(error);
    });
    const isMissing = response.status === 404 && elementOf(response.text, 'Code') !== 'NoSuchBucket';
    if (response.status < 300 || (isMissing && request.mayBeMissing)) return response;
    throw refusal(bucket, response);
  }
}

async function sign(
  { accessKeyId, secretAccessKey, region = 'us-east-1' }: BucketAccess,
  request: { method: string; url: string; headers?: Record<string, string>; signQuery?: boolean },
) {
  const { AwsV4Signer } = await import('aws4fetch');
  return new AwsV4Signer({ ...request, accessKeyId, secretAccessKey, region, service: 's3' }).sign();
}

const keyOf = (digest: Digest): string => `blobs/${digest.replace(':', '/')}`;

function objectUrl(bucket: BucketAccess, key: string): URL {
  const { endpoint, name, isVirtualHosted } = bucket;
  const root = isVirtualHosted ? endpoint.replace('://', `://${name}.`) : `${endpoint}/${name}`;
  const url = URL.parse(`${root}/${folderOf(bucket)}/${key}`);
  if (url === null) throw new ShoalError('invalid-request', msg('storage.invalid-endpoint', { endpoint }));
  return url;
}

const elementOf = (xml: string, name: 'Code' | 'UploadId'): string | undefined =>
  new RegExp(`<${name}>([^<&\\s]{1,1024})</${name}>`).exec(xml)?.[1];

const resourceOf = ({ endpoint, name }: BucketAccess): string => `${endpoint}/${name}`;

const invalidResponse = (bucket: BucketAccess): ShoalError =>
  new ShoalError('upstream-unavailable', msg('storage.invalid-response', { resource: resourceOf(bucket) }));

function refusal(bucket: BucketAccess, { status, text }: SignedResponse): ShoalError {
  const resource = resourceOf(bucket);
  const code = elementOf(text, 'Code')?.slice(0, 64);
  const message =
    code === undefined
      ? msg('storage.status', { resource, status })
      : msg('storage.status-with-code', { resource, status, code });
  return new ShoalError('upstream-unavailable', message);
}

/** Rewords the errors of the HTTP client that speak of a registry. */
function aboutBucket(error: unknown): unknown {
  if (!(error instanceof ShoalError)) return error;
  const { code, params } = error.codedMessage;
  const { resource = '', reason = '' } = params;
  if (code === 'registry.upstream-no-tls') return new ShoalError(error.code, msg('storage.no-tls', { resource }));
  if (code !== 'registry.upstream-unreachable') return error;
  return new ShoalError(error.code, msg('storage.unreachable', { resource, reason }));
}
