import Type from 'typebox';
import { limits } from '../../limits.ts';
import { AppName, Constraint, memoryLimit, Name, Timestamp } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { RepositoryName } from '../images/image.ts';
import { Canary, CanaryTraffic } from '../workloads/rollout.ts';
import { SecretName } from '../workloads/secret-ref.ts';
import { VersionSpec } from '../workloads/version.ts';

export const GIT_REF_PATTERN = '^(?!-)(?!.*\\.\\.)[^\\u0000-\\u0020\\u007f~^:?\\[\\\\]+$';
export const RELATIVE_PATH_PATTERN = '^(?!/)(?!(.*/)?\\.\\.(/|$))[^\\u0000-\\u001f]+$';

const strict = { additionalProperties: false } as const;
const flag = (description: string) => Type.Optional(Type.Boolean({ description }));

/** A branch, a tag or a pattern. It never starts with `-`, so git cannot take it for an option. */
export const gitRefName = (description: string) =>
  Type.String({ pattern: GIT_REF_PATTERN, maxLength: 255, description });

const relativePath = (description: string, options = {}) =>
  Type.Optional(Type.String({ pattern: RELATIVE_PATH_PATTERN, maxLength: 512, description, ...options }));

/** The login for a private repository. `secret` names a secret of the stack. */
export const GitAuth = Type.Union([
  Type.Object(
    {
      type: Type.Literal('token'),
      secret: SecretName,
      username: Type.Optional(Type.String({ pattern: '^[!-9;-~]+$', maxLength: 128 })),
    },
    strict,
  ),
  Type.Object(
    {
      type: Type.Literal('deploy-key'),
      secret: Type.Optional(
        Type.String({ ...SecretName, description: 'Holds the private key. Default: Shoal generates a key.' }),
      ),
      publicKey: Type.Optional(
        Type.String({ pattern: '^[ -~]+$', maxLength: 1_024, description: 'The generated key, for the forge.' }),
      ),
    },
    strict,
  ),
]);
export type GitAuth = Type.Static<typeof GitAuth>;

/** Where a git repository is, and how to read it. */
export const gitRemoteFields = {
  url: Type.String({ pattern: '^(?!-)[!-~]+$', maxLength: 1_024, description: 'An HTTP(S) or SSH URL.' }),
  auth: Type.Optional(GitAuth),
  submodules: flag('Also check out submodules.'),
};

const recipeFields = {
  context: relativePath('The directory to build, relative to the repository. Default: its root.'),
  args: Type.Optional(
    Type.Record(
      Type.String({ pattern: '^(?!__proto__$)[A-Za-z_][\\w.-]{0,127}$' }),
      Type.String({ maxLength: 4_096 }),
      {
        ...strict,
        maxProperties: limits.buildArguments,
        description: 'Build arguments. They are visible in the image, so do not use them for secrets.',
      },
    ),
  ),
  secrets: Type.Optional(
    Type.Array(SecretName, {
      maxItems: limits.buildSecrets,
      description:
        'The IDs of the secrets that the build may read, by default those of the stack. They are not stored in the image.',
    }),
  ),
};

const baseImage = Type.String({ pattern: '^[a-zA-Z0-9][\\w.:/@-]*$', maxLength: 512 });

/** How source code becomes an image. */
export const BuildRecipe = Type.Union(
  [
    Type.Object(
      {
        type: Type.Literal('dockerfile'),
        dockerfile: relativePath(
          'Relative to the context. Default: `Dockerfile`, which is generated if it is missing.',
        ),
        repositoryDockerfile: relativePath(
          'Replaces `dockerfile`. Relative to the repository, so it can be outside the context.',
        ),
        dockerfileInline: Type.Optional(
          Type.String({ maxLength: 16_384, description: 'The text of the Dockerfile. It replaces any file.' }),
        ),
        target: Type.Optional(Type.String({ pattern: '^\\w[\\w.-]*$', maxLength: 128, description: 'A stage.' })),
        ...recipeFields,
      },
      strict,
    ),
    Type.Object(
      {
        type: Type.Literal('script'),
        baseImage,
        buildScript: Type.Optional(Type.String({ maxLength: 8_192, description: 'Runs once, during the build.' })),
        startScript: Type.Optional(
          Type.String({ maxLength: 8_192, description: "Starts a container. Default: the base image's command." }),
        ),
        ...recipeFields,
      },
      strict,
    ),
    Type.Object(
      {
        type: Type.Literal('detect', { description: 'Generates a Dockerfile, even if the source has one.' }),
        baseImage: Type.Optional(baseImage),
        buildScript: Type.Optional(
          Type.String({ maxLength: 8_192, description: 'Replaces the detected build command.' }),
        ),
        startScript: Type.Optional(
          Type.String({ maxLength: 8_192, description: 'Replaces the detected start command.' }),
        ),
        ...recipeFields,
      },
      strict,
    ),
  ],
  { $id: 'BuildRecipe' },
);
export type BuildRecipe = Type.Static<typeof BuildRecipe>;

