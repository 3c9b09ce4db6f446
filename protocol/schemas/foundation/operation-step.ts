import Type from 'typebox';
import { Bytes, HostIdSchema, Name, OperationIdSchema, Timestamp } from './common.ts';
import { codedDetail, detailOf } from './message.ts';
import type { StepVerb } from './step-verb.ts';

/** Identifies a step among its siblings. Only the module that runs a step may depend on its name. Others read `OperationFacts`. */
export type StepName = StepVerb | `${StepVerb} ${string}`;

/** The kinds of operation that run as a sequence of steps. Operations store them. Each has a title in `messages/operation-kinds.ts`. */
export const sequentialKinds = [
  'adoption-finish',
  'adoption-undo',
  'backup',
  'backup-check',
  'backup-prune',
  'collect',
  'database-adopt',
  'database-import',
  'database-convert',
  'database-upgrade',
  'database-rotate',
  'database-repair',
  'database-remove',
  'drill',
  'preheat',
  'verify',
  'push',
  'key-rotation',
  'mesh-upgrade',
  'reboot',
  'restart-apps',
  'restore',
  'stack-bin',
  'stack-undelete',
  'stack-deploy',
  'stack-adopt',
  'stack-fork',
  'stack-remove',
  'stack-rename',
  'stack-rollback',
  'start-apps',
  'stop-apps',
  'table-restore',
  'update',
  'volume-create',
  'volume-failover',
  'volume-move',
  'volume-reset',
  'volume-switch',
  'volume-seed',
  'volume-file-restore',
] as const;
export type SequentialKind = (typeof sequentialKinds)[number];

/** The longest `detail` of a step. */
export const STEP_DETAIL_MAX = 4_096;
/** The most child operations that a step names. */
export const STEP_CHILDREN_MAX = 16;

const startedStates = ['running', 'waiting', 'done', 'skipped', 'failed', 'cancelled', 'interrupted'] as const;

const until = Type.Optional(Type.String({ ...Timestamp, description: 'When the wait ends at the latest.' }));

const shown = {
  isUndo: Type.Optional(Type.Boolean({ description: 'True if it undoes changes after a failure or a cancellation.' })),
  attempt: Type.Optional(Type.Integer({ minimum: 2, description: 'Absent during the first one.' })),
  detail: Type.Optional(
    Type.String({ maxLength: STEP_DETAIL_MAX, description: 'What it is doing or waiting for, or why it has failed.' }),
  ),
  codedDetail,
  until,
  hostId: Type.Optional(HostIdSchema),
  bytes: Type.Optional(Bytes),
  totalBytes: Type.Optional(Bytes),
  bytesPerS: Type.Optional(
    Type.Integer({ minimum: 0, description: 'The recent rate of its transfer, while it runs.' }),
  ),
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
  /** How long it may go without progress, if that is not the default. */
  timeoutMs: Type.Optional(Type.Integer({ minimum: 0 })),
  /** The error code, if it has failed or was cancelled. */
  code: Type.Optional(Type.String({ maxLength: 64 })),
  /** True if a user has cancelled what the step waited for, such as its child operation, and not the step's own operation. */
  isChildCancelled: Type.Optional(Type.Boolean()),
  /** True once a step that waits for its turn may have changed something. */
  hasBegun: Type.Optional(Type.Boolean()),
  /** The agent process that alone may run its host task. */
  claim: Type.Optional(Type.String({ maxLength: 64 })),
  /** Identifies its commands that found nothing to remove, and must not be sent again. */
  unneeded: Type.Optional(Type.Array(Type.String({ maxLength: 8 }))),
  /** What it has returned, as JSON, which is encrypted if it is secret. The API never shows it. */
  result: Type.Optional(Type.String()),
});
export type StepRecord = Type.Static<typeof StepRecord>;

/**
 * What a sequential operation tells other code about its progress, so that no decision depends on the name or the text of a step.
 * Its steps set these fields, and each keeps its value until a step changes it. The API does not show them.
 */
