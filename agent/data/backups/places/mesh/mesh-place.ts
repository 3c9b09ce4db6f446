import assert from 'node:assert/strict';
import { IN_MESH } from '../../../../../protocol/schemas/data/backups/stored-data.ts';
import { catalogViewOf } from '../../../../foundation/catalog/catalog.ts';
import { counted } from '../../../../foundation/lib/archive-file.ts';
import { backupRecords } from '../../../../storage/archives/records.ts';
import type { PlacesDeps } from '../deps.ts';
import type { Place, PutOwner } from '../place.ts';
import { ResticPlace } from '../restic/restic-place.ts';
import type { TarIndexes } from '../tar/tar-index.ts';
import { MeshRepositories, operationOf, ownerOf } from './mesh-repositories.ts';

/** What new data is assumed to shrink to. It is low, because a wrong refusal would never correct itself. */
const NEW_DATA_RATIO = 0.1;

/** Implements `Places.checkRoom`. It assumes that only the growth since the stack's last backup in the mesh is new. */
export async function checkMeshRoom({ catalog, archiveStore }: PlacesDeps, owner: PutOwner, sizeBytes: number) {
  const earlier = catalogViewOf(catalog).list(backupRecords.prefix(owner.stack ?? ''));
  const volumes = earlier.findLast(({ value }) => value.places.includes(IN_MESH))?.value.volumes ?? [];
  const lastBytes = volumes.reduce((sum, each) => sum + each.sizeBytes, 0);
  await archiveStore.checkRoom(ownerOf(owner), Math.max(1, Math.ceil((sizeBytes - lastBytes) * NEW_DATA_RATIO)));
}

/** Returns the place that keeps backups in the mesh's blob store: volumes as restic snapshots, and single files as archives. */
export function meshPlace(deps: PlacesDeps, indexes: TarIndexes): Place {
  const { archiveStore, archiveReader } = deps;
  const snapshots = new ResticPlace(deps, new MeshRepositories(deps), indexes);
  return {
    async put(content, options) {
      assert(!('hostPath' in content), 'only a target takes host paths');
      const { signal, onProgress = () => {} } = options;
      if ('chunks' in content) {
        const write = { ...ownerOf(options), ...operationOf(options), signal };
        const { archive, sizeBytes } = await archiveStore.write(counted(content.chunks, onProgress), write);
        return { refs: [{ place: IN_MESH, ...archive }], sizeBytes, addedBytes: archive.storedBytes };
      }
      if ('tar' in content || content.host.hostId === deps.hostId) return snapshots.put(content, options);
      // A worker gets no key, and this member may have no room for a copy of its volume.
      const { host, volume } = content;
      return snapshots.put({ tar: host.volumeFiles.archive(volume.dockerName, signal), volume }, options);
    },
    open: (ref, signal) => ('digest' in ref ? archiveReader.open(ref, signal) : snapshots.open(ref, signal)),
    fill: (...args) => snapshots.fill(...args),
    list: (...args) => snapshots.list(...args),
    read: (...args) => snapshots.read(...args),
  };
}
