import Type from 'typebox';
import { NULLABLE_UPDATE, orNull, requestBody } from '../foundation/request.ts';
import { BuildRecipe } from './build-definition.ts';
import { PlanDigest, PushOptions } from './deploy.ts';
import { GitSettings, Push } from './git-stack.ts';
import { StackPlan } from './stack.ts';
import { StackSettings } from './stack-source.ts';

const settings = GitSettings.properties;
const resettable = <S extends Type.TSchema>(schema: S) => Type.Optional(orNull(schema));

export const GitStackRequest = requestBody(
  'GitStackRequest',
  {
    url: Type.Optional(settings.url),
    auth: resettable(settings.auth),
    submodules: resettable(settings.submodules),
    branch: resettable(settings.branch),
    tag: resettable(settings.tag),
    composeFiles: resettable(settings.composeFiles),
    compose: resettable(settings.compose),
    dockerfiles: resettable(settings.dockerfiles),
    pollIntervalMs: resettable(settings.pollIntervalMs),
    rebuildOnBaseChange: resettable(settings.rebuildOnBaseChange),
    buildLimits: resettable(settings.buildLimits),
    buildCluster: resettable(settings.buildCluster),
    allowWorkers: resettable(settings.allowWorkers),
    ...Type.Omit(StackSettings, ['composeFiles']).properties,
    ...PushOptions.properties,
    head: Type.Optional(
      Type.Boolean({
        description:
          'Deploy the latest commit of the branch. Otherwise the stack keeps its commit, unless it has none or the URL or the branch changes.',
      }),
    ),
    deploy: Type.Optional(
      Type.Boolean({ description: 'False only saves the settings, without reading the repository. Default: true.' }),
    ),
  },
  NULLABLE_UPDATE,
);
export type GitStackRequest = Type.Static<typeof GitStackRequest>;

export const ConfirmPushRequest = requestBody('ConfirmPushRequest', { planDigest: PlanDigest });

/** What the deploy of a commit would do. */
export const GitStackPlan = Type.Object(
  {
    ...Type.Pick(Push, ['ref', 'commit', 'subject', 'author', 'planDigest']).properties,
    headCommit: Type.Optional(Type.String({ description: 'The latest commit of the branch, if that is another one.' })),
    plan: StackPlan,
    builds: Type.Array(
      Type.Object({
        services: Type.Array(Type.String()),
        recipe: BuildRecipe,
        isNeeded: Type.Boolean({ description: 'False if an image with the same inputs exists.' }),
        hasDockerfile: Type.Boolean({ description: 'False if the repository has none for it.' }),
        generatedDockerfile: Type.Optional(Type.String()),
      }),
    ),
    missingVariables: Type.Array(Type.String()),
    generatedCompose: Type.Optional(Type.String({ description: 'Present if the repository has no Compose file.' })),
  },
  { $id: 'GitStackPlan' },
);
export type GitStackPlan = Type.Static<typeof GitStackPlan>;
