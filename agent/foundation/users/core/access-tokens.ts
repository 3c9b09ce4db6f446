import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type {
  AccessToken,
  AccessTokenRecord,
  ListedAccessToken,
} from '../../../../protocol/schemas/foundation/user.ts';
import { may } from '../../access/core/access.ts';
import { accessTokenIdOf, isExpired, isInEffect, listMeshRobots } from '../../access/core/token-actor.ts';
import { outlastsExpiry } from '../../access/core/token-expiry.ts';
import { accessTokenRecords } from '../../access/records.ts';
import { overlay } from '../../catalog/core/overlay.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import { ifReadable } from '../../catalog/core/reading.ts';
import { deleteWhere } from '../../catalog/core/values-under.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
  type Write,
} from '../../catalog/core/verdict.ts';
import { sessionOriginRecords } from '../records.ts';
import { expiredTokens } from './sessions.ts';
import { isNameTaken } from './users.ts';
import { issuedFields, teamFields } from './writes.ts';

const DEFAULT_LIFETIME_MS = 90 * 86_400_000;

const tokenView = ({
  secretHash: _hash,
  userId: _user,
  teamCreatedAt: _team,
  factorId: _factor,
  ...token
}: AccessTokenRecord): AccessToken => token;

/** Returns the valid tokens, and those that have expired while they were in use. */
const keptTokens = (view: CatalogView, nowMs: number): readonly AccessTokenRecord[] =>
  view
    .listReadable(accessTokenRecords.prefix())
    .flatMap(({ value }) => (isInEffect(view, value, nowMs) || outlastsExpiry(view, value) ? value : []));

/** Returns the session that authenticated an actor. Personal tokens and robots have none. */
export function sessionOf(view: CatalogView, actor: Actor): AccessTokenRecord | undefined {
  const token = view.get(accessTokenRecords.key(accessTokenIdOf(actor) ?? ''));
  return token?.type === 'session' ? token : undefined;
}

/**
 * Checks whether an actor may see and revoke a token: its own, and the robots of the teams that it administers.
 * A guest of the mesh also sees the robots that have a mesh role, but may not revoke them.
 */
export function canSeeToken(view: CatalogView, actor: Actor, { type, team, userId }: AccessTokenRecord): boolean {
  if (actor.suspension !== undefined) return false;
  if (type !== 'robot') return actor.role === 'admin' || userId === sessionOf(view, actor)?.userId;
  return team === undefined ? actor.role !== 'member' : may(actor, 'robot.create', { type: 'team', team }, view).ok;
}

/** Lists the tokens that an actor may see. */
export function tokensVisibleTo(view: CatalogView, actor: Actor, nowMs: number): readonly ListedAccessToken[] {
  return keptTokens(view, nowMs)
    .filter((token) => canSeeToken(view, actor, token))
    .map((token) => {
      const origin = ifReadable(() => view.get(sessionOriginRecords.key(token.userId ?? '', token.id)), undefined);
      return {
        ...tokenView(token),
        ...(origin && { address: origin.address }),
        ...(isExpired(token, nowMs) && { isExpired: true }),
        isCurrent: token.id === accessTokenIdOf(actor),
      };
    });
}

/** Creates a token that acts as the user of a session. */
export function createPersonalToken(
  command: CommandOf<'access-token.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { kind: _kind, session, secretHash, expiresInMs = DEFAULT_LIFETIME_MS, ...settings } = command;
  const { user, userId } = view.get(accessTokenRecords.key(session)) ?? {};
  if (user === undefined || userId === undefined) return refuse('forbidden', msg('users.session-required'));
  const access = may(context.actor, 'read', { type: 'team', team: command.team }, view);
  if (!access.ok) return refuse(access.code, access.reason);
  return store(
    { ...issuedFields(secretHash, expiresInMs, context), ...settings, type: 'personal', user, userId },
    view,
    context,
  );
}

/** Creates a token that belongs to a team or to the mesh, and outlives the user who created it. */
export function createRobot(command: CommandOf<'robot.create'>, view: CatalogView, context: DecideContext): Verdict {
  const { kind: _kind, secretHash, expiresInMs, ...settings } = command;
  const { name, team, role, meshRole } = settings;
  if (![team, role].every((given) => (given === undefined) === (meshRole !== undefined)))
    return refuse('invalid-request', msg('users.robot-role-required'));
  const { expiresAt, ...issued } = issuedFields(secretHash, expiresInMs ?? DEFAULT_LIFETIME_MS, context);
  const robot = { ...issued, ...settings, type: 'robot' } as const;
  if (meshRole === undefined) return store({ ...robot, expiresAt }, view, context);
  // An expired robot is deleted together with the new one's write, so its name is free.
  if (isNameTaken(overlay(view, deletionsFor(robot, view, context)), name)) return refuseTaken(name);
  return store(expiresInMs === undefined ? robot : { ...robot, expiresAt }, view, context);
}

const refuseTaken = (name: string) => refuse('already-exists', msg('users.name-taken', { name }));

/** Returns the deletions that go with a new token. It replaces an expired one that has the same owner and name. */
function deletionsFor(token: AccessTokenRecord, view: CatalogView, context: DecideContext): readonly Write[] {
  const isReplaced = (other: AccessTokenRecord) =>
    other.name === token.name && hasSameOwner(token, other) && isExpired(other, context.nowMs);
  const replaced = deleteWhere(view, accessTokenRecords.prefix(), isReplaced);
  return [...replaced, ...expiredTokens(overlay(view, replaced), context)];
}

const hasSameOwner = ({ type, team, userId }: AccessTokenRecord, other: AccessTokenRecord): boolean =>
  other.type === type && (type === 'robot' ? other.team === team : other.userId === userId);

function store(token: AccessTokenRecord & { name: string }, view: CatalogView, context: DecideContext): Verdict {
  const { id, type, name, team, meshRole } = token;
  const ofTeam = teamFields(view, team);
  if (ofTeam === undefined) return refuse('not-found', msg('access.not-found', { kind: 'team', name: team ?? '' }));
  const deletions = deletionsFor(token, view, context);
  const kept = keptTokens(overlay(view, deletions), context.nowMs);
  const all = kept.filter((other) => other.type === type && other.hostId === undefined);
  const siblings = all.filter((other) => hasSameOwner(token, other));
  if (siblings.some((other) => other.name === name)) return refuseTaken(name);
  const isFull =
    meshRole === undefined
      ? siblings.length >= limits.accessTokensPerOwner || all.length >= limits.accessTokens
      : siblings.length >= limits.meshRobots;
  if (isFull) return refuse('conflict', msg('users.too-many-tokens'));
  return accept(tokenView(token), { key: accessTokenRecords.key(id), value: { ...token, ...ofTeam } }, ...deletions);
}

const isLastingAdmin = ({ meshRole, expiresAt, scope }: AccessTokenRecord): boolean =>
  meshRole === 'admin' && expiresAt === undefined && scope === undefined;

/** Revokes a token. It refuses for the last one that can always create others, because a mesh needs no user. */
export function revokeToken({ accessToken }: CommandOf<'access-token.revoke'>, view: CatalogView): Verdict {
  const key = accessTokenRecords.key(accessToken);
  const token = view.get(key);
  if (token !== undefined && isLastingAdmin(token) && listMeshRobots(view).filter(isLastingAdmin).length === 1)
    return refuse('conflict', msg('users.last-admin-robot', { name: token.name ?? accessToken }));
  return accept({}, { key, value: undefined });
}
