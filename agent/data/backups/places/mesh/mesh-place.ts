import assert from 'node:assert/strict';
import { IN_MESH, type StoredArchive } from '../../../../../protocol/schemas/data/backups/stored-data.ts';
import { catalogViewOf } from '../../../../foundation/catalog/catalog.ts';
import { counted } from '../../../../foundation/lib/archive-file.ts';
import { diskBytesOfArchive } from '../../../../foundation/migrations/core/early-format-2/backups.ts';
import { type NextBackup, predictSize } from '../core/predict-size.ts';
import { type PlacesDeps, requireDiskSpace } from '../deps.ts';
import type { Place, PutOwner } from '../place.ts';
import { ResticPlace } from '../restic/restic-place.ts';
import { IndexedTar } from '../tar/indexed-tar.ts';
import type { TarIndexes } from '../tar/tar-index.ts';
import { MeshRepositories, operationOf, ownerOf } from './mesh-repositories.ts';

/** Implements `Places.checkRoom`. */
export async function checkMeshRoom(
  { catalog, archiveStore, clock }: PlacesDeps,
  owner: PutOwner,
  next: NextBackup,
): Promise<void> {
  const { neededBytes, copyBytes } = predictSize(catalogViewOf(catalog), owner.stack ?? '', next, clock.nowMs());
  await archiveStore.checkRoomForAll(ownerOf(owner), neededBytes, copyBytes);
}

/**
 * Returns the place that keeps backups in the mesh's blob store: volumes as restic snapshots, and single files as archives. It also
 * reads a volume that is a tar file in an archive, as in the backups from before the release 0.4.0.
 */
export function meshPlace(deps: PlacesDeps, indexes: TarIndexes): Place {
  const { archiveStore, archiveReader } = deps;
  const snapshots = new ResticPlace(deps, new MeshRepositories(deps), indexes);
  async function filesOf(archive: StoredArchive, signal: AbortSignal): Promise<IndexedTar> {
    const open = () => archiveReader.open(archive, signal);
    return new IndexedTar(open, await indexes.of(archive.digest, open));
  }
  return {
    async put(content, options) {
      assert(!('hostPath' in content), 'only a target takes host paths');
      const { signal, onProgress = () => {} } = options;
      if ('chunks' in content) {
        const write = { ...ownerOf(options), ...operationOf(options), signal };
        const { archive, sizeBytes } = await archiveStore.write(counted(content.chunks, onProgress), write);
        return { refs: [{ place: IN_MESH, ...archive }], sizeBytes, addedBytes: archive.storedBytes };
      }
      const named = { ...options, volumeName: content.volume.name };
      if ('tar' in content || content.host.hostId === deps.hostId) return snapshots.put(content, named);
      // A worker gets no key, and this member may have no room for a copy of its volume.
      const { host, volume } = content;
      return snapshots.put({ tar: host.volumeFiles.archive(volume.dockerName, signal), volume }, named);
    },
    open: (ref, signal) => ('digest' in ref ? archiveReader.open(ref, signal) : snapshots.open(ref, signal)),
    async fill(ref, to, transfer) {
      if (!('digest' in ref)) return snapshots.fill(ref, to, transfer);
      const { signal, onProgress = () => {} } = transfer;
      if (to.host.hostId === deps.hostId) await requireDiskSpace(deps, diskBytesOfArchive(ref));
      await to.host.volumeFiles.extract(to.dockerName, counted(archiveReader.open(ref, signal), onProgress), signal);
    },
    async *list(ref, path, signal) {
      yield* 'digest' in ref ? (await filesOf(ref, signal)).list(path) : snapshots.list(ref, path, signal);
    },
    read: async (ref, path, signal) =>
      'digest' in ref ? (await filesOf(ref, signal)).read(path) : snapshots.read(ref, path, signal),
  };
}
