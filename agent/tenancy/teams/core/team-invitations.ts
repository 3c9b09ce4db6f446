import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { TeamInvitation } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { findUser, teamsOf } from '../../../foundation/access/core/users.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { TEAM_INVITATION_MS, teamInvitationRecords } from '../records.ts';
import { accept, deleteMember, isMember, putMember } from './teams.ts';

/** An invitation ends when it expires, when its user is replaced, or when the user who sent it is no longer an admin of the team. */
function isPending(view: CatalogView, { team, user, userId, invitedBy, expiresAt }: TeamInvitation, nowMs: number) {
  const mayInvite =
    invitedBy.startsWith('robot:') ||
    findUser(view, invitedBy)?.role === 'admin' ||
    teamsOf(view, invitedBy).some((each) => each.team === team && each.role === 'admin');
  return (
    mayInvite && Date.parse(expiresAt) > nowMs && findUser(view, user)?.id === userId && !isMember(view, team, user)
  );
}

/** Lists the invitations that can still be accepted: those of one team, or all. */
export const pendingInvitations = (view: CatalogView, nowMs: number, team?: string): TeamInvitation[] =>
  view
    .listReadable(team === undefined ? teamInvitationRecords.prefix() : teamInvitationRecords.prefix(team))
    .flatMap(({ value }) => (isPending(view, value, nowMs) ? value : []));

function withoutInvitation(verdict: Verdict, view: CatalogView, team: string, user: string): Verdict {
  const key = teamInvitationRecords.key(team, user);
  if (!verdict.ok || view.get(key) === undefined) return verdict;
  return { ...verdict, writes: [...verdict.writes, { key, value: undefined }] };
}

/** Changes a member's role, or adds a user for a mesh admin. For a team admin, it invites the user instead. */
export function addOrInvite(command: CommandOf<'membership.put'>, view: CatalogView, context: DecideContext): Verdict {
  const { team, user, role } = command;
  const { actor, nowMs } = context;
  const added = putMember(command, view, context);
  if (!added.ok || actor.role === 'admin' || isMember(view, team, user))
    return withoutInvitation(added, view, team, user);
  const max = limits.invitationsPerTeam;
  if (pendingInvitations(view, nowMs, team).filter((each) => each.user !== user).length >= max)
    return refuse('conflict', msg('teams.too-many-invitations', { team, max }));
  const invitation = {
    team,
    user,
    userId: findUser(view, user)?.id,
    role,
    invitedBy: actor.id,
    createdAt: timestamp(context),
    expiresAt: timestamp({ ...context, nowMs: nowMs + TEAM_INVITATION_MS }),
  };
  return accept({ key: teamInvitationRecords.key(team, user), value: invitation });
}

/** Removes a member, or withdraws an invitation. */
export function removeOrWithdraw(
  command: CommandOf<'membership.delete'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { team, user } = command;
  const key = teamInvitationRecords.key(team, user);
  if (view.get(key) !== undefined && !isMember(view, team, user)) return accept({ key, value: undefined });
  return withoutInvitation(deleteMember(command, view, context), view, team, user);
}

/** Accepts or declines an invitation. Only the invited user can. */
export function answerInvitation(
  { team, user, isAccepted }: CommandOf<'membership.answer'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const key = teamInvitationRecords.key(team, user);
  const invitation = view.get(key);
  if (invitation === undefined || context.actor.id !== user || !isPending(view, invitation, context.nowMs))
    return refuse('not-found', msg('teams.no-invitation', { team }));
  if (!isAccepted) return accept({ key, value: undefined });
  const joined = putMember({ kind: 'membership.put', team, user, role: invitation.role }, view, context);
  return withoutInvitation(joined, view, team, user);
}
