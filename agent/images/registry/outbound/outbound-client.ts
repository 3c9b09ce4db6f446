import { createHash } from 'node:crypto';
import { type Digest, digestParts } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import {
  failureCodeOf,
  type HttpResponse,
  linkedUrl,
  type RequestBody,
} from '../../../foundation/access/http-client.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { BlobStore } from '../../blobs/blob-store/blob-store.ts';
import type { SizedBlob } from '../core/sizes.ts';
import { type Connections, createConnections } from '../upstream/connections.ts';
import { cancelled, connectionFailure, invalidResponse, statusFailure, timedOut } from '../upstream/failures.ts';
import { readSmallBody } from '../upstream/registry-http.ts';
import type { UpstreamManifest } from '../upstream/upstream.ts';
import { MANIFEST_TYPES, type UpstreamClientOptions } from '../upstream/upstream-client.ts';
import type { Outbound, PushTarget, SignedRequest, SignedResponse, StoredRange } from './outbound.ts';

const RESPONSE_MS = 60_000;
const RESPONSE_BYTES_MAX = 64 * 1_024;
/** Transfers may be as slow as 256 kbit/s. */
const SLOWEST_BYTES_PER_MS = 32;
/** Only the code of a registry's error is shown, because its text is untrusted. */
const ERROR_CODE = /"code"\s*:\s*"([A-Z_]{1,64})"/;

interface OutboundClientOptions extends UpstreamClientOptions {
  readonly store: Pick<BlobStore, 'read' | 'verify'>;
}

interface PushRequest {
  readonly method: string;
  /** A path in the repository, or the URL of an upload. */
  readonly to: string | URL;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | StoredRange;
  readonly statuses: readonly number[];
}

/** Implements `Outbound` over HTTP. It has its own connections, so that uploads never delay pulls. */
export class OutboundClient implements Outbound {
  readonly #clock: Clock;
  readonly #store: OutboundClientOptions['store'];
  readonly #connections: Connections;

  constructor({ clock, store, ...connectOptions }: OutboundClientOptions) {
    this.#clock = clock;
    this.#store = store;
    this.#connections = createConnections(clock, connectOptions);
  }

