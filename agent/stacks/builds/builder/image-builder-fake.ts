import { createHash } from 'node:crypto';
import type { Blobs } from '../../../images/blobs/blobs.ts';
import type { RegistryBackend } from '../../../images/registry/registry-backend.ts';
import type { BuildRequest, ImageBuilder } from './image-builder.ts';

const MANIFEST_TYPE = 'application/vnd.docker.distribution.manifest.v2+json';
const CONFIG_TYPE = 'application/vnd.docker.container.image.v1+json';

/** Pushes an image without layers, whose digest depends on the context, the recipe and a script's base image. */
export class FakeImageBuilder implements ImageBuilder {
  readonly requests: BuildRequest[] = [];
  /** Stands for the steps of a build. Replace it to log, wait or fail. */
  steps: (request: BuildRequest) => Promise<void> = async ({ onLog }) => onLog('#1 DONE\n');
  readonly #blobs: Pick<Blobs, 'write'>;
  readonly #registry: () => RegistryBackend;

  constructor(blobs: Pick<Blobs, 'write'>, registry: () => RegistryBackend) {
    this.#blobs = blobs;
    this.#registry = registry;
  }

  async build(request: BuildRequest): Promise<void> {
    const { recipe, labels, signal } = request;
    this.requests.push(request);
    const hash = createHash('sha256').update(JSON.stringify(recipe));
    for await (const chunk of request.context) hash.update(chunk);
    if (recipe.type === 'script') hash.update(await request.pinImage(recipe.baseImage));
    signal.throwIfAborted();
    await new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason), { once: true });
      this.steps(request).then(resolve, reject);
    });
    await this.#push(request, Buffer.from(JSON.stringify({ comment: hash.digest('hex'), config: { Labels: labels } })));
  }

  async #push({ target: { name, tag, login } }: BuildRequest, content: Uint8Array): Promise<void> {
    const registry = this.#registry();
    const repository = name.slice(login.host.length + 1);
    const client = { token: login.password, address: '127.0.0.1', isMirrored: false };
    const caller = await registry.authorize(client, 'image.push', repository);
    const config = { mediaType: CONFIG_TYPE, digest: await this.#blobs.write(content), size: content.length };
    await registry.uploaded(repository, config.digest, config.size);
    const bytes = Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType: MANIFEST_TYPE, config, layers: [] }));
    await registry.putManifest({ repository, tag, digest: undefined, mediaType: MANIFEST_TYPE, bytes }, caller);
  }
}
