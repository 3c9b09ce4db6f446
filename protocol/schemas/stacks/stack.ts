import Type from 'typebox';
import { limits } from '../../limits.ts';
import { ForkOrigin } from '../data/fork-origin.ts';
import { AppName, Name, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { AppChangeKind } from '../foundation/operation.ts';
import { command, requestBody } from '../foundation/request.ts';
import { AppMode } from '../workloads/app.ts';
import { PreviewOrigin } from '../workloads/stack.ts';
import { GitSummary, PushIdSchema } from './git-stack.ts';
import { StackDocument, StackNotice } from './stack-document.ts';
import { deployOptions } from './stack-options.ts';
import { acceptedRisks, StackOverrides, StackReview } from './stack-review.ts';
import { ComposeSource, Promotion } from './stack-source.ts';
import { TemplateChoice } from './template.ts';

const { ttlMs, healthyDeadlineMs } = deployOptions;

export const StackRequest = requestBody(
  'StackRequest',
  {
    document: Type.Optional(StackDocument),
    compose: Type.Optional(ComposeSource),
    promote: Type.Optional(Promotion),
    template: Type.Optional(TemplateChoice),
    prune: Type.Optional(Type.Boolean({ description: 'Remove the apps that are no longer in the stack.' })),
    ...deployOptions,
    acceptedRisks,
  },
  '`compose`, `promote` and `template` change the stored source, and keep what they omit. The alternative is the `document` that `shoal stack config --json` prints.',
);
export type StackRequest = Type.Static<typeof StackRequest>;

export const StackRollbackRequest = requestBody('StackRollbackRequest', {
  healthyDeadlineMs,
  acceptedRisks,
  to: Type.Optional(
    Type.Integer({ minimum: 1, description: 'A revision number. Default: the one before the current state.' }),
  ),
});

/** What a deploy would do. It can go ahead if no notice is an error. */
export const StackPlan = Type.Object(
  {
    apps: Type.Array(
      Type.Object({
        name: AppName,
        change: AppChangeKind,
        mode: AppMode,
        image: Type.String(),
        replicas: Type.Integer(),
        urls: Type.Array(Type.String()),
      }),
    ),
    /** The volumes whose `seed` needs a snapshot, because they are new or their directory has changed. */
    seeds: Type.Array(AppName),
    /** The apps whose image must be built first. */
    builds: Type.Optional(Type.Array(Type.String())),
    /** The variables that the files use, and that have no value. */
    unsetVariables: Type.Optional(Type.Array(Type.String())),
    /** Present if the stack has no public HTTP route, and an app seems to serve a website. The deploy does not add it. */
    suggestedRoute: Type.Optional(Type.Object({ app: AppName, port: Type.Integer() })),
    /** Send this as `promote` to deploy exactly what was planned. */
    promotion: Type.Optional(Promotion),
    /** Forks only: what the new stack would say about itself. */
    fork: Type.Optional(ForkOrigin),
    notices: Type.Array(StackNotice),
    ...StackReview.properties,
    /** Rollbacks and resets only: the revision that is deployed again. */
    revision: Type.Optional(Type.Integer()),
  },
  { $id: 'StackPlan' },
);
export type StackPlan = Type.Static<typeof StackPlan>;

const hash = Type.Optional(Type.String({ maxLength: 64 }));

/** What the steward knows of a deploy's encrypted source. `settingsId` names the saved settings that it includes. */
const SourceSummary = Type.Object({ sourceDigest: hash, commit: hash, settingsId: hash });

/** A successful deploy. Its content is stored under the id of its operation. */
const StackRevision = Type.Object({
  number: Type.Integer({ minimum: 1 }),
  operationId: OperationIdSchema,
  createdAt: Timestamp,
  createdBy: Type.String({ maxLength: 128 }),
  commit: hash,
});

const stackFields = {
  /** Also the name of its stack. */
  name: Name,
  /** The latest revisions, oldest first. */
  revisions: Type.Array(StackRevision, { maxItems: limits.stackRevisions }),
  /** The latest operation. Only one runs at a time. */
  operationId: OperationIdSchema,
  expiresAt: Type.Optional(Timestamp),
  createdAt: Timestamp,
};

export const Stack = Type.Object(
  {
    ...stackFields,
    /** Absent if the stack follows a repository, and has nothing deployed. */
    operationId: Type.Optional(OperationIdSchema),
    git: Type.Optional(GitSummary),
    /** Whether the stack's files are stored. They are not after the deploy of a `document`. */
    hasSource: Type.Optional(Type.Boolean()),
    preview: Type.Optional(PreviewOrigin),
    fork: Type.Optional(ForkOrigin),
    /** `failed`: the latest operation failed and was not undone. `degraded`: an app lacks ready replicas or has a failing route, or a commit cannot be deployed. */
    status: Type.Union([
      Type.Literal('deploying'),
      Type.Literal('removing'),
      Type.Literal('running'),
      Type.Literal('degraded'),
      Type.Literal('failed'),
    ]),
    apps: Type.Array(
      Type.Object({
        name: AppName,
        mode: AppMode,
        image: Type.String(),
        replicas: Type.Integer(),
        ready: Type.Integer(),
        sleep: Type.Optional(Type.Union([Type.Literal('sleeping'), Type.Literal('waking')])),
        /** The replicas that exited with 0 and stay finished. */
        finished: Type.Optional(Type.Integer()),
        /** Jobs only: the state of the latest run. */
        runState: Type.Optional(Type.String()),
        /** The job that has the runs and the output of its release command. */
        releaseCommandJob: Type.Optional(AppName),
        /** The apps that it depends on in the latest revision. */
        dependsOn: Type.Optional(Type.Array(AppName)),
        urls: Type.Array(Type.String()),
      }),
    ),
    /** Absent in lists. */
    overrides: Type.Optional(StackOverrides),
  },
  { $id: 'Stack' },
);
export type Stack = Type.Static<typeof Stack>;

const names = Type.Array(Type.String({ maxLength: 256 }), { maxItems: 4_096 });

/** What a stack has created, and may therefore delete. */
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

export const DeployState = Type.Object({
  ...stackFields,
  inventory: StackInventory,
  /** Identifies the source that the next deploy starts from. It is absent if that has no files. */
  sourceDigest: hash,
  /** The source of the running deploy. */
  nextSource: Type.Optional(SourceSummary),
  /** A failed deploy that left apps or data behind. They depend on its variables, so the next deploy starts from its source. */
  attemptId: hash,
  /** When the stack was given a time to live. Older volumes survive its expiry. */
  temporarySince: Type.Optional(Timestamp),
  /** True if the latest operation failed and left changes behind. */
  isIncomplete: Type.Optional(Type.Boolean()),
  /** A removed stack is remembered while it has volumes or data paths. */
  isRemoved: Type.Optional(Type.Boolean()),
});
export type DeployState = Type.Static<typeof DeployState>;

/** Encrypted variables and options that wait for the stack's next deploy. */
export const StackSettingsRecord = Type.Object({ id: Type.String({ maxLength: 64 }), encrypted: Type.String() });

/** The fields of every command that starts a planned deploy. */
export const stackDeployFields = {
  stack: Name,
  /** The encrypted changes, as planned by the member that received the request. */
  content: Type.String(),
  /** Identifies the request, so that a repeated one joins the running operation. */
  digest: Type.String({ maxLength: 64 }),
  apps: Type.Array(Type.Object({ name: AppName, change: AppChangeKind })),
  inventory: StackInventory,
  source: Type.Optional(SourceSummary),
  ttlMs,
};

export const stackCommands = [
  command('stack.save', { stack: Name, ...StackSettingsRecord.properties, basedOn: hash }),
  command('stack.deploy', {
    ...stackDeployFields,
    /** The stack's latest operation when the changes were planned. */
    basedOn: Type.Optional(OperationIdSchema),
    isRollback: Type.Boolean(),
    /** The push that this deploys. */
    pushId: Type.Optional(PushIdSchema),
  }),
  command('stack.delete', {
    stack: Name,
    volumes: Type.Optional(Type.Boolean()),
    isExpiry: Type.Optional(Type.Boolean()),
  }),
  command('stack-operation.cancel', { stack: Name, operationId: OperationIdSchema }),
] as const;
