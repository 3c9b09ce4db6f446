import Type from 'typebox';
import { FORK_LIMITS, FORK_NAMES_MAX } from '../../data/fork-limits.ts';
import { OperationIdSchema, StackName, Timestamp } from '../foundation/common.ts';

export const forkLimitList = (description: string) =>
  Type.Array(Type.Enum(FORK_LIMITS), { maxItems: FORK_LIMITS.length, description });

export const forkNameList = (description: string) =>
  Type.Array(Type.String({ minLength: 1, maxLength: 256 }), { maxItems: FORK_NAMES_MAX, description });

/** What a fork was copied from, and what it may not do. It is part of the fork's record. */
export const ForkOrigin = Type.Object({
  source: StackName,
  deploy: Type.Optional(
    Type.Integer({ minimum: 1, description: 'The deploy of the source that was copied, if it had one.' }),
  ),
  dataAt: Type.String({ ...Timestamp, description: 'The copy has all that the source wrote before this time.' }),
  limits: forkLimitList(
    '`cron`: cron jobs start no runs. `network`: no connection leaves the fork. `url`: only team members can open its URLs.',
  ),
  drill: Type.Optional(
    Type.String({ ...OperationIdSchema, description: 'The drill, table restore or update that removes this fork.' }),
  ),
  isTrial: Type.Optional(Type.Boolean({ description: 'True for the trial of an update, which has no public route.' })),
  withheldSecrets: forkNameList('The secrets and variables that got a random value.'),
  databaseSecrets: forkNameList("The secrets and variables that were copied because they open the fork's databases."),
  emptyVolumes: forkNameList('The volumes and host paths whose data was not copied.'),
});
export type ForkOrigin = Type.Static<typeof ForkOrigin>;