export const OperationFacts = Type.Partial(
  Type.Object({
    /** It has begun to stop apps, or waits for them on the new host of their volumes. */
    hasStoppedApps: Type.Boolean(),
    /** A restore lets the apps that it has stopped start again. */
    hasReleasedApps: Type.Boolean(),
    /** A backup is copying volumes in the mode `stop`. */
    isCopyingStoppedApps: Type.Boolean(),
    /** A push has begun its builds, and has not asked for a confirmation since. */
    isBuilding: Type.Boolean(),
    /** A push is waiting for its builds or for a confirmation. Its state says that already, so it shows no reason. */
    isWaitExpected: Type.Boolean(),
    /** A push has failed only because a forge, a registry or a host did not respond. */
    hasFailedByOutage: Type.Boolean(),
    /** The databases in the dump of an import, of which a user must choose one. */
    databaseChoices: Type.Array(Type.String()),
    /** The hosts that a reboot has left out because its window had closed. */
    missedHostIds: Type.Array(HostIdSchema),
  }),
);
export type OperationFacts = Type.Static<typeof OperationFacts>;

/** Says more than its state about a step that follows a container or a copy of data. */
const StepPhase = Type.Enum([
  'waiting',
  'auction',
  'reserved',
  'pulling',
  'created',
  'started',
  'healthy',
  'stopped',
  'backoff',
  'replacing',
  'blocked',
  'moved',
  'stayed',
  'lost',
  'removing',
  'removed',
  'copying',
  'stopping',
  'finalizing',
  'switched',
  'done',
  'failed',
]);

/** A step of any operation, as the API shows it. */
export const Step = Type.Object(
  {
    name: Type.String({ description: 'Identifies it among the steps of its parent, such as `create-volume data`.' }),
    title: detailOf(512),
    depth: Type.Integer({ minimum: 0, description: 'A step belongs to the last one before it with a lower depth.' }),
    state: Type.Enum(['pending', ...startedStates]),
    since: Type.Optional(Type.String({ ...Timestamp, description: 'When it entered its state.' })),
    ...shown,
    leftMs: Type.Optional(Type.Integer({ minimum: 0, description: 'How long its transfer still needs at that rate.' })),
    phase: Type.Optional(StepPhase),
    hostName: Type.Optional(Type.String()),
    toHostName: Type.Optional(Type.String({ description: 'The host that something moves to.' })),
    peers: Type.Optional(Type.Integer({ minimum: 0, description: 'The number of hosts that it is downloading from.' })),
  },
  { $id: 'Step' },
);
export type Step = Type.Static<typeof Step>;

/** What an operation works on, within its stack if it has one. */
export const OperationSubject = Type.Object({
  type: Type.Enum(['mesh', 'host', 'image', 'stack', 'app', 'database', 'volume', 'backup-target']),
  name: Type.Optional(Type.String({ maxLength: 512, description: 'Absent for the mesh and for a stack.' })),
});
export type OperationSubject = Type.Static<typeof OperationSubject>;

/** The fields from which a client can show any operation, without knowing its kind. */
export const progressFields = {
  title: detailOf(512),
  subject: OperationSubject,
  steps: Type.Array(Step),
  waiting: Type.Optional(
    Type.Object(
      {
        ...detailOf(STEP_DETAIL_MAX).properties,
        since: Timestamp,
        until,
        isForUser: Type.Optional(
          Type.Boolean({ description: 'True if only a user ends it. It then has no deadline.' }),
        ),
        silentHosts: Type.Optional(
          Type.Array(Type.String(), { description: 'The hosts that the operation involves, and that do not respond.' }),
        ),
      },
      { description: 'What holds up the operation, or one of its children.' },
    ),
  ),
  paused: Type.Optional(
    Type.Object(detailOf(STEP_DETAIL_MAX).properties, { description: 'Why it waits for a user to resume it.' }),
  ),
};

/** A running operation that a step of another one waits for. If it has many steps, only the most urgent ones are listed. */
export const ChildOperation = Type.Object(
  {
    id: OperationIdSchema,
    stack: Type.Optional(Name),
    ...progressFields,
    done: Type.Integer({ minimum: 0 }),
    total: Type.Integer({ minimum: 0 }),
  },
  { $id: 'ChildOperation' },
);
export type ChildOperation = Type.Static<typeof ChildOperation>;

export const operationCommands = [
  Type.Object(
    {
      kind: Type.Literal('operation.cancel'),
      operationId: OperationIdSchema,
      /** The other fields repeat what the operation says, because a command is routed and authorized without the catalog. */
      stewardKey: Type.String({ maxLength: 512 }),
      stack: Type.Optional(Name),
      hostId: Type.Optional(HostIdSchema),
      /** True if no user has asked for it, as when a deploy has failed and undoes its steps. */
      isWithdrawn: Type.Optional(Type.Boolean()),
    },
    { additionalProperties: false },
  ),
] as const;
