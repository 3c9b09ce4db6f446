import { ShoalError } from '../../../../protocol/errors.ts';
import type { MeshId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import type { BlobsServices } from '../../../images/blobs/index.ts';
import type { ArchivesServices } from '../../../storage/archives/index.ts';
import type { VolumesModuleDeps } from '../../../storage/volumes/index.ts';
import type { RuntimeServices } from '../../../workloads/runtime/index.ts';
import type { Restic } from './restic/restic.ts';

export interface PlacesAdapters {
  readonly restic: Restic;
}

export type PlacesDeps = PlacesAdapters &
  VolumesModuleDeps &
  ArchivesServices &
  BlobsServices &
  Pick<RuntimeServices, 'freeDiskBytes' | 'diskShortage' | 'recordCleanup'> & { readonly meshId: MeshId };

/** Checks that restored data fits on this host's disk. @throws ShoalError disk-full */
export async function requireDiskSpace(
  { freeDiskBytes, name: host }: Pick<PlacesDeps, 'freeDiskBytes' | 'name'>,
  diskBytes = 0,
) {
  const freeBytes = (await freeDiskBytes()) ?? Infinity;
  if (freeBytes >= diskBytes) return;
  const sizes = { free: formatBytes(freeBytes), needed: formatBytes(diskBytes) };
  throw new ShoalError('disk-full', msg('archives.disk-too-small', { host, ...sizes }));
}
