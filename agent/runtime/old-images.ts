import type { Digest } from '../../protocol/digest.ts';
import { ShoalError } from '../../protocol/errors.ts';
import { parseImageReference } from '../../protocol/image-reference.ts';
import type { Engine } from '../docker/engine.ts';
import type { Clock } from '../lib/clock.ts';
import type { Controllers } from '../lib/controllers/controller.ts';
import type { Log } from '../lib/log.ts';
import { digestsOf } from './core/image-digests.ts';
import type { HostImages } from './options.ts';

/** Docker is busy enough while the agent starts. After the first run, each resync is one. */
const START_DELAY_MS = 600_000;
/** Unused images are kept this long, in case they are needed again. */
const KEPT_MS = 24 * 3_600_000;

export interface OldImagesDeps {
  readonly engine: Pick<Engine, 'images' | 'list' | 'removeImage'>;
  readonly images: Pick<HostImages, 'engineReference' | 'needed'>;
  readonly controllers: Controllers;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Garbage-collects images that were pulled through the mesh. An image is removed once no local container (managed or not) and no
 * app version has needed it for 24 hours. Images that users have tagged are kept.
 */
export class OldImages {
  readonly #deps: OldImagesDeps;
  /** When each image was first found unused, by reference. */
  #unneededSinceMs = new Map<string, number>();

  constructor(deps: OldImagesDeps) {
    this.#deps = deps;
    deps.controllers.define({
      name: 'old-images',
      debounceMs: START_DELAY_MS,
      reconcile: (_key, signal) => this.#sweep(signal),
    });
  }

  async #sweep(signal: AbortSignal): Promise<void> {
    const { log } = this.#deps;
    let removed = 0;
    try {
      for (const reference of await this.#old(signal)) if (await this.#remove(reference, signal)) removed += 1;
    } catch (error) {
      // The host record already shows that Docker is down.
      if (!(error instanceof ShoalError && ['engine-unavailable', 'timeout'].includes(error.code))) throw error;
    }
    if (removed > 0) log.info({ removed }, 'removed unused images from Docker');
  }

  async #old(signal: AbortSignal): Promise<readonly string[]> {
    const { engine, images, clock } = this.#deps;
    const references = await engine.images(signal);
    const used = digestsOf(await engine.list(signal));
    // Read this after the lists, so that an image that became needed in the meantime is kept.
    const needed = images.needed();
    if (needed === undefined) return [];
    const unneeded = references.filter((reference) => {
      const digest = this.#meshDigest(reference);
      return digest !== undefined && !used.has(digest) && !needed.has(digest);
    });
    const nowMs = clock.monotonicMs();
    const before = this.#unneededSinceMs;
    this.#unneededSinceMs = new Map(unneeded.map((reference) => [reference, before.get(reference) ?? nowMs]));
    return unneeded.filter((reference) => nowMs - (before.get(reference) ?? nowMs) >= KEPT_MS);
  }

  /** Returns the digest of a reference that was pulled through the mesh, or undefined for any other reference. */
  #meshDigest(reference: string): Digest | undefined {
    const resolved = reference.slice(reference.indexOf('/') + 1);
    const isOurs = this.#deps.images.engineReference(resolved) === reference;
    return isOurs ? parseImageReference(reference)?.digest : undefined;
  }

  /** Returns false if Docker refuses because the image is in use. */
  async #remove(reference: string, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#deps.engine.removeImage(reference, signal);
      // If the image is pulled again, its 24 hours start over.
      this.#unneededSinceMs.delete(reference);
      return true;
    } catch (error) {
      if (error instanceof ShoalError && error.code === 'conflict') return false;
      throw error;
    }
  }
}
