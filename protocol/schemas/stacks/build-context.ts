import Type from 'typebox';
import { requestBody } from '../foundation/request.ts';
import { TagName } from '../images/image.ts';
import { contextHash } from './build.ts';
import { buildSettingFields } from './build-definition.ts';

const ticket = Type.String({
  maxLength: 1_024,
  description: 'Names an uploaded context in its stack, for 10 minutes.',
});

export const BuildContext = Type.Object({ ticket }, { $id: 'BuildContext' });
export type BuildContext = Type.Static<typeof BuildContext>;

export const BuildUploadRequest = requestBody('BuildUploadRequest', {
  ticket,
  contextHash,
  ...buildSettingFields,
  tag: Type.Optional(TagName),
});
export type BuildUploadRequest = Type.Static<typeof BuildUploadRequest>;
