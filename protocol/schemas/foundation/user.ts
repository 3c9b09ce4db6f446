import Type from 'typebox';
import { limits } from '../../limits.ts';
import { MailAddress } from '../health/notification-settings.ts';
import { TeamRole, UserName } from '../tenancy/team.ts';
import { Description, Name, Timestamp } from './common.ts';
import { Role } from './credential.ts';
import { detailOf } from './message.ts';
import { command, requestBody } from './request.ts';

/** The id of a user, a token or an invitation: 128 bits in hex. */
export const HexId = Type.String({ pattern: '^[0-9a-f]{32}$' });
export const SecretHash = Type.String({ pattern: '^[0-9a-f]{64}$' });
const PasswordHash = Type.String({ maxLength: 256 });
export const Password = Type.String({ maxLength: 1_024 });
const NewPassword = Type.String({ minLength: limits.passwordLengthMin, maxLength: 1_024 });
export const OneTimeCode = Type.String({
  maxLength: 64,
  description: 'A code from the authenticator app, or a recovery code.',
});
/** The second factor whose code was accepted at sign-in. */
const factorId = Type.Optional(HexId);
export const SignInUrl = Type.String({ pattern: '^https?://[^\\s?#@]+$', maxLength: 1_024 });
const shownOnce = Type.String({ description: 'Returned only in this response.' });
const lifetime = (maximum: number, description: string) =>
  Type.Optional(Type.Integer({ minimum: 1_000, maximum, description }));

const OidcIdentity = Type.Object({ issuer: SignInUrl, subject: Type.String({ minLength: 1, maxLength: 255 }) });

/** A user who is created again under the same name has another `id`. */
export const User = Type.Object(
  { name: UserName, id: HexId, role: Role, oidc: Type.Optional(OidcIdentity), createdAt: Timestamp },
  { $id: 'User' },
);
export type User = Type.Static<typeof User>;

export const ListedUser = Type.Object(
  { ...User.properties, hasSecondFactor: Type.Optional(Type.Boolean({ description: 'Shown only to mesh admins.' })) },
  { $id: 'ListedUser' },
);
export type ListedUser = Type.Static<typeof ListedUser>;

export const PasswordRecord = Type.Object({ passwordHash: PasswordHash });
export const UserRemoval = Type.Object({ removedAt: Timestamp });
export const UserUpdate = requestBody('UserUpdate', { role: Role });

/** The fields that a token or an invitation stores but never returns. They tie it to one user and one team, despite reused names. */
const stored = { secretHash: SecretHash, userId: Type.Optional(HexId), teamCreatedAt: Type.Optional(Timestamp) };
const issued = { id: HexId, createdBy: Type.String({ maxLength: 128 }), createdAt: Timestamp, expiresAt: Timestamp };

const TokenName = Type.String({ ...Name, maxLength: 48 });
const scope = Type.Optional(Type.Literal('registry', { description: 'Restricts the token to the registry.' }));
const settings = {
  description: Type.Optional(Description),
  team: Type.Optional(Name),
  role: Type.Optional(TeamRole),
  scope,
};
const meshRole = Type.Optional(
  Type.Enum(['guest', 'admin'], { description: 'The mesh-wide role of a robot that has no team.' }),
);
const requested = {
  name: TokenName,
  ...settings,
  expiresInMs: lifetime(limits.accessTokenMaxMs, 'Default: 90 days, or unlimited with `meshRole`.'),
};

export const AccessToken = Type.Object(
  {
    ...issued,
    expiresAt: Type.Optional(Timestamp),
    type: Type.Union([Type.Literal('session'), Type.Literal('personal'), Type.Literal('robot')]),
    name: Type.Optional(Name),
    user: Type.Optional(UserName),
    ...settings,
    meshRole,
    hostId: Type.Optional(
      Type.String({ maxLength: 128, description: "Set for root's token on a host. Evicting that host revokes it." }),
    ),
  },
  { $id: 'AccessToken' },
);
export type AccessToken = Type.Static<typeof AccessToken>;

export const SessionOrigin = Type.Object({ session: HexId, address: Type.String({ maxLength: 64 }) });
export const ListedAccessToken = Type.Object(
  {
    ...AccessToken.properties,
    address: Type.Optional(Type.String({ description: 'The IP address from which a session was started.' })),
    isExpired: Type.Optional(
      Type.Boolean({
        description: 'A token that expires while it is in use is listed until it is replaced or revoked.',
      }),
    ),
    isCurrent: Type.Optional(Type.Boolean({ description: 'Whether this request was sent with it.' })),
  },
  { $id: 'ListedAccessToken' },
);
export type ListedAccessToken = Type.Static<typeof ListedAccessToken>;

export const AccessTokenRecord = Type.Object({ ...AccessToken.properties, ...stored, factorId });
export type AccessTokenRecord = Type.Static<typeof AccessTokenRecord>;

/** The first use of a token in its last weeks. */
export const TokenUse = Type.Object({ id: HexId, usedAt: Timestamp });

