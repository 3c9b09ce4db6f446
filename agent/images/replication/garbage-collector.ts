import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { imagesOf } from '../../../protocol/extra-containers.ts';
import { upstreamOf } from '../../../protocol/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { ManifestRecord, TagRecord } from '../../../protocol/schemas/image.ts';
import { restoreRecord, versionRecords } from '../../apps/records.ts';
import type { Catalog } from '../../catalog/catalog.ts';
import type { Write } from '../../catalog/core/verdict.ts';
import type { Steward } from '../../catalog/steward.ts';
import type { MeshView } from '../../hosts/mesh-view.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { stewardOf } from '../../mesh/core/rendezvous.ts';
import { digestsOf, type ImageUse } from '../../runtime/core/image-digests.ts';
import type { StoredBlob } from '../blob-store/blob-store.ts';
import type { Blobs } from '../blobs.ts';
import { withAttachments } from '../core/attachments.ts';
import { isImmutable } from '../core/immutable-tags.ts';
import { isExpired, isKeptByTags, mark, type Reachable, reachable } from '../core/reachable.ts';
import { tagsToDelete } from '../core/retention.ts';
import { fingerprintOf } from '../core/sizes.ts';
import type { ImageCatalog } from '../image-catalog.ts';
import type { ImagePeers } from '../image-peers.ts';
import { manifestRecords, repositoryRecords, tagRecords } from '../records.ts';
import { createPacer } from '../../lib/pacer.ts';
import { PENDING_KEPT_MS } from './pending-blobs.ts';
import type { Replication } from './replication.ts';

/** How long unreferenced images are kept. A new reference may still be replicating, or a user may want the image back. */
const GRACE_MS = 2 * 3_600_000;
const SWEEP_EVERY_MS = 10 * 60_000;
/** How long a partial blob of a referenced image is kept after its last use. */
const STALE_PARTIAL_MS = 24 * 3_600_000;
/** How long to wait for one steward's writes to reach the other members. */
const GOSSIP_MS = 2_000;
const REMOVE_BATCH = 32;
/** The maximum number of records of one repository that one sweep changes. */
const WRITES_MAX = 1_000;

export interface GarbageCollectorDeps {
  readonly blobs: Blobs;
  readonly catalog: Pick<Catalog, 'get' | 'list'>;
  readonly images: ImageCatalog;
  readonly peers: ImagePeers;
  readonly replication: Pick<Replication, 'isLeased'>;
  readonly steward: Pick<Steward, 'change'>;
  readonly view: Pick<MeshView, 'containers'>;
  readonly clock: Clock;
  readonly log: Log;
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

/**
 * Deletes unreferenced images without blocking pushes or pulls. Each host sweeps its own store using its own copy of the
 * catalog, and each repository's steward applies the retention rules. A host with a stale catalog deletes only its own replicas.
 */
export class GarbageCollector {
  readonly #deps: GarbageCollectorDeps;
  /** Whether a repository can have no garbage until it changes. Sweeps do not read such a repository. */
  readonly #isSettled: (repository: string) => boolean;
  #cancelSweeps = () => {};
  #sweeping: Promise<unknown> = Promise.resolve();
  #isStopped = false;

  constructor(deps: GarbageCollectorDeps) {
    this.#deps = deps;
    this.#isSettled = deps.images.memoize((repository) => {
      if (upstreamOf(repository) !== undefined) return false;
      const tags = deps.images.tags(repository);
      if (this.#unretained(repository, tags).length > 0) return false;
      return isKeptByTags(deps.images.manifests(repository), tags);
    });
  }

  start(): void {
    const { clock, log } = this.#deps;
    this.#cancelSweeps = clock.every(SWEEP_EVERY_MS, () => {
      this.collect().catch((error: unknown) => {
        if (!(error instanceof ShoalError)) throw error;
        log.debug({ error }, 'garbage collection stopped early; the next sweep will continue');
      });
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelSweeps();
  }

  /** Runs a sweep after any sweeps that are already running or queued. */
  collect(graceMs: number = GRACE_MS): Promise<Collected> {
    const sweep = () => this.#sweep(graceMs);
    const mine = this.#sweeping.then(sweep, sweep);
    this.#sweeping = mine.catch(() => undefined);
    return mine;
  }

