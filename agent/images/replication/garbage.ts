import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { ManifestRecord, TagRecord } from '../../../protocol/schemas/image.ts';
import { versionRecords } from '../../apps/records.ts';
import type { Catalog } from '../../catalog/catalog.ts';
import type { Write } from '../../catalog/core/verdict.ts';
import type { Steward } from '../../catalog/steward.ts';
import type { MeshView } from '../../hosts/mesh-view.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { stewardOf } from '../../mesh/core/rendezvous.ts';
import type { ImageUse } from '../../runtime/core/image-digests.ts';
import type { StoredBlob } from '../blob-store/blob-store.ts';
import type { Blobs } from '../blobs.ts';
import type { ImageCalls } from '../calls.ts';
import { isExpired, type Reachable, reachable } from '../core/reachable.ts';
import { tagsToDelete } from '../core/retention.ts';
import type { ImageCatalog } from '../image-catalog.ts';
import type { ImagePeers } from '../image-peers.ts';
import { manifestRecords, repositoryRecords, tagRecords } from '../records.ts';
import type { Holdings } from './holdings.ts';
import type { Replication } from './replication.ts';
import { UNNAMED_KEPT_MS } from './unnamed-blobs.ts';

/** Images that nothing needs stay this long: what refers to them may be on its way, or they are missed. */
const GRACE_MS = 2 * 3_600_000;
const SWEEP_EVERY_MS = 10 * 60_000;
/** Partial blobs of images, after somebody asked for them last. */
const STALE_PARTIAL_MS = 24 * 3_600_000;
/** Until what one steward wrote is known to the others. */
const SPREAD_MS = 2_000;
const REMOVED_AT_ONCE = 32;
const DROP_CALL_MS = 5_000;
/** Records of one repository changed in one sweep. */
const WRITES_MAX = 1_000;

export interface GarbageParts {
  readonly blobs: Blobs;
  readonly catalog: Pick<Catalog, 'list'>;
  readonly images: ImageCatalog;
  readonly peers: ImagePeers;
  readonly calls: ImageCalls;
  readonly holdings: Pick<Holdings, 'sizeOf'>;
  readonly replication: Pick<Replication, 'locate' | 'isPromised' | 'deleted'>;
  readonly steward: Pick<Steward, 'change'>;
  readonly view: Pick<MeshView, 'containers'>;
  readonly clock: Clock;
  readonly log: Log;
  /** A blob is not on this host any more. */
  readonly onRemoved: (digest: Digest) => void;
  /** Whether this member knows enough of the catalog to drop copies. */
  readonly isReady: () => boolean;
  /** Whether it is sure to be with the others, so that it may delete records for all. */
  readonly isInMajority: () => boolean;
}

export interface Collected {
  readonly blobs: number;
  readonly freedBytes: number;
}

/**
 * Drops what nothing needs, while pushes and pulls go on: each host sweeps its own store by its own copy of the catalog, and the
 * steward of a repository applies its retention. A host that knows too little drops copies only: others have theirs.
 */
export class Garbage {
  readonly #parts: GarbageParts;
  #cancelSweeps = () => {};
  #sweeping: Promise<unknown> = Promise.resolve();
  #isStopped = false;

  constructor(parts: GarbageParts) {
    this.#parts = parts;
    parts.calls.handle('images.drop', async (_from, { digests }) => {
      const named = parts.images.namedBlobs();
      parts.replication.deleted(digests);
      const unneeded = digests.filter((digest) => !named.has(digest));
      // What a push was promised a moment ago stays for now: a later sweep drops it, unless something names it by then.
      const dropped = unneeded.filter((digest) => parts.holdings.sizeOf(digest) !== undefined);
      // Those that are only on their way here too.
      await this.#remove(unneeded);
      return { dropped };
    });
  }

