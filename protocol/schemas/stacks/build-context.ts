import Type from 'typebox';
import { limits } from '../../limits.ts';
import { requestBody } from '../foundation/request.ts';
import { TagName } from '../images/image.ts';
import { SecretName } from '../workloads/secret-ref.ts';
import { contextHash } from './build.ts';
import { buildSettingFields } from './build-definition.ts';

const ticket = Type.String({
  maxLength: 1_024,
  description: 'Names an uploaded context in its stack, for 10 minutes.',
});

export const BuildContext = Type.Object({ ticket }, { $id: 'BuildContext' });
export type BuildContext = Type.Static<typeof BuildContext>;

const text = (maxLength: number, description: string) => Type.Optional(Type.String({ maxLength, description }));

const BuildSecret = Type.Object(
  {
    id: SecretName,
    valueBase64: text(2 * limits.secretBytes, 'The value. It is stored encrypted, and never returned.'),
    variable: text(256, "Without a value: a variable of the stack's stored source."),
    file: text(1_024, "Without a value: the path of a secret's file in that source."),
    secret: Type.Optional(Type.String({ ...SecretName, description: 'Without a value: a secret of the stack.' })),
  },
  { additionalProperties: false },
);
export type BuildSecret = Type.Static<typeof BuildSecret>;

export const BuildUploadRequest = requestBody('BuildUploadRequest', {
  ticket,
  contextHash,
  ...buildSettingFields,
  secrets: Type.Optional(
    Type.Array(BuildSecret, { maxItems: limits.buildSecrets, description: 'The sources of `recipe.secrets`.' }),
  ),
  tag: Type.Optional(TagName),
});
export type BuildUploadRequest = Type.Static<typeof BuildUploadRequest>;
