import { ShoalError } from '../../../../protocol/errors.ts';
import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import type { BucketRecord } from '../../../../protocol/schemas/images/image-settings.ts';
import { type Controllers, watch } from '../../../foundation/lib/controllers/controller.ts';
import { createPacer } from '../../../foundation/lib/pacer.ts';
import type { Replication } from '../../blobs/replication/replication.ts';
import type { SizedBlob } from '../core/sizes.ts';
import { type FetchBlobDeps, fetchBlob } from '../fetch-blob.ts';
import type { ImageMetadata } from '../image-metadata.ts';
import { repositoryRecords } from '../records.ts';
import type { BucketObjects } from './bucket-objects.ts';
import type { Buckets } from './buckets.ts';

/** After this long, a repository lets the others have a turn. */
const TURN_MS = 30_000;
/** How often blobs that no host has are looked for again. */
const LOST_RETRY_MS = 60_000;

interface BucketUploadsDeps extends FetchBlobDeps {
  readonly objects: BucketObjects;
  readonly buckets: Buckets;
  readonly images: ImageMetadata;
  readonly replication: Pick<Replication, 'locate'>;
  readonly controllers: Controllers;
}

/** Makes each repository's steward write its blobs to the bucket: new ones, damaged ones, and those of a previous bucket. */
export function defineBucketUploads(deps: BucketUploadsDeps): void {
  const { objects, images, clock } = deps;
  const pushed = (repositories: readonly string[]) =>
    objects.writable() === undefined ? [] : repositories.filter((name) => upstreamOf(name) === undefined);
  /** Repositories without a backlog. A resync does not read them. */
  const settled = new Set<string>();
  let changes = 0;
  const changed = (repositories: readonly string[]) => {
    changes += 1;
    for (const repository of repositories) settled.delete(repository);
    return pushed(repositories);
  };
  deps.controllers.define({
    name: 'bucket-uploads',
    watches: [
      (onChange) => images.onChange((repository) => onChange(() => changed([repository]), 'record')),
      watch(objects.bucketsChanged, () => changed(images.repositories())),
      watch(objects.objectChanged, (digest) =>
        objects.needsUpload(digest) ? changed(images.candidatesFor(digest)) : [],
      ),
    ],
    keys: () => pushed(images.repositories()),
    stewardKey: repositoryRecords.key,
    requires: ['synced', 'resumed'],
    debounceMs: 500,
    concurrency: 2,
    retry: { firstMs: 2_000, maxMs: 60_000 },
    forget: (repository) => settled.delete(repository),
    async reconcile(repository, signal) {
      const bucket = objects.writable();
      if (bucket === undefined || settled.has(repository)) return {};
      const pace = createPacer(clock);
      const untilMs = clock.monotonicMs() + TURN_MS;
      const changesBefore = changes;
      let uploaded = 0;
      let lost = 0;
      const failures: ShoalError[] = [];
      for (const [digest, sizeBytes] of images.blobsIn(repository)) {
        await pace();
        signal.throwIfAborted();
        if (objects.writable()?.id !== bucket.id || (uploaded > 0 && clock.monotonicMs() > untilMs))
          return { requeueAfterMs: 0 };
        if (!objects.needsUpload(digest)) continue;
        const result = await upload(deps, bucket, repository, { digest, sizeBytes }, signal);
        if (result instanceof ShoalError) failures.push(result);
        else if (result === 'lost') lost += 1;
        else uploaded += 1;
        if (failures.length > 0 && clock.monotonicMs() > untilMs + TURN_MS) break;
      }
      if (failures[0] !== undefined) throw failures[0];
      if (lost > 0) return { requeueAfterMs: LOST_RETRY_MS };
      if (changes === changesBefore && images.has(repository)) settled.add(repository);
      return {};
    },
  });
}

/** Returns the error of a blob that this host cannot get, so that the others are still uploaded. @throws ShoalError if the bucket fails */
async function upload(
  deps: BucketUploadsDeps,
  bucket: BucketRecord,
  repository: string,
  blob: SizedBlob,
  signal: AbortSignal,
): Promise<'stored' | 'lost' | ShoalError> {
  const { objects, buckets, replication } = deps;
  const access = objects.accessOf(bucket);
  const before = objects.find(blob.digest);
  const isKnownCorrupt = before?.bucket.id === bucket.id && before.object.damage === 'corrupt';
  // The object may exist without a reliable record, for example if the bucket was used before.
  if (isKnownCorrupt || (await buckets.verify(access, blob, signal)) !== 'intact') {
    const isDamaged = before?.object.damage !== undefined;
    if (isDamaged && !(await replication.locate([blob.digest])).has(blob.digest)) return 'lost';
    try {
      await fetchBlob(deps, repository, blob, signal);
    } catch (error) {
      if (error instanceof ShoalError && !signal.aborted) return error;
      throw error;
    }
    await buckets.put(access, blob, signal);
  }
  await objects.stored({ ...blob, bucketId: bucket.id });
  return 'stored';
}
