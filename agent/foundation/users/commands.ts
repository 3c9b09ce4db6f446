import { msg } from '../../../protocol/messages/message.ts';
import { User, UserUpdate } from '../../../protocol/schemas/foundation/user.ts';
import {
  ACCOUNTS_STEWARD_KEY,
  accessTokenRecords,
  secondFactorRecords,
  teamRecords,
  userRecords,
} from '../access/records.ts';
import { defineCommand } from '../catalog/core/command.ts';
import { meshResource, type Resource } from '../catalog/core/permission.ts';
import { accept } from '../catalog/core/verdict.ts';
import { createPersonalToken, createRobot, revokeToken } from './core/access-tokens.ts';
import { acceptInvitation, createInvitation, invitationResource, resetPassword } from './core/invitations.ts';
import { disableFactor, enableFactor, renewCodes, resetFactor, spendCode } from './core/second-factors.ts';
import { changePassword, createOidcSession, createSession } from './core/sessions.ts';
import { deleteUser, updateUser } from './core/users.ts';
import { codeAttemptRecords, invitationRecords, passwordRecords, usedRecoveryCodeRecords } from './records.ts';

const stewardKey = () => ACCOUNTS_STEWARD_KEY;
const self = (): Resource => ({ type: 'self' });
const teamKeys = ({ team }: { readonly team?: string }) => (team === undefined ? [] : [teamRecords.key(team)]);
const onUser = {
  resource: meshResource,
  stewardKey,
  references: ({ user }: { readonly user: string }) => [userRecords.key(user)],
};
const onFactor = {
  resource: self,
  stewardKey,
  references: ({ userId }: { readonly userId: string }) => [secondFactorRecords.key(userId)],
};
/** `SignIn` submits these commands itself, after it has verified a password, a link or an ID token. */
const signIn = {
  ...onUser,
  event: ({ user }: { readonly user: string }) => ({
    kind: 'user.signed-in',
    message: msg('users.signed-in', { user }),
  }),
};

export const usersCommands = [
  defineCommand('session.create', {
    ...signIn,
    references: ({ user, userId }) => [userRecords.key(user), passwordRecords.key(userId)],
    decide: createSession,
  }),
  defineCommand('session.create-oidc', { ...signIn, decide: createOidcSession }),
  defineCommand('invitation.accept', {
    ...signIn,
    references: ({ user, invitation }) => [userRecords.key(user), invitationRecords.key(invitation)],
    decide: acceptInvitation,
  }),
  defineCommand('user.update', {
    ...onUser,
    route: {
      id: 'updateUser',
      at: 'PATCH /v1/users/:user',
      on: 'mesh',
      tag: 'users',
      description: "Changes a user's mesh-wide role. The last admin cannot be demoted.",
      body: UserUpdate,
      example: { role: 'admin' },
      returns: User,
    },
    decide: updateUser,
    event: ({ user, role }) => ({ kind: 'user.updated', message: msg('users.updated', { user, role }) }),
  }),
  defineCommand('user.delete', {
    ...onUser,
    route: {
      id: 'deleteUser',
      at: 'DELETE /v1/users/:user',
      on: 'mesh',
      tag: 'users',
      description:
        'Removes a user with all memberships and tokens. The last admin and the owner of a team cannot be removed.',
    },
    decide: deleteUser,
    event: ({ user }) => ({ kind: 'user.removed', message: msg('users.removed', { user }) }),
  }),
  defineCommand('user.reset-password', {
    ...onUser,
    decide: resetPassword,
    event: ({ user }) => ({ kind: 'user.reset-requested', message: msg('users.reset-requested', { user }) }),
  }),
  defineCommand('password.change', {
    resource: self,
    stewardKey,
    references: ({ session }) => [accessTokenRecords.key(session)],
    decide: changePassword,
    event: () => ({ kind: 'user.password-changed', message: msg('users.password-changed') }),
  }),
  defineCommand('invitation.create', {
    resource: invitationResource,
    stewardKey,
    references: teamKeys,
    decide: createInvitation,
    event: ({ role = 'member' }) => ({ kind: 'user.invited', message: msg('users.invited', { role }) }),
  }),
  defineCommand('invitation.revoke', {
    resource: invitationResource,
    stewardKey,
    references: ({ invitation }) => [invitationRecords.key(invitation)],
    decide: ({ invitation }) => accept({}, { key: invitationRecords.key(invitation), value: undefined }),
    event: ({ invitation: id }) => ({
      kind: 'user.invitation-revoked',
      message: msg('users.invitation-revoked', { id }),
    }),
  }),
  defineCommand('access-token.create', {
    resource: self,
    stewardKey,
    references: (command) => [accessTokenRecords.key(command.session), ...teamKeys(command)],
    decide: createPersonalToken,
    event: ({ name }) => ({ kind: 'access-token.created', message: msg('users.token-created', { name }) }),
  }),
  defineCommand('robot.create', {
    resource: ({ team, meshRole }) => (meshRole === undefined ? { type: 'team', team } : { type: 'mesh' }),
    stewardKey,
    references: teamKeys,
    decide: createRobot,
    event: ({ name, team = '', role = '', meshRole }) => ({
      kind: 'access-token.created',
      message: meshRole
        ? msg('users.mesh-robot-created', { name, role: meshRole })
        : msg('users.robot-created', { team, name, role }),
    }),
  }),
  defineCommand('access-token.revoke', {
    resource: self,
    stewardKey,
    references: ({ accessToken }) => [accessTokenRecords.key(accessToken)],
    decide: revokeToken,
    event: ({ accessToken: id }) => ({ kind: 'access-token.revoked', message: msg('users.token-revoked', { id }) }),
  }),
  defineCommand('second-factor.enable', {
    ...onFactor,
    references: ({ userId, session }) => [secondFactorRecords.key(userId), accessTokenRecords.key(session)],
    decide: enableFactor,
    event: ({ user }) => ({ kind: 'user.second-factor-enabled', message: msg('users.factor-enabled', { user }) }),
  }),
  defineCommand('second-factor.use', {
    ...signIn,
    references: ({ userId, factorId, codeHash }) => [
      secondFactorRecords.key(userId),
      codeAttemptRecords.key(userId, factorId),
      usedRecoveryCodeRecords.key(userId, codeHash),
    ],
    decide: spendCode,
  }),
  defineCommand('second-factor.renew-codes', {
    ...onFactor,
    decide: renewCodes,
    event: ({ user }) => ({ kind: 'user.recovery-codes-renewed', message: msg('users.codes-renewed', { user }) }),
  }),
  defineCommand('second-factor.disable', {
    ...onFactor,
    decide: disableFactor,
    event: ({ user }) => ({ kind: 'user.second-factor-disabled', message: msg('users.factor-disabled', { user }) }),
  }),
  defineCommand('second-factor.reset', {
    ...onFactor,
    resource: meshResource,
    decide: resetFactor,
    event: ({ user }) => ({ kind: 'user.second-factor-reset', message: msg('users.factor-reset', { user }) }),
  }),
];
