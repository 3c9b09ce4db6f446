import Type from 'typebox';

/** The deploy of a stack that a version of an app stands for. */
export const DeployRef = Type.Object(
  {
    number: Type.Integer({ minimum: 1 }),
    isChanged: Type.Optional(Type.Boolean({ description: 'A user has changed the app since that deploy.' })),
  },
  { description: "The stack's deploy that the version stands for. Present if the stack's source deploys the app." },
);
export type DeployRef = Type.Static<typeof DeployRef>;
