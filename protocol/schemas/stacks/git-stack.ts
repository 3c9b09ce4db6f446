import Type from 'typebox';
import { limits } from '../../limits.ts';
import { id, Name, OperationIdSchema, StackName, Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { command } from '../foundation/request.ts';
import { BuildIdSchema, GitCommit } from './build.ts';
import { buildSettingFields, gitRefName, gitRemoteFields, RELATIVE_PATH_PATTERN } from './build-definition.ts';
import { BuildWebhook, deliveryFields, TriggerProblem } from './build-trigger.ts';
import { StackNotice } from './stack-document.ts';
import { deployOptions } from './stack-options.ts';

const path = Type.String({ pattern: RELATIVE_PATH_PATTERN, maxLength: 512 });
export const GitHead = Type.Object({ ref: gitRefName('A full name, such as `refs/heads/main`.'), commit: GitCommit });
export type GitHead = Type.Static<typeof GitHead>;
export const PushIdSchema = id<string>('^op_[0-9A-HJKMNP-TV-Z]{26}$', 'Push id, which is also that of its operation.');
export const PlanDigest = Type.String({ maxLength: 64, description: 'Identifies the plan of a waiting push.' });

/** Which repository a stack follows, and how its images are built. */
export const GitSettings = Type.Object({
  ...gitRemoteFields,
  branch: Type.Optional(gitRefName("Default: the repository's default branch.")),
  composeFiles: Type.Optional(
    Type.Array(path, {
      maxItems: 16,
      description: 'Paths in the repository. Default: compose.yaml and its usual alternatives.',
    }),
  ),
  compose: Type.Optional(
    Type.String({
      maxLength: 16_384,
      description: 'The Compose file to use while the repository has none. Default: generated.',
    }),
  ),
  dockerfiles: Type.Optional(
    Type.Record(Type.String({ maxLength: 128 }), Type.String({ maxLength: 16_384 }), {
      maxProperties: 8,
      description: 'By service, the Dockerfile to use while the repository has none for its build. Default: generated.',
    }),
  ),
  pollIntervalMs: Type.Optional(
    Type.Union([Type.Literal(0), Type.Integer({ minimum: 10_000, maximum: 86_400_000 })], {
      description: 'How often to look for a new commit. 0: never. Default: every minute.',
    }),
  ),
  buildLimits: buildSettingFields.limits,
  buildCluster: buildSettingFields.cluster,
});
export type GitSettings = Type.Static<typeof GitSettings>;

const PushTrigger = Type.Union([
  Type.Literal('manual'),
  Type.Literal('webhook'),
  Type.Literal('poll'),
  Type.Literal('variables'),
]);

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
const options = Type.Optional(PushOptions);

/** The deploy of one commit to a stack. */
export const Push = Type.Object(
  {
    id: PushIdSchema,
    ...GitHead.properties,
    subject: Type.Optional(Type.String({ maxLength: 256, description: 'The first line of the commit message.' })),
    author: Type.Optional(
      Type.String({ maxLength: 256, description: 'As the commit names them. It is not verified.' }),
    ),
    trigger: PushTrigger,
    options,
    state: Type.Union(
      [
        Type.Literal('queued'),
        Type.Literal('building'),
        Type.Literal('waiting'),
        Type.Literal('deploying'),
        Type.Literal('succeeded'),
        Type.Literal('failed'),
        Type.Literal('superseded'),
      ],
      { description: '`waiting`: nothing changes until a member confirms its plan.' },
    ),
    /** Why it waits, or why it did not succeed. */
    detail: Type.Optional(Type.String()),
    codedDetail,
    notices: Type.Array(StackNotice, { description: 'The errors and warnings of its plan. Older pushes have none.' }),
    builds: Type.Array(Type.Object({ services: Type.Array(Type.String()), buildId: BuildIdSchema }), {
      maxItems: limits.stackApps,
      description: 'A service that keeps its image is not listed.',
    }),
    missingVariables: Type.Optional(
      Type.Array(Type.String(), { description: 'If its plan has errors: the variables without a value.' }),
    ),
    planDigest: Type.Optional(PlanDigest),
    confirmedBy: Type.Optional(Type.String({ maxLength: 128 })),
    /** The stack operation that it has started. */
    operationId: Type.Optional(OperationIdSchema),
    createdAt: Timestamp,
    createdBy: Type.Optional(Type.String({ maxLength: 128, description: 'Absent if no user asked for it.' })),
    finishedAt: Type.Optional(Timestamp),
  },
  { $id: 'Push' },
);
export type Push = Type.Static<typeof Push>;

/** Why new commits cannot be deployed, such as a deleted branch or a revoked token. */
const problem = Type.Optional(TriggerProblem);

export const GitStack = Type.Object(
  {
    name: Name,
    settings: GitSettings,
    head: Type.Optional(Type.Object(GitHead.properties, { description: 'The latest commit that Shoal has seen.' })),
    problem,
    webhook: Type.Object(BuildWebhook.properties),
    pushes: Type.Array(Push, { description: 'The latest pushes, newest first.' }),
  },
  { $id: 'GitStack' },
);
export type GitStack = Type.Static<typeof GitStack>;

/** What the list of stacks shows of a stack's repository. */
export const GitSummary = Type.Object({
  url: gitRemoteFields.url,
  branch: Type.Optional(Type.String()),
  problem,
  /** The subject of the commit that the latest revision runs, while its push is kept. */
  subject: Push.properties.subject,
  /** The latest push. */
  push: Type.Optional(Push),
});

/** Makes a stack deploy one commit, with the login and the unchanged images of the stack `parent`. */
export const GitPin = Type.Object({ parent: StackName, ...GitHead.properties });

const onStack = <K extends string, P extends Type.TProperties>(kind: K, properties: P) =>
  command(kind, { stack: Name, ...properties });

export const gitStackCommands = [
  onStack('git-stack.put', {
    settings: GitSettings,
    pin: Type.Optional(GitPin),
    /** The commit to deploy now. */
    head: Type.Optional(GitHead),
    options,
  }),
  onStack('git-stack.delete', {}),
  onStack('git-stack.push', { trigger: PushTrigger, ...GitHead.properties, options }),
  onStack('git-stack.confirm', { id: PushIdSchema, planDigest: PlanDigest }),
  /** Without `encrypted`, it disables the webhook. */
  onStack('git-stack.set-webhook', { encrypted: Type.Optional(Type.String({ maxLength: 512 })) }),
  onStack('git-stack.deliver', { ...deliveryFields }),
] as const;
