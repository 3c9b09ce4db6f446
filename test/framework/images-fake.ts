import type { BucketPlatform, ImagePlatform, ReplicationPlatform } from '../../agent/images/registry/api.ts';
import { replicationView } from '../../agent/images/registry/core/replications.ts';
import { manifestsOf, tagsOf } from '../../agent/images/registry/core/repository-contents.ts';
import { blobsOf, uniqueSizeBytes } from '../../agent/images/registry/core/sizes.ts';
import {
  manifestRecords,
  namespaceRecords,
  replicationRecords,
  repositoryRecords,
} from '../../agent/images/registry/records.ts';
import type { ImageUser, ResolvedImage } from '../../agent/workloads/apps/api.ts';
import { type Digest, isDigest } from '../../protocol/digest.ts';
import type { ShoalError } from '../../protocol/errors.ts';
import { namespaceOf, upstreamOf } from '../../protocol/images/image-reference.ts';
import type {
  BlobLocation,
  HostImageUsage,
  Image,
  ImageDetail,
  ManifestRecord,
  Namespace,
  NamespaceRecord,
  RepositoryRecord,
  Transfer,
} from '../../protocol/schemas/images/image.ts';
import type { ReplicationRecord, Repository } from '../../protocol/schemas/images/registry-storage.ts';
import type { World } from './model-world.ts';
import { hostA } from './model-world.ts';

/** A fake `ImagePlatform` that reads the records of a `World`. Tests set the data that would come from hosts and upstream registries. */
export class FakeImages implements ImagePlatform {
  readonly allTransfers: Transfer[] = [];
  readonly allUsage: HostImageUsage[] = [];
  /** The result or error of resolving each image. Any other image counts as a local Docker image. */
  readonly known = new Map<string, ResolvedImage | ShoalError>();
  transferPolls = 0;
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  repositories(): readonly Repository[] {
    const names = [
      ...this.#world.list<ManifestRecord>(manifestRecords.prefix()).map(({ value }) => value.repository),
      ...this.#world.list<RepositoryRecord>(repositoryRecords.prefix()).map(({ value }) => value.name),
    ];
    return [...new Set(names)].flatMap((name) => this.repository(name) ?? []);
  }

  repository(name: string): Repository | undefined {
    const manifests = manifestsOf(this.#world, name);
    const record = this.#world.get<RepositoryRecord>(repositoryRecords.key(name));
    if (manifests.length === 0 && record === undefined) return undefined;
    const { updatedAt: _at, ...wanted } = record ?? { name, updatedAt: '' };
    return {
      ...wanted,
      origin: upstreamOf(name)?.host ?? 'mesh',
      tags: tagsOf(this.#world, name).length,
      manifests: manifests.length,
      sizeBytes: uniqueSizeBytes(manifests.flatMap(blobsOf)),
    };
  }

  images(repository: string): readonly Image[] {
    return manifestsOf(this.#world, repository).map((manifest) => this.#image(manifest));
  }

  image(repository: string, reference: string): ImageDetail | undefined {
    const tag = tagsOf(this.#world, repository).find((record) => record.tag === reference);
    const digest = isDigest(reference) ? reference : tag?.digest;
    const manifest = manifestsOf(this.#world, repository).find((record) => record.digest === digest);
    if (manifest === undefined) return undefined;
    return { ...this.#image(manifest), manifest, children: [], history: tag?.history ?? [] };
  }

  baseRepositories = () => [];

  lineage = () => ({ bases: [], derived: [], isTruncated: false });

  async locations(repository: string, digest: Digest): Promise<readonly BlobLocation[]> {
    const manifest = manifestsOf(this.#world, repository).find((record) => record.digest === digest);
    const holders = [{ hostId: hostA, hostName: 'h1', isPinned: true }];
    return (manifest?.layers ?? []).map((layer) => ({ ...layer, holders, wantedCopies: 3 }));
  }

  async transfers(): Promise<readonly Transfer[]> {
    this.transferPolls++;
    return [...this.allTransfers];
  }

  async unused() {
    return [];
  }

  usage(): readonly HostImageUsage[] {
    return this.allUsage;
  }

  namespaces(): readonly Namespace[] {
    const own = this.repositories().filter(({ origin }) => origin === 'mesh');
    const records = this.#world.list<NamespaceRecord>(namespaceRecords.prefix()).map(({ value }) => value);
    const names = new Set([...own.map(({ name }) => namespaceOf(name)), ...records.map(({ name }) => name)]);
    return [...names].map((name) => {
      const { updatedAt: _at, ...wanted } = records.find((record) => record.name === name) ?? { name, updatedAt: '' };
      const within = own.filter((repository) => namespaceOf(repository.name) === name);
      return { ...wanted, usedBytes: 0, repositories: within.length };
    });
  }

  async resolve(image: string, { signal }: ImageUser): Promise<ResolvedImage | undefined> {
    signal.throwIfAborted();
    const found = this.known.get(image);
    if (found instanceof Error) throw found;
    return found;
  }

  #image(manifest: ManifestRecord): Image {
    const { repository, digest, mediaType, pushedAt, pushedBy, pushedTo, layers } = manifest;
    const tags = tagsOf(this.#world, repository).filter((record) => record.digest === digest);
    return {
      repository,
      tags: tags.map(({ tag }) => tag),
      digest,
      mediaType,
      sizeBytes: uniqueSizeBytes(blobsOf(manifest)),
      platforms: [],
      layers: layers.length,
      pushedAt,
      pushedBy,
      pushedTo,
    };
  }
}

const SEALED = Buffer.alloc(48).toString('base64');

/** A mesh without a bucket, in which every key passes the check. */
export const fakeImageBucket = (): BucketPlatform => ({
  status: async () => ({ previous: [], backlog: { count: 0, sizeBytes: 0 }, damaged: [], problems: [] }),
  meshId: 'mesh',
  check: async () => undefined,
});

/** Reads the replications of a `World`. Every target passes the check. */
export const fakeReplications = (world: World): ReplicationPlatform => ({
  list: (isVisible) =>
    world
      .list<ReplicationRecord>(replicationRecords.prefix())
      .flatMap(({ value }) => (isVisible(value.repository) ? replicationView(world, value) : [])),
  prepare: async (repository, { password, ...target }) => ({
    kind: 'replication.put',
    repository,
    ...target,
    ...(password && { sealedPassword: SEALED }),
  }),
});
