import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type ClientRequest, request as httpRequest, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { type Digest, isDigest } from '../../../../protocol/digest.ts';

export interface RegistryResponse {
  readonly status: number;
  /** The reason phrase of the status line. */
  readonly reason: string;
  readonly headers: IncomingMessage['headers'];
  readonly body: Buffer;
}

export interface RequestOptions {
  readonly headers?: OutgoingHttpHeaders;
  /** An iterable is sent with chunked encoding and no Content-Length. */
  readonly body?: Uint8Array | string | Iterable<Uint8Array>;
}

/** A raw registry client. It does not normalise paths, correct lengths or hide errors. */
export class RegistryClient {
  readonly #base: URL;
  readonly #headers: OutgoingHttpHeaders;

  constructor(baseUrl: string, headers: OutgoingHttpHeaders = {}) {
    this.#base = new URL(baseUrl);
    this.#headers = headers;
  }

  /** Returns the open request, for tests that abort it halfway. */
  open(method: string, path: string, headers: OutgoingHttpHeaders = {}): ClientRequest {
    const { protocol, hostname, port } = this.#base;
    const options = { method, path, hostname, port, agent: false, headers: { ...this.#headers, ...headers } };
    const isTls = protocol === 'https:';
    const request = isTls ? httpsRequest({ ...options, rejectUnauthorized: false }) : httpRequest(options);
    // `responseTo` reports errors before the response. After the response, the rest of the request is allowed to fail.
    return request.on('error', () => {});
  }

  async ask(method: string, path: string, { headers = {}, body }: RequestOptions = {}): Promise<RegistryResponse> {
    const isWhole = typeof body === 'string' || body instanceof Uint8Array;
    const length = isWhole ? { 'Content-Length': Buffer.byteLength(body) } : {};
    const request = this.open(method, path, { ...length, ...headers });
    const responded = responseTo(request);
    if (isWhole) request.end(body);
    else {
      for (const chunk of body ?? []) request.write(chunk);
      request.end();
    }
    return await responded;
  }

  /** Sends raw bytes on a new connection, then reads everything until the connection closes. */
  async raw(bytes: string): Promise<{ readonly text: string; readonly wasReset: boolean }> {
    const socket = connect(Number(this.#base.port), this.#base.hostname);
    let text = '';
    let wasReset = false;
    socket.on('error', () => {
      wasReset = true;
    });
    socket.write(bytes, () =>
      socket.on('data', (chunk) => {
        text += chunk.toString('latin1');
      }),
    );
    await new Promise((resolve) => socket.on('close', resolve));
    return { text, wasReset };
  }

  async startUpload(repository: string): Promise<string> {
    return locationOf(await this.ask('POST', `/v2/${repository}/blobs/uploads/`));
  }

  /** Pushes a blob like Docker does: one PATCH of unknown length, then an empty PUT. */
  async pushBlob(repository: string, bytes: Uint8Array): Promise<Digest> {
    const digest = digestOf(bytes);
    const sent = await this.ask('PATCH', await this.startUpload(repository), { body: [bytes] });
    const put = await this.ask('PUT', withDigest(locationOf(sent), digest), { body: '' });
    if (put.status !== 201) throw new Error(`the blob was not taken: ${put.status} ${put.body}`);
    return digest;
  }

  async pushManifest(repository: string, reference: string, manifest: Manifest): Promise<RegistryResponse> {
    const headers = { 'Content-Type': manifest.mediaType };
    return await this.ask('PUT', `/v2/${repository}/manifests/${reference}`, { headers, body: manifest.bytes });
  }
}

export async function responseTo(request: ClientRequest): Promise<RegistryResponse> {
  const [response]: [IncomingMessage] = await (once(request, 'response') as Promise<[IncomingMessage]>);
  return {
    status: response.statusCode ?? 0,
    reason: response.statusMessage ?? '',
    headers: response.headers,
    body: await buffer(response),
  };
}

export function digestOf(bytes: Uint8Array | string, algorithm: 'sha256' | 'sha512' = 'sha256'): Digest {
  const text = `${algorithm}:${createHash(algorithm).update(bytes).digest('hex')}`;
  if (isDigest(text)) return text;
  throw new Error('a hash is no digest');
}

export const withDigest = (location: string, digest: string): string =>
  `${location}${location.includes('?') ? '&' : '?'}digest=${digest}`;

export const randomBlob = (sizeBytes = 1_000): Uint8Array => randomBytes(sizeBytes);

let names = 0;
/** Returns a unique repository name, even on a registry that has data from earlier runs. */
export const newRepository = (): string => `conformance/r${randomBytes(5).toString('hex')}${names++}`;

export function locationOf({ status, headers }: RegistryResponse): string {
  if (headers.location === undefined) throw new Error(`no Location in a response with status ${status}`);
  return headers.location;
}

export const jsonOf = ({ body }: RegistryResponse): unknown => JSON.parse(body.toString());

/** Returns the code of an OCI error response, or undefined for any other response. */
export function errorCode(reply: RegistryResponse): string | undefined {
  if (reply.headers['content-type'] !== 'application/json') return undefined;
  const { errors } = Object(jsonOf(reply));
  const code: unknown = Array.isArray(errors) ? Object(errors[0]).code : undefined;
  return typeof code === 'string' ? code : undefined;
}

export const OCI_MANIFEST = 'application/vnd.oci.image.manifest.v1+json';
export const OCI_INDEX = 'application/vnd.oci.image.index.v1+json';
export const OCI_EMPTY = 'application/vnd.oci.empty.v1+json';

export interface Manifest {
  readonly mediaType: string;
  readonly bytes: Buffer;
  readonly digest: Digest;
}

export interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly [field: string]: unknown;
}

/** Creates a manifest with extra whitespace, to check that it is returned byte for byte. */
export function manifestOf(content: object, mediaType = OCI_MANIFEST): Manifest {
  const bytes = Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType, ...content }, undefined, 3));
  return { mediaType, bytes, digest: digestOf(bytes) };
}

export const descriptorOf = ({ mediaType, digest, bytes }: Manifest): Descriptor => ({
  mediaType,
  digest,
  size: bytes.length,
});

export const layerOf = (bytes: Uint8Array, mediaType = 'application/vnd.oci.image.layer.v1.tar'): Descriptor => ({
  mediaType,
  digest: digestOf(bytes),
  size: bytes.length,
});

const CONFIG = Buffer.from('{"architecture":"amd64","os":"linux"}');

/** Creates a one-layer image and pushes its blobs, but not its manifest. */
export async function newImage(client: RegistryClient, repository: string, more: object = {}): Promise<Manifest> {
  const layer = randomBlob();
  await client.pushBlob(repository, CONFIG);
  await client.pushBlob(repository, layer);
  const config = layerOf(CONFIG, 'application/vnd.oci.image.config.v1+json');
  return manifestOf({ config, layers: [layerOf(layer)], ...more });
}
