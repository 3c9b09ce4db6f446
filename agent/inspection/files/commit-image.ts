import { createHash } from 'node:crypto';
import { gunzip } from '../../../protocol/archives/decompress.ts';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { ByteReader } from '../../../protocol/foundation/byte-reader.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommitResult } from '../../../protocol/schemas/inspection/container-files.ts';
import type { ContainerExport } from '../../foundation/docker/engine.ts';
import { toArchiveFile } from '../../foundation/lib/archive-file.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { encodeJson } from '../../foundation/mesh/codec/json.ts';
import { framed } from '../../foundation/mesh/frame-stream.ts';
import { parseLimited, refusedMessage } from '../../foundation/mesh/worker/input-gate.ts';
import type { Blobs } from '../../images/blobs/blobs.ts';
import type { Permit, RegistryBackend } from '../../images/registry/registry-backend.ts';
import { committedConfig } from './core/committed-config.ts';
import { streamError } from './script-client.ts';

const CHUNK_BYTES = 256 * 1024;
const CONFIG_BYTES_MAX = 1024 ** 2;
const QUOTA_CHECK_BYTES = 16 * 1024 ** 2;
const OCI = 'application/vnd.oci.image';

interface CommitDeps {
  readonly blobs: Blobs;
  readonly registry: RegistryBackend;
  readonly clock: Clock;
}

/** Yields the length-prefixed image config, and then the gzipped layer. */
export async function* encodeExport({ archive, ...source }: ContainerExport): AsyncGenerator<Uint8Array> {
  yield framed(encodeJson(committedConfig(source)));
  yield* toArchiveFile(archive);
}

/** Pushes the output of `encodeExport` as an image with one layer. @throws the errors of `RegistryBackend` */
export async function commitImage(
  deps: CommitDeps,
  source: AsyncIterable<Uint8Array>,
  { repository, tag, ...caller }: Permit & { readonly tag: string },
  onProgress: (sizeBytes: number) => void,
): Promise<CommitResult> {
  const { blobs, registry, clock } = deps;
  const reader = new ByteReader(source);
  const prefix = await reader.read(4);
  if (prefix.length < 4) throw new ShoalError('host-unreachable', msg('mesh.broken-off'));
  const length = prefix.readUInt32BE();
  if (length > CONFIG_BYTES_MAX) throw new ShoalError('too-large', msg('files.config-too-large'));
  // The config is content of the image, like its layer, so it may have any field.
  const base = parseLimited(await reader.read(length));
  if (typeof base !== 'object') throw refusedMessage('image config', '');
  const { diffId, ...layer } = await storeLayer(deps, repository, reader, onProgress);
  const created = new Date(clock.nowMs()).toISOString();
  const config = encodeJson({
    ...base,
    created,
    rootfs: { type: 'layers', diff_ids: [diffId] },
    history: [{ created, created_by: 'shoal container commit' }],
  });
  const configDigest = await blobs.write(config);
  await registry.uploaded(repository, configDigest, config.length);
  const mediaType = `${OCI}.manifest.v1+json`;
  const bytes = encodeJson({
    schemaVersion: 2,
    mediaType,
    config: { mediaType: `${OCI}.config.v1+json`, digest: configDigest, size: config.length },
    layers: [{ mediaType: `${OCI}.layer.v1.tar+gzip`, ...layer }],
  });
  const { digest } = await registry.putManifest({ repository, tag, digest: undefined, mediaType, bytes }, caller);
  return { repository, tag, digest, sizeBytes: layer.size };
}

async function storeLayer(
  { blobs, registry }: CommitDeps,
  repository: string,
  reader: ByteReader,
  onProgress: (sizeBytes: number) => void,
) {
  const compressed = createHash('sha256');
  const plain = createHash('sha256');
  const { id } = await blobs.beginUpload();
  let size = 0;
  // `gunzip` would take any other error of its input for a damaged file.
  const read = () => reader.read(CHUNK_BYTES).catch((cause) => Promise.reject(streamError(cause)));
  async function* store() {
    for (let chunk = await read(); chunk.length > 0; chunk = await read()) {
      if (size % QUOTA_CHECK_BYTES === 0) await registry.admitUpload(repository, size + chunk.length);
      size += chunk.length;
      compressed.update(chunk);
      await blobs.append(id, chunk);
      onProgress(size);
      yield chunk;
    }
  }
  try {
    // Decompressing also proves that the export is complete.
    for await (const chunk of gunzip(store(), limits.archiveBytes, msg('files.bad-archive'))) plain.update(chunk);
    await registry.admitUpload(repository, size);
    const digest = `sha256:${compressed.digest('hex')}` as Digest;
    await blobs.finishUpload(id, digest);
    await registry.uploaded(repository, digest, size);
    return { digest, size, diffId: `sha256:${plain.digest('hex')}` };
  } finally {
    await blobs.cancelUpload(id);
  }
}
