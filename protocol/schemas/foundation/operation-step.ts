import Type from 'typebox';
import { operationKinds } from '../../messages/operation-kinds.ts';
import type { steps } from '../../messages/steps.ts';
import { Bytes, HostIdSchema, Name, OperationIdSchema, Timestamp } from './common.ts';
import { codedDetail, detailOf } from './message.ts';

type After<Prefix extends string, Code> = Code extends `${Prefix}${infer Rest}` ? Rest : never;
type StepVerb = After<'steps.', keyof typeof steps>;

/** Identifies a step among its siblings, and selects its title in `messages/steps.ts`. */
export type StepName = StepVerb | `${StepVerb} ${string}`;

/** The kinds of operation that run as a sequence of steps. */
export type SequentialKind = After<'operation-kinds.', keyof typeof operationKinds>;
export const sequentialKinds = Object.keys(operationKinds).map((code) => code.split('.')[1] as SequentialKind);

/** The longest `detail` of a step. */
export const STEP_DETAIL_MAX = 4_096;
/** The most child operations that a step names. */
export const STEP_CHILDREN_MAX = 16;

const startedStates = ['running', 'waiting', 'done', 'skipped', 'failed', 'cancelled'] as const;

const shown = {
  isUndo: Type.Optional(Type.Boolean({ description: 'True if it undoes changes after a failure or a cancellation.' })),
  attempt: Type.Optional(Type.Integer({ minimum: 2, description: 'Absent during the first one.' })),
  detail: Type.Optional(
    Type.String({ maxLength: STEP_DETAIL_MAX, description: 'What it is doing or waiting for, or why it has failed.' }),
  ),
  codedDetail,
  hostId: Type.Optional(HostIdSchema),
  bytes: Type.Optional(Bytes),
  totalBytes: Type.Optional(Bytes),
  operationIds: Type.Optional(
    Type.Array(OperationIdSchema, { maxItems: STEP_CHILDREN_MAX, description: 'Its child operations, oldest first.' }),
  ),
};

/** A step that has started, as its operation's record stores it. */
export const StepRecord = Type.Object({
  /** The names of the steps that contain it, and then its own. */
  path: Type.Array(Type.String({ maxLength: 512 }), { minItems: 1, maxItems: 8 }),
  state: Type.Enum(startedStates),
  /** When it entered its state. */
  since: Timestamp,
  ...shown,
  /** The error code, if it has failed or was cancelled. */
  code: Type.Optional(Type.String({ maxLength: 64 })),
  /** The agent process that alone may run its host task. */
  claim: Type.Optional(Type.String({ maxLength: 64 })),
  /** What it has returned, as JSON, which is encrypted if it is secret. The API never shows it. */
  result: Type.Optional(Type.String()),
});
export type StepRecord = Type.Static<typeof StepRecord>;

/** A step of any operation, as the API shows it. */
export const Step = Type.Object(
  {
    name: Type.String({ description: 'Identifies it among the steps of its parent, such as `create-volume data`.' }),
    title: detailOf(512),
    depth: Type.Integer({ minimum: 0, description: 'A step belongs to the last one before it with a lower depth.' }),
    state: Type.Enum(['pending', ...startedStates]),
    since: Type.Optional(Type.String({ ...Timestamp, description: 'When it entered its state.' })),
    ...shown,
    hostName: Type.Optional(Type.String()),
  },
  { $id: 'Step' },
);
export type Step = Type.Static<typeof Step>;

/** What an operation works on, within its stack if it has one. */
export const OperationSubject = Type.Object({
  type: Type.Enum(['mesh', 'host', 'image', 'stack', 'app', 'database', 'volume']),
  name: Type.Optional(Type.String({ maxLength: 512, description: 'Absent for the mesh and for a stack.' })),
});
export type OperationSubject = Type.Static<typeof OperationSubject>;

export const operationCommands = [
  Type.Object(
    {
      kind: Type.Literal('operation.cancel'),
      operationId: OperationIdSchema,
      /** The other fields repeat what the operation says, because a command is routed and authorized without the catalog. */
      stewardKey: Type.String({ maxLength: 512 }),
      stack: Type.Optional(Name),
      hostId: Type.Optional(HostIdSchema),
    },
    { additionalProperties: false },
  ),
] as const;
