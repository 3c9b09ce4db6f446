import type { VolumeOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { Volume, VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { definePoint } from '../../foundation/lib/extensions.ts';
import type { VolumeTask } from './volume-task.ts';

/** A restore from an off-site backup has its own task. */
export const volumeTask = (...keys: readonly (VolumeOperationRecord['kind'] | 'backup-restore')[]) =>
  definePoint<VolumeTask>({
    name: 'volumes.volumeTask',
    description: 'Performs one kind of volume operation',
    keys,
    isExclusive: true,
  });

export const canStartOnCopy = definePoint<(copy: VolumeCopy) => boolean>({
  name: 'volumes.canStartOnCopy',
  description: 'Makes a container wait until it may start on a copy of a volume',
});

export const volumeDetails = definePoint<(stack: string, name: string) => Pick<Volume, 'standby' | 'lastSnapshotAt'>>({
  name: 'volumes.volumeDetails',
  description: 'Adds fields to a volume in the API',
});