  start(): void {
    const { clock, log } = this.#parts;
    this.#cancelSweeps = clock.every(SWEEP_EVERY_MS, () => {
      this.collect().catch((error: unknown) => {
        if (!(error instanceof ShoalError)) throw error;
        log.debug({ error }, 'a sweep ended early; the next one goes on');
      });
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelSweeps();
  }

  /** One sweep after the other. */
  collect(graceMs: number = GRACE_MS): Promise<Collected> {
    const sweep = () => this.#sweep(graceMs);
    const mine = this.#sweeping.then(sweep, sweep);
    this.#sweeping = mine.catch(() => undefined);
    return mine;
  }

  /** Removes a blob that no manifest names from all hosts. False when nobody has it. @throws ShoalError conflict */
  async dropEverywhere(digest: Digest): Promise<boolean> {
    if (this.#parts.images.namedBlobs().has(digest)) {
      throw new ShoalError('conflict', 'A manifest names this blob; it goes by itself when none does any more.');
    }
    const { replication, calls, peers, log } = this.#parts;
    const located = (await replication.locate([digest])).get(digest)?.holders ?? [];
    // A copy made a moment ago, or being made, is on one of those who are to keep it.
    const holders = new Set([...located.map(({ hostId }) => hostId), ...peers.holdersOf(digest)]);
    const dropped = await Promise.all(
      [...holders]
        .filter((hostId) => peers.isAlive(hostId))
        .map(async (hostId) => {
          try {
            const request = { digests: [digest] };
            return (await calls.call(hostId, 'images.drop', request, { timeoutMs: DROP_CALL_MS })).dropped;
          } catch (error) {
            if (!(error instanceof ShoalError)) throw error;
            log.debug({ hostId, digest, error }, 'a host did not drop a blob; it sweeps it later');
            return [];
          }
        }),
    );
    return dropped.some((digests) => digests.length > 0);
  }

  async #sweep(graceMs: number): Promise<Collected> {
    if (!this.#parts.isReady()) throw new ShoalError('not-ready', 'This member does not know the catalog yet.');
    const written = this.#parts.isInMajority() ? await this.#sweepRecords(graceMs) : 0;
    // Other stewards may be applying their retention just now, and the layers that it frees are here too.
    if (written > 0 || this.#hasRetention()) await this.#pause(SPREAD_MS);
    return this.#dropBlobs(graceMs);
  }

  #hasRetention(): boolean {
    const { images } = this.#parts;
    return images.repositories().some((repository) => images.settingsOf(repository)?.retention !== undefined);
  }

