import { msg } from '../../../protocol/messages/message.ts';
import {
  accessTokenRecords,
  credentialRecords,
  secondFactorRecords,
  signInPolicyRecord,
  teamRecords,
  userRecords,
} from '../access/records.ts';
import { defineCommand } from '../catalog/core/command.ts';
import { meshResource, type Resource } from '../catalog/core/permission.ts';
import { accept } from '../catalog/core/verdict.ts';
import { createPersonalToken, createRobot } from './core/access-tokens.ts';
import { acceptInvitation, createInvitation, invitationResource, resetPassword } from './core/invitations.ts';
import { disableFactor, enableFactor, renewCodes, resetFactor, spendCode } from './core/second-factors.ts';
import { changePassword, createOidcSession, createSession } from './core/sessions.ts';
import { setSignInPolicy } from './core/sign-in-policy.ts';
import { deleteUser, updateUser } from './core/users.ts';
import {
  codeAttemptRecords,
  invitationRecords,
  oidcRecord,
  passwordRecords,
  usedRecoveryCodeRecords,
} from './records.ts';

/** One steward decides all of these and the credentials, so that names are unique, a link works once, and one admin remains. */
const stewardKey = () => credentialRecords.key('all');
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
const onOidc = { resource: meshResource, stewardKey, references: () => [oidcRecord.key()] };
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
    decide: updateUser,
    event: ({ user, role }) => ({ kind: 'user.updated', message: msg('users.updated', { user, role }) }),
  }),
  defineCommand('user.delete', {
    ...onUser,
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
    resource: ({ team }) => ({ type: 'team', team }),
    stewardKey,
    references: teamKeys,
    decide: createRobot,
    event: ({ team, name, role }) => ({
      kind: 'access-token.created',
      message: msg('users.robot-created', { team, name, role }),
    }),
  }),
  defineCommand('access-token.revoke', {
    resource: self,
    stewardKey,
    references: ({ accessToken }) => [accessTokenRecords.key(accessToken)],
    decide: ({ accessToken }) => accept({}, { key: accessTokenRecords.key(accessToken), value: undefined }),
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
  defineCommand('sign-in-policy.set', {
    resource: meshResource,
    stewardKey,
    references: () => [signInPolicyRecord.key()],
    decide: setSignInPolicy,
    event: () => ({ kind: 'sign-in-policy.set', message: msg('users.policy-set') }),
  }),
  defineCommand('oidc.set', {
    ...onOidc,
    decide: ({ kind: _kind, ...value }) => accept({}, { key: oidcRecord.key(), value }),
    event: ({ issuer }) => ({ kind: 'oidc.set', message: msg('users.oidc-set', { issuer }) }),
  }),
  defineCommand('oidc.delete', {
    ...onOidc,
    decide: () => accept({}, { key: oidcRecord.key(), value: undefined }),
    event: () => ({ kind: 'oidc.deleted', message: msg('users.oidc-deleted') }),
  }),
];