export const BuildLimits = Type.Object({
  memoryBytes: memoryLimit('Reserved and enforced. Default: 1 GiB, or half of the largest host if that is less.'),
  cpuMilli: Type.Integer({ minimum: 100, maximum: 4_096_000, description: 'Reserved and enforced. Default: 1000.' }),
  diskBytes: Type.Integer({ minimum: 2 ** 20, maximum: 2 ** 40, description: 'Default: 10 GiB.' }),
  timeoutMs: Type.Integer({ minimum: 1_000, maximum: 6 * 3_600_000, description: 'Default: 30 minutes.' }),
});
export type BuildLimits = Type.Static<typeof BuildLimits>;

/** An app that will run the image of a build, with the rules that choose its hosts. */
export const BuildTarget = Type.Object(
  {
    app: AppName,
    cluster: Type.Optional(Name),
    constraints: Type.Optional(Type.Array(Constraint, { maxItems: limits.constraints })),
    gpus: VersionSpec.properties.gpus,
    allowWorkers: VersionSpec.properties.allowWorkers,
  },
  {
    ...strict,
    description:
      'The app that will run the image. The build runs on the architecture of its hosts. Default: an app of the stack that uses the repository.',
  },
);
export type BuildTarget = Type.Static<typeof BuildTarget>;

/** What to build and where, apart from the source. */
export const buildSettingFields = {
  recipe: BuildRecipe,
  repository: Type.String({ ...RepositoryName, description: "The repository of the mesh's registry to push to." }),
  limits: Type.Optional(Type.Partial(BuildLimits, strict)),
  cluster: Type.Optional(Type.String({ ...Name, description: 'The cluster to build in. Default: `default`.' })),
  allowWorkers: Type.Optional(
    Type.Literal(true, {
      description:
        'It may also run on a worker. Root on such a host can read the context and the secrets, and change the image.',
    }),
  ),
  runsOn: Type.Optional(BuildTarget),
};

/** What a stack or a build definition follows, and where its images are built. */
export const GitSource = Type.Object(
  {
    ...gitRemoteFields,
    branch: Type.Optional(
      gitRefName(
        "In a definition, `*` matches anything. Default: the repository's default branch, unless `tag` is set.",
      ),
    ),
    tag: Type.Optional(gitRefName('The git tags to follow. `*` matches anything. A stack deploys the newest one.')),
    pollIntervalMs: Type.Optional(
      Type.Union([Type.Literal(0), Type.Integer({ minimum: 10_000, maximum: 86_400_000 })], {
        description:
          'How often to look for new commits. 0: never. Default: every minute after the first build or deploy.',
      }),
    ),
    rebuildOnBaseChange: flag('Build again when the tag of a base image changes.'),
    buildLimits: buildSettingFields.limits,
    buildCluster: buildSettingFields.cluster,
    allowWorkers: buildSettingFields.allowWorkers,
  },
  strict,
);
export type GitSource = Type.Static<typeof GitSource>;

export const BuildDefinitionSpec = requestBody('BuildDefinitionSpec', {
  git: GitSource,
  recipe: BuildRecipe,
  repository: buildSettingFields.repository,
  deploy: Type.Optional(
    Type.Object(
      {
        app: AppName,
        additionalApps: Type.Optional(
          Type.Array(AppName, {
            maxItems: 15,
            description: "They get the same image. Those of the stack's source get it in one deploy of the stack.",
          }),
        ),
        cluster: Type.Optional(Type.String({ ...Name, description: 'Required if the app runs in several clusters.' })),
        canary: Type.Optional(Canary),
        traffic: Type.Optional(CanaryTraffic),
      },
      {
        ...strict,
        description: 'The app of the stack that gets each image. A missing app is created.',
      },
    ),
  ),
});
export type BuildDefinitionSpec = Type.Static<typeof BuildDefinitionSpec>;

export const BuildDefinition = Type.Object(
  {
    stack: Name,
    name: Name,
    uid: Type.String({ maxLength: 32, description: 'Differs from that of an earlier definition with the same name.' }),
    revision: Type.Integer({ minimum: 1, description: 'Increases with each change that affects the image.' }),
    spec: BuildDefinitionSpec,
    createdAt: Timestamp,
    updatedAt: Timestamp,
    updatedBy: Type.String({ maxLength: 128 }),
  },
  { $id: 'BuildDefinition' },
);
export type BuildDefinition = Type.Static<typeof BuildDefinition>;

export const buildDefinitionCommands = [
  command('build-definition.put', { stack: Name, name: Name, spec: BuildDefinitionSpec }),
  command('build-definition.delete', { stack: Name, name: Name }),
] as const;
