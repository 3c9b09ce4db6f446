import type { HostId } from '../../../protocol/ids.ts';
import { MemberRecord } from '../../../protocol/schemas/foundation/member.ts';
import { LastSignIn, SecondFactorRecord } from '../../../protocol/schemas/foundation/second-factor.ts';
import { signInPolicy } from '../../../protocol/schemas/foundation/sign-in-settings.ts';
import { AccessTokenRecord, TokenUse, User, UserRemoval } from '../../../protocol/schemas/foundation/user.ts';
import { SshKeyRecord } from '../../../protocol/schemas/inspection/ssh.ts';
import { Membership, type OwnedKind, OwnerRecord, TeamRecord } from '../../../protocol/schemas/tenancy/team.ts';
import { AllowListRecord } from '../../../protocol/schemas/traffic/egress.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';
import { resourceRecords } from '../catalog/core/resource-records.ts';

/** One steward decides all users and tokens, so that names are unique, a link works once, and one admin remains. */
export const ACCOUNTS_STEWARD_KEY = 'credentials/all';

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

/**
 * Ownership is stored apart from the thing that is owned, so that a concurrent edit of that thing cannot undo a transfer.
 * Read it with `ownerOf` or `listOwners`, because a record can name a stack instead of a team.
 */
export const ownerRecords = defineRecordKind({
  name: 'owners',
  schema: OwnerRecord,
  path: (kind: OwnedKind, name: string) => `${kind}/${name}`,
  idOf: ({ kind, name }) => [kind, name] as const,
  topics: ['members'],
});

/** The egress limits of teams and networks. They also bind what a host fetches for a team; the `network` module sets them. */
export const allowListRecords = defineRecordKind({
  name: 'allowlists',
  schema: AllowListRecord,
  path: (type: AllowListRecord['type'], name: string) => `${type}/${name}`,
  idOf: ({ type, name }) => [type, name] as const,
  topics: ['members', 'apps'],
});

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

/** The hashes of sessions, personal tokens and robots. They are essential because an admin must be able to sign in to a full catalog. */
export const accessTokenRecords = defineRecordKind({
  name: 'accesstokens',
  schema: AccessTokenRecord,
  path: (id: string) => id,
  idOf: (token) => [token.id] as const,
  topics: ['members'],
  retention: { isEssential: true },
});

/** A use never writes the token's own record, so that it cannot undo a revocation on the other side of a partition. */
export const tokenUseRecords = defineRecordKind({
  name: 'tokenuses',
  schema: TokenUse,
  path: (id: string) => id,
  idOf: (use) => [use.id] as const,
});

/** A sign-in never writes this record, so that it cannot undo a reset on the other side of a partition. */
export const secondFactorRecords = defineRecordKind({
  name: 'secondfactors',
  schema: SecondFactorRecord,
  path: (userId: string) => userId,
  topics: ['members'],
  retention: { isEssential: true },
});

/** When each single sign-on user last signed in. */
export const lastSignInRecords = defineRecordKind({
  name: 'lastsignins',
  schema: LastSignIn,
  path: (userId: string) => userId,
  retention: { isEssential: true },
});

export const signInPolicyRecord = resourceRecords(signInPolicy);

/** The fingerprints of SSH public keys. The id is the first half of the key's SHA-256. */
export const sshKeyRecords = defineRecordKind({
  name: 'sshkeys',
  schema: SshKeyRecord,
  path: (id: string) => id,
  idOf: (key) => [key.id] as const,
  topics: ['members'],
});

/** Hosts that were admitted to the mesh. The `hosts` module writes them. Access rules read which team owns a worker. */
export const memberRecords = defineRecordKind({
  name: 'members',
  schema: MemberRecord,
  path: (hostId: HostId) => hostId,
  idOf: (member) => [member.hostId as HostId] as const,
  // A host that cannot be shown to be a member is a worker of a team that cannot exist.
  standIn: ({ id, hasWritten }) => ({
    hostId: id,
    name: `host-${id.slice(-8).toLowerCase()}`,
    addresses: [],
    joinedAt: new Date(0).toISOString(),
    joinedWith: '',
    ...(!hasWritten(id) && { worker: { team: 'unknown:' } }),
  }),
  topics: ['members'],
  isDroppedByRestore: true,
});
