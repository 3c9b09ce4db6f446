import { isOutageOf, ShoalError } from '../../../protocol/errors.ts';
import { isAlive } from '../../../protocol/foundation/host-status.ts';
import {
  DOCKER_HUB,
  fullName,
  type ImageReference,
  isRepository,
  parseImageReference,
  upstreamOf,
} from '../../../protocol/images/image-reference.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { ManifestRecord } from '../../../protocol/schemas/images/image.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { ImageUser, ResolvedImage } from '../../workloads/apps/api.ts';
import {
  actingIn,
  anonymous,
  isBeyondPreview,
  isOwnName,
  mayPull,
  mayUseLocalImage,
  repositoryFor,
} from './core/image-access.ts';
import type { ImageMetadata } from './image-metadata.ts';
import type { UpstreamImages } from './upstream-images.ts';

const DEFAULT_TAG = 'latest';

export interface ImageResolverDeps {
  readonly images: ImageMetadata;
  readonly records: Pick<CatalogView, 'get'>;
  readonly upstreams: Pick<UpstreamImages, 'resolve' | 'resolvePushed'>;
  readonly view: Pick<MeshView, 'members'>;
  readonly platformsOf: (record: ManifestRecord, signal: AbortSignal) => Promise<string[]>;
  /** The addresses that users may write for this mesh's registry, such as `127.0.0.1:5000`. */
  readonly ownHosts: readonly string[];
  /** Whether this host's Docker engine has an image with this name. */
  readonly isOnOwnEngine: (reference: string, signal: AbortSignal) => Promise<boolean>;
}

interface Lookup {
  /** The reference as the user wrote it. */
  readonly image: string;
  readonly parsed: ImageReference;
  /** The name without the address of the mesh's registry. */
  readonly name: string;
  /** The digest or the tag. */
  readonly reference: string;
  readonly actor: Actor;
  readonly mustBeCurrent: boolean;
  readonly signal: AbortSignal;
}

/** Resolves an image reference to a digest when a request is made, so that every host runs the same image. */
export class ImageResolver {
  readonly #deps: ImageResolverDeps;

  constructor(deps: ImageResolverDeps) {
    this.#deps = deps;
  }

  /** Implements `ImagePlatform.resolve`. */
  async resolve(image: string, user: ImageUser): Promise<ResolvedImage | undefined> {
    const parsed = parseImageReference(image);
    if (parsed === undefined) {
      throw new ShoalError('invalid-request', msg('images.invalid-reference', { image: image.slice(0, 200) }), {
        fieldErrors: [{ pointer: '/spec/image', detail: msg('images.field-reference-format') }],
      });
    }
    const { images, upstreams, records } = this.#deps;
    const { signal, mustBeCurrent = false } = user;
    const name = this.#withoutOwnHost(parsed.name);
    const actor = actingIn(isBeyondPreview(user.stack, name, records) ? anonymous : user.actor, user.stack, records);
    const reference = parsed.digest ?? parsed.tag ?? DEFAULT_TAG;
    const lookup = { image, parsed, name, reference, actor, mustBeCurrent, signal };
    if (upstreamOf(name) !== undefined) return this.#outsideMesh(lookup);
    const isExplicit = name !== parsed.name;
    const isOwn = isOwnName(actor, name, records);
    // A digest means the same content in every registry.
    if (isOwn || ((isExplicit || parsed.digest !== undefined) && mayPull(actor, name, records))) {
      const pushed = await upstreams.resolvePushed(name, reference, signal);
      if (pushed !== undefined) return this.#resolved(pushed, signal);
    }
    if (isExplicit || (isOwn && images.has(name)))
      throw notFound(msg('images.not-in-repository', { image, repository: name, reference }));
    return this.#outsideMesh(lookup);
  }

  /** Resolves an image at its upstream registry. Returns undefined if a Docker engine's own image is used instead. */
  async #outsideMesh(lookup: Lookup): Promise<ResolvedImage | undefined> {
    const { parsed, name, reference, actor, signal } = lookup;
    const isBare = upstreamOf(name) === undefined;
    const canBeLocal = parsed.digest === undefined && mayUseLocalImage(actor, parsed.name, this.#deps.records);
    if (isBare && canBeLocal && this.#isLocalOnly(parsed.name, reference)) return undefined;
    try {
      return await this.#upstream(lookup);
    } catch (error) {
      if (!canFallBack(error, fullName(name)) || parsed.digest !== undefined || lookup.mustBeCurrent) throw error;
      const written = `${parsed.name}:${reference}`;
      // Host records list new images with a delay, so also ask this host's engine about an image that was just built or loaded.
      if (canBeLocal && (this.#isOnEngine(written) || (await this.#deps.isOnOwnEngine(written, signal))))
        return undefined;
      throw isBare ? new ShoalError(error.code, this.#explain(lookup, error.codedMessage), error) : error;
    }
  }

  /** The user may have meant a pushed image. Docker Hub's error alone would be confusing. */
  #explain({ name, reference, actor }: Lookup, reason: Message): Message {
    const { images, records, ownHosts } = this.#deps;
    const image = `${name}:${reference}`;
    return ownHosts.length > 0 && images.has(name) && mayPull(actor, name, records)
      ? msg('image-access.other-team', { image: `${ownHosts[0]}/${image}`, reason })
      : msg('images.not-in-mesh', { image, reason });
  }

  async #upstream({ image, name, reference, actor, mustBeCurrent, signal }: Lookup): Promise<ResolvedImage> {
    const { upstreams, records } = this.#deps;
    const repository = fullName(name);
    const cached = repositoryFor(actor, repository, records);
    const isAllowed = isRepository(cached) && mayPull(actor, cached, records);
    const found = isAllowed
      ? await upstreams.resolve(cached, reference, signal, mustBeCurrent ? 'current' : 'any')
      : undefined;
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
   * Whether the image was built or loaded locally: every member's engine has it, and none has ever pulled that repository. Docker Hub is
   * not asked for such an image, but a registry that appears in its name is. containerd's image store lists every image as pulled.
   */
  #isLocalOnly(name: string, tag: string): boolean {
    const reference = `${name}:${tag}`;
    const isMissing = this.#members().some(
      ({ status, record }) => isAlive(status) && record?.engine.state === 'ready' && !record.images.includes(reference),
    );
    return (
      !isMissing && this.#isOnEngine(reference) && !this.#engineImages().some((held) => held.startsWith(`${name}@`))
    );
  }

  #isOnEngine(reference: string): boolean {
    return this.#engineImages().includes(reference);
  }

  #engineImages(): readonly string[] {
    return this.#members().flatMap(({ record }) => record?.images ?? []);
  }

  /** What a worker says that it has, or lacks, must not change which image a name stands for. */
  #members() {
    return this.#deps.view.members();
  }
}

/**
 * A local Docker image is used if the upstream does not have the image or cannot be reached. Docker Hub returns "denied" for an
 * image that does not exist. From other registries, "denied" means that the login was rejected.
 */
const canFallBack = (error: unknown, repository: string): error is ShoalError =>
  error instanceof ShoalError &&
  (error.code === 'image-not-found' ||
    isOutageOf('external', error) ||
    (error.code === 'upstream-denied' && upstreamOf(repository)?.host === DOCKER_HUB));

const notFound = (message: Message): ShoalError =>
  new ShoalError('image-not-found', message, {
    fieldErrors: [{ pointer: '/spec/image', detail: msg('images.field-image-not-found') }],
  });
