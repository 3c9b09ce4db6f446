import Type from 'typebox';
import { RoleInTeam } from '../tenancy/team.ts';

/** A mesh-wide role. An admin may do everything, a guest may read everything and pull images, and a member has only its team roles. */
export const Role = Type.Union([Type.Literal('admin'), Type.Literal('guest'), Type.Literal('member')], {
  description: '`admin`, `guest` or `member`.',
});
export type Role = Type.Static<typeof Role>;

export const SecondFactorStatus = Type.Object(
  { isEnabled: Type.Boolean(), isRequired: Type.Boolean(), recoveryCodesLeft: Type.Integer() },
  { description: 'Present only for a session that was started with a password.' },
);
export type SecondFactorStatus = Type.Static<typeof SecondFactorStatus>;

/** The authenticated caller. */
export const Me = Type.Object(
  {
    id: Type.String(),
    role: Role,
    teams: Type.Optional(Type.Array(RoleInTeam)),
    signedInWith: Type.Optional(
      Type.Union([Type.Literal('password'), Type.Literal('oidc')], { description: 'Present only for a session.' }),
    ),
    secondFactor: Type.Optional(SecondFactorStatus),
    actions: Type.Array(Type.String(), {
      description: 'All actions that are allowed mesh-wide or in at least one team, such as `read` or `app.deploy`.',
    }),
  },
  { $id: 'Me' },
);
export type Me = Type.Static<typeof Me>;