  close(): void {
    for (const { http } of Object.values(this.#connections)) http.close();
  }

  async send({ expected, ...request }: SignedRequest, signal: AbortSignal): Promise<SignedResponse> {
    const url = new URL(request.url);
    const body = this.#bodyOf(request.body, signal);
    const spec = {
      ...request,
      url,
      body,
      access: { url: url.origin, login: undefined },
      authorization: request.headers.authorization,
      timeoutMs: request.timeoutMs + transferMs(body?.sizeBytes ?? 0),
      // A signature is valid for one URL only.
      canRedirect: false,
      idleMs: expected && RESPONSE_MS,
    };
    const response = await this.#connections.trusted.http.send(spec, signal);
    const { etag, 'content-length': length } = response.headers;
    const head = {
      status: response.status,
      etag,
      sizeBytes: length === undefined ? undefined : Number(length),
    };
    if (expected !== undefined && head.status === 200)
      return { ...head, text: '', isExpected: await this.#matches(response, expected, request.resource, signal) };
    const readLimits = { maxBytes: RESPONSE_BYTES_MAX, timeoutMs: request.timeoutMs, resource: request.resource };
    return { ...head, text: String(await readSmallBody(response, readLimits, this.#clock, signal)), isExpected: false };
  }

  async hashParts({ digest, sizeBytes }: SizedBlob, partBytes: number, signal: AbortSignal): Promise<string[]> {
    const { algorithm, hex } = digestParts(digest);
    const whole = createHash(algorithm);
    const hashes: string[] = [];
    for (let start = 0; start === 0 || start < sizeBytes; start += partBytes) {
      const part = createHash('sha256');
      for await (const chunk of this.#store.read(
        digest,
        { start, end: Math.min(sizeBytes, start + partBytes) },
        signal,
      )) {
        part.update(chunk);
        whole.update(chunk);
      }
      hashes.push(part.digest('hex'));
    }
    if (whole.digest('hex') === hex) return hashes;
    // This removes a damaged copy, so that the next attempt downloads another one.
    await this.#store.verify(digest, signal);
    throw new ShoalError('not-found', msg('registry.blob-damaged'));
  }

  async checkTarget(target: PushTarget, signal: AbortSignal): Promise<void> {
    const to = await this.#beginUpload(target, signal);
    // Not every registry can cancel an upload. An empty one expires.
    await this.#push(target, { method: 'DELETE', to, statuses: [204] }, signal).catch(() => undefined);
  }

  async hasBlob(target: PushTarget, digest: Digest, signal: AbortSignal): Promise<boolean> {
    // A redirect leads to the registry's own storage.
    const statuses = [200, 302, 307, 404];
    return (await this.#push(target, { method: 'HEAD', to: `blobs/${digest}`, statuses }, signal)).status !== 404;
  }

  async pushBlob(target: PushTarget, { digest, sizeBytes }: SizedBlob, signal: AbortSignal): Promise<void> {
    const to = await this.#beginUpload(target, signal);
    // `searchParams` would encode the registry's own parameters again.
    to.search += `${to.search === '' ? '' : '&'}digest=${encodeURIComponent(digest)}`;
    const headers = { 'content-type': 'application/octet-stream' };
    const body = { digest, start: 0, end: sizeBytes };
    const response = await this.#push(target, { method: 'PUT', to, headers, body, statuses: [201, 204, 400] }, signal);
    if (response.status !== 400) return;
    // The registry found another digest, so this host's copy may be damaged.
    await this.#store.verify(digest, signal);
    throw statusFailure(400, resourceOf(target));
  }

  async hasManifest(target: PushTarget, reference: string, digest: Digest, signal: AbortSignal): Promise<boolean> {
    const headers = { accept: MANIFEST_TYPES };
    const request: PushRequest = { method: 'HEAD', to: `manifests/${reference}`, headers, statuses: [200, 404] };
    const response = await this.#push(target, request, signal);
    return response.status === 200 && response.headers['docker-content-digest'] === digest;
  }

  async pushManifest(target: PushTarget, reference: string, manifest: UpstreamManifest, signal: AbortSignal) {
    const headers = { 'content-type': manifest.mediaType };
    const to = `manifests/${reference}`;
    const response = await this.#push(
      target,
      { method: 'PUT', to, headers, body: manifest.bytes, statuses: [200, 201] },
      signal,
    );
    const stored = String(response.headers['docker-content-digest']);
    if (stored.startsWith(`${digestParts(manifest.digest).algorithm}:`) && stored !== manifest.digest)
      throw new ShoalError('conflict', msg('storage.target-changed-digest', { resource: resourceOf(target) }));
  }

  async #beginUpload(target: PushTarget, signal: AbortSignal): Promise<URL> {
    const request: PushRequest = { method: 'POST', to: 'blobs/uploads/', body: new Uint8Array(), statuses: [202] };
    const { headers, url } = await this.#push(target, request, signal);
    try {
      return Object.assign(linkedUrl(headers.location, url), { username: '', password: '' });
    } catch (error) {
      throw connectionFailure(error, resourceOf(target));
    }
  }

  /** Sends a request and reads its response. If the registry requires it, authenticates and retries once. */
  async #push(target: PushTarget, request: PushRequest, signal: AbortSignal): Promise<HttpResponse> {
    const { access } = target;
    const { http, auth } = this.#connections[access.isUntrusted ? 'untrusted' : 'trusted'];
    const url = urlOf(target, request.to);
    const resource = resourceOf(target);
    const scope = `repository:${target.repository}:pull,push`;
    const body = this.#bodyOf(request.body, signal);
    const timeoutMs = RESPONSE_MS + transferMs(body?.sizeBytes ?? 0);
    const spec = { method: request.method, headers: request.headers ?? {}, url, access, body, resource, timeoutMs };
    const send = (authorization: string | undefined) =>
      http.send({ ...spec, authorization, canRedirect: false }, signal).catch(explainPrivateAddress);
    // An upload may be on another server, which must not get the login.
    const isRegistry = url.origin === new URL(access.url).origin;
    let response = await send(isRegistry ? auth.cached(access, scope) : undefined);
    if (response.status === 401 && isRegistry) {
      response.body.destroy();
      response = await send(await auth.obtain(access, scope, response.headers['www-authenticate'], resource, signal));
    }
    const readLimits = { maxBytes: RESPONSE_BYTES_MAX, timeoutMs: RESPONSE_MS, resource };
    const text = String(await readSmallBody(response, readLimits, this.#clock, signal));
    const { status } = response;
    if (request.statuses.includes(status)) return response;
    const failure = statusFailure(status, resource);
    const code = ERROR_CODE.exec(text)?.[1];
    const message =
      code === undefined ? failure.codedMessage : msg('storage.target-refused', { resource, status, code });
    // These concern one image, so the target may still accept others.
    throw new ShoalError([400, 409, 412, 413, 415].includes(status) ? 'conflict' : failure.code, message);
  }

  #bodyOf(body: Uint8Array | StoredRange | undefined, signal: AbortSignal): RequestBody | undefined {
    if (body === undefined) return undefined;
    if (body instanceof Uint8Array) return { sizeBytes: body.length, open: () => [body] };
    return { sizeBytes: body.end - body.start, open: () => this.#store.read(body.digest, body, signal) };
  }

  async #matches({ body }: HttpResponse, blob: SizedBlob, resource: string, signal: AbortSignal): Promise<boolean> {
    const { algorithm, hex } = digestParts(blob.digest);
    const hash = createHash(algorithm);
    let leftBytes = blob.sizeBytes;
    try {
      for await (const chunk of body as AsyncIterable<Buffer>) {
        leftBytes -= chunk.length;
        if (leftBytes < 0) return false;
        hash.update(chunk);
      }
    } catch (error) {
      if (signal.aborted) throw cancelled(resource);
      throw failureCodeOf(error) === 'ETIMEDOUT' ? timedOut(resource, RESPONSE_MS) : connectionFailure(error, resource);
    }
    return hash.digest('hex') === hex;
  }
}

const transferMs = (sizeBytes: number): number => Math.ceil(sizeBytes / SLOWEST_BYTES_PER_MS);

function urlOf(target: PushTarget, to: string | URL): URL {
  const url =
    to instanceof URL ? to : URL.parse(`${target.access.url.replace(/\/+$/, '')}/v2/${target.repository}/${to}`);
  if (url === null) throw invalidResponse(msg('registry.upstream-invalid-url', { resource: resourceOf(target) }));
  return url;
}

const resourceOf = ({ access, repository }: PushTarget): string =>
  `${URL.parse(access.url)?.host ?? 'registry'}/${repository}`;

/** The usual advice, to add the registry as an upstream, does not allow pushes to it. */
function explainPrivateAddress(error: unknown): never {
  const isPrivate = error instanceof ShoalError && error.codedMessage.code === 'image-access.private-address';
  throw isPrivate ? new ShoalError(error.code, msg('storage.target-private')) : error;
}
