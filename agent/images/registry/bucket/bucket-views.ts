import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { BucketRecord } from '../../../../protocol/schemas/images/image-settings.ts';
import {
  type BlobTotal,
  type Bucket,
  type BucketStatus,
  STORAGE_DETAIL_MAX,
} from '../../../../protocol/schemas/images/registry-storage.ts';
import { createPacer } from '../../../foundation/lib/pacer.ts';
import type { BucketPlatform } from '../api.ts';
import { isReliable, locationOf } from '../core/buckets.ts';
import type { ImageMetadata } from '../image-metadata.ts';
import type { BucketObjects, BucketObjectsDeps } from './bucket-objects.ts';
import type { BucketAccess } from './buckets.ts';

const DAMAGED_LISTED = 20;
/** How long the result of a check is used, so that readers of the status cannot flood the bucket. */
const CHECK_CACHE_MS = 5_000;
/** `shoal status` must not wait long for a bucket that is down. */
const CHECK_TIMEOUT_MS = 4_000;

interface BucketViewsDeps extends BucketObjectsDeps {
  readonly objects: BucketObjects;
  readonly images: ImageMetadata;
}

interface Totals extends Pick<BucketStatus, 'backlog' | 'damaged'> {
  readonly stored: ReadonlyMap<string, BlobTotal>;
  readonly damagedCount: number;
}

/** Serves the API of the bucket. */
export class BucketViews implements BucketPlatform {
  readonly #deps: BucketViewsDeps;
  readonly #checks = new Map<string, { readonly untilMs: number; readonly failure: Promise<Message | undefined> }>();
  #totals: Promise<Totals> | undefined;

  constructor(deps: BucketViewsDeps) {
    this.#deps = deps;
    const changed = (): void => {
      this.#totals = undefined;
    };
    deps.images.onChange(changed);
    deps.objects.objectChanged.on(changed);
    deps.objects.bucketsChanged.on(() => {
      changed();
      this.#checks.clear();
    });
  }

  get meshId(): string {
    return this.#deps.meshId;
  }

  async check(bucket: BucketAccess, signal: AbortSignal): Promise<void> {
    try {
      await this.#deps.buckets.check(bucket, true, signal);
    } catch (cause) {
      if (!(cause instanceof ShoalError)) throw cause;
      throw new ShoalError('invalid-request', msg('storage.check-failed', { reason: cause.codedMessage }), { cause });
    }
  }

  async status(): Promise<BucketStatus> {
    const { objects } = this.#deps;
    const all = objects.buckets();
    const current = objects.current();
    const writable = objects.writable();
    if (all.length === 0) return { previous: [], backlog: totalOf([]), damaged: [], problems: [] };
    this.#totals ??= this.#count();
    const { stored, backlog, damaged, damagedCount } = await this.#totals;
    const viewOf = (record: BucketRecord): Bucket => ({
      endpoint: record.endpoint,
      name: record.bucket,
      location: locationOf(record),
      stored: stored.get(record.id) ?? totalOf([]),
    });
    const failures = all.map(async (bucket): Promise<Message[]> => {
      // A full or read-only bucket still responds to reads.
      const reason = await this.#check(bucket, bucket === writable && backlog.count > 0);
      if (reason === undefined) return [];
      if (bucket === current) return [msg('storage.bucket-down', { reason, count: backlog.count })];
      return [msg('storage.previous-bucket-down', { reason, count: viewOf(bucket).stored.count })];
    });
    const problems = (await Promise.all(failures)).flat();
    if (current !== writable) problems.push(msg('storage.bucket-inherited'));
    if (damagedCount > 0) problems.push(msg('storage.objects-damaged', { count: damagedCount }));
    return {
      ...(current && { current: viewOf(current) }),
      previous: all.filter((bucket) => bucket !== current).map(viewOf),
      backlog,
      damaged,
      problems: problems.map((problem) => toDetail(problem, STORAGE_DETAIL_MAX)),
    };
  }

  #check(bucket: BucketRecord, isWriting: boolean): Promise<Message | undefined> {
    const { buckets, objects, clock } = this.#deps;
    const known = this.#checks.get(bucket.id);
    if (known !== undefined && known.untilMs > clock.monotonicMs()) return known.failure;
    const check = async (): Promise<Message | undefined> => {
      const timeout = new AbortController();
      const cancel = clock.after(CHECK_TIMEOUT_MS, () => timeout.abort());
      try {
        await buckets.check(objects.accessOf(bucket), isWriting, timeout.signal);
        return undefined;
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        if (!timeout.signal.aborted) return error.codedMessage;
        return msg('registry.upstream-timeout', { resource: bucket.endpoint, seconds: CHECK_TIMEOUT_MS / 1_000 });
      } finally {
        cancel();
      }
    };
    const failure = check();
    this.#checks.set(bucket.id, { untilMs: clock.monotonicMs() + CHECK_CACHE_MS, failure });
    return failure;
  }

  async #count(): Promise<Totals> {
    const { objects, images, clock } = this.#deps;
    const pace = createPacer(clock);
    const all = await objects.all();
    const writable = objects.writable();
    const uploaded = new Set(
      all.filter((each) => isReliable(each) && each.bucketId === writable?.id).map(({ digest }) => digest),
    );
    const repositoriesOf = new Map(all.filter(({ damage }) => damage).map(({ digest }) => [digest, [] as string[]]));
    const backlog = new Map<Digest, { readonly sizeBytes: number }>();
    for (const repository of images.repositories().filter((name) => upstreamOf(name) === undefined)) {
      await pace();
      for (const [digest, sizeBytes] of images.blobsIn(repository)) {
        if (writable !== undefined && !uploaded.has(digest)) backlog.set(digest, { sizeBytes });
        repositoriesOf.get(digest)?.push(repository);
      }
    }
    const damaged = all.flatMap(({ digest, damage }) => {
      const repositories = repositoriesOf.get(digest) ?? [];
      return damage === undefined || repositories.length === 0 ? [] : { digest, damage, repositories };
    });
    const byBucket = Map.groupBy(all, ({ bucketId }) => bucketId);
    return {
      stored: new Map(byBucket.entries().map(([id, found]) => [id, totalOf(found)])),
      backlog: totalOf([...backlog.values()]),
      damaged: damaged.slice(0, DAMAGED_LISTED),
      damagedCount: damaged.length,
    };
  }
}

const totalOf = (blobs: readonly { readonly sizeBytes: number }[]): BlobTotal => ({
  count: blobs.length,
  sizeBytes: blobs.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
});
