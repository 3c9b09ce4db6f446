import type { Digest } from '../../protocol/digest.ts';
import { ShoalError } from '../../protocol/errors.ts';
import { parseImageReference } from '../../protocol/image-reference.ts';
import type { Engine } from '../docker/engine.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { digestsOf } from './core/image-digests.ts';
import type { HostImages } from './options.ts';

const LOOK_EVERY_MS = 3_600_000;
/** What nothing needs any more may be wanted back. */
const KEPT_MS = 24 * 3_600_000;

export interface OldImagesDeps {
  readonly engine: Pick<Engine, 'images' | 'list' | 'removeImage'>;
  readonly images: Pick<HostImages, 'engineReference' | 'needed'>;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Removes from the engine what it got through the mesh and nothing has needed for a day: no container here, whosever it is, and no
 * version of an app that may come here. What people named stays.
 */
export class OldImages {
  readonly #deps: OldImagesDeps;
  readonly #stopped = new AbortController();
  /** By the engine's name, as of the last look. */
  #unneededSinceMs = new Map<string, number>();

  constructor(deps: OldImagesDeps) {
    this.#deps = deps;
  }

  start(): void {
    const cancel = this.#deps.clock.every(LOOK_EVERY_MS, () => void this.#look());
    this.#stopped.signal.addEventListener('abort', cancel, { once: true });
  }

  stop(): void {
    this.#stopped.abort();
  }

  async #look(): Promise<void> {
    const { log } = this.#deps;
    let removed = 0;
    try {
      for (const reference of await this.#old()) if (await this.#remove(reference)) removed += 1;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ error }, 'a look for old images ended early; the next one goes on');
    }
    if (removed > 0) log.info({ removed }, 'images that nothing needs any more were removed from the engine');
  }

  async #old(): Promise<readonly string[]> {
    const { engine, images, clock } = this.#deps;
    const { signal } = this.#stopped;
    const references = await engine.images(signal);
    const used = digestsOf(await engine.list(signal));
    // After the lists: what came into need meanwhile is needed.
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

  /** Undefined for a name that the mesh does not give. */
  #meshDigest(reference: string): Digest | undefined {
    const resolved = reference.slice(reference.indexOf('/') + 1);
    const isOurs = this.#deps.images.engineReference(resolved) === reference;
    return isOurs ? parseImageReference(reference)?.digest : undefined;
  }

  /** False when the engine refuses, for it knows of a use. */
  async #remove(reference: string): Promise<boolean> {
    try {
      await this.#deps.engine.removeImage(reference, this.#stopped.signal);
      // Brought here again, it has another day.
      this.#unneededSinceMs.delete(reference);
      return true;
    } catch (error) {
      if (error instanceof ShoalError && error.code === 'conflict') return false;
      throw error;
    }
  }
}
