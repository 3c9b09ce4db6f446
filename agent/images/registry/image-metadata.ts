import type { Digest } from '../../../protocol/digest.ts';
import { upstreamOf } from '../../../protocol/images/image-reference.ts';
import type { ManifestRecord, RepositoryRecord, TagRecord } from '../../../protocol/schemas/images/image.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { ifReadable, skippingView } from '../../foundation/catalog/core/reading.ts';
import { historyOf, type KeyPrefix, type RecordKey } from '../../foundation/catalog/core/record-kind.ts';
import { compareText } from '../../foundation/lib/core/order.ts';
import { hiddenBlobRecords } from '../blobs/records.ts';
import { countedBlobs } from './core/quotas.ts';
import { manifestsOf, repositoryIn, tagsOf } from './core/repository-contents.ts';
import { blobsOf, fingerprintOf, type SizedBlob, uniqueSizeBytes } from './core/sizes.ts';
import { manifestRecords, repositoryRecords, tagRecords } from './records.ts';

/** The maximum number of repositories whose blob sizes are cached. */
const SIZES_MAX = 32;

type Records = Pick<Catalog, 'get' | 'list' | 'listReadable' | 'keys' | 'onChange'>;

/** Reads tags, manifests and repository settings from the catalog. Tags and manifests are on disk, so read one repository at a time. */
export class ImageMetadata {
  /** Returns the private blobs to keep, with their sizes. */
  readonly privateBlobs: () => ReadonlyMap<Digest, number>;
  /** @throws UnreadableRecordError if `privateBlobs` may lack some */
  readonly requirePrivateBlobs: () => void;
  readonly #catalog: Records;
  /** The repositories of which `blobsIn` has left out an unreadable manifest. */
  readonly #incomplete = new Set<string>();
  /** Blob sizes by repository. */
  readonly #sizes = new Map<string, ReadonlyMap<Digest, number>>();
  readonly #fingerprints = new Map<string, Float64Array>();
  #repositories: readonly string[] | undefined;

  constructor(catalog: Records, privateBlobs: ImageMetadata['privateBlobs'], requirePrivateBlobs = (): void => {}) {
    this.privateBlobs = privateBlobs;
    this.requirePrivateBlobs = requirePrivateBlobs;
    this.#catalog = catalog;
    this.onChange((repository) => {
      this.#sizes.delete(repository);
      this.#incomplete.delete(repository);
      this.#fingerprints.delete(repository);
      this.#repositories = undefined;
    });
  }

