import { createHash } from 'node:crypto';
import { type IncomingMessage, request } from 'node:http';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import type { Digest } from '../../protocol/digest.ts';
import { type Blob, IMAGE_TYPE, type Image } from './random-image.ts';

const TIMEOUT_MS = 120_000;

interface Call {
  readonly headers?: Readonly<Record<string, string | number>>;
  readonly blob?: Blob;
}

/** The result of a pull. Every blob was verified against its digest. */
export interface Pulled {
  readonly digest: Digest;
  readonly blobs: ReadonlyMap<Digest, number>;
}

/** Pushes to and pulls from an OCI registry through a Unix socket, such as a tunnel into a host. */
export class RegistryClient {
  readonly #socketPath: string;
  readonly #headers: Readonly<Record<string, string>>;

  /** @param login `user:password` */
  constructor(socketPath: string, login?: string) {
    this.#socketPath = socketPath;
    this.#headers = login === undefined ? {} : { authorization: `Basic ${Buffer.from(login).toString('base64')}` };
  }

  /** Pushes the image's missing blobs and then its manifest under the tag. */
  async push(repository: string, tag: string, image: Image): Promise<void> {
    for (const blob of [...image.layers, image.config]) await this.#pushBlob(repository, blob);
    const put = { headers: { 'content-type': IMAGE_TYPE }, blob: image.manifest };
    await this.#expect(201, 'PUT', `/v2/${repository}/manifests/${tag}`, put);
  }

  /** Downloads and discards an image, three blobs at a time like Docker. */
  async pull(repository: string, reference: string): Promise<Pulled> {
    const path = `/v2/${repository}/manifests/${reference}`;
    const body = await this.#expect(200, 'GET', path, { headers: { accept: IMAGE_TYPE } });
    const manifest = JSON.parse(body) as { config: { digest: Digest }; layers: { digest: Digest }[] };
    const blobs = new Map<Digest, number>();
    const left = [manifest.config, ...manifest.layers];
    const reader = async () => {
      for (let next = left.shift(); next !== undefined; next = left.shift())
        blobs.set(next.digest, await this.readBlob(repository, next.digest));
    };
    await Promise.all([reader(), reader(), reader()]);
    return { digest: sha256(body), blobs };
  }

  /** Downloads a blob and returns its size. @throws Error if it does not match its digest */
  async readBlob(repository: string, digest: Digest): Promise<number> {
    const response = await this.send('GET', `/v2/${repository}/blobs/${digest}`);
    const hash = createHash('sha256');
    let sizeBytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      hash.update(chunk);
      sizeBytes += chunk.length;
    }
    const read = `sha256:${hash.digest('hex')}`;
    if (response.statusCode !== 200 || read !== digest)
      throw new Error(`${digest} returned ${response.statusCode} with ${sizeBytes} bytes of ${read}`);
    return sizeBytes;
  }

  /** Returns whether the repository has this tag or manifest. */
  async has(repository: string, reference: string): Promise<boolean> {
    const response = await this.send('HEAD', `/v2/${repository}/manifests/${reference}`);
    response.resume();
    return response.statusCode === 200;
  }

  /** Deletes a tag or a manifest. */
  async delete(repository: string, reference: string): Promise<void> {
    await this.#expect(202, 'DELETE', `/v2/${repository}/manifests/${reference}`);
  }

  /** Sends one request. The caller must read the response body. */
  send(method: string, path: string, { headers = {}, blob }: Call = {}): Promise<IncomingMessage> {
    const length = blob === undefined ? {} : { 'content-length': blob.sizeBytes };
    return new Promise((resolve, reject) => {
      const sent = request(
        {
          socketPath: this.#socketPath,
          agent: false,
          method,
          path,
          headers: { ...this.#headers, ...length, ...headers },
          timeout: TIMEOUT_MS,
        },
        resolve,
      );
      sent.on('timeout', () => sent.destroy(new Error(`${method} ${path} timed out`)));
      sent.on('error', reject);
      if (blob === undefined) sent.end();
      else pipeline(Readable.from(blob.chunks()), sent).catch(reject);
    });
  }

  async #pushBlob(repository: string, blob: Blob): Promise<void> {
    const known = await this.send('HEAD', `/v2/${repository}/blobs/${blob.digest}`);
    known.resume();
    if (known.statusCode === 200) return;
    const begun = await this.send('POST', `/v2/${repository}/blobs/uploads/`);
    begun.resume();
    const location = new URL(begun.headers.location ?? '', 'http://registry');
    if (begun.statusCode !== 202) throw new Error(`an upload to ${repository} returned ${begun.statusCode}`);
    location.searchParams.set('digest', blob.digest);
    const headers = { 'content-type': 'application/octet-stream' };
    await this.#expect(201, 'PUT', location.pathname + location.search, { headers, blob });
  }

  async #expect(status: number, method: string, path: string, call: Call = {}): Promise<string> {
    const response = await this.send(method, path, call);
    const body = await text(response);
    if (response.statusCode !== status) throw new Error(`${method} ${path} returned ${response.statusCode}: ${body}`);
    return body;
  }
}

const sha256 = (body: string): Digest => `sha256:${createHash('sha256').update(body).digest('hex')}` as Digest;
