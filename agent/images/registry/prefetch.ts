import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { upstreamOf } from '../../../protocol/images/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Descriptor, ManifestRecord } from '../../../protocol/schemas/images/image.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Log } from '../../foundation/lib/log.ts';
import type { LocalBlobIndex } from '../blobs/replication/local-blob-index.ts';
import type { Swarm } from '../blobs/swarm/swarm.ts';

const MiB = 1024 * 1024;
/**
 * How many layers are prefetched beyond the one that is being read. Docker requests only three at a time (moby's default), and
 * each download starts with several round trips.
 */
const AHEAD = 16;
/**
 * No further layer starts while this many bytes are outstanding. Layers share the link, so many large ones at once would delay
 * the base layer, which Docker must unpack first. A limit below `maxBytes` leaves the link idle between layers. The window
 * grows as pieces arrive, like TCP slow start, because layers that start together get their first pieces late and finish together.
 */
const WINDOW = { initialBytes: 4 * MiB, bytesPerPiece: MiB / 2, maxBytes: 16 * MiB };
/** Prefetching stops when the client has made no request for this long. */
const IDLE_MS = 5_000;
/** How many recently requested images are remembered. */
const IMAGES_MAX = 64;

type Layer = Pick<Descriptor, 'digest' | 'sizeBytes'>;

interface Served {
  readonly repository: string;
  readonly config: Digest;
  /** The layers, base layer first. */
  readonly layers: readonly Layer[];
  readonly downloads: Map<Digest, AbortController>;
  /** Layers that are queued for prefetching, lowest first. */
  ahead: Layer[];
  windowBytes: number;
  /** One release function for each active request for this image. */
  readonly readers: Set<() => void>;
  cancelIdle: (() => void) | undefined;
}

export interface PrefetchDeps {
  readonly swarm: Pick<Swarm, 'download' | 'progressOf'>;
  readonly localIndex: Pick<LocalBlobIndex, 'sizeOf'>;
  readonly clock: Clock;
  readonly log: Log;
}

/** Downloads the next layers of an image while a client is still reading the earlier ones. */
export class Prefetch {
  readonly #deps: PrefetchDeps;
  /** Keyed by manifest digest, least recently requested first. */
  readonly #served = new Map<Digest, Served>();

  constructor(deps: PrefetchDeps) {
    this.#deps = deps;
  }

  stop(): void {
    for (const image of this.#served.values()) this.#end(image);
    this.#served.clear();
  }

  /** Remembers the layers of a manifest that was served to a client. */
  manifestServed({ digest, repository, config, layers }: ManifestRecord): void {
    // A build cache is an index, and clients read only a few of its layers.
    if (config === undefined || layers.length === 0) return;
    const known = this.#served.get(digest);
    this.#served.delete(digest);
    const fresh: Served = {
      repository,
      config: config.digest,
      layers,
      downloads: new Map(),
      ahead: [],
      windowBytes: WINDOW.initialBytes,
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
   * Called when Docker reads a manifest before a pull. If the base layers are already here, the image is probably a new version, so
   * its other layers are prefetched now. Otherwise nothing starts, because Docker may have any of the layers from another source.
   * The request ends when the signal aborts or the returned function is called.
   */
  pulling(manifest: Digest, signal: AbortSignal): () => void {
    const image = this.#served.get(manifest);
    if (image === undefined || signal.aborted) return () => {};
    const firstNew = image.layers.findIndex(({ digest }) => this.#deps.localIndex.sizeOf(digest) === undefined);
    return firstNew > 0 ? this.#prefetchFrom(image, firstNew, signal) : () => {};
  }

  /** Called when a client reads a blob. Prefetches the layers above it until the signal aborts or the returned function is called. */
  reading(repository: string, digest: Digest, signal: AbortSignal): () => void {
    const image = [...this.#served.values()].findLast(
      ({ repository: of, layers }) => of === repository && layers.some((layer) => layer.digest === digest),
    );
    // Docker reads the config first even if it has all layers, so that request starts nothing.
    if (image === undefined || signal.aborted || image.config === digest) return () => {};
    return this.#prefetchFrom(image, image.layers.findIndex((layer) => layer.digest === digest) + 1, signal);
  }

  /** Called when a piece of any blob arrives. Grows the window and starts more layers. */
  progressed(): void {
    for (const image of this.#served.values()) {
      if (image.readers.size > 0)
        image.windowBytes = Math.min(WINDOW.maxBytes, image.windowBytes + WINDOW.bytesPerPiece);
      this.#advance(image);
    }
  }

  /** Prefetches the layers from index `next` on behalf of a request. Returns the function that releases the request. */
  #prefetchFrom(image: Served, next: number, signal: AbortSignal): () => void {
    image.cancelIdle?.();
    const release = () => {
      signal.removeEventListener('abort', release);
      if (image.readers.delete(release) && image.readers.size === 0) this.#endWhenIdle(image);
    };
    image.readers.add(release);
    signal.addEventListener('abort', release);
    image.ahead = image.layers.slice(next, next + AHEAD);
    this.#advance(image);
    return release;
  }

  #endWhenIdle(image: Served): void {
    image.cancelIdle = this.#deps.clock.after(IDLE_MS, () => this.#end(image));
  }

  #advance(image: Served): void {
    for (const layer of [...image.ahead]) {
      if (this.#outstandingBytes(image) >= image.windowBytes) return;
      image.ahead.shift();
      this.#prefetch(image, layer);
    }
  }

  #outstandingBytes({ layers }: Served): number {
    return layers
      .flatMap(({ digest }) => this.#deps.swarm.progressOf(digest) ?? [])
      .reduce((sum, { sizeBytes, doneBytes }) => sum + sizeBytes - doneBytes, 0);
  }

  #prefetch(image: Served, { digest, sizeBytes }: Layer): void {
    const { swarm, localIndex, log } = this.#deps;
    if (image.downloads.has(digest) || localIndex.sizeOf(digest) !== undefined) return;
    const origin = upstreamOf(image.repository) === undefined ? undefined : image.repository;
    const cancel = new AbortController();
    image.downloads.set(digest, cancel);
    try {
      const { done } = swarm.download({ digest, sizeBytes, origin, repository: image.repository }, cancel.signal);
      // The client gets the error when it requests the layer itself.
      done.catch((error: unknown) => log.debug({ digest, error }, 'could not prefetch a layer'));
      done.finally(() => image.downloads.delete(digest)).catch(() => undefined);
    } catch (error) {
      image.downloads.delete(digest);
      if (!(error instanceof ShoalError)) throw error;
    }
  }

  #end(image: Served): void {
    image.cancelIdle?.();
    for (const cancel of image.downloads.values())
      cancel.abort(new ShoalError('interrupted', msg('images.download-cancelled')));
    image.downloads.clear();
    image.ahead = [];
    image.windowBytes = WINDOW.initialBytes;
  }
}
