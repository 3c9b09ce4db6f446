import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { imagesOf } from '../../../protocol/extra-containers.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { upstreamOf } from '../../../protocol/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { ManifestRecord, TagRecord } from '../../../protocol/schemas/images/image.ts';
import { formatBytes } from '../../../protocol/units.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import { createPacer } from '../../foundation/lib/pacer.ts';
import { restoreRecord, versionRecords } from '../../workloads/apps/records.ts';
import { digestsOf, type ImageUse } from '../../workloads/runtime/core/image-digests.ts';
import type { RuntimeServices } from '../../workloads/runtime/index.ts';
import type { StoredBlob } from '../blobs/blob-store/blob-store.ts';
import type { Blobs } from '../blobs/blobs.ts';
import { chooseEvictions } from '../blobs/core/eviction.ts';
import type { Replication } from '../blobs/replication/replication.ts';
import { withAttachments } from './core/attachments.ts';
import { isImmutable } from './core/immutable-tags.ts';
import { isExpired, isKeptByTags, mark, type Reachable, reachable } from './core/reachable.ts';
import { tagsToDelete } from './core/retention.ts';
import { fingerprintOf } from './core/sizes.ts';
import type { ImageMetadata } from './image-metadata.ts';
import { PENDING_KEPT_MS } from './pending-blobs.ts';
import { manifestRecords, repositoryRecords, tagRecords } from './records.ts';

/** How long unreferenced images are kept. A new reference may still be replicating, or a user may want the image back. */
export const GRACE_MS = 2 * 3_600_000;
/** Sweeps run with the resync of their controllers. The first one waits, so that interrupted pushes can resume. */
const FIRST_SWEEP_MS = 10 * 60_000;
/** How long a partial blob of a referenced image is kept after its last use. */
const STALE_PARTIAL_MS = 24 * 3_600_000;
/** A short disk takes only the cached blobs that have been unused for this long, so that no transfer loses one. */
const CACHE_IDLE_MS = 3_600_000;
/** How long to wait for one steward's writes to reach the other members. */
const GOSSIP_MS = 2_000;
const REMOVE_BATCH = 32;
/** The maximum number of records of one repository that one sweep changes. */
const WRITES_MAX = 1_000;

export interface GarbageCollectorDeps extends Pick<RuntimeServices, 'diskShortage' | 'recordCleanup'> {
  readonly blobs: Blobs;
  readonly catalog: Pick<Catalog, 'get' | 'list'>;
  readonly images: ImageMetadata;
  readonly hostId: HostId;
  readonly replication: Pick<Replication, 'isLeased'>;
  readonly steward: Pick<Steward, 'change'>;
  readonly view: Pick<MeshView, 'containers' | 'stewardOf'>;
  readonly clock: Clock;
  readonly controllers: Controllers;
  /** Called when a blob is removed from this host. */
  readonly onRemoved: (digest: Digest) => void;
  /** Whether this member has synced enough of the catalog to delete its local blobs. */
  readonly isReady: () => boolean;
  /** Whether this member is certain to be in the majority, so that it may delete records for the whole mesh. */
  readonly isInMajority: () => boolean;
}

export interface Collected {
  readonly blobs: number;
  readonly freedBytes: number;
}

const heldBytesOf = (blobs: readonly StoredBlob[]): number => blobs.reduce((sum, { heldBytes }) => sum + heldBytes, 0);

/**
 * Deletes unreferenced images without blocking pushes or pulls. Each host sweeps its own store using its own copy of the
 * catalog, and each repository's steward applies the retention rules. A host with a stale catalog deletes only its own replicas.
 */
export class GarbageCollector {
  readonly #deps: GarbageCollectorDeps;
  /** By repository: whether it can have no garbage until it changes. Sweeps do not read such a repository. */
  readonly #settled = new Map<string, boolean>();
  readonly #blobSweeps = new Limiter(1);

