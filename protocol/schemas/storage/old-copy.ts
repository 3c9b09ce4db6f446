import Type from 'typebox';
import { Bytes, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';

export const DockerVolumeName = Type.String({ pattern: '^[a-zA-Z0-9][a-zA-Z0-9_.-]+$', maxLength: 255 });
export const CopyId = Type.String({ pattern: '^[0-9A-Z]{26}$' });

/** Where a copy of a volume is. */
export const CopyPlace = Type.Object({
  hostId: HostIdSchema,
  hostName: Name,
  dockerName: DockerVolumeName,
  /** Present if the Docker volume stands for this directory of its host. Shoal never deletes it, and copies no files to it. */
  directory: Type.Optional(Type.String({ maxLength: 1_024 })),
  sizeBytes: Type.Optional(Bytes),
});

/** A copy that is no longer current. */
export const OldCopy = Type.Object({
  id: CopyId,
  ...CopyPlace.properties,
  expiresAt: Type.Optional(Type.String({ ...Timestamp, description: 'Absent if it is kept until a user deletes it.' })),
  isSecondHistory: Type.Optional(
    Type.Boolean({
      description: 'It was replaced without its host, so it may have writes that the current copy lacks.',
    }),
  ),
  writtenAt: Type.Optional(Type.String({ ...Timestamp, description: 'When a file in a second history last changed.' })),
  image: Type.Optional(Type.String({ description: 'For the data of a database, the image that can read it.' })),
});
export type OldCopy = Type.Static<typeof OldCopy>;
