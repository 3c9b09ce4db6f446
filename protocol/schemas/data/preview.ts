import Type from 'typebox';
import { SECRET_NAME_PATTERN } from '../../foundation/names.ts';
import { Name, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { codedDetail, detailOf } from '../foundation/message.ts';
import { command, NULLABLE_UPDATE, orNull, requestBody } from '../foundation/request.ts';
import { GitCommit } from '../stacks/build.ts';
import { SecretName } from '../workloads/secret-ref.ts';
import { PreviewOrigin } from '../workloads/stack.ts';

const DAY_MS = 86_400_000;

export const previewLimits = {
  /** The highest `maxPreviews` of a stack. */
  previews: 25,
  /** The pull requests that a stack keeps track of, besides those that wait for their first approval. */
  pullRequests: 100,
  unapproved: 20,
  variables: 256,
  /** The encrypted text of all variables. */
  variablesLength: 64 * 1_024,
} as const;

export const previewDefaults = { maxPreviews: 5, ttlMs: 7 * DAY_MS } as const;

export const PullRequestNumber = PreviewOrigin.properties.number;
const problem = Type.Optional(detailOf(512));
const httpUrl = (description: string) =>
  Type.String({ pattern: '^https?://[\\w.:\\[\\]-]+(/[\\w.~%/-]*)?$', maxLength: 256, description });

export const ForgeType = Type.Enum(['github', 'gitlab', 'gitea'], { description: '`gitea` includes Forgejo.' });
export type ForgeType = Type.Static<typeof ForgeType>;

const forgeFields = {
  type: ForgeType,
  url: httpUrl("The forge's web address. Default: the repository's server."),
  tokenSecret: Type.String({
    ...SecretName,
    description: "The stack's secret with an API token. Default: the token that reads the repository.",
  }),
  statuses: Type.Boolean({ description: 'Whether to send commit statuses. Default: true.' }),
};
const ForgeSettings = Type.Partial(Type.Object(forgeFields));

export const StackForgeChange = requestBody(
  'StackForgeChange',
  {
    type: Type.Optional(orNull(forgeFields.type)),
    url: Type.Optional(orNull(forgeFields.url)),
    tokenSecret: Type.Optional(orNull(forgeFields.tokenSecret)),
    statuses: Type.Optional(forgeFields.statuses),
  },
  `${NULLABLE_UPDATE} Without \`type\`, Shoal asks the server what it is.`,
);

/** How a git stack calls the API of its forge. `problem` says why commit statuses do not arrive. */
export const StackForge = Type.Object({ ...ForgeSettings.properties, problem }, { $id: 'StackForge' });
export type StackForge = Type.Static<typeof StackForge>;

export const ForgeWebhookRequest = requestBody('ForgeWebhookRequest', {
  origin: httpUrl('The API address of a host, as the forge reaches it.'),
});

/** Only users write it. `server` is the repository's host when it was saved, so that its token never goes to another. */
export const ForgeRecord = Type.Object({ stack: Name, server: Type.String(), ...ForgeSettings.properties });
export type ForgeRecord = Type.Static<typeof ForgeRecord>;

const settingFields = {
  isEnabled: Type.Boolean({ description: 'Turning previews off removes them, with their volumes.' }),
  maxPreviews: Type.Integer({ minimum: 1, maximum: previewLimits.previews, description: 'Default: 5.' }),
  ttlMs: Type.Integer({
    minimum: 0,
    maximum: 365 * DAY_MS,
    description: 'Remove a preview this long after its last push. 0 means never. Default: 7 days.',
  }),
  copiesData: Type.Optional(
    Type.Boolean({
      description:
        "New previews start with a copy of the stack's data, and with the limits of a fork. Only a team admin can turn this on.",
    }),
  ),
};
const settingChanges = Type.Partial(Type.Object(settingFields)).properties;

const variablesOf = <Value extends Type.TSchema>(value: Value) =>
  Type.Record(Type.String({ pattern: SECRET_NAME_PATTERN }), value, {
    additionalProperties: false,
    maxProperties: previewLimits.variables,
  });

export const PreviewsChange = requestBody(
  'PreviewsChange',
  { ...settingChanges, variables: Type.Optional(variablesOf(orNull(Type.String({ maxLength: 16_384 })))) },
  'Omitted fields and variables keep their value, and null removes a variable. A change of variables redeploys the previews.',
);
export type PreviewsChange = Type.Static<typeof PreviewsChange>;

export const PreviewApproval = requestBody('PreviewApproval', {
  commit: Type.String({ ...GitCommit, description: 'The full ID of the commit that you have reviewed.' }),
});

const pullRequestFields = {
  number: PullRequestNumber,
  title: Type.String({ maxLength: 100 }),
  author: Type.String({ maxLength: 64 }),
  /** Its latest commit. */
  commit: GitCommit,
  /** True unless its commits are on a branch of the stack's own repository. */
  isFork: Type.Boolean(),
  approval: Type.Optional(Type.Object({ commit: GitCommit, by: Type.String({ maxLength: 128 }) })),
  /** The name of its stack, while it has one. */
  stack: Type.Optional(Name),
};

export const Preview = Type.Object(
  {
    ...pullRequestFields,
    state: Type.Enum(['needs-approval', 'queued', 'deploying', 'running', 'failed', 'removed'], {
      description: 'The state of `commit`. An earlier commit may still run. `queued`: the limit is reached.',
    }),
    detail: Type.Optional(Type.String()),
    codedDetail,
    url: Type.Optional(Type.String()),
    pullRequestUrl: Type.Optional(Type.String()),
    expiresAt: Type.Optional(Timestamp),
  },
  { $id: 'Preview' },
);
export type Preview = Type.Static<typeof Preview>;

export const Previews = Type.Object(
  {
    ...settingFields,
    variables: Type.Array(Type.String(), { description: 'Their names. Values are not returned.' }),
    items: Type.Array(Preview, { description: "The open pull requests into the stack's branch, newest first." }),
    /** Why pull requests cannot be read, or get no preview. */
    problem,
    forge: Type.Object(StackForge.properties, { description: 'How the stack calls the API of its forge.' }),
  },
  { $id: 'Previews' },
);
export type Previews = Type.Static<typeof Previews>;

const TrackedPullRequest = Type.Object({
  ...pullRequestFields,
  /** What its stack was last told to deploy. `at` is when that commit was first sent. */
  sent: Type.Optional(Type.Object({ commit: GitCommit, inputs: Type.String({ maxLength: 64 }), at: Timestamp })),
  /** The latest attempt to give its stack a copy of the data. */
  copy: Type.Optional(Type.Object({ stack: Name, commit: GitCommit, operationId: OperationIdSchema })),
  /** The commit whose preview expired or was removed by a user. */
  removedCommit: Type.Optional(GitCommit),
  /** Why its stack could not be created or updated. */
  problem,
});
export type TrackedPullRequest = Type.Static<typeof TrackedPullRequest>;

export const PreviewSettingsRecord = Type.Object({
  stack: Name,
  ...settingFields,
  /** Each value is encrypted. */
  variables: variablesOf(Type.String()),
  /** The names that previews may still have. */
  removedVariables: Type.Array(Type.String()),
  /** Counts the changes of variables. Their encrypted text also changes when the mesh key is rotated. */
  variablesVersion: Type.Integer(),
  /** Counts the requests to read the pull requests again. */
  refreshes: Type.Integer(),
});
export type PreviewSettingsRecord = Type.Static<typeof PreviewSettingsRecord>;

export const PullRequestsRecord = Type.Object({
  stack: Name,
  /** The repository that the pull requests belong to. */
  gitUrl: Type.Optional(Type.String()),
  repository: Type.Optional(Type.Object({ type: ForgeType, webUrl: Type.String() })),
  pullRequests: Type.Array(TrackedPullRequest),
  /** True if some open pull requests are not in the list. */
  isPartial: Type.Optional(Type.Boolean()),
  problem,
});
export type PullRequestsRecord = Type.Static<typeof PullRequestsRecord>;

/** Both records of a stack's previews. */
export type PreviewsRecord = PreviewSettingsRecord & PullRequestsRecord;

const inStack = <Kind extends string, Fields extends Type.TProperties>(kind: Kind, fields: Fields) =>
  command(kind, { stack: Name, ...fields });

export const previewCommands = [
  inStack('stack-forge.set', StackForgeChange.properties),
  inStack('previews.set', { ...settingChanges, encrypted: variablesOf(orNull(Type.String())) }),
  inStack('previews.refresh', {}),
  inStack('preview.approve', { number: PullRequestNumber, commit: GitCommit }),
  inStack('preview.create', { number: PullRequestNumber }),
  inStack('preview.release', {}),
] as const;
