import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { parseResolvedImage, upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { imagesOf } from '../../../../protocol/workloads/extra-containers.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import type { Controllers } from '../../../foundation/lib/controllers/controller.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { versionRecords } from '../../../workloads/apps/records.ts';
import { digestsOf } from '../../../workloads/runtime/core/image-digests.ts';
import type { BlobBucket, BlobOrigin } from '../../blobs/blob-references.ts';
import type { BlobsServices } from '../../blobs/index.ts';
import { UPSTREAM_MISMATCH } from '../../blobs/swarm/swarm.ts';
import { blobsOf, reachedFrom } from '../core/sizes.ts';
import type { ImageMetadata } from '../image-metadata.ts';
import type { BucketObjects } from './bucket-objects.ts';
import type { Buckets } from './buckets.ts';

interface MeshBucketDeps {
  readonly objects: BucketObjects;
  readonly buckets: Buckets;
  readonly images: ImageMetadata;
  readonly catalog: Pick<Catalog, 'list' | 'onChange'>;
  readonly replicas: BlobsServices['meshBlobs']['replicas'];
  readonly controllers: Controllers;
  readonly log: Log;
}

/** Tells the `blobs` module which replicas the bucket replaces, and how to read them back. */
export class MeshBucket implements BlobBucket {
  readonly #deps: MeshBucketDeps;
  /** By repository and image digest: the blobs of the images that versions use. */
  #blobsByImage = new Map<string, ReadonlyMap<Digest, readonly Digest[]>>();
  #required: ReadonlySet<Digest> | undefined;

  constructor(deps: MeshBucketDeps) {
    this.#deps = deps;
    const { objects, images, replicas, catalog } = deps;
    let announced: ReadonlySet<Digest> = new Set();
    const pins = deps.controllers.define({
      name: 'bucket-pins',
      keys: () => (objects.current() === undefined ? [] : ['']),
      reconcile: () => {
        const required = this.#requiredBlobs();
        replicas.blobsChanged(required.symmetricDifference(announced));
        announced = required;
      },
    });
    const usesChanged = (): void => {
      this.#required = undefined;
      if (ifReadable(() => objects.current() !== undefined, true)) pins.wake();
    };
    catalog.onChange((keys) => keys.some(versionRecords.owns) && usesChanged());
    images.onChange((repository) => {
      this.#blobsByImage.delete(repository);
      usesChanged();
    });
    objects.objectChanged.on((digest) => replicas.blobsChanged([digest]));
    objects.bucketsChanged.on(() => {
      usesChanged();
      for (const repository of images.repositories()) replicas.repositoryChanged(repository);
    });
  }

  canRead(digest: Digest): boolean {
    const found = ifReadable(() => this.#deps.objects.find(digest), undefined);
    return found !== undefined && found.object.damage !== 'corrupt';
  }

  mayEvict(digest: Digest): boolean {
    const { objects, images } = this.#deps;
    const isUnneeded = () => objects.has(digest) && !this.#requiredBlobs().has(digest);
    return ifReadable(isUnneeded, false) && !images.privateBlobs().has(digest);
  }

  confirm(digest: Digest): Promise<number | undefined> {
    return this.#deps.objects.confirm(digest);
  }

  async originOf(digest: Digest): Promise<BlobOrigin> {
    const { objects, buckets, log } = this.#deps;
    const found = objects.find(digest);
    const notRead = msg('storage.blob-not-read', { digest });
    if (found === undefined || !this.canRead(digest)) throw new ShoalError('not-found', notRead);
    const { object, bucket } = found;
    const blobUrl = await buckets.urlOf(objects.accessOf(bucket), digest);
    return {
      access: { url: new URL(blobUrl).origin, login: undefined, blobUrl },
      name: { repository: bucket.bucket },
      explain: (error) => {
        // The tracker's own disk is full, so another host fetches the blob.
        if (error.code === 'not-stored') return error;
        log.warn({ digest, error }, 'could not read a blob from the bucket');
        const isCorrupt = error.code === UPSTREAM_MISMATCH;
        const reported = isCorrupt ? objects.report(object, 'corrupt') : objects.confirm(digest);
        reported.catch((cause: unknown) => log.warn({ digest, error: cause }, 'could not record a damaged object'));
        if (isCorrupt) return error;
        return new ShoalError(error.code === 'not-found' ? 'not-found' : 'upstream-unavailable', notRead);
      },
    };
  }

  /** Returns the blobs of the images of all app versions. Those are deployed, or can be the target of a rollback. */
  #requiredBlobs(): ReadonlySet<Digest> {
    if (this.#required !== undefined) return this.#required;
    const { catalog, images } = this.#deps;
    const byImage = new Map<string, Map<Digest, readonly Digest[]>>();
    for (const use of catalog.list(versionRecords.prefix()).flatMap(({ value }) => imagesOf(value))) {
      const resolved = parseResolvedImage(use.resolvedImage ?? '');
      if (resolved !== undefined && upstreamOf(resolved.repository) !== undefined) continue;
      for (const digest of digestsOf([use])) {
        for (const repository of resolved === undefined ? images.candidatesFor(digest) : [resolved.repository]) {
          const found = byImage.get(repository) ?? new Map<Digest, readonly Digest[]>();
          const known = found.get(digest) ?? this.#blobsByImage.get(repository)?.get(digest);
          byImage.set(repository, found.set(digest, known ?? this.#blobsOfImage(repository, digest)));
        }
      }
    }
    this.#blobsByImage = byImage;
    this.#required = new Set(byImage.values().flatMap((found) => [...found.values()].flat()));
    return this.#required;
  }

  #blobsOfImage(repository: string, digest: Digest): readonly Digest[] {
    const find = (each: Digest) => this.#deps.images.manifest(repository, each);
    const root = find(digest);
    return (root === undefined ? [] : reachedFrom(root, find)).flatMap(blobsOf).map((blob) => blob.digest);
  }
}
