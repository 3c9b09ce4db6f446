import { CredentialRecord } from '../../protocol/schemas/credential.ts';
import { Membership, type OwnedKind, Ownership, TeamRecord } from '../../protocol/schemas/team.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

/** API tokens. Only the hash of a token is stored. */
export const credentialRecords = defineRecordKind({
  name: 'credentials',
  schema: CredentialRecord,
  path: (id: string) => id,
  idOf: (credential) => [credential.id] as const,
  topics: ['members'],
});

export const teamRecords = defineRecordKind({
  name: 'teams',
  schema: TeamRecord,
  path: (name: string) => name,
  idOf: (team) => [team.name] as const,
  topics: ['members'],
});

/** Keyed by user first, because every request reads its user's teams. */
export const membershipRecords = defineRecordKind({
  name: 'memberships',
  schema: Membership,
  path: (user: string, team: string) => `${user}/${team}`,
  idOf: ({ user, team }) => [user, team] as const,
  topics: ['members'],
});

/** Ownership is stored apart from the thing that is owned, so that a concurrent edit of that thing cannot undo a transfer. */
export const ownerRecords = defineRecordKind({
  name: 'owners',
  schema: Ownership,
  path: (kind: OwnedKind, name: string) => `${kind}/${name}`,
  idOf: ({ kind, name }) => [kind, name] as const,
  topics: ['members'],
});
