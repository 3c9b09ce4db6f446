import { randomUUID } from 'node:crypto';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { RegistryLogin } from '../../foundation/docker/engine.ts';
import { STAGING_TAG_PREFIX } from '../../workloads/runtime/core/engine-garbage.ts';
import { annotateManifest } from './core/annotate-manifest.ts';
import type { MeshRegistry } from './mesh-registry.ts';
import type { Permit, PutManifest } from './registry-backend.ts';
import type { RegistryGate } from './registry-gate.ts';

export interface EnginePush extends Pick<PutManifest, 'builtBy'> {
  readonly actor: Actor;
  readonly repository: string;
  readonly tag: string;
  readonly annotations: Readonly<Record<string, string>>;
}

/** Where Docker must push an image, and a login that has the actor's rights until the push has ended. */
export interface PushTarget {
  /** The repository, with the address of this host's registry. */
  readonly name: string;
  readonly tag: string;
  readonly login: RegistryLogin;
}

/** Lets this host's Docker engine push images on behalf of an actor. */
export class EnginePushes {
  readonly #gate: RegistryGate;
  readonly #registry: MeshRegistry;
  readonly #host: string | undefined;

  constructor(gate: RegistryGate, registry: MeshRegistry, host: string | undefined) {
    this.#gate = gate;
    this.#registry = registry;
    this.#host = host;
  }

  /**
   * Stores the image that `send` pushes, and returns its digest. Docker cannot add annotations, so its manifest is held back
   * and an annotated one is stored instead.
   *
   * @throws ShoalError forbidden (before `send` is called), not-ready, or an error of `RegistryBackend.putManifest`
   */
  async push(push: EnginePush, send: (target: PushTarget) => Promise<unknown>): Promise<Digest> {
    const { actor, repository, tag, builtBy, annotations } = push;
    const held = await this.hold(actor, repository, send);
    const manifest = { repository, tag, builtBy, digest: undefined, ...annotateManifest(held, annotations) };
    const caller = await this.permit(actor, repository);
    return (await this.#registry.putManifest(manifest, caller)).digest;
  }

  /** Returns the manifest that `send` pushes, without storing it. @throws ShoalError like `push` */
  async hold(actor: Actor, repository: string, send: (target: PushTarget) => Promise<unknown>): Promise<PutManifest> {
    const host = this.#host;
    if (host === undefined) throw new ShoalError('not-ready', msg('images.registry-disabled'));
    return this.#gate.withToken(actor, async (token) => {
      await this.#authorize(token, repository);
      const login = { host, username: 'engine', password: token };
      const target = { name: `${host}/${repository}`, tag: STAGING_TAG_PREFIX + randomUUID(), login };
      const held = await this.#registry.holdManifest(target.tag, () => send(target));
      if (held === undefined) throw new ShoalError('engine-unavailable', msg('images.nothing-pushed'));
      return held;
    });
  }

  /** Adds a tag to an image of the repository. Returns false if the image has been deleted. @throws ShoalError like `push` */
  async addTag(
    { actor, repository, tag, builtBy }: Omit<EnginePush, 'annotations'>,
    digest: Digest,
    signal: AbortSignal,
  ): Promise<boolean> {
    return this.#gate.withToken(actor, async (token) => {
      const caller = await this.#authorize(token, repository);
      const found = await this.#registry.resolve(repository, digest, signal);
      if (found === undefined) return false;
      const bytes = await this.#registry.manifest(repository, digest, signal);
      await this.#registry.putManifest({ repository, tag, builtBy, digest, mediaType: found.mediaType, bytes }, caller);
      return true;
    });
  }

  /** Checks that an actor may push to a repository, and acquires its namespace if that is free. @throws ShoalError forbidden */
  permit(actor: Actor, repository: string): Promise<Permit> {
    return this.#gate.withToken(actor, (token) => this.#authorize(token, repository));
  }

  #authorize(token: string, repository: string): Promise<Permit> {
    return this.#registry.authorize({ token, address: '127.0.0.1', isMirrored: false }, 'image.push', repository);
  }
}
