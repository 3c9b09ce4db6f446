import Type from 'typebox';
import type { HostId } from '../../ids.ts';
import { limits } from '../../limits.ts';
import {
  AppName,
  Bytes,
  ContainerIdSchema,
  HostIdSchema,
  id,
  Name,
  OperationIdSchema,
  StackName,
  Timestamp,
} from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import { DigestSchema, RepositoryName, ResolvedImageName, TagName } from '../images/image.ts';
import { SecretName } from '../workloads/secret-ref.ts';
import { BuildLimits, BuildRecipe, buildSettingFields, gitRefName, gitRemoteFields } from './build-definition.ts';

export const BuildIdSchema = id<string>('^bd_[0-9A-HJKMNP-TV-Z]{26}$', 'Build id.');
export const GitCommit = Type.String({ pattern: '^([0-9a-f]{40}|[0-9a-f]{64})$' });
const GitRef = gitRefName('A full name, such as `refs/heads/main` or `refs/tags/v1`.');
const detailFields = { detail: Type.Optional(Type.String({ maxLength: 4_096 })), codedDetail };

export const BuildState = Type.Union([
  Type.Literal('queued'),
  Type.Literal('running'),
  Type.Literal('succeeded'),
  Type.Literal('failed'),
  Type.Literal('cancelled'),
  Type.Literal('superseded'),
]);
export type BuildState = Type.Static<typeof BuildState>;

export const BuildTrigger = Type.Union([
  Type.Literal('manual'),
  Type.Literal('rerun'),
  Type.Literal('webhook'),
  Type.Literal('poll'),
  Type.Literal('base-change'),
]);
export type BuildTrigger = Type.Static<typeof BuildTrigger>;

export const contextHash = Type.Optional(
  Type.String({ pattern: '^[0-9a-f]{64}$', description: 'Lets the client recognize uploads of the same files.' }),
);
const uploadFields = { digest: DigestSchema, sizeBytes: Bytes, contextHash };

const gitSourceFields = {
  ...gitRemoteFields,
  ref: GitRef,
  commit: GitCommit,
  parentStack: Type.Optional(
    Type.String({ ...StackName, description: 'For a preview, the stack that has the secret of `auth`.' }),
  ),
};
const noCache = Type.Optional(Type.Boolean({ description: 'Run every step again, even if no input has changed.' }));

const isTrial = Type.Optional(
  Type.Boolean({ description: 'The definition does not follow its branch or tag, so it is not deployed.' }),
);

const BuildSource = Type.Union([
  Type.Object({ type: Type.Literal('git'), ...gitSourceFields }),
  Type.Object({ type: Type.Literal('upload'), ...uploadFields }),
]);

export const BaseImages = Type.Array(
  Type.Object({ image: Type.String({ maxLength: 512 }), resolvedImage: ResolvedImageName }),
  { maxItems: 64, description: 'The images that the recipe names, and the digests that were used.' },
);

/** The image that a build has pushed. */
export const BuildResult = Type.Object({
  tag: TagName,
  digest: DigestSchema,
  commit: Type.Optional(GitCommit),
  subject: Type.Optional(Type.String({ maxLength: 256, description: 'The first line of the commit message.' })),
  committedAt: Type.Optional(Timestamp),
  baseImages: BaseImages,
  reusedFrom: Type.Optional(
    Type.Object(
      { number: Type.Integer({ minimum: 1 }), commit: Type.Optional(GitCommit) },
      { description: 'No input has changed, so the image is that of this earlier build.' },
    ),
  ),
  inputHash: Type.Optional(
    Type.String({
      pattern: '^[0-9a-f]{64}$',
      description: 'Identifies the files, settings, secrets and base images that the build could read.',
    }),
  ),
});
export type BuildResult = Type.Static<typeof BuildResult>;

/** The rollout of a build's image. It is `pending` from the moment that the build succeeds. */
export const BuildDeploy = Type.Object({
  app: AppName,
  state: Type.Union([
    Type.Literal('pending'),
    Type.Literal('deploying'),
    Type.Literal('succeeded'),
    Type.Literal('failed'),
    Type.Literal('skipped'),
  ]),
  operationId: Type.Optional(OperationIdSchema),
  isAppDeleted: Type.Optional(Type.Boolean({ description: 'It has failed because a user had deleted the app.' })),
  ...detailFields,
});
export type BuildDeploy = Type.Static<typeof BuildDeploy>;

