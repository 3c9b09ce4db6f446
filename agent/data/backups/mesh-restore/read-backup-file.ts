import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import type { BackedUpVolume } from '../../../../protocol/schemas/data/backups/backup.ts';
import { type DataRef, IN_MESH, type StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { StackId } from '../../../foundation/catalog/core/stack-id.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import type { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import { type Archive, counted } from '../../../foundation/lib/archive-file.ts';
import { hideBlob } from '../../../images/blobs/records.ts';
import { sealArchive } from '../../../storage/archives/archive-store.ts';
import { pageCountOf, pageWrite } from '../../../storage/archives/core/file-lists.ts';
import { damaged } from '../archive.ts';
import { backupWrite } from '../core/backups.ts';
import { newFileList, packBytesOf } from '../places/mesh/mesh-repositories.ts';
import { paths } from '../places/restic/layout.ts';
import type { ServedFiles } from '../places/restic/restic.ts';
import { readMeshArchive } from '../read-mesh-archive.ts';
import { isManifest } from '../targets/manifests.ts';
import { readDownload } from '../transfer/parts.ts';
import { newRecords, restoredRecords } from './core/restored-records.ts';
import { cipherOf, type FreshHost, type SavedMesh, storeBlob, storeNewBlob } from './saved-mesh.ts';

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
  const stored = new Map<StoredData, { ref: DataRef; writes: Write[] }>();
  await using reader = new ByteReader(counted(file, onProgress));
  for await (const part of (await readDownload(reader, 'mesh')).parts) {
    if (part.type === 'blob') await storeBlob(store, part.content, () => part.digest);
    if (part.type === 'catalog') stored.set(mesh.definition, await storeCatalog(host, cipher, part.content, signal));
    const volume = part.type === 'volume' && volumes[part.index];
    if (volume) stored.set(volume, await storeVolume(host, cipher, { volume, at: mesh.takenAt }, part.content, signal));
  }
  // A volume that the file lacks keeps its reference, because an old host may bring that copy back.
  const withCopy = <T extends StoredData>(data: T): T => {
    const ref = stored.get(data)?.ref;
    return ref ? { ...data, refs: [ref, ...data.refs.filter(({ place }) => place !== IN_MESH)] } : data;
  };
  const backups = [mesh, ...stacks.map((each) => ({ ...each, volumes: each.volumes.map(withCopy) }))].map((each) => ({
    ...each,
    places: [...new Set([IN_MESH, ...each.places])],
    ...(each.definition && { definition: withCopy(mesh.definition) }),
  }));
  const writes = [...backups.map(backupWrite), ...stored.values().flatMap(({ writes }) => writes)];
  return [...restoredRecords(saved, member, kinds), ...newRecords(writes, member)];
}

async function storeCatalog({ store }: FreshHost, cipher: SecretCipher, content: Archive, signal: AbortSignal) {
  const { archive } = await sealArchive(cipher, content, { signal }, (frames) => storeNewBlob(store, frames));
  return { ref: { place: IN_MESH, ...archive } as const, writes: [hideBlob(archive.digest, false)] };
}

/** Stores a volume in a new repository. No later backup starts from it, so its series has no meaning. */
async function storeVolume(
  { store, restic }: FreshHost,
  cipher: SecretCipher,
  { volume, at }: { readonly volume: BackedUpVolume; readonly at: string },
  tar: Archive,
  signal: AbortSignal,
) {
  const { head, passphrase } = newFileList(cipher, { series: 'file', claim: { isBudgeted: false, at } });
  const served: ServedFiles = {
    sizes: new Map(),
    packBytes: packBytesOf(volume.sizeBytes),
    read: ({ digest }, range, reading) => copied(store.read(digest, range, reading)),
    write: async (_file, content) => (await storeNewBlob(store, content)).digest,
  };
  const repository = { address: IN_MESH, passphrase, served };
  const path = paths.volumeTar(volume.stack as StackId, volume.name);
  await restic.init(repository, signal);
  const { snapshotId, sizeBytes } = await restic.backUp(
    repository,
    { source: { chunks: tar }, path, tags: [] },
    signal,
  );
  const files = [...served.sizes];
  const pages = pageCountOf(files.length);
  return {
    ref: { place: IN_MESH, snapshotId, path, diskBytes: sizeBytes, fileList: { id: head.id, pages } },
    writes: Array.from({ length: pages }, (_, page) => pageWrite({ ...head, isComplete: true }, files, page)),
  };
}

/** The store reuses its buffer. */
async function* copied(chunks: Archive): Archive {
  for await (const chunk of chunks) yield Buffer.from(chunk);
}
