import type { Volume, VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { definePoint } from '../../foundation/lib/extensions.ts';

export const canStartOnCopy = definePoint<(copy: VolumeCopy) => boolean>({
  name: 'volumes.canStartOnCopy',
  description: 'Makes a container wait until it may start on a copy of a volume',
});

export const volumeDetails = definePoint<(stack: string, name: string) => Pick<Volume, 'standby' | 'lastBackupAt'>>({
  name: 'volumes.volumeDetails',
  description: 'Adds fields to a volume in the API',
});