  async #sweep(graceMs: number): Promise<Collected> {
    if (!this.#deps.isReady()) throw new ShoalError('not-ready', msg('images.catalog-not-synced'));
    if (this.#deps.catalog.get(restoreRecord.key())?.value.isWaiting)
      throw new ShoalError('conflict', msg('backups.waiting'));
    const written = this.#deps.isInMajority() ? await this.#sweepRecords(graceMs) : 0;
    // Other stewards may be applying retention rules right now. Wait for their writes, so that this sweep frees those layers too.
    if (written > 0 || this.#hasRetention()) await this.#pause(GOSSIP_MS);
    return this.#dropBlobs(graceMs);
  }

  #hasRetention(): boolean {
    const { images } = this.#deps;
    return images.repositories().some((repository) => images.settingsOf(repository)?.retention !== undefined);
  }

  /** Sweeps the repositories that this member is the steward of. Returns the number of changed records. */
  async #sweepRecords(graceMs: number): Promise<number> {
    const { images, clock } = this.#deps;
    const pace = createPacer(clock);
    const used = digestsOf(this.#uses());
    let written = 0;
    for (const repository of images.repositories().filter((name) => this.#isSteward(name))) {
      await pace();
      if (this.#isStopped) break;
      if (this.#isSettled(repository)) continue;
      const { unreachable, outdated } = this.#mark(repository, used, graceMs);
      const settings = images.settingsOf(repository);
      const hasExpired = images.tags(repository).some((tag) => isExpired(tag, clock.nowMs()));
      if (settings?.retention === undefined && !hasExpired && unreachable.length + outdated.length === 0) continue;
      written += await this.#change(repository, () => this.#writesFor(repository, graceMs));
    }
    return written;
  }

  /** Computes the writes in the repository's command queue, so that an image that was just tagged is not deleted. */
  async #change(repository: string, computeWrites: () => readonly Write[]): Promise<number> {
    let count = 0;
    await this.#deps.steward.change(repositoryRecords.key(repository), () => {
      const writes = computeWrites();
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
    const { unreachable, outdated } = this.#reachable(graceMs, manifests, kept);
    const gone = withAttachments(
      unreachable.map(({ digest }) => digest),
      manifests,
      kept,
      digestsOf(this.#uses()),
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
    const nowMs = clock.nowMs();
    const unneeded = stored.filter((blob) => {
      const idleMs = nowMs - Math.max(blob.usedAtMs, blob.addedAtMs);
      return (
        idleMs >=
        keptMs(blob, !garbage.has(fingerprintOf(blob.digest)) || images.privateBlobs().has(blob.digest), graceMs)
      );
    });
    const removed = new Set(await this.#remove(unneeded.map(({ digest }) => digest)));
    const gone = unneeded.filter(({ digest }) => removed.has(digest));
    return { blobs: gone.length, freedBytes: gone.reduce((sum, { heldBytes }) => sum + heldBytes, 0) };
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

  #mark(repository: string, used: ReadonlySet<Digest>, graceMs: number): Reachable {
    const { images, clock } = this.#deps;
    const tags = [...images.tags(repository), ...images.conflictingTags()];
    return mark({ manifests: images.manifests(repository), tags, nowMs: clock.nowMs(), graceMs }, used);
  }

  /**
   * Removes blobs in batches and returns those that were removed. A blob leaves the local index in the same tick as its lease is
   * checked, so no lease can be granted on a blob that is being removed.
   */
  async #remove(digests: readonly Digest[]): Promise<readonly Digest[]> {
    const { blobs, replication, onRemoved } = this.#deps;
    const removed: Digest[] = [];
    for (let at = 0; at < digests.length; at += REMOVE_BATCH) {
      const batch = digests.slice(at, at + REMOVE_BATCH).filter((digest) => !replication.isLeased(digest));
      for (const digest of batch) onRemoved(digest);
      await blobs.remove(batch);
      removed.push(...batch);
    }
    return removed;
  }

  /** Marks one repository. Manifests in other repositories cannot keep its manifests, but uses by digest can. */
  #reachable(graceMs: number, manifests: readonly ManifestRecord[], tags: readonly TagRecord[]): Reachable {
    const { images, clock } = this.#deps;
    const input = { manifests, tags: [...tags, ...images.conflictingTags()], uses: this.#uses() };
    return reachable({ ...input, nowMs: clock.nowMs(), graceMs });
  }

  #uses(): ImageUse[] {
    const { catalog, view } = this.#deps;
    const versions = catalog.list(versionRecords.prefix()).flatMap(({ value }) => imagesOf(value));
    return [...versions, ...view.containers()];
  }

  #isSteward(repository: string): boolean {
    const { peers } = this.#deps;
    return stewardOf(repositoryRecords.key(repository), peers.alive()) === peers.hostId;
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#deps.clock.after(delayMs, resolve));
  }
}

/** Returns how long a blob is kept after its last use. */
function keptMs({ isComplete }: StoredBlob, isNeeded: boolean, graceMs: number): number {
  if (isNeeded) return isComplete ? Number.POSITIVE_INFINITY : STALE_PARTIAL_MS;
  return isComplete ? Math.min(graceMs, PENDING_KEPT_MS) : PENDING_KEPT_MS;
}
