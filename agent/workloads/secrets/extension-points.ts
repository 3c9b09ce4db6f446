import type { HostId } from '../../../protocol/ids.ts';
import { definePoint } from '../../foundation/lib/extensions.ts';

export const secretUsedOnWorker = definePoint<(hostId: HostId, stack: string, name: string) => boolean>({
  name: 'secrets.secretUsedOnWorker',
  description: 'Lets a worker ask whether it has the current value of a secret that belongs to another stack',
});
