import Type from 'typebox';
import { containerChoice } from '../foundation/common.ts';
import { ShellRequest } from './shell.ts';

/** Selects a container of a replica, and the user whose file permissions apply. */
export const FileAccess = Type.Pick(ShellRequest, ['container', 'user']);
export type FileAccess = Type.Static<typeof FileAccess>;

export const CopyResult = Type.Object({ files: Type.Integer(), sizeBytes: Type.Integer() }, { $id: 'CopyResult' });
export type CopyResult = Type.Static<typeof CopyResult>;

export const CommitRequest = Type.Object(
  {
    image: Type.String({ maxLength: 320, description: 'REPOSITORY[:TAG] in the mesh. The default tag is latest.' }),
    container: containerChoice('Default: main.'),
  },
  { $id: 'CommitRequest', additionalProperties: false },
);
export type CommitRequest = Type.Static<typeof CommitRequest>;

export const CommitResult = Type.Object(
  { repository: Type.String(), tag: Type.String(), digest: Type.String(), sizeBytes: Type.Integer() },
  { $id: 'CommitResult' },
);
export type CommitResult = Type.Static<typeof CommitResult>;
