import { type ErrorCode, ShoalError } from '../../protocol/errors.ts';
import { DOCKER_HUB, fullName, parseImageReference, upstreamOf } from '../../protocol/image-reference.ts';
import { type Message, msg } from '../../protocol/messages/message.ts';
import type { ManifestRecord } from '../../protocol/schemas/image.ts';
import type { ResolvedImage } from '../apps/api.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { ImageCatalog } from './image-catalog.ts';
import type { UpstreamImages } from './upstream-images.ts';

const DEFAULT_TAG = 'latest';
/** The upstream does not have the image or cannot be reached. A local Docker image of that name is then used instead. */
const FALLBACK_ERRORS: readonly ErrorCode[] = ['image-not-found', 'upstream-unavailable', 'timeout'];

export interface ImageResolverDeps {
  readonly images: ImageCatalog;
  readonly upstreams: Pick<UpstreamImages, 'resolve' | 'resolvePushed'>;
  readonly view: Pick<MeshView, 'hosts'>;
  readonly platformsOf: (record: ManifestRecord, signal: AbortSignal) => Promise<string[]>;
  /** The addresses that users may write for this mesh's registry, such as `127.0.0.1:5000`. */
  readonly ownHosts: readonly string[];
  /** Whether this host's Docker engine has an image with this name. */
  readonly isOnOwnEngine: (reference: string, signal: AbortSignal) => Promise<boolean>;
}

/** Resolves an image reference to a digest when a request is made, so that every host runs the same image. */
export class ImageResolver {
  readonly #deps: ImageResolverDeps;

  constructor(deps: ImageResolverDeps) {
    this.#deps = deps;
  }

  /** Implements `ImagePlatform.resolve`. */
  async resolve(image: string, signal: AbortSignal): Promise<ResolvedImage | undefined> {
    const parsed = parseImageReference(image);
    if (parsed === undefined) {
      throw new ShoalError('invalid-request', msg('images.invalid-reference', { image: image.slice(0, 200) }), {
        fieldErrors: [{ pointer: '/spec/image', detail: msg('images.field-reference-format') }],
      });
    }
    const name = this.#withoutOwnHost(parsed.name);
    const tag = parsed.tag ?? DEFAULT_TAG;
    const { images, upstreams } = this.#deps;
    if (upstreamOf(name) === undefined) {
      const own = await upstreams.resolvePushed(name, parsed.digest ?? tag, signal);
      if (own !== undefined) return this.#resolved(own, signal);
    }
    if (upstreamOf(name) === undefined && (images.has(name) || name !== parsed.name)) {
      throw notFound(msg('images.not-in-repository', { image, repository: name, reference: parsed.digest ?? tag }));
    }
    const isBare = upstreamOf(name) === undefined;
    if (isBare && parsed.digest === undefined && this.#isLocalOnly(parsed.name, tag)) return undefined;
    const repository = fullName(name);
    try {
      return await this.#upstream(image, repository, parsed.digest ?? tag, signal);
    } catch (error) {
      if (!canFallBack(error, repository) || parsed.digest !== undefined) throw error;
      const written = `${parsed.name}:${tag}`;
      // Host records list new images with a delay, so also ask this host's engine about an image that was just built or loaded.
      if (this.#isOnEngine(written) || (await this.#deps.isOnOwnEngine(written, signal))) return undefined;
      // The user may have meant a pushed image. Docker Hub's error alone would be confusing.
      if (!isBare) throw error;
      throw new ShoalError(
        error.code,
        msg('images.not-in-mesh', { image: written, reason: error.codedMessage }),
        error,
      );
    }
  }

  async #upstream(image: string, repository: string, reference: string, signal: AbortSignal): Promise<ResolvedImage> {
    const found = await this.#deps.upstreams.resolve(repository, reference, signal);
    if (found !== undefined) return this.#resolved(found.record, signal);
    const host = upstreamOf(repository)?.host ?? '';
    throw notFound(msg('images.not-in-upstream', { image, host, repository, reference }));
  }

  async #resolved(record: ManifestRecord, signal: AbortSignal): Promise<ResolvedImage> {
    const { repository, digest } = record;
    const platforms = await this.#deps.platformsOf(record, signal);
    return { repository, digest, ...(platforms.length === 0 ? {} : { platforms }) };
  }

  #withoutOwnHost(name: string): string {
    const host = this.#deps.ownHosts.find((own) => name.startsWith(`${own}/`));
    return host === undefined ? name : name.slice(host.length + 1);
  }

  /**
   * Whether the image was built or loaded locally: an engine has it, and no engine has ever pulled that repository. Docker Hub is
   * not asked for such an image, but a registry that appears in its name is. containerd's image store lists every image as pulled.
   */
  #isLocalOnly(name: string, tag: string): boolean {
    return this.#isOnEngine(`${name}:${tag}`) && !this.#engineImages().some((held) => held.startsWith(`${name}@`));
  }

  #isOnEngine(reference: string): boolean {
    return this.#engineImages().includes(reference);
  }

  #engineImages(): readonly string[] {
    return this.#deps.view.hosts().flatMap(({ record }) => record?.images ?? []);
  }
}

/** Docker Hub returns "denied" for an image that does not exist. From other registries, "denied" means that the login was rejected. */
const canFallBack = (error: unknown, repository: string): error is ShoalError =>
  error instanceof ShoalError &&
  (FALLBACK_ERRORS.includes(error.code) ||
    (error.code === 'upstream-denied' && upstreamOf(repository)?.host === DOCKER_HUB));

const notFound = (message: Message): ShoalError =>
  new ShoalError('image-not-found', message, {
    fieldErrors: [{ pointer: '/spec/image', detail: msg('images.field-image-not-found') }],
  });
