import { cacheNamespace } from '../../../../protocol/images/upstream-cache.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Membership, TeamRecord } from '../../../../protocol/schemas/tenancy/team.ts';
import { teamLimits } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { findUser, isCurrentMembership } from '../../../foundation/access/core/users.ts';
import { membershipRecords, teamRecords } from '../../../foundation/access/records.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { hasUnrecordedHistory, isFree, isInUse, ownedBy, ownerWrite } from './names.ts';
import { lastWritePerKey, teamDeletions } from './team-deletions.ts';

/** How many things an error message names. */
export const NAMED_MAX = 5;

export const noSuchTeam = (name: string): Refused =>
  refuse('not-found', msg('access.not-found', { kind: 'team', name }));

/** Accepts a command whose response is the value of its first write. */
export const accept = (first: Write, ...others: readonly Write[]): Verdict => ({
  ok: true,
  writes: [first, ...others],
  body: first.value ?? {},
  primaryKey: first.key,
});

export const membersOf = (view: CatalogView, team: string): Membership[] =>
  view
    .listReadable(membershipRecords.prefix())
    .flatMap(({ value }) => (value.team === team && isCurrentMembership(view, value) ? value : []));

export function isMember(view: CatalogView, team: string, user: string): boolean {
  const membership = view.get(membershipRecords.key(user, team));
  return membership !== undefined && isCurrentMembership(view, membership);
}

/** Returns a team's owner. If the recorded one is no longer its admin, the admin who joined first takes over. */
export function teamOwnerOf({ owner }: TeamRecord, members: readonly Membership[]): string | undefined {
  const admins = members.filter(({ role }) => role === 'admin').sort((a, b) => compareText(a.createdAt, b.createdAt));
  return (admins.find(({ user }) => user === owner) ?? admins[0])?.user;
}

/** Lists the names of a team that something has, or under which data is stored. */
const namesInUse = (view: CatalogView, team: string): string[] =>
  ownedBy(view, team)
    .filter(({ kind, name }) => isInUse(view, kind, name))
    .map(({ kind, name }) => `${kind}/${name}`)
    .slice(0, NAMED_MAX);

/** Creates or updates a team. */
export function putTeam(command: CommandOf<'team.put'>, view: CatalogView, context: DecideContext): Verdict {
  const { team } = command;
  if (view.get(teamRecords.key(team)) !== undefined) return writeTeam(command, view, context);
  if (context.actor.role !== 'admin') return noSuchTeam(team);
  if (view.listReadable(teamRecords.prefix()).length >= teamLimits.teams)
    return refuse('conflict', msg('teams.too-many-teams', { max: teamLimits.teams }));
  const cache = cacheNamespace(team);
  if (isInUse(view, 'namespace', cache)) return refuse('conflict', msg('image-access.cache-left', { cache }));
  const names = namesInUse(view, team);
  if (names.length > 0) return refuse('conflict', msg('teams.names-left', { team, names }));
  const leftovers = teamDeletions(view, team, context.nowMs);
  const created = writeTeam(command, overlay(view, leftovers), context);
  return created.ok ? { ...created, writes: lastWritePerKey([...leftovers, ...created.writes]) } : created;
}

/** Stores a team and its owner. A new team gets the stack and the namespace of its name, if they are free. */
function writeTeam(
  { kind: _kind, team: name, ...change }: CommandOf<'team.put'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { actor } = context;
  const key = teamRecords.key(name);
  const before = view.get(key);
  const createdAt = timestamp(context);
  const write = { key, value: { name, createdAt, ...before, ...change }, isFollowUp: true };
  const names = (['stack', 'namespace'] as const)
    .filter((kind) => before === undefined && isFree(view, kind, name, undefined))
    .filter((kind) => kind !== 'stack' || !hasUnrecordedHistory(view, name))
    .map((kind) => ownerWrite({ kind, name, team: name, createdAt, claimedAt: createdAt }));
  if (change.owner === undefined) return accept(write, ...names);
  const owner = before && teamOwnerOf(before, membersOf(view, name));
  if (actor.role !== 'admin' && actor.id !== owner && change.owner !== owner)
    return refuse('forbidden', msg('teams.owner-required'));
  if (actor.role !== 'admin' && !isMember(view, name, change.owner))
    return refuse('conflict', msg('teams.owner-not-a-member', { user: change.owner, team: name }));
  const joined = putMember(
    { kind: 'membership.put', team: name, user: change.owner, role: 'admin' },
    overlay(view, [write]),
    context,
  );
  return joined.ok ? accept(write, ...names, ...joined.writes) : joined;
}

