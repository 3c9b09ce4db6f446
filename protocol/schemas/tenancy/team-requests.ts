import Type from 'typebox';
import { approvalLimits } from '../../foundation/approvals.ts';
import { acquirableKinds, namedPrivilegeKinds, type Privilege, privileges } from '../../tenancy/team-values.ts';
import { AppName, Description, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';
import { command, orNull, PARTIAL_UPDATE, requestBody } from '../foundation/request.ts';
import { StackNotice } from '../stacks/stack-document.ts';
import { Destinations } from '../traffic/egress.ts';
import { Membership, OwnedKind, Ownership, TeamRecord, TeamRole, UserName } from './team.ts';

export const teamLimits = {
  teams: 2_000,
  membersPerTeam: 1_000,
  teamsPerUser: 100,
  /** A team that owns this many names of a kind cannot claim another. */
  claims: { stack: 200, namespace: 200, network: 200, cluster: 16 },
  /** The names of all kinds that a team can own, including those that were transferred to it. */
  namesPerTeam: 1_000,
} as const;

export const OwnedName = Type.String({ pattern: '^[a-z0-9][a-z0-9._-]*$', maxLength: 253 });
const AcquirableKind = Type.Enum(acquirableKinds);

export const PrivilegeSchema = Type.Unsafe<Privilege>(
  Type.String({
    pattern: `^(${privileges.join('|')}|(${namedPrivilegeKinds.join('|')}):.+)$`,
    maxLength: 256,
    description: `One of ${privileges.join(', ')}, or \`path:/PATH\` or \`device:/dev/NAME\`.`,
  }),
);
const Privileges = Type.Array(PrivilegeSchema, { maxItems: 64 });

/** What a mesh admin allows a team in one cluster. */
export const Grant = Type.Object({ team: Name, cluster: Name, privileges: Privileges }, { $id: 'Grant' });
export type Grant = Type.Static<typeof Grant>;

const NeedName = Type.String({ minLength: 1, maxLength: approvalLimits.needLength });

/** A need that a mesh admin has allowed one stack of a team, although the team's grants do not cover it. */
export const Approval = Type.Object(
  {
    stack: Name,
    /** A later stack with the same name does not get it. */
    stackCreatedAt: Timestamp,
    team: Name,
    need: Type.String({ ...NeedName, description: 'Its kind and its value, such as `pid=host`.' }),
    /** The privilege that would allow it. Absent if the need names something of others. */
    grant: Type.Optional(PrivilegeSchema),
    approvedBy: Type.String({ maxLength: 256 }),
    approvedAt: Timestamp,
  },
  { $id: 'Approval' },
);
export type Approval = Type.Static<typeof Approval>;

const ApprovalRevocation = Type.Object(
  {
    need: Type.String({
      ...NeedName,
      description: 'A need, or a privilege. That stands for all needs which it allows.',
    }),
    stack: Type.Optional(Type.String({ ...Name, description: "Default: all of the team's stacks." })),
  },
  { additionalProperties: false },
);
export type ApprovalRevocation = Type.Static<typeof ApprovalRevocation>;

const revokedApprovals = Type.Optional(Type.Array(ApprovalRevocation, { maxItems: 64 }));

/** A deployment, run, route or running build that uses privileges which its team does not have. */
export const GrantUse = Type.Object(
  {
    kind: Type.Enum(['app', 'run', 'route', 'build']),
    stack: Name,
    name: Type.Optional(Type.String({ ...AppName, description: 'The app, or the build definition.' })),
    id: Type.Optional(Type.String({ description: 'The id of the run, route or build.' })),
    privileges: Type.Array(Type.String()),
  },
  { $id: 'GrantUse' },
);
export type GrantUse = Type.Static<typeof GrantUse>;

/** A team admin's request that an existing user joins the team. */
export const TeamInvitation = Type.Object(
  { ...Membership.properties, invitedBy: Type.String({ maxLength: 256 }), expiresAt: Timestamp },
  { $id: 'TeamInvitation' },
);
export type TeamInvitation = Type.Static<typeof TeamInvitation>;

const clusterHost = { cluster: Name, hostId: HostIdSchema };

/** A team's request to add a host to its private cluster. */
export const HostRequestRecord = Type.Object({ ...clusterHost, requestedBy: Type.String({ maxLength: 128 }) });

/** Remembers who used a name, because its events and logs outlive it. Without `team`, the mesh admins did. */
export const UsedName = Type.Object({
  kind: OwnedKind,
  name: OwnedName,
  team: Type.Optional(Name),
  usedAt: Timestamp,
});
export type UsedName = Type.Static<typeof UsedName>;

/** Remembers the last deleted stack with an ID, because its events, operations and backups outlive it. */
export const DeletedStack = Type.Object({
  kind: Type.Literal('stack-id'),
  /** The ID. */
  name: OwnedName,
  lastName: Name,
  /** Absent if it belonged to the mesh admins. */
  team: Type.Optional(Name),
  /** Tells the team from a later one with its name. */
  teamCreatedAt: Type.Optional(Timestamp),
  /** What was recorded under the ID before this time is of another owner's stack. */
  historyStartsAt: Type.Optional(Timestamp),
  /** When it was deleted. */
  usedAt: Timestamp,
});
export type DeletedStack = Type.Static<typeof DeletedStack>;

export const Team = Type.Object(
  {
    ...TeamRecord.properties,
    members: Type.Array(Membership),
    invitations: Type.Optional(Type.Array(TeamInvitation)),
    owned: Type.Array(Ownership),
    allowList: Type.Optional(Destinations),
    grants: Type.Array(Grant),
    approvals: Type.Array(Approval),
    hosts: Type.Array(
      Type.Object({
        ...clusterHost,
        hostName: Name,
        isApproved: Type.Boolean(),
        requestedBy: Type.Optional(Type.String()),
      }),
      { description: "The hosts of the team's private clusters, and those that it has requested." },
    ),
  },
  { $id: 'Team' },
);
export type Team = Type.Static<typeof Team>;

export const TeamChange = requestBody(
  'TeamChange',
  { description: Type.Optional(Description), owner: Type.Optional(UserName) },
  `${PARTIAL_UPDATE} The owner becomes an admin of the team.`,
);
export const MembershipChange = requestBody('MembershipChange', { role: TeamRole });
export const GrantChange = requestBody(
  'GrantChange',
  { privileges: Privileges, revokedApprovals },
  'Revoking a privilege also ends the approvals of the needs that it allows. `revokedApprovals` ends further ones.',
);
export const GrantStop = requestBody('GrantStop', { privileges: Privileges });
export const InvitationAnswer = requestBody('InvitationAnswer', { isAccepted: Type.Boolean() });
export const OwnerChange = requestBody(
  'OwnerChange',
  { team: Name, from: Type.Optional(orNull(Name)) },
  '`from` is the team that must be the owner now, or null for no team. Default: the owner when the request arrives.',
);

const force = Type.Optional(
  Type.Boolean({
    description: 'Accept the problems that leave the teams isolated, such as images that can no longer be read.',
  }),
);
export const TransferRequest = requestBody(
  'TransferRequest',
  { team: orNull(Name), from: OwnerChange.properties.from, force },
  '`team` is the new owner, and `from` must be the current one. Null stands for the mesh admins.',
);
export type TransferRequest = Type.Static<typeof TransferRequest>;

/** What the transfer of a stack does. */
export const TransferPlan = Type.Object(
  {
    stack: Name,
    from: orNull(Name),
    team: orNull(Name),
    moves: Type.Array(Type.Object({ kind: OwnedKind, name: OwnedName }), {
      description: 'The previews, image namespaces, networks and domains that move with the stack.',
    }),
    notices: Type.Array(StackNotice, { description: 'An error prevents the transfer.' }),
  },
  { $id: 'TransferPlan' },
);
export type TransferPlan = Type.Static<typeof TransferPlan>;

export const teamCommands = [
  command('team.put', { team: Name, ...TeamChange.properties }),
  command('team.delete', { team: Name }),
  command('membership.put', { team: Name, user: UserName, role: TeamRole }),
  command('membership.delete', { team: Name, user: UserName }),
  command('membership.answer', { team: Name, user: UserName, isAccepted: Type.Boolean() }),
  command('owner.claim', { type: AcquirableKind, name: OwnedName, team: Name }),
  command('owner.set', { type: OwnedKind, name: OwnedName, team: Name, from: orNull(Name), force }),
  command('owner.delete', { type: OwnedKind, name: OwnedName, force }),
  command('grant.set', { ...Grant.properties, revokedApprovals }),
  command('cluster.request-host', clusterHost),
  command('cluster.add-host', clusterHost),
  command('cluster.remove-host', clusterHost),
] as const;
