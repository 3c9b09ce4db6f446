import { createHash } from 'node:crypto';
import type { Digest } from '../../../../protocol/digest.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { IN_MESH, type StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import { type Archive, counted } from '../../../foundation/lib/archive-file.ts';
import type { BlobStore } from '../../../images/blobs/blob-store/blob-store.ts';
import { hideBlob } from '../../../images/blobs/records.ts';
import { sealArchive } from '../../../storage/archives/archive-store.ts';
import { damaged } from '../archive.ts';
import { backupWrite } from '../core/backups.ts';
import { TarIndexer } from '../places/mesh/tar-index.ts';
import { readMeshArchive } from '../read-mesh-archive.ts';
import { isManifest } from '../targets/manifests.ts';
import { readDownload } from '../transfer/parts.ts';
import { newRecords, restoredRecords } from './core/restored-records.ts';
import { cipherOf, type FreshHost, type SavedMesh, storeBlob } from './saved-mesh.ts';

/** Reads a whole download of a mesh, and writes nothing. `open` decrypts it. @throws ShoalError invalid-request, unsupported-format */
export async function readBackupFile(open: () => Archive, signal: AbortSignal): Promise<SavedMesh> {
  await using reader = new ByteReader(open());
  const { description, parts } = await readDownload(reader, 'mesh');
  const { value: catalog } = await parts.next();
  if (!isManifest(description) || description.mesh === undefined || catalog?.type !== 'catalog') throw damaged();
  const saved = { ...(await readMeshArchive(catalog.content)), mesh: description.mesh, stacks: description.stacks };
  for await (const _part of parts) signal.throwIfAborted();
  return { ...saved, restore: (host) => restore(saved, open(), host, signal) };
}

/** The file's data becomes the backup's copy in the mesh, so that `shoal restore` can replace the volumes of hosts that do not return. */
async function restore(saved: Omit<SavedMesh, 'restore'>, file: Archive, host: FreshHost, signal: AbortSignal) {
  const { member, store, kinds, onProgress = () => {} } = host;
  const { mesh, stacks } = saved;
  const cipher = cipherOf(saved);
  const volumes = stacks.flatMap((each) => each.volumes);
  const stored = new Map<StoredData | undefined, Awaited<ReturnType<typeof storeArchive>>>();
  await using reader = new ByteReader(counted(file, onProgress));
  for await (const part of (await readDownload(reader, 'mesh')).parts) {
    if (part.type === 'blob') await storeBlob(store, part.content, () => part.digest);
    if (part.type === 'catalog')
      stored.set(mesh.definition, await storeArchive(store, cipher, part.content, { signal }));
    if (part.type !== 'volume') continue;
    const indexer = new TarIndexer();
    const options = { signal, indexOf: (sizes: readonly number[]) => indexer.finish(sizes) };
    stored.set(volumes[part.index], await storeArchive(store, cipher, indexer.scan(part.content), options));
  }
  // A volume that the file lacks keeps its reference, because an old host may bring that copy back.
  const withCopy = <T extends StoredData>(data: T): T => {
    const ref = stored.get(data);
    return ref ? { ...data, refs: [ref, ...data.refs.filter(({ place }) => place !== IN_MESH)] } : data;
  };
  const backups = [mesh, ...stacks.map((each) => ({ ...each, volumes: each.volumes.map(withCopy) }))].map((each) => ({
    ...each,
    places: [...new Set([IN_MESH, ...each.places])],
    ...(each.definition && { definition: withCopy(mesh.definition) }),
  }));
  const writes = [...backups.map(backupWrite), ...stored.values().map(({ digest }) => hideBlob(digest, false))];
  return [...restoredRecords(saved, member, kinds), ...newRecords(writes, member)];
}

async function storeArchive(
  store: BlobStore,
  cipher: SecretCipher,
  content: Archive,
  options: Parameters<typeof sealArchive>[2],
) {
  const hash = createHash('sha256');
  async function* hashed(frames: Archive): Archive {
    for await (const frame of frames) {
      hash.update(frame);
      yield frame;
    }
  }
  const { archive, sizeBytes } = await sealArchive(cipher, content, options, (frames) =>
    storeBlob(store, hashed(frames), () => `sha256:${hash.digest('hex')}` as Digest),
  );
  return { place: IN_MESH, ...archive, diskBytes: sizeBytes } as const;
}
