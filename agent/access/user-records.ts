import { AccessTokenRecord, User, UserRemoval } from '../../protocol/schemas/user.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

/** Read these with `findUser` or `listUsers`, which skip removed users. */
export const userRecords = defineRecordKind({
  name: 'users',
  schema: User,
  path: (name: string) => name,
  idOf: (user) => [user.name] as const,
  topics: ['members'],
});

/** Marks a user id as removed, forever. A tombstone alone would lose to a later edit on the other side of a partition. */
export const userRemovalRecords = defineRecordKind({
  name: 'removedusers',
  schema: UserRemoval,
  path: (id: string) => id,
  topics: ['members'],
  retention: { isEssential: true },
});

/** Sessions, personal tokens and robots. They are essential because an admin must be able to sign in to a full catalog. */
export const accessTokenRecords = defineRecordKind({
  name: 'accesstokens',
  schema: AccessTokenRecord,
  path: (id: string) => id,
  idOf: (token) => [token.id] as const,
  topics: ['members'],
  retention: { isEssential: true },
});
