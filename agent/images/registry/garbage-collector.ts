import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { upstreamOf } from '../../../protocol/images/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { TagRecord } from '../../../protocol/schemas/images/image.ts';
import { imageCleanup } from '../../../protocol/schemas/images/image-settings.ts';
import type { UnusedImage } from '../../../protocol/schemas/images/registry-storage.ts';
import { formatBytes } from '../../../protocol/units.ts';
import { imagesOf } from '../../../protocol/workloads/extra-containers.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { isUnreadableError } from '../../foundation/catalog/core/reading.ts';
import { readSetting } from '../../foundation/catalog/core/resource-records.ts';
import { stackNameOf } from '../../foundation/catalog/core/stack-id.ts';
import type { CatalogView, Write } from '../../foundation/catalog/core/verdict.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import type { WithExtensions } from '../../foundation/lib/extensions.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import { createPacer } from '../../foundation/lib/pacer.ts';
import { restoreRecord, versionRecords } from '../../workloads/apps/records.ts';
import { digestsOf } from '../../workloads/runtime/core/image-digests.ts';
import type { RuntimeServices } from '../../workloads/runtime/index.ts';
import type { StoredBlob } from '../blobs/blob-store/blob-store.ts';
import type { Blobs } from '../blobs/blobs.ts';
import { chooseEvictions } from '../blobs/core/eviction.ts';
import type { Replication } from '../blobs/replication/replication.ts';
import { withAttachments } from './core/attachments.ts';
import { isImmutable } from './core/immutable-tags.ts';
import { isExpired, isKeptByTags, mark, type Reachable } from './core/reachable.ts';
import { type BuiltTag, builtTagsOf, tagsToDelete } from './core/retention.ts';
import { fingerprintOf } from './core/sizes.ts';
import { imageUses } from './extension-points.ts';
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

export interface GarbageCollectorDeps extends WithExtensions, Pick<RuntimeServices, 'diskShortage' | 'recordCleanup'> {
  readonly blobs: Blobs;
  readonly catalog: Pick<Catalog, 'get' | 'list'>;
  readonly records: CatalogView;
  readonly events: Pick<EventRecorder, 'record'>;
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

/** The images that are in use. If the list is not complete, every pushed image counts as within its grace period. */
interface Uses {
  readonly digests: ReadonlySet<Digest>;
  readonly isComplete: boolean;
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
  /** They are kept in memory, because they become garbage without a change of their repository. */
  readonly #builtTags: (repository: string) => readonly BuiltTag[];