/** Deletes a team with its records, unless something that it owns is in use. */
export function deleteTeam({ team }: CommandOf<'team.delete'>, view: CatalogView, { nowMs }: DecideContext): Verdict {
  const key = teamRecords.key(team);
  if (view.get(key) === undefined) return noSuchTeam(team);
  const names = namesInUse(view, team);
  if (names.length > 0) return refuse('conflict', msg('teams.not-empty', { team, names }));
  return accept({ key, value: undefined }, ...teamDeletions(view, team, nowMs));
}

/** Only a mesh admin may remove or demote the owner, so a team cannot lose its last admin by itself. */
function refuseLosingOwner(view: CatalogView, team: TeamRecord, user: string, actor: Actor): Refused | undefined {
  if (actor.role === 'admin' || teamOwnerOf(team, membersOf(view, team.name)) !== user) return undefined;
  return refuse('conflict', msg('teams.is-owner', { user, team: team.name }));
}

/** Adds a member or changes a role. A change is a follow-up write, so a concurrent removal wins over it. */
export function putMember(
  { team, user, role }: CommandOf<'membership.put'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const record = view.get(teamRecords.key(team));
  if (record === undefined) return noSuchTeam(team);
  const userId = findUser(view, user)?.id;
  if (userId === undefined)
    return refuse('not-found', msg('users.not-found', { name: user }), [
      { pointer: '/user', detail: msg('apps.field-not-found') },
    ]);
  const key = membershipRecords.key(user, team);
  const before = view.get(key);
  const { membersPerTeam, teamsPerUser } = teamLimits;
  const members = membersOf(view, team);
  const isFull = members.length >= membersPerTeam || view.list(membershipRecords.prefix(user)).length >= teamsPerUser;
  if (before === undefined && isFull)
    return refuse('conflict', msg('teams.too-many-members', { membersPerTeam, teamsPerUser }));
  const write = {
    key,
    value: { user, team, createdAt: timestamp(context), ...before, userId, role },
    isFollowUp: true,
  };
  const refused = role === 'admin' ? undefined : refuseLosingOwner(view, record, user, context.actor);
  return refused ?? acceptMemberChange(view, record, write);
}

/** Accepts a change of a membership, and records who owns the team afterwards. */
function acceptMemberChange(view: CatalogView, record: TeamRecord, write: Write): Verdict {
  const { owner: recorded, ...team } = record;
  const before = recorded ?? teamOwnerOf(record, membersOf(view, team.name));
  const owner = teamOwnerOf(
    { ...team, ...(before && { owner: before }) },
    membersOf(overlay(view, [write]), team.name),
  );
  if (owner === recorded) return accept(write);
  return accept(write, {
    key: teamRecords.key(team.name),
    value: { ...team, ...(owner && { owner }) },
    isFollowUp: true,
  });
}

export function deleteMember(
  { team, user }: CommandOf<'membership.delete'>,
  view: CatalogView,
  { actor }: DecideContext,
): Verdict {
  const record = view.get(teamRecords.key(team));
  if (record === undefined) return noSuchTeam(team);
  const key = membershipRecords.key(user, team);
  if (view.get(key) === undefined) return refuse('not-found', msg('teams.not-a-member', { user, team }));
  return refuseLosingOwner(view, record, user, actor) ?? acceptMemberChange(view, record, { key, value: undefined });
}
