import type { Digest } from '../../protocol/digest.ts';
import { upstreamOf } from '../../protocol/image-reference.ts';
import type { ManifestRecord, RepositoryRecord, TagRecord } from '../../protocol/schemas/image.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { historyOf } from '../catalog/core/record-kind.ts';
import { compareText } from '../lib/core/order.ts';
import { manifestsOf, tagsOf } from './core/repository-contents.ts';
import { blobsOf } from './core/sizes.ts';
import { hiddenBlobRecords, manifestRecords, repositoryRecords, tagRecords } from './records.ts';

/** The maximum number of repositories whose blob sizes are cached. */
const SIZES_MAX = 256;

/** Reads tags, manifests and repository settings from the catalog. */
export class ImageCatalog {
  /** Returns the private blobs to keep, with their sizes. `PrivateBlobs.keep` sets it. */
  privateBlobs: () => ReadonlyMap<Digest, number> = () => new Map();
  readonly #catalog: Pick<Catalog, 'get' | 'list' | 'onChange'>;
  /** Blob sizes by repository. The cache is cleared when any tag or manifest changes. */
  readonly #sizes = new Map<string, ReadonlyMap<Digest, number>>();
  #repositories: readonly string[] | undefined;

  constructor(catalog: Pick<Catalog, 'get' | 'list' | 'onChange'>) {
    this.#catalog = catalog;
    catalog.onChange((changed) => {
      if (!changed.some((key) => manifestRecords.owns(key) || tagRecords.owns(key))) return;
      this.#sizes.clear();
      this.#repositories = undefined;
    });
  }

  tag(repository: string, tag: string): TagRecord | undefined {
    return this.#catalog.get(tagRecords.key(repository, tag))?.value;
  }

  manifest(repository: string, digest: Digest): ManifestRecord | undefined {
    return this.#catalog.get(manifestRecords.key(repository, digest))?.value;
  }

  settingsOf(repository: string): RepositoryRecord | undefined {
    return this.#catalog.get(repositoryRecords.key(repository))?.value;
  }

  /** Returns the tags of a repository in lexical order. */
  tags(repository: string): readonly TagRecord[] {
    return tagsOf(this.#catalog, repository);
  }

  manifests(repository: string): readonly ManifestRecord[] {
    return manifestsOf(this.#catalog, repository);
  }

  allManifests(): readonly ManifestRecord[] {
    return this.#catalog.list(manifestRecords.prefix()).map(({ value }) => value);
  }

  allTags(): readonly TagRecord[] {
    return this.#catalog.list(tagRecords.prefix()).map(({ value }) => value);
  }

  /** Returns the tag values that lost a conflict when a partition healed, for as long as the catalog's history keeps them. */
  conflictingTags(): readonly TagRecord[] {
    return this.#catalog.list(historyOf(tagRecords.prefix())).map(({ value }) => value);
  }

  /** Returns the sorted names of all repositories that have a manifest. */
  repositories(): readonly string[] {
    this.#repositories ??= [...new Set(this.allManifests().map(({ repository }) => repository))].sort(compareText);
    return this.#repositories;
  }

  has(repository: string): boolean {
    return this.repositories().includes(repository);
  }

  /** Returns the size of a blob, or undefined if no manifest in the repository references it. */
  sizeOf(repository: string, digest: Digest): number | undefined {
    let sizes = this.#sizes.get(repository);
    if (sizes === undefined) {
      sizes = new Map(
        this.manifests(repository)
          .flatMap(blobsOf)
          .map((blob) => [blob.digest, blob.sizeBytes]),
      );
      if (this.#sizes.size >= SIZES_MAX) this.#sizes.clear();
      this.#sizes.set(repository, sizes);
    }
    return sizes.get(digest);
  }

  /** Whether the registry must treat a blob as absent. */
  isPrivate(digest: Digest): boolean {
    return this.privateBlobs().has(digest) || this.#catalog.get(hiddenBlobRecords.key(digest)) !== undefined;
  }

  /** Returns the private blobs and those that any manifest references, including manifests cached from upstream registries. */
  referencedBlobs(): ReadonlySet<Digest> {
    const ofImages = this.allManifests().flatMap((manifest) => blobsOf(manifest).map(({ digest }) => digest));
    return new Set([...ofImages, ...this.privateBlobs().keys()]);
  }

  /** Returns the private blobs and those of pushed images, with their sizes. The mesh must replicate these, because no upstream has them. */
  pushedBlobs(): ReadonlyMap<Digest, number> {
    const own = this.allManifests().filter(({ repository }) => upstreamOf(repository) === undefined);
    const ofImages = own.flatMap(blobsOf).map(({ digest, sizeBytes }) => [digest, sizeBytes] as const);
    return new Map([...ofImages, ...this.privateBlobs()]);
  }
}
