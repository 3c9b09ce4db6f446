import Type from 'typebox';
import { Name } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { stackDeployFields } from '../stacks/stack.ts';
import { deployOptions } from '../stacks/stack-options.ts';
import { ForkOrigin, forkLimitList, forkNameList } from './fork-origin.ts';

/** It is short because it becomes part of host names and networks. */
const ForkName = Type.String({ ...Name, maxLength: 48, description: 'The name of the new stack.' });

export const ForkRequest = requestBody('ForkRequest', {
  name: ForkName,
  secrets: Type.Optional(forkNameList('The secrets and secret variables that keep their values.')),
  emptyVolumes: Type.Optional(
    Type.Boolean({ description: 'Replace NFS volumes, plugin volumes and host paths with empty volumes.' }),
  ),
  lift: Type.Optional(forkLimitList('The limits that the fork does not get.')),
  ...Type.Pick(Type.Object(deployOptions), ['ttlMs', 'healthyDeadlineMs']).properties,
});
export type ForkRequest = Type.Static<typeof ForkRequest>;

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
  command('stack.fork', { ...stackDeployFields, stack: ForkName, origin: ForkOrigin, team: Type.Optional(Name) }),
  command('fork.set-limits', { stack: Name, ...ForkLimitsChange.properties }),
] as const;
