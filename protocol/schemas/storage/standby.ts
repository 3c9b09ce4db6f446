import { Name, VolumeName } from '../foundation/common.ts';
import { command } from '../foundation/request.ts';

export const standbyCommands = [command('volume.failover', { stack: Name, volume: VolumeName })] as const;