  constructor(deps: GarbageCollectorDeps) {
    this.#deps = deps;
    const { images, controllers } = deps;
    images.onChange((repository) => this.#settled.delete(repository));
    /** Shared by the repositories of one sweep. Deletions are decided with the current uses. */
    let used: ReadonlySet<Digest> | undefined;
    controllers.define({
      name: 'image-retention',
      keys: () => {
        used = undefined;
        return images.repositories().filter((repository) => !this.#settled.get(repository));
      },
      stewardKey: repositoryRecords.key,
      // A sweep in a minority is skipped. If it waited for `majority`, it would run before the other side's tags have arrived.
      requires: ['synced'],
      debounceMs: FIRST_SWEEP_MS,
      concurrency: 1,
      reconcile: async (repository) => {
        used ??= digestsOf(this.#uses());
        if (!this.#isRestoring()) await this.#sweepRecords(repository, used, GRACE_MS);
      },
    });
    const collection = controllers.define({
      name: 'blob-collection',
      requires: ['synced'],
      debounceMs: FIRST_SWEEP_MS,
      reconcile: async () => {
        if (this.#isRestoring()) return;
        const { freedBytes } = await this.#blobSweeps.run(() => this.#dropBlobs(GRACE_MS));
        const bytes = freedBytes + (await this.#blobSweeps.run(() => this.#evictCached()));
        if (bytes > 0) deps.recordCleanup([msg('runtime.removed-blobs', { size: formatBytes(bytes) })]);
      },
    });
    deps.diskShortage.whileShort('agent', () => collection.wake('', 0));
  }

  /** Returns the size of the blobs that no image references, which later sweeps delete. */
  async garbageBytes(): Promise<number> {
    return this.#deps.isReady() ? heldBytesOf(await this.#unneededBlobs(0)) : 0;
  }

  /** Sweeps now, at a user's request. */
  async collect(graceMs: number = GRACE_MS): Promise<Collected> {
    const { images, view, hostId, clock, isReady } = this.#deps;
    if (!isReady()) throw new ShoalError('not-ready', msg('images.catalog-not-synced'));
    if (this.#isRestoring()) throw new ShoalError('conflict', msg('backups.waiting'));
    const pace = createPacer(clock);
    const used = digestsOf(this.#uses());
    let written = 0;
    for (const repository of images.repositories()) {
      await pace();
      if (view.stewardOf(repositoryRecords.key(repository)) === hostId)
        written += await this.#sweepRecords(repository, used, graceMs);
    }
    // Other stewards may be applying retention rules right now. Wait for their writes, so that this sweep frees those layers too.
    if (written > 0 || this.#hasRetention()) await new Promise<void>((resolve) => clock.after(GOSSIP_MS, resolve));
    return this.#blobSweeps.run(() => this.#dropBlobs(graceMs));
  }

  #isRestoring(): boolean {
    return this.#deps.catalog.get(restoreRecord.key())?.value.isWaiting === true;
  }

  #isSettled(repository: string): boolean {
    const { images } = this.#deps;
    if (!this.#settled.has(repository) && upstreamOf(repository) === undefined) {
      const hasRules = images.settingsOf(repository)?.retention !== undefined;
      const isRetained = !hasRules || this.#unretained(repository, images.tags(repository)).length === 0;
      const tags = images.each(tagRecords.prefix(repository));
      this.#settled.set(repository, isRetained && isKeptByTags(images.each(manifestRecords.prefix(repository)), tags));
    }
    return this.#settled.get(repository) === true;
  }

  #hasRetention(): boolean {
    const { images } = this.#deps;
    return images.repositories().some((repository) => images.settingsOf(repository)?.retention !== undefined);
  }

  /** Sweeps a repository that this member is the steward of. Returns the number of changed records. */
  async #sweepRecords(repository: string, used: ReadonlySet<Digest>, graceMs: number): Promise<number> {
    const { images, steward, clock, isInMajority } = this.#deps;
    if (!isInMajority() || this.#isSettled(repository)) return 0;
    const { unreachable, outdated } = this.#mark(repository, used, graceMs);
    const tags = images.tags(repository);
    const hasExpired = tags.some((tag) => isExpired(tag, clock.nowMs()));
    if (!hasExpired && this.#unretained(repository, tags).length + unreachable.length + outdated.length === 0) return 0;
    let count = 0;
    // Compute the writes in the repository's command queue, so that an image that was just tagged is not deleted.
    await steward.change(repositoryRecords.key(repository), () => {
      const writes = this.#writesFor(repository, graceMs);
      count = writes.length;
      return writes;
    });
    return count;
  }

  /** Returns the tags that the retention rules delete. */
  #unretained(repository: string, tags: readonly TagRecord[]): readonly string[] {
    const settings = this.#deps.images.settingsOf(repository);
    return tagsToDelete(tags, settings?.retention).filter((tag) => !isImmutable(settings, tag));
  }

  #writesFor(repository: string, graceMs: number): readonly Write[] {
    const { images, clock } = this.#deps;
    const manifests = images.manifests(repository);
    const tags = images.tags(repository);
    const expired = tags.filter((tag) => isExpired(tag, clock.nowMs())).map(({ tag }) => tag);
    const untagged = new Set([...this.#unretained(repository, tags), ...expired]);
    // Mark without those tags, so that their images are handled in the same sweep.
    const kept = tags.filter(({ tag }) => !untagged.has(tag));
    const uses = this.#uses();
    const { unreachable, outdated } = reachable({ ...this.#inputOf(manifests, kept, graceMs), uses });
    const gone = withAttachments(
      unreachable.map(({ digest }) => digest),
      manifests,
      kept,
      digestsOf(uses),
    );
    const deletions = [...gone.digests].map((digest) => ({
      key: manifestRecords.key(repository, digest),
      value: undefined,
    }));
    const untags = [...untagged, ...gone.tags].map((tag) => ({
      key: tagRecords.key(repository, tag),
      value: undefined,
    }));
    const corrections = outdated
      .filter(({ digest }) => !gone.digests.has(digest))
      .map((manifest) => ({
        key: manifestRecords.key(repository, manifest.digest),
        value: manifest,
      }));
    return [...untags, ...deletions, ...corrections].slice(0, WRITES_MAX);
  }

  async #dropBlobs(graceMs: number): Promise<Collected> {
    return this.#remove(await this.#unneededBlobs(graceMs));
  }

  /** Evicts as many cached blobs as a short disk needs. In a minority, one of them may be the only copy within reach. */
  async #evictCached(): Promise<number> {
    const { blobs, diskShortage, clock, isInMajority } = this.#deps;
    const shortage = { mustFreeBytes: 0, shouldFreeBytes: diskShortage.bytesOf('agent') };
    if (shortage.shouldFreeBytes === 0 || !isInMajority()) return 0;
    const idle = (await blobs.list()).filter(
      ({ usedAtMs, addedAtMs }) => elapsedMs(clock, Math.max(usedAtMs, addedAtMs)) >= CACHE_IDLE_MS,
    );
    const candidates = idle.map((blob) => ({ ...blob, bytes: blob.heldBytes, isBeingRead: false }));
    const chosen = new Set(chooseEvictions(candidates, shortage, clock.nowMs()));
    return (await this.#remove(idle.filter(({ digest }) => chosen.has(digest)))).freedBytes;
  }

  async #unneededBlobs(graceMs: number): Promise<StoredBlob[]> {
    const { blobs, images, clock } = this.#deps;
    // Do the slow first read of each repository now, so that the last-use times in the list are still current when they are used.
    const pace = createPacer(clock);
    for (const repository of images.repositories()) {
      await pace();
      if (this.#isSettled(repository)) images.fingerprintsIn(repository);
    }
    const stored = await blobs.list();
    // Compute this after listing the store, so that a blob that became referenced in the meantime is kept.
    const garbage = await this.#unreachableAmong(stored, graceMs);
    return stored.filter((blob) => {
      const isNeeded = !garbage.has(fingerprintOf(blob.digest)) || images.privateBlobs().has(blob.digest);
      if (isNeeded && blob.isComplete) return false;
      const keptMs = isNeeded ? STALE_PARTIAL_MS : Math.min(PENDING_KEPT_MS, blob.isComplete ? graceMs : Infinity);
      return elapsedMs(clock, Math.max(blob.usedAtMs, blob.addedAtMs)) >= keptMs;
    });
  }

  /** Returns the fingerprints of the stored blobs that no image keeps. A collision can only keep a blob, never delete one. */
  async #unreachableAmong(stored: readonly StoredBlob[], graceMs: number): Promise<ReadonlySet<number>> {
    const { images, clock } = this.#deps;
    const garbage = new Set(stored.map(({ digest }) => fingerprintOf(digest)));
    const keep = (digests: Iterable<Digest>) => {
      for (const digest of digests) garbage.delete(fingerprintOf(digest));
    };
    const pace = createPacer(clock);
    const usedBefore = digestsOf(this.#uses());
    const changed = new Set<string>();
    const stopWatching = images.onChange((repository) => changed.add(repository));
    try {
      for (const repository of images.taggedRepositories().union(new Set(images.repositories()))) {
        if (garbage.size === 0) break;
        await pace();
        if (!this.#isSettled(repository)) keep(this.#mark(repository, usedBefore, graceMs).blobs.keys());
        else for (const fingerprint of images.fingerprintsIn(repository)) garbage.delete(fingerprint);
      }
    } finally {
      stopWatching();
    }
    // Catch up, without yielding again, with the references that were added during the loop.
    const used = digestsOf(this.#uses());
    for (const digest of used.difference(usedBefore))
      for (const name of images.candidatesFor(digest)) changed.add(name);
    for (const { repository } of images.conflictingTags()) changed.add(repository);
    for (const repository of changed) keep(this.#mark(repository, used, graceMs).blobs.keys());
    keep(used);
    return garbage;
  }

  /** Marks one repository. Manifests in other repositories cannot keep its manifests, but uses by digest can. */
  #mark(repository: string, used: ReadonlySet<Digest>, graceMs: number): Reachable {
    const { images } = this.#deps;
    return mark(this.#inputOf(images.manifests(repository), images.tags(repository), graceMs), used);
  }

  #inputOf(manifests: readonly ManifestRecord[], kept: readonly TagRecord[], graceMs: number) {
    const { images, clock } = this.#deps;
    const tags = [...kept, ...images.conflictingTags()];
    return { manifests, tags, nowMs: clock.nowMs(), graceMs, elapsedMs: (since: string) => elapsedMs(clock, since) };
  }

  /**
   * Removes blobs in batches. A blob leaves the local index in the same tick as its lease is
   * checked, so no lease can be granted on a blob that is being removed.
   */
  async #remove(stored: readonly StoredBlob[]): Promise<Collected> {
    const { blobs, replication, onRemoved } = this.#deps;
    const removed: StoredBlob[] = [];
    for (let at = 0; at < stored.length; at += REMOVE_BATCH) {
      const batch = stored.slice(at, at + REMOVE_BATCH).filter(({ digest }) => !replication.isLeased(digest));
      for (const { digest } of batch) onRemoved(digest);
      await blobs.remove(batch.map(({ digest }) => digest));
      removed.push(...batch);
    }
    return { blobs: removed.length, freedBytes: heldBytesOf(removed) };
  }

  #uses(): ImageUse[] {
    const { catalog, view } = this.#deps;
    const versions = catalog.list(versionRecords.prefix()).flatMap(({ value }) => imagesOf(value));
    return [...versions, ...view.containers()];
  }
}
