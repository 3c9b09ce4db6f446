import Type from 'typebox';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { CodeAttempts, UsedRecoveryCode } from '../../../protocol/schemas/foundation/second-factor.ts';
import { InvitationRecord, PasswordRecord, SessionOrigin } from '../../../protocol/schemas/foundation/user.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

/** Passwords are stored apart from users, so that a concurrent password change cannot undo a demotion. */
export const passwordRecords = defineRecordKind({
  name: 'passwords',
  schema: PasswordRecord,
  path: (userId: string) => userId,
});

/** Shared by all hosts, so that a code works once in the mesh, and guesses through different hosts add up. */
export const codeAttemptRecords = defineRecordKind({
  name: 'codeattempts',
  schema: CodeAttempts,
  path: (userId: string, factorId: string) => `${userId}/${factorId}`,
  retention: { isEssential: true },
});

/** Each use is a record of its own, so that the uses on both sides of a partition survive the heal. */
export const usedRecoveryCodeRecords = defineRecordKind({
  name: 'usedrecoverycodes',
  schema: UsedRecoveryCode,
  path: (userId: string, codeHash: string) => `${userId}/${codeHash}`,
  topics: ['members'],
  retention: { isEssential: true },
});

/** The address from which each session was started. */
export const sessionOriginRecords = defineRecordKind({
  name: 'sessionorigins',
  schema: SessionOrigin,
  path: (userId: string, session: string) => `${userId}/${session}`,
  topics: ['members'],
});

/** Unused one-time links, which create a user or reset a password. */
export const invitationRecords = defineRecordKind({
  name: 'invitations',
  schema: InvitationRecord,
  path: (id: string) => id,
  idOf: (invitation) => [invitation.id] as const,
  topics: ['members'],
  isDroppedByRestore: true,
});

/** The team whose invitation created a user. A user without a team still counts towards that team's shares. */
export const invitedUserRecords = defineRecordKind({
  name: 'invitedusers',
  schema: Type.Object({ team: Name }),
  path: (userId: string) => userId,
});
