import type { Digest } from '../../protocol/digest.ts';
import type {
  BlobLocation,
  HostImageUsage,
  Image,
  ImageDetail,
  ImageSettings,
  Namespace,
  Repository,
  Transfer,
  Upstream,
} from '../../protocol/schemas/image.ts';
import type { ImageResolution } from '../apps/api.ts';
import type { HostsApi } from '../hosts/api.ts';
import type { OperationsPlatform } from '../operations/api.ts';

/** What the API shows of images. Reads are local unless they return a promise. Throws ShoalError. */
export interface ImagePlatform extends ImageResolution {
  repositories(): readonly Repository[];
  repository(name: string): Repository | undefined;
  /** Newest first. */
  images(repository: string): readonly Image[];
  /** By tag or digest. */
  image(repository: string, reference: string): ImageDetail | undefined;
  /** Who holds the blobs of an image, its children's included. */
  locations(repository: string, digest: Digest): Promise<readonly BlobLocation[]>;
  /** Blobs on their way to any host; hosts that don't answer are left out. */
  transfers(): Promise<readonly Transfer[]>;
  usage(): readonly HostImageUsage[];
  namespaces(): readonly Namespace[];
  upstreams(): readonly Upstream[];
  settings(): ImageSettings;
  /** Seals a registry's password for the catalog. */
  encrypt(password: string, host: string): string;
}

/** What routes use of the images module. */
export interface ImagesApi {
  readonly images: ImagePlatform;
}

/** What the routes of this module need. */
export type ImagesPlatform = ImagesApi & HostsApi & OperationsPlatform;
