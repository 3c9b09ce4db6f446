import Type from 'typebox';
import { Description, Name, Timestamp } from '../foundation/common.ts';

/** A user's name, which may be an e-mail address. */
export const UserName = Type.String({ pattern: '^[a-z0-9][a-z0-9._+@-]*$', maxLength: 100 });

/** What a member may do with the things that a team owns. */
export const TeamRole = Type.Union([Type.Literal('admin'), Type.Literal('developer'), Type.Literal('guest')], {
  description: '`admin`, `developer` or `guest`.',
});
export type TeamRole = Type.Static<typeof TeamRole>;

/** An actor's role in one team. */
export const RoleInTeam = Type.Object({ team: Name, role: TeamRole });
export type RoleInTeam = Type.Static<typeof RoleInTeam>;

export const TeamRecord = Type.Object(
  { name: Name, description: Type.Optional(Description), owner: Type.Optional(UserName), createdAt: Timestamp },
  { $id: 'TeamRecord' },
);
export type TeamRecord = Type.Static<typeof TeamRecord>;

export const Membership = Type.Object(
  {
    user: UserName,
    userId: Type.Optional(
      Type.String({ maxLength: 32, description: 'A later user with the same name is not a member.' }),
    ),
    ...RoleInTeam.properties,
    createdAt: Timestamp,
  },
  { $id: 'Membership' },
);
export type Membership = Type.Static<typeof Membership>;

/** The kinds of things that a team can own. */
export const OwnedKind = Type.Union([
  Type.Literal('stack'),
  Type.Literal('namespace'),
  Type.Literal('cluster'),
  Type.Literal('network'),
  Type.Literal('domain'),
]);
export type OwnedKind = Type.Static<typeof OwnedKind>;

/** Says who owns one thing. It has either a team, or a stack whose owner it always shares. */
export const OwnerRecord = Type.Object({
  kind: OwnedKind,
  name: Type.String({ minLength: 1, maxLength: 253 }),
  team: Type.Optional(Name),
  stack: Type.Optional(Type.String({ ...Name, description: 'The stack that it belongs to, and is transferred with.' })),
  createdAt: Timestamp,
  /** When a team took the name while it was free. Absent if a mesh admin assigned it. */
  claimedAt: Type.Optional(Timestamp),
});
export type OwnerRecord = Type.Static<typeof OwnerRecord>;

/** Says which team owns one thing, by itself or through a stack. */
export const Ownership = Type.Object({ ...OwnerRecord.properties, team: Name }, { $id: 'Ownership' });
export type Ownership = Type.Static<typeof Ownership>;