  constructor(deps: GarbageCollectorDeps) {
    this.#deps = deps;
    const { images, controllers } = deps;
    images.onChange((repository) => this.#settled.delete(repository));
    this.#builtTags = images.memoize((repository) => {
      const settings = images.settingsOf(repository);
      const tags = builtTagsOf(images.each(tagRecords.prefix(repository)), settings);
      return tags.filter(({ tag }) => !isImmutable(settings, tag));
    });
    /** Shared by the repositories of one sweep. Deletions are decided with the current uses. */
    let used: Uses | undefined;
    controllers.define({
      name: 'image-retention',
      keys: () => {
        used = undefined;
        return images.repositories().filter((name) => !this.#settled.get(name) || this.#builtTags(name).length > 0);
      },
      stewardKey: repositoryRecords.key,
      // A sweep in a minority is skipped. If it waited for `majority`, it would run before the other side's tags have arrived.
      requires: ['synced'],
      debounceMs: FIRST_SWEEP_MS,
      concurrency: 1,
      reconcile: async (repository) => {
        used ??= await this.#readUses();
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
    if (!this.#deps.isReady()) return 0;
    // Nothing is garbage while a reference is unreadable.
    return this.#unneededBlobs(0).then(heldBytesOf, (error: unknown) =>
      isUnreadableError(error) ? 0 : Promise.reject(error),
    );
  }

  /** Lists the tags of stacks that sweeps delete once their grace period has passed. */
  async unusedImages(): Promise<UnusedImage[]> {
    const { images, clock } = this.#deps;
    const used = await this.#readUses();
    const pace = createPacer(clock);
    const found: UnusedImage[] = [];
    for (const repository of images.repositories()) {
      await pace();
      found.push(...this.#unusedIn(repository, used, 0).map(({ digest: _, ...image }) => image));
    }
    return found;
  }

  /** Sweeps now, at a user's request. */
  async collect(graceMs: number = GRACE_MS): Promise<Collected> {
    const { images, view, hostId, clock, isReady } = this.#deps;
    if (!isReady()) throw new ShoalError('not-ready', msg('images.catalog-not-synced'));
    if (this.#isRestoring()) throw new ShoalError('conflict', msg('backups.waiting'));
    const pace = createPacer(clock);
    const used = await this.#readUses();
    let written = 0;
    const hasUnused = (await this.unusedImages()).length > 0;
    for (const repository of images.repositories()) {
      await pace();
      if (view.stewardOf(repositoryRecords.key(repository)) === hostId)
        written += await this.#sweepRecords(repository, used, graceMs);
    }
    // Other stewards may be applying retention rules right now. Wait for their writes, so that this sweep frees those layers too.
    if (written > 0 || hasUnused || this.#hasRetention())
      await new Promise<void>((resolve) => clock.after(GOSSIP_MS, resolve));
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
  async #sweepRecords(repository: string, used: Uses, graceMs: number): Promise<number> {
    const { images, steward, clock, isInMajority, events, records } = this.#deps;
    if (!isInMajority()) return 0;
    let unused = this.#unusedIn(repository, used, graceMs);
    if (unused.length === 0) {
      if (this.#isSettled(repository)) return 0;
      const { unreachable, outdated } = this.#mark(repository, used, graceMs);
      const tags = images.tags(repository);
      const hasExpired = tags.some((tag) => isExpired(tag, clock.nowMs()));
      if (!hasExpired && this.#unretained(repository, tags).length + unreachable.length + outdated.length === 0)
        return 0;
    }
    let count = 0;
    // Compute the writes in the repository's command queue, so that an image that was just tagged is not deleted.
    await steward.change(repositoryRecords.key(repository), () => {
      const current = this.#uses();
      unused = this.#unusedIn(repository, current, graceMs).slice(0, WRITES_MAX);
      const writes = this.#writesFor(repository, current, unused, graceMs);
      count = writes.length;
      return writes;
    });
    for (const [id, own] of Map.groupBy(unused, ({ builtBy }) => builtBy)) {
      const stack = stackNameOf(records, id);
      const message = msg('images.cleaned-up', { stack, repository, tags: own.map(({ tag }) => tag) });
      events.record({ kind: 'image.cleaned-up', stack, message });
    }
    return count;
  }

  /** Returns the tags of stacks that nothing uses. The grace period covers the time between a build and its deploy. */
  #unusedIn(repository: string, { digests, isComplete }: Uses, graceMs: number): readonly BuiltTag[] {
    const { records, clock } = this.#deps;
    if (!isComplete || readSetting(records, imageCleanup).keepsUnused) return [];
    return this.#builtTags(repository).filter(
      ({ digest, pushedAt }) => !digests.has(digest) && (graceMs === 0 || elapsedMs(clock, pushedAt) >= graceMs),
    );
  }

  /** Returns the tags that the retention rules delete. */
  #unretained(repository: string, tags: readonly TagRecord[]): readonly string[] {
    const settings = this.#deps.images.settingsOf(repository);
    return tagsToDelete(tags, settings?.retention).filter((tag) => !isImmutable(settings, tag));
  }

  #writesFor(repository: string, used: Uses, unused: readonly BuiltTag[], graceMs: number): readonly Write[] {
    const { images, clock } = this.#deps;
    const manifests = images.manifests(repository);
    const tags = images.tags(repository);
    const expired = [...unused, ...tags.filter((tag) => isExpired(tag, clock.nowMs()))].map(({ tag }) => tag);
    const untagged = new Set([...expired, ...this.#unretained(repository, tags)]);
    // Mark without those tags, so that their images are handled in the same sweep.
    const kept = tags.filter(({ tag }) => !untagged.has(tag));
    const { unreachable, outdated } = this.#mark(repository, used, graceMs, kept);
    const gone = withAttachments(
      unreachable.map(({ digest }) => digest),
      manifests,
      kept,
      used.digests,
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
    images.requirePrivateBlobs();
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
    const usedBefore = await this.#readUses();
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
    const used = this.#uses();
    for (const digest of used.digests.difference(usedBefore.digests))
      for (const name of images.candidatesFor(digest)) changed.add(name);
    for (const { repository } of images.conflictingTags()) changed.add(repository);
    for (const repository of changed) keep(this.#mark(repository, used, graceMs).blobs.keys());
    keep(used.digests);
    return garbage;
  }

  /** Marks one repository. Manifests in other repositories cannot keep its manifests, but uses by digest can. */
  #mark(repository: string, { digests, isComplete }: Uses, graceMs: number, kept?: readonly TagRecord[]): Reachable {
    const { images, clock } = this.#deps;
    const input = {
      manifests: images.manifests(repository),
      tags: [...(kept ?? images.tags(repository)), ...images.conflictingTags()],
      nowMs: clock.nowMs(),
      graceMs: isComplete ? graceMs : Number.POSITIVE_INFINITY,
      elapsedMs: (since: string) => elapsedMs(clock, since),
    };
    return mark(input, digests);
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

  /** Like `#uses`, but does not block the agent while the other modules read their records for the first time. */
  async #readUses(): Promise<Uses> {
    const pace = createPacer(this.#deps.clock);
    for (const list of this.#deps.extensions.all(imageUses)) for (const _ of list()) await pace();
    return this.#uses();
  }

  #uses(): Uses {
    const { catalog, view, extensions } = this.#deps;
    const versions = catalog.list(versionRecords.prefix()).flatMap(({ value }) => imagesOf(value));
    const others = extensions.all(imageUses).flatMap((list) => [...list()]);
    const digests = digestsOf([...versions, ...view.containers(), ...others.filter((use) => use !== undefined)]);
    return { digests, isComplete: !others.includes(undefined) };
  }
}
