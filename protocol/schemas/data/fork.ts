import Type from 'typebox';
import { Name } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { stackDeployFields } from '../stacks/stack.ts';
import { BackupId } from './backups/stored-data.ts';
import { ForkOrigin, forkLimitList } from './fork-origin.ts';

export const ForkLimitsChange = requestBody(
  'ForkLimitsChange',
  {
    lift: Type.Optional(forkLimitList('The limits to lift.')),
    apply: Type.Optional(forkLimitList('The limits to apply again.')),
  },
  'Limits that are in neither list stay as they are.',
);
export type ForkLimitsChange = Type.Static<typeof ForkLimitsChange>;

export const forkCommands = [
  command('stack.fork', {
    ...stackDeployFields,
    backup: Type.Optional(BackupId),
    origin: ForkOrigin,
    team: Type.Optional(Name),
  }),
  command('fork.set-limits', { stack: Name, ...ForkLimitsChange.properties }),
] as const;
