import type { AdoptedProject, AdoptedVolume, AdoptionRequest } from '../../../../protocol/schemas/fleet/adoption.ts';
import { extrasOf } from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import type { PinnedDocument } from '../../../stacks/deploys/core/change-set.ts';
import { copiesOf, currentCopy, labelOf, readVolume, volumeWrite } from '../../../storage/volumes/core/copies.ts';
import { changeCopies } from '../../../storage/volumes/core/copy-writes.ts';
import { containerMounts, normalPath, volumeNameOf } from '../../../storage/volumes/core/mounts.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';

type Place = Pick<AdoptedProject, 'stack' | 'hostId' | 'hostName' | 'volumes'>;

/** Finds the volume that each mount of the old containers has in the stack. */
export function adoptedVolumesOf(
  view: CatalogView,
  { stack, hostName, mounts }: Pick<Place, 'stack' | 'hostName'> & Pick<AdoptionRequest, 'mounts'>,
  document: PinnedDocument,
  newId: () => string,
): AdoptedVolume[] {
  const volumes = new Map<string, AdoptedVolume>();
  for (const { app: name, sidecar, replica, target, dockerVolume, directory } of mounts) {
    const app = document.apps.find((each) => each.name === name);
    const spec = sidecar ? extrasOf(app?.spec ?? {}).find((each) => each.name === sidecar) : app?.spec;
    const mount =
      spec &&
      containerMounts(view, { stack, name }, spec, sidecar, [target]).find(
        (each) => normalPath(each.target) === target,
      );
    if (app === undefined || mount === undefined) continue;
    const volume = volumeNameOf(mount, app.cluster ?? 'default', app.mode === 'global' ? hostName : replica);
    const copyId = newId();
    volumes.set(volume, {
      name: volume,
      copyId,
      isPerReplica: mount.sharing === 'per-replica',
      ...(mount.isFromImage && { image: { app: name, path: target } }),
      dockerName: dockerVolume ?? `${stack}.${mount.name}.${copyId.slice(-10).toLowerCase()}`,
      ...(directory && { directory }),
    });
  }
  return [...volumes.values()];
}

/** Returns the writes that make the old data the current copies of new volumes. */
export const adoptVolumeWrites = (
  view: CatalogView,
  { stack, hostId, hostName, volumes }: Place,
  createdAt: string,
): Write[] =>
  volumes.flatMap(({ name, copyId: id, isPerReplica, image, ...data }) => {
    const copy = { stack, volume: name, id, hostId, hostName, ...data, isAdopted: true, isFromHost: true };
    return [
      volumeWrite({
        stack,
        name,
        sharing: isPerReplica ? 'per-replica' : 'shared',
        ...(image && { image }),
        createdAt,
      }),
      ...changeCopies(view, { do: 'activate', copy }),
    ];
  });

/** Returns the writes that make Shoal forget adopted data without deleting it. Other copies, such as standbys, are deleted. */
export const releaseVolumeWrites = (view: CatalogView, { stack, volumes }: Place): Write[] =>
  volumes.flatMap(({ name, copyId }) => [
    ...(readVolume(view, stack, name) ? [{ key: volumeRecords.key(stack, name), value: undefined }] : []),
    ...copiesOf(view, stack, name).flatMap((copy) =>
      changeCopies(view, { do: labelOf(copy) === copyId ? 'release' : 'delete', copy }),
    ),
  ]);

/** Lists the adopted volumes whose current data is no longer where the old containers would find it. */
export const lostVolumesOf = (view: CatalogView, { stack, volumes }: Place): string[] =>
  volumes.flatMap(({ name, copyId }) => {
    const current = currentCopy(view, stack, name);
    return current && labelOf(current) === copyId ? [] : name;
  });
