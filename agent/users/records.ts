import { InvitationRecord, OidcRecord, PasswordRecord } from '../../protocol/schemas/user.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

/** Passwords are stored apart from users, so that a concurrent password change cannot undo a demotion. */
export const passwordRecords = defineRecordKind({
  name: 'passwords',
  schema: PasswordRecord,
  path: (userId: string) => userId,
});

/** Unused one-time links, which create a user or reset a password. */
export const invitationRecords = defineRecordKind({
  name: 'invitations',
  schema: InvitationRecord,
  path: (id: string) => id,
  idOf: (invitation) => [invitation.id] as const,
  topics: ['members'],
});

export const oidcRecord = defineRecordKind({ name: 'settings/oidc', schema: OidcRecord, topics: ['members'] });
