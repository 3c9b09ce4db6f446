import { annotationsOf } from './annotations.ts';

/** Docker's manifest format has no annotations. The blobs are the same in both formats. */
const ociTypes: ReadonlyMap<unknown, string> = new Map([
  ['application/vnd.docker.distribution.manifest.v2+json', 'application/vnd.oci.image.manifest.v1+json'],
  ['application/vnd.docker.container.image.v1+json', 'application/vnd.oci.image.config.v1+json'],
  ['application/vnd.docker.image.rootfs.diff.tar.gzip', 'application/vnd.oci.image.layer.v1.tar+gzip'],
  ['application/vnd.docker.image.rootfs.diff.tar.zstd', 'application/vnd.oci.image.layer.v1.tar+zstd'],
  ['application/vnd.docker.image.rootfs.diff.tar', 'application/vnd.oci.image.layer.v1.tar'],
]);

interface Manifest {
  readonly mediaType: string;
  readonly bytes: Uint8Array;
}

/** Adds annotations to a valid manifest. An image manifest is converted to the OCI format. */
export function annotateManifest(
  { mediaType, bytes }: Manifest,
  annotations: Readonly<Record<string, string>>,
): Manifest {
  const ociType = ociTypes.get(mediaType);
  const manifest: object = JSON.parse(new TextDecoder().decode(bytes), (key, value: unknown) =>
    ociType !== undefined && key === 'mediaType' ? (ociTypes.get(value) ?? value) : value,
  );
  const text = JSON.stringify({ ...manifest, annotations: { ...annotationsOf(manifest), ...annotations } });
  return { mediaType: ociType ?? mediaType, bytes: new TextEncoder().encode(text) };
}
