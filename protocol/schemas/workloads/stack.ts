import Type from 'typebox';
import { field } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { DEFAULT_RESERVATION_BYTES } from '../../workloads/memory.ts';
import { ForkOrigin } from '../data/fork-origin.ts';
import {
  AppName,
  Description,
  memoryLimit,
  Name,
  OperationIdSchema,
  StackName,
  Timestamp,
} from '../foundation/common.ts';
import { command, PARTIAL_UPDATE, requestBody } from '../foundation/request.ts';
import { DeployRecord } from '../stacks/deploy.ts';

const reservation = memoryLimit('Memory reservation in bytes.');

/** The stack and the pull request that a preview belongs to. */
export const PreviewOrigin = Type.Object({
  parent: StackName,
  number: Type.Integer({ minimum: 1, maximum: 999_999_999 }),
});

export const hash = Type.Optional(Type.String({ maxLength: 64 }));

/** What the steward knows of a deploy's encrypted source. `settingsId` names the saved settings that it includes. */
export const SourceSummary = Type.Object({ sourceDigest: hash, commit: hash, settingsId: hash });

const names = Type.Array(Type.String({ maxLength: 256 }), { maxItems: 4_096 });

/** What a stack's source has created, and may therefore delete. */
export const StackInventory = Type.Object({
  apps: names,
  /** As `APP/ID`. */
  routes: names,
  networks: names,
  volumes: names,
  secrets: names,
  /** The apps that have or had a release command. The stack owns the jobs of those commands. */
  releaseCommands: Type.Optional(Type.Array(AppName, { maxItems: 4_096 })),
  /** The name of the host that holds each data path. */
  pins: Type.Record(Type.String({ maxLength: 1_024 }), Name),
});
export type StackInventory = Type.Static<typeof StackInventory>;

/** What the deploys of a stack's source have done. */
export const DeployState = Type.Object({
  /** The operations whose change sets are kept, in the order in which they ended. The stack runs the last one. */
  retained: Type.Array(OperationIdSchema),
  /** A deploy that has failed after its end, until the steward has decided whether to roll it back. */
  crashedId: Type.Optional(OperationIdSchema),
  /** The latest operation. Only one runs at a time. */
  operationId: OperationIdSchema,
  expiresAt: Type.Optional(Timestamp),
  /** When the first deploy started. */
  createdAt: Timestamp,
  inventory: StackInventory,
  /** Identifies the source that the next deploy starts from. It is absent if that has no files. */
  sourceDigest: hash,
  /** The source of the running deploy. */
  nextSource: Type.Optional(SourceSummary),
  /** A failed deploy whose source the next one starts from: the first, or one that left apps or data behind that depend on its variables. */
  attemptId: hash,
  /** When the stack was given a time to live. Older volumes survive its expiry. */
  temporarySince: Type.Optional(Timestamp),
  /** True if the latest operation failed and left changes behind. */
  isIncomplete: Type.Optional(Type.Boolean()),
  /** True once the source was removed. Its volumes and data paths are remembered while they exist. */
  isRemoved: Type.Optional(Type.Boolean()),
});
export type DeployState = Type.Static<typeof DeployState>;

/** Why a stack is stopped. It keeps all its records, but its apps want no containers, and nothing in it can be changed. */
export const StackStop = Type.Object({
  reason: Type.Union([Type.Literal('bin'), Type.Literal('undelete'), Type.Literal('rename')]),
  /** The operation that stops or starts the stack, or that last did. */
  operationId: OperationIdSchema,
  /** The apps that run meanwhile, because they stop after the others or start before them. */
  runningApps: Type.Optional(Type.Array(AppName, { maxItems: 4_096 })),
  /** Present for the reason `bin`. `deletesVolumes` says whether its user has asked that they go when it leaves the bin. */
  bin: Type.Optional(Type.Object({ removedAt: Timestamp, deletesVolumes: Type.Boolean() })),
});
export type StackStop = Type.Static<typeof StackStop>;

export const stackFields = {
  id: Type.String({
    pattern: '^[a-z0-9][a-z0-9-]{0,62}(\\.[0-9]{1,4})?$',
    description: 'Never changes. It is the first name of the stack, with a suffix if another stack had that ID.',
  }),
  name: Name,
  description: Type.Optional(Description),
  /** The memory limit for versions that do not set one. */
  defaultMemoryBytes: Type.Optional(memoryLimit()),
  /** The memory reservation for versions that set neither a reservation nor a limit. */
  defaultMemoryReservationBytes: Type.Optional(reservation),
  /** Present if the stack is a preview. It then has no grants, and can name nothing outside itself. */
  preview: Type.Optional(PreviewOrigin),
  /** Present if the stack is a fork. Removing it then deletes everything in it. */
  fork: Type.Optional(ForkOrigin),
  createdAt: Timestamp,
};

/** A stack is a named set of apps, with their volumes, secrets, routes and databases. */
export const StackRecord = Type.Object({
  ...stackFields,
  /** Absent if the stack has no source, because its apps were deployed one by one. */
  deploys: Type.Optional(DeployState),
  /** The latest deploys, by number. A push is listed before the stack has `deploys`. */
  history: Type.Optional(Type.Array(DeployRecord)),
  stop: Type.Optional(StackStop),
  /** After a partition, the later rename decides the name, even if its version of the record has lost. */
  lastRename: Type.Optional(
    Type.Object({
      name: Name,
      atMs: Type.Integer(),
      /** The latest of its earlier names, so that a deploy under one of them can name the stack. */
      formerNames: Type.Optional(Type.Array(Name, { maxItems: 8 })),
    }),
  ),
  /** When the settings, `deploys` and `stop` last changed, and when a user last chose a time to live. After a partition, the later of each wins. None ever decreases. */
  changed: Type.Optional(
    Type.Partial(
      Type.Object({
        settingsMs: Type.Integer(),
        deploysMs: Type.Integer(),
        stopMs: Type.Integer(),
        expiryMs: Type.Integer(),
      }),
    ),
  ),
});
export type StackRecord = Type.Static<typeof StackRecord>;

export const StackChange = requestBody(
  'StackChange',
  {
    description: Type.Optional(Description),
    defaultMemoryBytes: Type.Optional(
      Type.Union([memoryLimit(), Type.Null()], {
        description: 'Memory limit for versions that do not set one. Null removes the default.',
      }),
    ),
    defaultMemoryReservationBytes: Type.Optional(
      Type.Union([reservation, Type.Null()], {
        description: 'Memory reservation for versions without memory settings. Null removes the default.',
      }),
    ),
  },
  PARTIAL_UPDATE,
);

export const stackDefaults = resource('stack-defaults', {
  noun: 'defaults for stacks',
  purpose: 'Sets the defaults of all stacks that have none of their own. Existing versions are not affected.',
  deletion: 'New versions without memory settings reserve 64 MiB again.',
  isPublic: true,
  examples: ['shoal setting set stack-defaults --memory-reservation 128m'],
  fields: {
    memoryReservationBytes: field(reservation, {
      label: 'Memory reservation',
      help: 'It applies to versions without memory settings.',
      default: DEFAULT_RESERVATION_BYTES,
    }),
  },
  columns: ['memoryReservationBytes'],
});
export type StackDefaults = TypeOf<typeof stackDefaults, 'values'>;

export const stackRecordCommands = [command('stack.put', { stack: Name, ...StackChange.properties })] as const;
