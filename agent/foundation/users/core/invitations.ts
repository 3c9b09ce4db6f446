import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Invitation, InvitationRecord, User } from '../../../../protocol/schemas/foundation/user.ts';
import { may } from '../../access/core/access.ts';
import { isInEffect } from '../../access/core/token-actor.ts';
import { findUser, listUsers, userActor } from '../../access/core/users.ts';
import { accessTokenRecords, membershipRecords, sshKeyRecords } from '../../access/records.ts';
import type { Actor, Resource } from '../../catalog/core/permission.ts';
import { deleteWhere } from '../../catalog/core/values-under.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
  type Write,
} from '../../catalog/core/verdict.ts';
import { invitationRecords, invitedUserRecords, passwordRecords } from '../records.ts';
import { startSession } from './sessions.ts';
import { isNameTaken, newUser } from './users.ts';
import { issuedFields, teamFields } from './writes.ts';

const DAY_MS = 86_400_000;

/** Returns what the inviter must administer. A team admin can invite only plain members of that team. */
export const invitationResource = ({ team, role = 'member' }: Pick<Invitation, 'team' | 'role'>): Resource =>
  team !== undefined && role === 'member' ? { type: 'team', team } : { type: 'mesh' };

const mayInvite = (view: CatalogView, actor: Actor, invitation: Invitation): boolean =>
  may(actor, 'invitation.create', invitationResource(invitation), view).ok;

function invitationView(record: InvitationRecord): Invitation {
  const { secretHash: _hash, userId: _user, teamCreatedAt: _team, inviterId: _inviter, ...rest } = record;
  const { isForFirstAdmin: _first, ...invitation } = rest;
  return invitation;
}

const hasAdmin = (view: CatalogView): boolean => listUsers(view).some(({ role }) => role === 'admin');

/**
 * A link stops working when the user who created it loses the permission to do so. A link for the first admin stops
 * working when the mesh has one, because installers print such links to terminals and logs.
 */
function isUsable(view: CatalogView, invitation: InvitationRecord, nowMs: number): boolean {
  if (!isInEffect(view, invitation, nowMs)) return false;
  if (invitation.isForFirstAdmin === true && hasAdmin(view)) return false;
  if (invitation.inviterId === undefined) return true;
  const inviter = findUser(view, invitation.createdBy);
  return inviter?.id === invitation.inviterId && mayInvite(view, userActor(view, inviter), invitation);
}

const usableInvitations = (view: CatalogView, nowMs: number): readonly InvitationRecord[] =>
  view.listReadable(invitationRecords.prefix()).flatMap(({ value }) => (isUsable(view, value, nowMs) ? value : []));

/** Returns the unused links that an actor may see and revoke. */
export const invitationsManagedBy = (view: CatalogView, actor: Actor, nowMs: number): readonly Invitation[] =>
  usableInvitations(view, nowMs)
    .filter((invitation) => mayInvite(view, actor, invitation))
    .map(invitationView);

/** Stores a link that creates a user. It can never affect an existing one. */
export function createInvitation(
  command: CommandOf<'invitation.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { kind: _kind, secretHash, expiresInMs = 3 * DAY_MS, ...invited } = command;
  const { user: name, team, teamRole } = invited;
  if (name !== undefined && isNameTaken(view, name)) return refuse('already-exists', msg('users.name-taken', { name }));
  if (team === undefined && teamRole !== undefined) return refuse('invalid-request', msg('users.team-required'));
  const ofTeam = teamFields(view, team);
  if (ofTeam === undefined) return refuse('not-found', msg('access.not-found', { kind: 'team', name: team ?? '' }));
  const defaults = { role: 'member', ...(team === undefined ? {} : ({ teamRole: 'developer' } as const)) } as const;
  const issued = issuedFields(secretHash, expiresInMs, context);
  const invitation = { ...issued, ...defaults, ...invited, ...ofTeam, isPasswordReset: false };
  const isForFirstAdmin = invited.role === 'admin' && name === undefined && !hasAdmin(view);
  return store(isForFirstAdmin ? { ...invitation, isForFirstAdmin } : invitation, view, context);
}

/** Stores a link that sets a user's password, and replaces any earlier one. */
export function resetPassword(
  command: CommandOf<'user.reset-password'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { user: name, secretHash } = command;
  const user = findUser(view, name);
  if (user === undefined) return refuse('not-found', msg('users.not-found', { name }));
  if (user.oidc !== undefined) return refuse('conflict', msg('users.no-password', { name }));
  return store(
    { ...issuedFields(secretHash, DAY_MS, context), user: name, userId: user.id, isPasswordReset: true },
    view,
    context,
  );
}

function store(invitation: InvitationRecord, view: CatalogView, { actor, nowMs }: DecideContext): Verdict {
  const max = limits.invitationsPerTeam;
  if (usableInvitations(view, nowMs).filter(({ team }) => team === invitation.team).length >= max) {
    return refuse('conflict', msg('users.too-many-invitations', { max }));
  }
  // Only users have teams. One that this steward does not know gets an id that matches no user.
  const inviter = actor.teams === undefined ? {} : { inviterId: findUser(view, actor.id)?.id ?? invitation.id };
  const isObsolete = (other: InvitationRecord) =>
    Date.parse(other.expiresAt) <= nowMs || (other.isPasswordReset && other.userId === invitation.userId);
  return accept(
    invitationView(invitation),
    { key: invitationRecords.key(invitation.id), value: { ...invitation, ...inviter } },
    ...deleteWhere(view, invitationRecords.prefix(), isObsolete),
  );
}

/** Uses up a link and signs its user in. A password reset also revokes all sessions and tokens of that user. */
export function acceptInvitation(
  command: CommandOf<'invitation.accept'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { user: name, passwordHash, secretHash } = command;
  const key = invitationRecords.key(command.invitation);
  const invitation = view.get(key);
  const invalid = refuse('forbidden', msg('users.invalid-link'));
  if (invitation === undefined || !isUsable(view, invitation, context.nowMs) || (invitation.user ?? name) !== name)
    return invalid;
  const signIn = (user: User, writes: readonly Write[]) =>
    startSession(user, command, view, context, [
      ...writes,
      { key, value: undefined },
      { key: passwordRecords.key(user.id), value: { passwordHash } },
    ]);

  if (invitation.isPasswordReset) {
    const user = findUser(view, name);
    if (user === undefined || user.id !== invitation.userId) return invalid;
    return signIn(user, [
      ...deleteWhere(view, accessTokenRecords.prefix(), ({ userId }) => userId === user.id),
      ...deleteWhere(view, sshKeyRecords.prefix(), ({ ownerUid }) => ownerUid === user.id),
    ]);
  }
  const { role = 'member', team, teamRole } = invitation;
  const created = newUser({ name, role }, secretHash, view, context);
  if (!created.ok) return created;
  const { user, writes } = created;
  if (team === undefined) return signIn(user, writes);
  const membership = { user: name, userId: user.id, team, role: teamRole, createdAt: user.createdAt };
  return signIn(user, [
    ...writes,
    { key: membershipRecords.key(name, team), value: membership },
    { key: invitedUserRecords.key(user.id), value: { team } },
  ]);
}
