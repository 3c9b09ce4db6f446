import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BucketObject } from '../../../../protocol/schemas/images/registry-storage.ts';
import { type Controllers, watch } from '../../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import { Limiter } from '../../../foundation/lib/limiter.ts';
import { createPacer } from '../../../foundation/lib/pacer.ts';
import type { TaskContext } from '../../../foundation/operations/host-tasks.ts';
import { restoreRecord } from '../../../workloads/apps/records.ts';
import { type BlobPeers, WRITE_COPIES } from '../../blobs/blob-peers.ts';
import type { Replication } from '../../blobs/replication/replication.ts';
import { BUCKETS_KEY, locationOf, sweepStepOf } from '../core/buckets.ts';
import { fingerprintOf } from '../core/sizes.ts';
import type { ImageMetadata } from '../image-metadata.ts';
import { bucketRecords } from '../records.ts';
import type { BucketObjects, BucketObjectsDeps } from './bucket-objects.ts';

/** How long an object is kept after its last image was deleted. The other side of a partition may still reference it. */
const GRACE_MS = 24 * 3_600_000;
/** How often the copying of a previous bucket is checked. Otherwise, sweeps run with the resync, about every 10 minutes. */
const RETIRING_MS = 15_000;
const AUDIT_MS = 8 * 60_000;
/** Each audit checks the next share of the objects, so all are checked about once a day. */
const AUDITS_PER_DAY = 144;
const AUDITED_MIN = 16;
const DIGESTS_SHOWN = 8;

interface BucketSweeperDeps extends BucketObjectsDeps {
  readonly objects: BucketObjects;
  readonly images: ImageMetadata;
  readonly replication: Pick<Replication, 'locate'>;
  readonly peers: Pick<BlobPeers, 'alive'>;
  readonly controllers: Controllers;
  readonly isInMajority: () => boolean;
}

/**
 * Deletes unreferenced objects, looks for damaged ones, and releases previous buckets. It never lists a bucket, so it can only
 * delete objects that this mesh has recorded.
 */
export class BucketSweeper {
  readonly #deps: BucketSweeperDeps;
  readonly #sweeps = new Limiter(1);
  #auditedAtMs: number;
  #auditCursor: number | undefined;

  constructor(deps: BucketSweeperDeps) {
    this.#deps = deps;
    const { objects, clock } = deps;
    this.#auditedAtMs = clock.monotonicMs();
    deps.controllers.define({
      name: 'bucket-collection',
      watches: [watch(objects.bucketsChanged)],
      keys: () => (objects.buckets().length + objects.digests().length === 0 ? [] : ['']),
      stewardKey: () => BUCKETS_KEY,
      requires: ['synced', 'resumed'],
      debounceMs: 2_000,
      retry: { firstMs: RETIRING_MS, maxMs: 10 * 60_000 },
      reconcile: async (_, signal) => {
        await this.#sweeps.run(() => this.#sweep(GRACE_MS, signal));
        await this.#audit(signal);
        return objects.buckets().some((bucket) => bucket !== objects.current()) ? { requeueAfterMs: RETIRING_MS } : {};
      },
    });
  }