export const Build = Type.Object(
  {
    id: BuildIdSchema,
    stack: Name,
    definition: Type.Optional(Type.String({ ...Name, description: 'Absent for a build of an upload or a stack.' })),
    revision: Type.Optional(Type.Integer({ minimum: 1, description: 'The revision of the definition.' })),
    number: Type.Integer({ minimum: 1, description: "Counts the builds of the definition, or the stack's uploads." }),
    trigger: BuildTrigger,
    source: BuildSource,
    recipe: BuildRecipe,
    repository: RepositoryName,
    tag: Type.Optional(Type.String({ ...TagName, description: 'The tag that was requested for an upload.' })),
    noCache,
    isTrial,
    limits: BuildLimits,
    hasDefaultMemory: Type.Optional(
      Type.Boolean({ description: 'No memory limit was requested, so it is lowered on small hosts.' }),
    ),
    cluster: Name,
    allowWorkers: buildSettingFields.allowWorkers,
    runsOn: buildSettingFields.runsOn,
    state: BuildState,
    /** Why the build waits, or why it did not succeed. */
    ...detailFields,
    hasFailedByOutage: Type.Optional(
      Type.Boolean({ description: 'It has failed only because a forge, a registry or a host did not respond.' }),
    ),
    attempts: Type.Array(
      Type.Object({
        claimId: ContainerIdSchema,
        hostId: HostIdSchema,
        hostName: Type.String(),
        arch: Type.Optional(
          Type.String({ maxLength: 1_024, description: "The host's CPU architecture, and so the image's." }),
        ),
        startedAt: Timestamp,
        coordinatorId: Type.Optional(
          Type.Unsafe<HostId>({
            ...HostIdSchema,
            description: 'For a worker, the member that sends it the source and stores its log and image.',
          }),
        ),
      }),
      { maxItems: 8, description: 'Oldest first. A build starts again if its host fails.' },
    ),
    result: Type.Optional(BuildResult),
    deploy: Type.Optional(BuildDeploy),
    additionalDeploys: Type.Optional(
      Type.Array(BuildDeploy, { maxItems: 15, description: 'The rollouts of `additionalApps`.' }),
    ),
    createdAt: Timestamp,
    createdBy: Type.String({ maxLength: 128 }),
    finishedAt: Type.Optional(Timestamp),
  },
  { $id: 'Build' },
);
export type Build = Type.Static<typeof Build>;

/** Where the secrets of a recipe come from, if not from the stack's secrets of the same names. Each has `secret` or `encrypted`. */
const secretSources = Type.Optional(
  Type.Array(
    Type.Object({ id: SecretName, secret: Type.Optional(SecretName), encrypted: Type.Optional(Type.String()) }),
    {
      maxItems: limits.buildSecrets,
    },
  ),
);

/** A build as the catalog stores it. The API returns a `Build`. */
export const BuildRecord = Type.Object({ ...Build.properties, secretSources });
export type BuildRecord = Type.Static<typeof BuildRecord>;

export const StartBuildRequest = requestBody('StartBuildRequest', {
  ref: Type.Optional(gitRefName("A branch or tag. Default: the definition's branch, or the last ref that matches.")),
  noCache,
});

/** A part of a build's log. To follow the log, request `next` until `isComplete` is true. */
export const BuildLog = Type.Object(
  {
    text: Type.String(),
    next: Type.String({ description: 'Pass this as `after` to get what follows.' }),
    isComplete: Type.Boolean({ description: 'The build has ended, and nothing follows.' }),
  },
  { $id: 'BuildLog' },
);
export type BuildLog = Type.Static<typeof BuildLog>;

const onBuild = { stack: Name, definition: Type.Optional(Name), id: BuildIdSchema };

export const buildCommands = [
  command('build.start', {
    stack: Name,
    definition: Name,
    trigger: BuildTrigger,
    ref: GitRef,
    commit: GitCommit,
    noCache,
    isTrial,
  }),
  command('build.upload', {
    stack: Name,
    ...uploadFields,
    ...buildSettingFields,
    secretSources,
    tag: Type.Optional(TagName),
  }),
  command('build.commit', {
    stack: Name,
    trigger: BuildTrigger,
    source: Type.Object(gitSourceFields, { additionalProperties: false }),
    ...buildSettingFields,
    secretSources,
    tag: Type.Optional(TagName),
    noCache,
  }),
  command('build.cancel', onBuild),
  command('build.rerun', onBuild),
] as const;