export const CreatedAccessToken = Type.Object(
  { ...AccessToken.properties, token: shownOnce },
  { $id: 'CreatedAccessToken' },
);
export type CreatedAccessToken = Type.Static<typeof CreatedAccessToken>;

export const AccessTokenRequest = requestBody(
  'AccessTokenRequest',
  {
    type: Type.Optional(
      Type.Enum(['personal', 'robot'], { description: 'Default: `robot` with `meshRole`, else `personal`.' }),
    ),
    ...requested,
    meshRole,
  },
  'A robot needs either `team` and `role`, or `meshRole`. For a personal token, `team` restricts it to one team, and `role` is the highest role that it has in any team.',
);

export const SessionRequest = requestBody('SessionRequest', {
  user: Type.String({ maxLength: 100 }),
  password: Password,
  code: Type.Optional(OneTimeCode),
});
export const UserSession = Type.Object(
  {
    user: UserName,
    token: shownOnce,
    expiresAt: Timestamp,
    isSetupRequired: Type.Optional(
      Type.Boolean({ description: 'The session can do nothing until it sets up a second factor.' }),
    ),
  },
  { $id: 'UserSession' },
);
export type UserSession = Type.Static<typeof UserSession>;
export const PasswordChange = requestBody('PasswordChange', { currentPassword: Password, password: NewPassword });

const invited = {
  user: Type.Optional(UserName),
  role: Type.Optional(Role),
  team: Type.Optional(Name),
  teamRole: Type.Optional(TeamRole),
};
const invitation = { ...invited, expiresInMs: lifetime(limits.invitationMaxMs, 'Default: 3 days.') };
export const InvitationRequest = requestBody(
  'InvitationRequest',
  {
    ...invitation,
    email: Type.Optional(Type.String({ ...MailAddress, description: 'Also sends the link to this address.' })),
    consoleUrl: Type.Optional(
      Type.String({
        pattern: '^https?://[!-~]+$',
        maxLength: 512,
        description:
          "The console's URL in the e-mail. Only mesh admins can set it. Default: its name, or this host's address.",
      }),
    ),
  },
  'Without `user`, the new user chooses a name. `role` defaults to `member`, and `teamRole` to `developer`.',
);

export const Invitation = Type.Object(
  { ...issued, ...invited, isPasswordReset: Type.Boolean() },
  { $id: 'Invitation' },
);
export type Invitation = Type.Static<typeof Invitation>;

export const InvitationRecord = Type.Object({
  ...Invitation.properties,
  ...stored,
  inviterId: Type.Optional(HexId),
  /** Set on an admin's link that names no user, if the mesh had no admin when it was created. */
  isForFirstAdmin: Type.Optional(Type.Boolean()),
});
export type InvitationRecord = Type.Static<typeof InvitationRecord>;

export const CreatedInvitation = Type.Object(
  {
    ...Invitation.properties,
    secret: shownOnce,
    path: Type.String({ description: 'Append this to the URL of any member to get the one-time link.' }),
    mailFailure: Type.Optional(
      Type.Object(detailOf(1_024).properties, { description: 'Why the e-mail was not sent. The link is valid.' }),
    ),
  },
  { $id: 'CreatedInvitation' },
);
export type CreatedInvitation = Type.Static<typeof CreatedInvitation>;

export const InvitationAcceptance = requestBody('InvitationAcceptance', {
  secret: Type.String({ maxLength: 128 }),
  user: UserName,
  password: NewPassword,
  code: Type.Optional(OneTimeCode),
});

const flow = Type.String({
  maxLength: 4_096,
  description: 'Encrypted state that the client keeps during the sign-in.',
});
export const OidcStart = requestBody('OidcStart', { redirectUri: SignInUrl });
export const OidcRedirect = Type.Object({ url: Type.String(), flow }, { $id: 'OidcRedirect' });
export const OidcCallback = requestBody('OidcCallback', {
  flow,
  query: Type.String({ maxLength: 8_192, description: 'The query string with which the provider redirected back.' }),
});

/** In these commands, `secretHash` is the SHA-256 of the new token or invitation. */
export const userCommands = [
  command('user.update', { user: UserName, role: Role }),
  command('user.delete', { user: UserName }),
  command('user.reset-password', { user: UserName, secretHash: SecretHash }),
  command('password.change', { session: HexId, passwordHash: PasswordHash }),
  command('invitation.create', { ...invitation, secretHash: SecretHash }),
  command('invitation.revoke', { invitation: HexId, team: Type.Optional(Name) }),
  command('invitation.accept', {
    invitation: HexId,
    user: UserName,
    passwordHash: PasswordHash,
    secretHash: SecretHash,
    factorId,
  }),
  command('session.create', {
    user: UserName,
    userId: HexId,
    passwordHash: PasswordHash,
    secretHash: SecretHash,
    factorId,
  }),
  command('session.create-oidc', { user: UserName, oidc: OidcIdentity, secretHash: SecretHash }),
  command('access-token.create', { ...requested, session: HexId, secretHash: SecretHash }),
  command('access-token.revoke', { accessToken: HexId }),
  command('robot.create', { ...requested, meshRole, secretHash: SecretHash }),
] as const;