  /** Calls the handler when a tag, a manifest or the settings of a repository change. Returns a function that stops the calls. */
  onChange(handler: (repository: string) => void): () => void {
    return this.#catalog.onChange((keys) => {
      for (const key of keys) {
        if (manifestRecords.owns(key) || tagRecords.owns(key)) handler(repositoryIn(key));
        else if (repositoryRecords.owns(key)) handler(key.slice(repositoryRecords.prefix().length));
      }
    });
  }

  /** Wraps a function of a repository, so that it runs again only after the repository has changed. */
  memoize<T>(compute: (repository: string) => T): (repository: string) => T {
    const results = new Map<string, T>();
    this.onChange((repository) => results.delete(repository));
    return (repository) => {
      const result = results.get(repository) ?? compute(repository);
      results.set(repository, result);
      return result;
    };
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

  /** Yields the tags or manifests of one repository one at a time, so that a pass over all repositories does not grow the heap. */
  *each<T>(prefix: KeyPrefix<T>, view = catalogViewOf(this.#catalog)): Generator<T> {
    for (const key of this.#catalog.keys(prefix)) {
      const value = key.includes('/', prefix.length) ? undefined : view.get(key as RecordKey<T>);
      if (value !== undefined) yield value;
    }
  }

  /** Returns the repositories that have a tag. During a sync, their manifests may not have arrived yet. */
  taggedRepositories(): ReadonlySet<string> {
    return new Set(this.#catalog.keys(tagRecords.prefix()).values().map(repositoryIn));
  }

  /** Returns the size of the blobs that count towards the quota of a namespace, including the `added` ones. */
  usedBytes(namespace: string, added: readonly SizedBlob[] = []): number {
    const counted = new Set<Digest>();
    const storedBytes = uniqueSizeBytes(countedBlobs(catalogViewOf(this.#catalog), namespace), counted);
    return storedBytes + uniqueSizeBytes(added, counted);
  }

  /** Returns the tag values that lost a conflict when a partition healed, for as long as the catalog's history keeps them. */
  conflictingTags(): readonly TagRecord[] {
    return this.#catalog.list(historyOf(tagRecords.prefix())).map(({ value }) => value);
  }

  /** Returns the sorted names of all repositories that have a manifest. */
  repositories(): readonly string[] {
    this.#repositories ??= [...new Set(this.#catalog.keys(manifestRecords.prefix()).values().map(repositoryIn))].sort(
      compareText,
    );
    return this.#repositories;
  }

  has(repository: string): boolean {
    return this.repositories().includes(repository);
  }

  /** Returns the size of a blob, or undefined if no manifest in the repository references it. */
  sizeOf(repository: string, digest: Digest): number | undefined {
    const sizes = this.#sizes.get(repository) ?? this.blobsIn(repository);
    if (this.#sizes.size >= SIZES_MAX) this.#sizes.clear();
    this.#sizes.set(repository, sizes);
    return sizes.get(digest);
  }

  /** Returns the blobs that the manifests of a repository reference, with their sizes. */
  blobsIn(repository: string): ReadonlyMap<Digest, number> {
    const sizes = new Map<Digest, number>();
    const readable = skippingView(catalogViewOf(this.#catalog), () => this.#incomplete.add(repository));
    for (const manifest of this.each(manifestRecords.prefix(repository), readable))
      for (const { digest, sizeBytes } of blobsOf(manifest)) sizes.set(digest, sizeBytes);
    if (sizes.size > 0) this.#fingerprints.set(repository, Float64Array.from(sizes.keys(), fingerprintOf));
    return sizes;
  }

  /** Returns the fingerprints of a repository's blobs. They stay in memory. */
  fingerprintsIn(repository: string): Float64Array {
    return this.#fingerprints.get(repository) ?? Float64Array.from(this.blobsIn(repository).keys(), fingerprintOf);
  }

  /** Returns the repositories that reference a blob, or another blob with the same fingerprint. */
  candidatesFor(digest: Digest): readonly string[] {
    const fingerprint = fingerprintOf(digest);
    return this.repositories().filter((repository) => this.fingerprintsIn(repository).includes(fingerprint));
  }

  /** Whether the registry must treat a blob as absent. */
  isPrivate(digest: Digest): boolean {
    return (
      this.privateBlobs().has(digest) ||
      ifReadable(() => this.#catalog.get(hiddenBlobRecords.key(digest)) !== undefined, true)
    );
  }

  /** Whether a blob is private or any manifest references it, including manifests cached from upstream registries. */
  isReferenced(digest: Digest): boolean {
    return (
      this.privateBlobs().has(digest) ||
      this.candidatesFor(digest).some((name) => this.sizeOf(name, digest) !== undefined)
    );
  }

  /**
   * Whether a blob is private or part of a pushed image. The mesh must replicate these, because no upstream has them. While a
   * reference is unreadable, that may be any blob.
   */
  isPushed(digest: Digest): boolean {
    const hasPushed = (name: string) => upstreamOf(name) === undefined && this.sizeOf(name, digest) !== undefined;
    return this.privateBlobs().has(digest) || this.candidatesFor(digest).some(hasPushed) || !this.#knowsAllBlobs();
  }

  #knowsAllBlobs(): boolean {
    const knowsPrivateBlobs = () => {
      this.requirePrivateBlobs();
      return true;
    };
    return this.#incomplete.size === 0 && ifReadable(knowsPrivateBlobs, false);
  }
}
