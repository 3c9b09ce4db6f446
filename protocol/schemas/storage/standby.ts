import Type from 'typebox';
import { AppName, Name, VolumeName } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { CopyId } from './volume.ts';

export const OldCopyConversion = requestBody('OldCopyConversion', {
  name: Type.String({ ...AppName, description: 'The name of the new volume, in the same stack.' }),
});

const standbyCommand = <K extends string, P extends Type.TProperties>(kind: K, properties: P) =>
  command(kind, { stack: Name, volume: VolumeName, ...properties });

export const standbyCommands = [
  standbyCommand('volume.failover', {}),
  standbyCommand('volume-copy.delete', { copy: CopyId }),
  standbyCommand('volume-copy.convert', { copy: CopyId, name: AppName }),
] as const;
