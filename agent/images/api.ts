import type { Digest } from '../../protocol/digest.ts';
import type {
  BaseImage,
  BlobLocation,
  HostImageUsage,
  Image,
  ImageDetail,
  ImageLineage,
  ImageSettings,
  Namespace,
  Repository,
  Transfer,
  Upstream,
} from '../../protocol/schemas/image.ts';
import type { ImageResolution } from '../apps/api.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { HostsApi } from '../hosts/api.ts';
import type { OperationsPlatform } from '../operations/api.ts';

/** The image queries that the API serves. Synchronous methods read only local state. Methods throw `ShoalError`. */
export interface ImagePlatform extends ImageResolution {
  repositories(): readonly Repository[];
  repository(name: string): Repository | undefined;
  /** Lists the images of a repository, newest first. */
  images(repository: string): readonly Image[];
  /** Looks up an image by tag or digest. */
  image(repository: string, reference: string): ImageDetail | undefined;
  /** Lists the tags of the base repositories that an actor may pull. */
  baseImages(actor: Actor): readonly BaseImage[];
  /** Finds the bases and the derived images of an image, in the repositories that `isVisible` accepts. */
  lineage(image: Image, isVisible: (repository: string) => boolean): ImageLineage;
  /** Returns the hosts that hold each blob of an image. For an index, this includes the blobs of its child images. */
  locations(repository: string, digest: Digest): Promise<readonly BlobLocation[]>;
  /** Lists the blob downloads in progress on all hosts. Hosts that do not respond are left out. */
  transfers(): Promise<readonly Transfer[]>;
  usage(): readonly HostImageUsage[];
  namespaces(): readonly Namespace[];
  upstreams(): readonly Upstream[];
  settings(): ImageSettings;
  /** Encrypts the password of an upstream registry so that it can be stored in the catalog. */
  encrypt(password: string, host: string): string;
}

/** What routes use of the images module. */
export interface ImagesApi {
  readonly images: ImagePlatform;
}

/** What the routes of this module need. */
export type ImagesPlatform = ImagesApi & HostsApi & OperationsPlatform;
