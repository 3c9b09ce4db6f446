import Type from 'typebox';
import { Name, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { imagePushFields } from '../images/image-requests.ts';
import { stackDeployFields } from '../stacks/stack.ts';
import { StackRestorePlan, StackRestoreRequest } from '../stacks/stack-snapshot.ts';
import { ResticId } from './backup-source.ts';
import { ForkRequest } from './fork.ts';

export const StackBackupRequest = requestBody('StackBackupRequest', {
  backup: Type.Optional(Type.String({ ...OperationIdSchema, description: 'Default: the latest that has the stack.' })),
  as: Type.Optional(Type.String({ ...ForkRequest.properties.name, description: 'Restore into a fork of this name.' })),
  allowMissing: Type.Optional(Type.Boolean({ description: 'Go on without the data that the backup lacks.' })),
  ...Type.Pick(ForkRequest, ['secrets', 'healthyDeadlineMs']).properties,
  ...StackRestoreRequest.properties,
});
export type StackBackupRequest = Type.Static<typeof StackBackupRequest>;

export const StackBackupPlan = Type.Object(
  {
    backup: OperationIdSchema,
    startedAt: Timestamp,
    mode: Type.Enum(['data', 'stack', 'fork'], {
      description: '`data` replaces the data of a stack. `stack` brings back a removed one. `fork` makes a copy.',
    }),
    ...StackRestorePlan.properties,
  },
  { $id: 'StackBackupPlan' },
);
export type StackBackupPlan = Type.Static<typeof StackBackupPlan>;

export const stackBackupCommands = [
  command('stack.restore', stackDeployFields),
  /** `snapshotId` holds the manifest of the backup. */
  command('image.restore', { ...imagePushFields, target: Name, snapshotId: ResticId }),
] as const;
