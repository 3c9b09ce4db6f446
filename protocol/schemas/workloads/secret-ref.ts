import Type from 'typebox';
import { SECRET_NAME_PATTERN } from '../../foundation/names.ts';
import { FileSpec } from './file.ts';

export const SecretName = Type.String({ pattern: SECRET_NAME_PATTERN, maxLength: 128 });

const { mode, uid, gid } = FileSpec.properties;

/** Gives a container a secret of its stack, as a file or as an environment variable. */
export const SecretRef = Type.Object(
  {
    name: SecretName,
    env: Type.Optional(
      Type.String({
        pattern: '^(?!__proto__$)[!-<>-~]{1,255}$',
        description: 'Sets this environment variable instead of mounting a file.',
      }),
    ),
    target: Type.Optional(
      Type.String({
        pattern: '^[^\\u0000-\\u001f\\u007f]+$',
        maxLength: 512,
        description: "The file's path in the container, absolute or relative to /run/secrets. Default: the name.",
      }),
    ),
    mode,
    uid,
    gid,
  },
  { additionalProperties: false },
);
export type SecretRef = Type.Static<typeof SecretRef>;
