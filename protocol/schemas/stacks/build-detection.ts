import Type from 'typebox';
import { requestBody } from '../foundation/request.ts';
import { BuildDefinitionSpec, BuildRecipe } from './build-definition.ts';

const Language = Type.Union([
  Type.Literal('node'),
  Type.Literal('python'),
  Type.Literal('go'),
  Type.Literal('php'),
  Type.Literal('java'),
  Type.Literal('ruby'),
  Type.Literal('static'),
]);
export type Language = Type.Static<typeof Language>;

/** How Shoal builds and starts a source that has no Dockerfile. */
export const Detection = Type.Object(
  {
    language: Language,
    dockerfile: Type.String(),
    port: Type.Optional(Type.Integer({ description: 'The port of the `web` process, if there is one.' })),
    processes: Type.Array(Type.Object({ name: Type.String(), command: Type.Array(Type.String()) }), {
      description: "The first one is the image's command.",
    }),
    releaseCommand: Type.Optional(Type.String({ description: "The Procfile's release command." })),
  },
  { $id: 'Detection' },
);
export type Detection = Type.Static<typeof Detection>;

export const DetectBuildRequest = requestBody('DetectBuildRequest', {
  git: BuildDefinitionSpec.properties.git,
  recipe: Type.Optional(BuildRecipe),
});
export type DetectBuildRequest = Type.Static<typeof DetectBuildRequest>;
