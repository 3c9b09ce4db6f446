import Type from 'typebox';
import { RoleInTeam } from '../tenancy/team.ts';
import { Description, Name, Timestamp } from './common.ts';
import { command, requestBody } from './request.ts';

/** A mesh-wide role. An admin may do everything, a guest may read everything and pull images, and a member has only its team roles. */
export const Role = Type.Union([Type.Literal('admin'), Type.Literal('guest'), Type.Literal('member')], {
  description: '`admin`, `guest` or `member`.',
});
export type Role = Type.Static<typeof Role>;

/** An API credential as stored in the catalog. Only a hash of its token is stored. */
export const CredentialRecord = Type.Object(
  {
    id: Name,
    secretHash: Type.String({ maxLength: 64 }),
    role: Role,
    description: Type.Optional(Description),
    hostId: Type.Optional(
      Type.String({ maxLength: 128, description: "Set for root's token on a host. Evicting that host revokes it." }),
    ),
    createdAt: Timestamp,
  },
  { $id: 'CredentialRecord' },
);
export type CredentialRecord = Type.Static<typeof CredentialRecord>;

const { secretHash: _hidden, ...credentialProperties } = CredentialRecord.properties;
/** An API credential as returned by the API, without the hash of its token. */
export const Credential = Type.Object(credentialProperties, { $id: 'Credential' });
export type Credential = Type.Static<typeof Credential>;

export const CreatedCredential = Type.Object(
  { ...credentialProperties, token: Type.String({ description: 'The API token. It is returned only once.' }) },
  { $id: 'CreatedCredential' },
);
export type CreatedCredential = Type.Static<typeof CreatedCredential>;

/** The authenticated caller. */
export const Me = Type.Object(
  {
    id: Type.String(),
    role: Role,
    teams: Type.Optional(Type.Array(RoleInTeam)),
    signedInWith: Type.Optional(
      Type.Union([Type.Literal('password'), Type.Literal('oidc')], { description: 'Present only for a session.' }),
    ),
    actions: Type.Array(Type.String(), {
      description: 'All actions that are allowed mesh-wide or in at least one team, such as `read` or `app.deploy`.',
    }),
  },
  { $id: 'Me' },
);
export type Me = Type.Static<typeof Me>;

const settings = { role: Role, description: Type.Optional(Description) };

export const CredentialRequest = requestBody('CredentialRequest', { id: Name, ...settings });

export const credentialCommands = [
  command('credential.create', { credential: Name, ...settings }),
  command('credential.revoke', { credential: Name }),
] as const;
