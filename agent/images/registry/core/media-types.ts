/** Returns the kind of manifest that a media type denotes, or undefined if it is not a known manifest type. */
export function kindOfManifest(mediaType: string): 'image' | 'index' | 'schema1' | undefined {
  switch (mediaType) {
    case 'application/vnd.oci.image.manifest.v1+json':
    case 'application/vnd.docker.distribution.manifest.v2+json':
      return 'image';
    case 'application/vnd.oci.image.index.v1+json':
    case 'application/vnd.docker.distribution.manifest.list.v2+json':
      return 'index';
    case 'application/vnd.docker.distribution.manifest.v1+json':
    case 'application/vnd.docker.distribution.manifest.v1+prettyjws':
      return 'schema1';
    default:
      return undefined;
  }
}

/** Whether a config belongs to a runnable image. Any other config belongs to an artifact. */
export const isImageConfig = (mediaType: string): boolean =>
  mediaType === 'application/vnd.oci.image.config.v1+json' ||
  mediaType === 'application/vnd.docker.container.image.v1+json';

/** Whether a layer is non-distributable: clients download it from its own URLs, so the registry does not need to have it. */
export const isOptionalLayer = (mediaType: string, hasUrls: boolean): boolean =>
  hasUrls &&
  (mediaType === 'application/vnd.docker.image.rootfs.foreign.diff.tar.gzip' ||
    /^application\/vnd\.oci\.image\.layer\.nondistributable\.v1\.tar(\+gzip|\+zstd)?$/.test(mediaType));
