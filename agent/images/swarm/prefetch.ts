import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { upstreamOf } from '../../../protocol/image-reference.ts';
import type { Descriptor, ManifestRecord } from '../../../protocol/schemas/image.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import type { Holdings } from '../replication/holdings.ts';
import type { Swarm } from './swarm.ts';

const MiB = 1024 * 1024;
/**
 * Layers brought ahead of those that an engine asks for: it asks for three at a time (moby's default), and each begins with
 * some round trips.
 */
const AHEAD = 16;
/**
 * No further layer begins while so much is still to come. Layers share the cable: with many large ones at once, the bottom one would be
 * as late as the others, and the engine could unpack nothing meanwhile. Less than `mostBytes` leaves the cable idle between two layers.
 * It opens as pieces come, like the window of TCP: layers that all begin together get their first pieces late, and end together.
 */
const WINDOW = { firstBytes: 4 * MiB, bytesPerPiece: MiB / 2, mostBytes: 16 * MiB };
/** A client that asks for nothing more in this time has given up, or has all it wants. */
const IDLE_MS = 5_000;
/** Images that were asked for here lately. */
const IMAGES_MAX = 64;

type Part = Pick<Descriptor, 'digest' | 'sizeBytes'>;

interface Served {
  readonly repository: string;
  readonly config: Digest;
  /** Layers from the bottom. */
  readonly parts: readonly Part[];
  readonly coming: Map<Digest, AbortController>;
  /** Parts that are to be brought ahead and have not begun, from the bottom. */
  ahead: Part[];
  windowBytes: number;
  /** Requests for parts of it under way, each by what ends it. */
  readonly readers: Set<() => void>;
  cancelIdle: (() => void) | undefined;
}

export interface PrefetchParts {
  readonly swarm: Pick<Swarm, 'want' | 'progressOf'>;
  readonly holdings: Pick<Holdings, 'sizeOf'>;
  readonly clock: Clock;
  readonly log: Log;
}

/** Begins to bring the next layers of an image while a client reads the ones before them. */
export class Prefetch {
  readonly #parts: PrefetchParts;
  /** By manifest digest, the one asked for last at the end. */
  readonly #served = new Map<Digest, Served>();

  constructor(parts: PrefetchParts) {
    this.#parts = parts;
  }

  stop(): void {
    for (const image of this.#served.values()) this.#end(image);
    this.#served.clear();
  }

  /** A client was told what an image consists of. */
  told({ digest, repository, config, layers }: ManifestRecord): void {
    // Who reads a build cache, which is an index, takes few of its layers.
    if (config === undefined || layers.length === 0) return;
    const known = this.#served.get(digest);
    this.#served.delete(digest);
    const fresh: Served = {
      repository,
      config: config.digest,
      parts: layers,
      coming: new Map(),
      ahead: [],
      windowBytes: WINDOW.firstBytes,
      readers: new Set(),
      cancelIdle: undefined,
    };
    this.#served.set(digest, known ?? fresh);
    const [oldest] = this.#served.size > IMAGES_MAX ? this.#served : [];
    if (oldest === undefined) return;
    this.#end(oldest[1]);
    this.#served.delete(oldest[0]);
  }

  /**
   * An engine reads the manifest, until the signal aborts or the returned function is called: it is about to pull. When the bottom layers
   * are here, this is the next version of what it has, and the others begin now. Of any other image it may have any layers, from elsewhere.
   */
  pulling(manifest: Digest, signal: AbortSignal): () => void {
    const image = this.#served.get(manifest);
    if (image === undefined || signal.aborted) return () => {};
    const firstNew = image.parts.findIndex(({ digest }) => this.#parts.holdings.sizeOf(digest) === undefined);
    return firstNew > 0 ? this.#beginAt(image, firstNew, signal) : () => {};
  }

  /** A client reads a part of an image, until the signal aborts or the returned function is called. */
  reading(repository: string, digest: Digest, signal: AbortSignal): () => void {
    const image = [...this.#served.values()].findLast(
      ({ repository: of, parts }) => of === repository && parts.some((part) => part.digest === digest),
    );
    // The config comes first, also for an engine that has all layers.
    if (image === undefined || signal.aborted || image.config === digest) return () => {};
    return this.#beginAt(image, image.parts.findIndex((part) => part.digest === digest) + 1, signal);
  }

  /** A piece of any blob has come. */
  progressed(): void {
    for (const image of this.#served.values()) {
      if (image.readers.size > 0)
        image.windowBytes = Math.min(WINDOW.mostBytes, image.windowBytes + WINDOW.bytesPerPiece);
      this.#advance(image);
    }
  }

  /** Brings the layers from this one on, for a request. Returns what ends that. */
  #beginAt(image: Served, next: number, signal: AbortSignal): () => void {
    image.cancelIdle?.();
    const left = () => {
      signal.removeEventListener('abort', left);
      if (image.readers.delete(left) && image.readers.size === 0) this.#endWhenIdle(image);
    };
    image.readers.add(left);
    signal.addEventListener('abort', left);
    image.ahead = image.parts.slice(next, next + AHEAD);
    this.#advance(image);
    return left;
  }

  #endWhenIdle(image: Served): void {
    image.cancelIdle = this.#parts.clock.after(IDLE_MS, () => this.#end(image));
  }

  #advance(image: Served): void {
    for (const part of [...image.ahead]) {
      if (this.#comingBytes(image) >= image.windowBytes) return;
      image.ahead.shift();
      this.#bring(image, part);
    }
  }

  #comingBytes({ parts }: Served): number {
    return parts
      .flatMap(({ digest }) => this.#parts.swarm.progressOf(digest) ?? [])
      .reduce((sum, { sizeBytes, doneBytes }) => sum + sizeBytes - doneBytes, 0);
  }

  #bring(image: Served, { digest, sizeBytes }: Part): void {
    const { swarm, holdings, log } = this.#parts;
    if (image.coming.has(digest) || holdings.sizeOf(digest) !== undefined) return;
    const origin = upstreamOf(image.repository) === undefined ? undefined : image.repository;
    const cancel = new AbortController();
    image.coming.set(digest, cancel);
    try {
      const { done } = swarm.want({ digest, sizeBytes, origin }, cancel.signal);
      // Whoever asks for it is told why it does not come.
      done.catch((error: unknown) => log.debug({ digest, error }, 'a layer could not be brought ahead'));
      done.finally(() => image.coming.delete(digest)).catch(() => undefined);
    } catch (error) {
      image.coming.delete(digest);
      if (!(error instanceof ShoalError)) throw error;
    }
  }

  #end(image: Served): void {
    image.cancelIdle?.();
    for (const cancel of image.coming.values())
      cancel.abort(new ShoalError('cancelled', 'The client asks for no more.'));
    image.coming.clear();
    image.ahead = [];
    image.windowBytes = WINDOW.firstBytes;
  }
}
