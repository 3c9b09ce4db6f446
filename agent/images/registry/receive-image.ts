import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { formatBytes } from '../../../protocol/units.ts';
import { hashLike } from '../blobs/blob-store/digests.ts';
import type { Blobs } from '../blobs/blobs.ts';
import { annotateManifest } from './core/annotate-manifest.ts';
import { blobsOf, reachedFrom, type SizedBlob, uniqueSizeBytes } from './core/sizes.ts';
import type { EnginePush } from './engine-pushes.ts';
import type { Images } from './images.ts';
import { readManifest } from './read-manifest.ts';
import type { PutManifest } from './registry-backend.ts';

interface Deps {
  readonly images: Images;
  readonly blobs: Blobs;
}

interface ReceivedImage extends EnginePush {
  /** Names the sender in the audit log. */
  readonly address: string;
  readonly manifest: Pick<PutManifest, 'bytes' | 'mediaType'>;
  /** The limit for the blobs that the sender provides. */
  readonly maxBytes: number;
  /** The images whose blobs the manifest may name without providing them. */
  readonly sources: readonly { readonly repository: string; readonly digest: Digest }[];
  readonly read: (blob: SizedBlob) => Promise<AsyncIterable<Uint8Array>>;
}

/**
 * Stores an image from an untrusted sender under one tag. The sender must provide each blob that is not part of the sources, even
 * if the mesh has it, so it gains nothing by naming a digest.
 *
 * @throws ShoalError invalid-request, too-large, or an error of a push
 */
export async function receiveImage(deps: Deps, image: ReceivedImage): Promise<Digest> {
  const { registry, metadata } = deps.images;
  const { repository, tag, builtBy, manifest, maxBytes } = image;
  const caller = { actor: image.actor, address: image.address };
  const read = readManifest(manifest.bytes, manifest.mediaType, hashLike(undefined, manifest.bytes));
  if (!read.ok) throw new ShoalError('invalid-request', read.message);
  const { config, layers, subject, manifests } = read.facts;
  // These would refer to other images of the repository, or to layers that are not checked.
  if (config === undefined || subject !== undefined || manifests.length + read.optionalLayers.length > 0)
    throw new ShoalError('invalid-request', msg('images.not-a-plain-image'));
  await deps.images.authorizePush(caller, repository);
  const sourceOf = new Map<Digest, string>();
  for (const source of image.sources) {
    const find = (digest: Digest) => metadata.manifest(source.repository, digest);
    const root = find(source.digest);
    for (const { digest } of root ? reachedFrom(root, find).flatMap(blobsOf) : [])
      sourceOf.set(digest, source.repository);
  }
  const missing = new Map<Digest, SizedBlob>();
  for (const blob of [config, ...layers]) {
    const from = sourceOf.get(blob.digest);
    const isMounted = from !== undefined && (await registry.blobSize(repository, blob.digest, from)) === blob.sizeBytes;
    if (!isMounted) missing.set(blob.digest, blob);
  }
  if (uniqueSizeBytes(missing.values()) > maxBytes)
    throw new ShoalError('too-large', msg('images.received-too-large', { max: formatBytes(maxBytes) }));
  for (const blob of missing.values()) {
    await registry.admitUpload(repository, blob.sizeBytes);
    await receiveBlob(deps.blobs, blob, await image.read(blob));
    await registry.uploaded(repository, blob.digest, blob.sizeBytes);
  }
  const annotated = annotateManifest(manifest, image.annotations);
  return (await registry.putManifest({ ...annotated, repository, tag, builtBy, digest: undefined }, caller)).digest;
}

/** Stores a blob on this host, and verifies its size and digest. */
export async function receiveBlob(blobs: Blobs, { digest, sizeBytes }: SizedBlob, content: AsyncIterable<Uint8Array>) {
  const { id } = await blobs.beginUpload();
  try {
    let receivedBytes = 0;
    for await (const chunk of content) {
      receivedBytes += chunk.length;
      if (receivedBytes > sizeBytes) break;
      await blobs.append(id, chunk);
    }
    if (receivedBytes !== sizeBytes)
      throw new ShoalError('invalid-request', msg('images.received-wrong-size', { digest }));
    await blobs.finishUpload(id, digest);
  } finally {
    await blobs.cancelUpload(id);
  }
}
