import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { WorkerAssignment } from '../../../../protocol/schemas/foundation/worker.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import { extrasOf } from '../../../../protocol/workloads/extra-containers.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { activeMember } from '../../../foundation/hosts/core/members.ts';
import { mayRunOn, staysOnMembers, workerRoleOf } from '../../../foundation/hosts/core/worker-rules.ts';
import { memberRecords } from '../../../foundation/hosts/records.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { volumeRecords } from '../records.ts';
import type { VolumeAssignment } from './assignment.ts';
import { copyKey, readVolume } from './copies.ts';
import { containerMounts, linkedVolumes, usesOfAll, volumeNameOf } from './mounts.ts';

const nameOf = (view: CatalogView, hostId: HostId): string => view.get(memberRecords.key(hostId))?.name ?? '';

/** Lists the mounts of a replica that was placed on a worker. `imagePaths` are tried with each of its containers. */
export function assignedMounts(view: CatalogView, assignment: WorkerAssignment, imagePaths: readonly string[] = []) {
  const { stack, cluster, hostId } = assignment;
  const app = readApp(view, stack, assignment.app);
  const version = app?.uid === assignment.appUid ? readVersion(view, app, assignment.version) : undefined;
  if (app === undefined || version?.specHash !== assignment.specHash) return [];
  const replica = app.mode === 'global' ? nameOf(view, hostId) : assignment.replica;
  const { spec } = version;
  return [
    ...containerMounts(view, app, spec, undefined, imagePaths),
    ...extrasOf(spec).flatMap((extra) => containerMounts(view, app, extra, extra.name, imagePaths)),
  ].map((mount) => ({ ...mount, volume: volumeNameOf(mount, cluster, replica), isJob: spec.restart === 'never' }));
}

/** What a worker says about an empty Docker volume that it has created for a container. */
export interface WorkerOffer extends Pick<VolumeCopy, 'volume' | 'id' | 'dockerName'> {
  /** The path that the image declares as `VOLUME`, if that is what the volume is for. */
  readonly imagePath?: string;
}

/** Turns a worker's offer into one that the steward can believe. Returns undefined unless its replica mounts the volume. */
export function trustedOffer(
  view: CatalogView,
  assignment: WorkerAssignment,
  { volume: name, id, dockerName, imagePath }: WorkerOffer,
  createdAt: string,
): VolumeAssignment | undefined {
  const { stack, app, hostId } = assignment;
  const mounts = assignedMounts(view, assignment, imagePath === undefined ? [] : [imagePath]);
  const mount = mounts.find(({ volume }) => volume === name);
  if (mount === undefined) return undefined;
  const copy = { stack, volume: name, id, dockerName, hostId, hostName: nameOf(view, hostId) };
  if ((view.get(copyKey(copy))?.hostId ?? hostId) !== hostId) return undefined;
  const all = view.list(volumeRecords.prefix(stack));
  const paths = new Set(all.flatMap(({ value: { image } }) => (image?.app === app ? image.path : [])));
  const isFull =
    all.length >= limits.volumesPerStack ||
    (mount.isFromImage && !paths.has(mount.target) && paths.size >= limits.volumes);
  if (isFull && readVolume(view, stack, name) === undefined) return undefined;
  const image = mount.isFromImage && { image: { app, path: mount.target } };
  return {
    volume: { stack, name, sharing: mount.sharing ?? 'shared', ...image, isAutomatic: true, createdAt },
    copy: { ...copy, sizeBytes: 0 },
    isJob: mount.isJob,
  };
}

/**
 * Checks whether a host may get a volume's data. A worker may if all apps that mount the volume may run there.
 *
 * @param isNamed true if a user has chosen the host. Otherwise a volume without apps goes only to its team's own workers
 */
export function mayHold(view: CatalogView, hostId: HostId, stack: string, name: string, isNamed: boolean): boolean {
  const worker = workerRoleOf(view, hostId);
  if (worker === undefined) return true;
  if (staysOnMembers(view, stack)) return false;
  const uses = usesOfAll(view, stack, linkedVolumes(view, stack, name));
  if (uses.length === 0) return worker.team === undefined ? isNamed : worker.team === ownerOf(view, 'stack', stack);
  return uses.every(({ cluster, version: { spec } }) =>
    mayRunOn(view, hostId, { stack, cluster, allowWorkers: spec.allowWorkers }),
  );
}

/** Checks whether a worker may look for a copy, and take it over: the copy's host had the worker's name, and is gone. */
export const mayReclaim = (view: CatalogView, hostId: HostId, copy: VolumeCopy): boolean =>
  copy.hostName === nameOf(view, hostId) &&
  !(copy.state === 'active' && copy.awaited) &&
  !activeMember(view, copy.hostId).ok &&
  mayHold(view, hostId, copy.stack, copy.volume, true);