  /** Sweeps now, at a user's request. */
  async collect(graceMs: number, signal: AbortSignal): Promise<void> {
    if (this.#deps.objects.buckets().length > 0) await this.#sweeps.run(() => this.#sweep(graceMs, signal));
  }

  /** Reads one of `count` shares of the objects, and returns the findings. @throws ShoalError blob-unknown if one cannot be repaired */
  async verify(
    { index, count }: { readonly index: number; readonly count: number },
    { signal, progress }: TaskContext,
  ) {
    const { objects, replication } = this.#deps;
    if (objects.buckets().length === 0) throw new ShoalError('not-found', msg('storage.no-bucket'));
    const own = (await objects.all()).filter(
      ({ digest, unneededSince }) =>
        unneededSince === undefined && Number.parseInt(digest.slice(-8), 16) % count === index,
    );
    const totalBytes = own.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    const damaged: Digest[] = [];
    let bytes = 0;
    for (const { digest, sizeBytes } of own) {
      if (((await objects.inspect(digest, 'verify', signal)) ?? 'intact') !== 'intact') damaged.push(digest);
      bytes += sizeBytes;
      progress({ bytes, totalBytes });
    }
    if (damaged.length === 0) return { bytes, findings: msg('storage.objects-intact', { count: own.length }) };
    const located = await replication.locate(damaged);
    const lost = damaged.filter((digest) => !located.has(digest) && this.#deps.images.isPushed(digest));
    const digests = (lost.length > 0 ? lost : damaged).slice(0, DIGESTS_SHOWN).join(' ');
    if (lost.length > 0) throw new ShoalError('blob-unknown', msg('storage.objects-lost', { digests }));
    const findings = msg('storage.objects-repairable', { count: damaged.length, total: own.length, digests });
    return { bytes, findings, hasDamage: true };
  }

  /** A minority, or a catalog that is being restored, may lack references. */
  #isSafe(): boolean {
    return this.#deps.isInMajority() && this.#deps.records.get(restoreRecord.key())?.isWaiting !== true;
  }

  async #sweep(graceMs: number, signal: AbortSignal): Promise<void> {
    const { objects, images, clock } = this.#deps;
    if (!this.#isSafe()) return;
    const pace = createPacer(clock);
    const referenced = new Set<number>();
    for (const repository of images.repositories().filter((name) => upstreamOf(name) === undefined)) {
      await pace();
      for (const fingerprint of images.fingerprintsIn(repository)) referenced.add(fingerprint);
    }
    for (const digest of objects.digests()) {
      await pace();
      signal.throwIfAborted();
      if (!this.#isSafe()) return;
      const object = objects.get(digest);
      // An image may have been pushed since the start of the sweep.
      const isReferenced = referenced.has(fingerprintOf(digest)) || images.isPushed(digest);
      if (object !== undefined) await this.#sweepObject(object, isReferenced, graceMs, signal);
    }
    if (objects.buckets().every((bucket) => bucket === objects.current())) return;
    if (objects.current() === undefined) await this.#forgetReplicated();
    await this.#releaseBuckets();
  }

  #accessTo(bucket: object | undefined): 'writable' | 'read-only' | 'unknown' {
    if (bucket === undefined) return 'unknown';
    return bucket === this.#deps.objects.writable() ? 'writable' : 'read-only';
  }

  async #sweepObject(object: BucketObject, isReferenced: boolean, graceMs: number, signal: AbortSignal) {
    const { objects, buckets, clock } = this.#deps;
    const { unneededSince, ...unmarked } = object;
    const bucket = objects.buckets().find(({ id }) => id === object.bucketId);
    const step = sweepStepOf({
      bucket: this.#accessTo(bucket),
      isReferenced,
      unneededMs: unneededSince === undefined ? undefined : elapsedMs(clock, unneededSince),
      graceMs,
    });
    if (step === 'keep') return;
    if (step === 'unmark') await objects.replace(object, unmarked);
    else if (step === 'forget') await objects.replace(object, undefined);
    else if (unneededSince === undefined)
      await objects.replace(object, { ...object, unneededSince: new Date(clock.nowMs()).toISOString() });
    if (step !== 'delete' || bucket === undefined || this.#deps.images.isPushed(object.digest)) return;
    await buckets.delete(objects.accessOf(bucket), object.digest, signal);
    // Also if a push has just renewed the record. Its hosts still have the blob, and it is then uploaded again.
    await objects.write(object.digest, undefined);
  }

  /** With the option off, an object is no longer needed once enough hosts have pinned its blob. */
  async #forgetReplicated(): Promise<void> {
    const { objects, replication, peers } = this.#deps;
    const required = Math.min(WRITE_COPIES, peers.alive().length);
    for (const { digest, holders } of (await replication.locate(objects.digests())).values()) {
      if (holders.filter(({ isPinned }) => isPinned).length >= required)
        await objects.write(digest, undefined, () => objects.current() === undefined);
    }
  }

  async #releaseBuckets(): Promise<void> {
    const { objects, steward, events } = this.#deps;
    const before = objects.buckets();
    const needed = new Set((await objects.all()).map(({ bucketId }) => bucketId));
    for (const bucket of before.filter((each) => each !== objects.current() && !needed.has(each.id))) {
      const key = bucketRecords.key(bucket.id);
      await steward.change(BUCKETS_KEY, () => (objects.buckets() === before ? [{ key, value: undefined }] : []));
      if (objects.buckets().some(({ id }) => id === bucket.id)) continue;
      events.record({
        kind: 'bucket.released',
        message: msg('storage.bucket-released', { location: locationOf(bucket) }),
      });
    }
  }

  /** Finds objects that were deleted or cut short, for example by a lifecycle rule, while hosts may still have their blobs. */
  async #audit(signal: AbortSignal): Promise<void> {
    const { objects, clock } = this.#deps;
    if (clock.monotonicMs() - this.#auditedAtMs < AUDIT_MS) return;
    const digests = objects.digests();
    const count = Math.min(digests.length, Math.max(AUDITED_MIN, Math.ceil(digests.length / AUDITS_PER_DAY)));
    const first = this.#auditCursor ?? Math.floor(clock.random() * digests.length);
    this.#auditCursor = first + count;
    this.#auditedAtMs = clock.monotonicMs();
    for (let at = first; at < first + count; at++) {
      const digest = digests[at % digests.length];
      if (digest !== undefined) await objects.inspect(digest, 'stat', signal);
    }
  }
}