  /** Of repositories that this member is the steward of. Answers how many records changed. */
  async #sweepRecords(graceMs: number): Promise<number> {
    const { images, clock } = this.#parts;
    const { unreachable, outdated } = this.#reachable(graceMs);
    const concerned = new Set([...unreachable, ...outdated].map(({ repository }) => repository));
    let written = 0;
    for (const repository of images.repositories().filter((name) => this.#isSteward(name))) {
      if (this.#isStopped) break;
      const settings = images.settingsOf(repository);
      const hasExpired = images.tags(repository).some((tag) => isExpired(tag, clock.nowMs()));
      if (settings?.retention === undefined && !hasExpired && !concerned.has(repository)) continue;
      written += await this.#change(repository, () => this.#writesFor(repository, graceMs));
    }
    return written;
  }

  /** In step with pushes to the repository, so what was tagged a moment ago stays. */
  async #change(repository: string, draw: () => readonly Write[]): Promise<number> {
    let count = 0;
    await this.#parts.steward.change(repositoryRecords.key(repository), () => {
      const writes = draw();
      count = writes.length;
      return writes;
    });
    return count;
  }

  #writesFor(repository: string, graceMs: number): readonly Write[] {
    const { images, clock } = this.#parts;
    const retention = images.settingsOf(repository)?.retention;
    const manifests = images.manifests(repository);
    const tags = images.tags(repository);
    const judge = (kept: readonly TagRecord[]) => {
      const judged = this.#reachable(graceMs, manifests, kept);
      return { ...judged, gone: new Set(judged.unreachable.map(({ digest }) => digest)) };
    };
    // Once without the tags that no rule keeps, so that their images go in the same sweep.
    const untagged = new Set(retention === undefined ? [] : tagsToDelete(tags, retention, judge(tags).gone));
    const { gone, outdated } = judge(tags.filter(({ tag }) => !untagged.has(tag)));
    const deletions = [...gone].map((digest) => ({ key: manifestRecords.key(repository, digest), value: undefined }));
    const dangling = tags.filter(
      (tag) => untagged.has(tag.tag) || gone.has(tag.digest) || isExpired(tag, clock.nowMs()),
    );
    const untags = dangling.map(({ tag }) => ({ key: tagRecords.key(repository, tag), value: undefined }));
    const corrections = outdated.map((manifest) => ({
      key: manifestRecords.key(repository, manifest.digest),
      value: manifest,
    }));
    return [...untags, ...deletions, ...corrections].slice(0, WRITES_MAX);
  }

  async #dropBlobs(graceMs: number): Promise<Collected> {
    const { blobs, clock } = this.#parts;
    const stored = await blobs.list();
    // After the list: what came into need meanwhile is needed.
    const { blobs: needed } = this.#reachable(graceMs);
    const nowMs = clock.nowMs();
    const unneeded = stored.filter((blob) => {
      const idleMs = nowMs - Math.max(blob.usedAtMs, blob.addedAtMs);
      return idleMs >= keptMs(blob, needed.has(blob.digest), graceMs);
    });
    const removed = new Set(await this.#remove(unneeded.map(({ digest }) => digest)));
    const gone = unneeded.filter(({ digest }) => removed.has(digest));
    return { blobs: gone.length, freedBytes: gone.reduce((sum, { heldBytes }) => sum + heldBytes, 0) };
  }

  /**
   * A few at a time. In the moment in which a blob is judged it stops counting as held here, so nobody is promised what is
   * just going. Answers those that went.
   */
  async #remove(digests: readonly Digest[]): Promise<readonly Digest[]> {
    const { blobs, replication, onRemoved } = this.#parts;
    const removed: Digest[] = [];
    for (let at = 0; at < digests.length; at += REMOVED_AT_ONCE) {
      const part = digests.slice(at, at + REMOVED_AT_ONCE).filter((digest) => !replication.isPromised(digest));
      for (const digest of part) onRemoved(digest);
      await blobs.remove(part);
      removed.push(...part);
    }
    return removed;
  }

  /** Of everything, or of one repository: nothing in another one keeps its manifests, but what uses them by digest does. */
  #reachable(
    graceMs: number,
    manifests: readonly ManifestRecord[] = this.#parts.images.allManifests(),
    tags: readonly TagRecord[] = this.#parts.images.allTags(),
  ): Reachable {
    const { images, clock } = this.#parts;
    const input = { manifests, tags: [...tags, ...images.lostTags()], uses: this.#uses() };
    return reachable({ ...input, nowMs: clock.nowMs(), graceMs });
  }

  #uses(): ImageUse[] {
    const { catalog, view } = this.#parts;
    const versions = catalog.list(versionRecords.prefix()).map(({ value }) => ({ ...value, image: value.spec.image }));
    return [...versions, ...view.containers()];
  }

  #isSteward(repository: string): boolean {
    const { peers } = this.#parts;
    return stewardOf(repositoryRecords.key(repository), peers.alive()) === peers.hostId;
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#parts.clock.after(delayMs, resolve));
  }
}

/** How long a blob stays after its last use. */
function keptMs({ isComplete }: StoredBlob, isNeeded: boolean, graceMs: number): number {
  if (isNeeded) return isComplete ? Number.POSITIVE_INFINITY : STALE_PARTIAL_MS;
  return isComplete ? Math.min(graceMs, UNNAMED_KEPT_MS) : UNNAMED_KEPT_MS;
}
