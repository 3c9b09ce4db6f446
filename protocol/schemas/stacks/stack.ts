import Type from 'typebox';
import { ForkOrigin } from '../data/fork-origin.ts';
import { AppName, Name, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { AppMode } from '../workloads/app.ts';
import { DeployState, hash, SourceSummary, StackInventory, stackFields } from '../workloads/stack.ts';
import { GitSummary, PushIdSchema } from './git-stack.ts';
import { StackDocument, StackNotice } from './stack-document.ts';
import { AppChange, AppChangeKind } from './stack-operation.ts';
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
    /** For a request with `compose`: what it changes in the stored source, such as `files.compose.yaml` and `variables.MODE`. */
    sourceChanges: Type.Optional(Type.Array(Type.String())),
    /** Present if those changes only bring back what the latest rollback has undone: the revision that had them. */
    rolledBackRevision: Type.Optional(Type.Integer()),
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

const StackPart = Type.Object({
  kind: Type.Union([Type.Literal('app'), Type.Literal('database'), Type.Literal('secret'), Type.Literal('volume')]),
  name: Type.String(),
});
export type StackPart = Type.Static<typeof StackPart>;

export const OthersChoice = Type.Union([Type.Literal('remove'), Type.Literal('keep')], {
  description:
    "What happens to the apps, databases, secrets and volumes that the stack's source did not create. Required if there are such apps or databases.",
});

export const Stack = Type.Object(
  {
    ...stackFields,
    revisions: DeployState.properties.revisions,
    expiresAt: Type.Optional(Timestamp),
    /** The latest operation on the stack's source. Absent if nothing is deployed from a source. */
    operationId: Type.Optional(OperationIdSchema),
    git: Type.Optional(GitSummary),
    /** Whether the stack's files are stored. They are not after the deploy of a `document`. */
    hasSource: Type.Optional(Type.Boolean()),
    /** `empty`: it has no apps. `failed`: the latest operation failed and was not undone. `degraded`: an app lacks ready replicas or has a failing route, or a commit cannot be deployed. */
    status: Type.Union([
      Type.Literal('deploying'),
      Type.Literal('removing'),
      Type.Literal('running'),
      Type.Literal('degraded'),
      Type.Literal('failed'),
      Type.Literal('empty'),
    ]),
    apps: Type.Array(
      Type.Object({
        name: AppName,
        /** False for an app that was deployed by itself. Deploys of the stack leave such an app alone. */
        isFromSource: Type.Boolean(),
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
    /** What its template or repository may use outside the stack, such as `pid=host`. Absent in lists. */
    acceptedNeeds: Type.Optional(Type.Array(Type.String())),
    /** Absent in lists. */
    overrides: Type.Optional(StackOverrides),
    /** What the stack has that its source did not create. Absent in lists. */
    others: Type.Optional(Type.Array(StackPart)),
  },
  { $id: 'Stack' },
);
export type Stack = Type.Static<typeof Stack>;

/** Encrypted variables and options that wait for the stack's next deploy. */
export const StackSettingsRecord = Type.Object({ id: Type.String({ maxLength: 64 }), encrypted: Type.String() });

/** The fields of every command that starts a planned deploy. */
export const stackDeployFields = {
  stack: Name,
  /** The encrypted changes, as planned by the member that received the request. */
  content: Type.String(),
  /** Identifies the request, so that a repeated one joins the running operation. */
  digest: Type.String({ maxLength: 64 }),
  apps: Type.Array(AppChange),
  inventory: StackInventory,
  /** The stack's latest operation when the changes were planned. */
  basedOn: Type.Optional(OperationIdSchema),
  source: Type.Optional(SourceSummary),
  ttlMs,
};

export const stackCommands = [
  command('stack.save', { stack: Name, ...StackSettingsRecord.properties, basedOn: hash }),
  command('stack.deploy', {
    ...stackDeployFields,
    isRollback: Type.Boolean(),
    /** The push that this deploys. */
    pushId: Type.Optional(PushIdSchema),
  }),
  command('stack.delete', {
    stack: Name,
    volumes: Type.Optional(Type.Boolean()),
    others: Type.Optional(OthersChoice),
    isExpiry: Type.Optional(Type.Boolean()),
  }),
] as const;
