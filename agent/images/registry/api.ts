import type { Digest } from '../../../protocol/digest.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type {
  BlobLocation,
  HostImageUsage,
  Image,
  ImageDetail,
  ImageLineage,
  Namespace,
  Transfer,
} from '../../../protocol/schemas/images/image.ts';
import type {
  BucketStatus,
  Replication,
  ReplicationRequest,
  Repository,
  UnusedImage,
} from '../../../protocol/schemas/images/registry-storage.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { HostsApi } from '../../foundation/hosts/api.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import type { ImageResolution } from '../../workloads/apps/api.ts';
import type { BucketAccess } from './bucket/buckets.ts';

/** The image queries that the API serves. Synchronous methods read only local state. Methods throw `ShoalError`. */
export interface ImagePlatform extends ImageResolution {
  repositories(): readonly Repository[];
  repository(name: string): Repository | undefined;
  /** Lists the images of a repository, newest first. */
  images(repository: string): readonly Image[];
  /** Looks up an image by tag or digest. */
  image(repository: string, reference: string): ImageDetail | undefined;
  /** Lists the base repositories that an actor may pull, with their `baseImages`. */
  baseRepositories(actor: Actor): readonly Repository[];
  /** Finds the bases and the derived images of an image, in the repositories that `isVisible` accepts. */
  lineage(image: Image, isVisible: (repository: string) => boolean): ImageLineage;
  /** Returns the hosts that hold each blob of an image. For an index, this includes the blobs of its child images. */
  locations(repository: string, digest: Digest): Promise<readonly BlobLocation[]>;
  /** Lists the blob downloads in progress on all hosts. Hosts that do not respond are left out. */
  transfers(): Promise<readonly Transfer[]>;
  /** Lists the images that stacks have built, and that garbage collection will delete. */
  unused(): Promise<UnusedImage[]>;
  usage(): readonly HostImageUsage[];
  namespaces(): readonly Namespace[];
}

/** The bucket behind the registry. */
export interface BucketPlatform {
  status(): Promise<BucketStatus>;
  /** The ID under which this mesh stores its objects. */
  readonly meshId: string;
  /** Checks that a bucket accepts the key, by writing a small object. @throws ShoalError invalid-request */
  check(bucket: BucketAccess, signal: AbortSignal): Promise<void>;
}

/** Replication to other registries. */
export interface ReplicationPlatform {
  list(isVisible: (repository: string) => boolean): readonly Replication[];
  /** Checks that a target accepts pushes, and returns the command that sets it. @throws ShoalError invalid-request */
  prepare(
    repository: string,
    request: ReplicationRequest,
    actor: Actor,
    signal: AbortSignal,
  ): Promise<CommandOf<'replication.put'>>;
}

/** What routes use of the images module. */
export interface ImagesApi {
  readonly images: ImagePlatform;
  readonly imageBucket: BucketPlatform;
  readonly replications: ReplicationPlatform;
}

/** What the routes of this module need. */
export type ImagesPlatform = ImagesApi & HostsApi & OperationsPlatform;
