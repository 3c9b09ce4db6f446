import Type from 'typebox';
import { limits } from '../../limits.ts';
import { OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { BuildIdSchema } from './build.ts';
import { StackNotice } from './stack-document.ts';
import { AppChange } from './stack-operation.ts';
import { deployOptions } from './stack-options.ts';

export const deployNumber = (description: string) => Type.Optional(Type.Integer({ minimum: 1, description }));
const text = (maxLength: number, description: string) => Type.Optional(Type.String({ maxLength, description }));

export const PlanDigest = Type.String({ maxLength: 64, description: 'Identifies the plan of a waiting push.' });

export const PushTrigger = Type.Enum(['manual', 'webhook', 'poll', 'settings', 'base-change']);

/** The options of one push that a user has asked for. */
export const PushOptions = Type.Object({
  ...deployOptions,
  acceptedRisks: Type.Optional(
    Type.Array(Type.String({ maxLength: 16 }), {
      maxItems: 1_024,
      description: 'The ids of the risks in the dry run that was confirmed. With any other risk, the push waits.',
    }),
  ),
});

export const DeployCause = Type.Enum([
  'user',
  'push',
  'settings',
  'rollback',
  'automatic-rollback',
  'promotion',
  'build',
  'base-change',
  'update',
  'fork',
  'restore',
]);

const fields = {
  number: Type.Integer({ minimum: 1, description: 'It is given when the deploy is asked for.' }),
  id: Type.String({ ...OperationIdSchema, description: 'Its operation. That of a push includes the builds.' }),
  cause: DeployCause,
  state: Type.Enum(['queued', 'building', 'waiting', 'deploying', 'succeeded', 'failed', 'superseded'], {
    description:
      '`waiting`: nothing changes until a member confirms its plan. A crash within 60 s turns `succeeded` into `failed`.',
  }),
  /** Why it waits, or why it did not succeed. */
  detail: Type.Optional(Type.String()),
  codedDetail,
  createdAt: Timestamp,
  createdBy: text(128, 'Absent if no user asked for it.'),
  finishedAt: Type.Optional(Timestamp),
  commit: Type.Optional(Type.String({ maxLength: 64 })),
  subject: text(256, 'The first line of the commit message.'),
  author: text(256, 'As the commit names them. It is not verified.'),
  /** The operation that changes the apps, once that has begun. The change set is stored under this id. */
  operationId: Type.Optional(OperationIdSchema),
  apps: Type.Optional(
    Type.Array(AppChange, { description: 'The apps that it changes. Old deploys of a large stack lose this list.' }),
  ),
  previous: deployNumber('The deploy that the stack ran when this one began to change it.'),
  rollbackTo: deployNumber('Rollbacks only: the deploy that it brings back.'),
  undoneBy: deployNumber('The rollback that has replaced it.'),
  hasRunReleaseCommand: Type.Optional(Type.Boolean()),
  notices: Type.Array(StackNotice, { description: 'The errors and warnings of the latest push or rollback.' }),
  builds: Type.Array(Type.Object({ services: Type.Array(Type.String()), buildId: BuildIdSchema }), {
    maxItems: limits.stackApps,
    description: 'A service that keeps its image is not listed.',
  }),
  // Only a push has the other fields.
  ref: Type.Optional(Type.String()),
  trigger: Type.Optional(PushTrigger),
  options: Type.Optional(PushOptions),
  missingVariables: Type.Optional(
    Type.Array(Type.String(), { description: 'If its plan has errors: the variables without a value.' }),
  ),
  planDigest: Type.Optional(PlanDigest),
  confirmedBy: Type.Optional(Type.String({ maxLength: 128 })),
};

/** An entry of a stack's history, as it is stored. Until it has `finishedAt`, its operation has the current state. */
export const DeployRecord = Type.Object({
  ...fields,
  /** Pushes only: the `uid` of the connection to the repository. */
  connectionId: Type.Optional(Type.String({ maxLength: 32 })),
});
export type DeployRecord = Type.Static<typeof DeployRecord>;

/** One attempt to change a stack. */
export const Deploy = Type.Object(
  {
    ...fields,
    isRetained: Type.Optional(
      Type.Boolean({ description: 'Whether its files and images are kept, for a comparison or a rollback.' }),
    ),
  },
  { $id: 'Deploy' },
);
export type Deploy = Type.Static<typeof Deploy>;
