import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type {
  AccessToken,
  AccessTokenRecord,
  ListedAccessToken,
} from '../../../../protocol/schemas/foundation/user.ts';
import { may } from '../../access/core/access.ts';
import { accessTokenIdOf, isInEffect, listMeshRobots } from '../../access/core/token-actor.ts';
import { accessTokenRecords } from '../../access/records.ts';
import { overlay } from '../../catalog/core/overlay.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import { accept, type CatalogView, type DecideContext, refuse, type Verdict } from '../../catalog/core/verdict.ts';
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

const validTokens = (view: CatalogView, nowMs: number): readonly AccessTokenRecord[] =>
  view.list(accessTokenRecords.prefix()).flatMap(({ value }) => (isInEffect(view, value, nowMs) ? value : []));

/** Returns the session that authenticated an actor. Personal tokens and robots have none. */
export function sessionOf(view: CatalogView, actor: Actor): AccessTokenRecord | undefined {
  const token = view.get(accessTokenRecords.key(accessTokenIdOf(actor) ?? ''));
  return token?.type === 'session' ? token : undefined;
}

/**
 * Returns the tokens that an actor may see and revoke: its own, and the robots of the teams that it administers.
 * A guest of the mesh also sees the robots that have a mesh role, but may not revoke them.
 */
export function tokensVisibleTo(view: CatalogView, actor: Actor, nowMs: number): readonly ListedAccessToken[] {
  if (actor.suspension !== undefined) return [];
  const ownId = sessionOf(view, actor)?.userId;
  const isVisible = ({ type, team, userId }: AccessTokenRecord) => {
    if (type !== 'robot') return actor.role === 'admin' || userId === ownId;
    return team === undefined ? actor.role !== 'member' : may(actor, 'robot.create', { type: 'team', team }, view).ok;
  };
  return validTokens(view, nowMs)
    .filter(isVisible)
    .map((token) => {
      const origin = view.get(sessionOriginRecords.key(token.userId ?? '', token.id));
      return {
        ...tokenView(token),
        ...(origin && { address: origin.address }),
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
  if (isNameTaken(overlay(view, expiredTokens(view, context)), name)) return refuseTaken(name);
  return store(expiresInMs === undefined ? robot : { ...robot, expiresAt }, view, context);
}

const refuseTaken = (name: string) => refuse('already-exists', msg('users.name-taken', { name }));

function store(token: AccessTokenRecord & { name: string }, view: CatalogView, context: DecideContext): Verdict {
  const { id, type, name, team, userId, meshRole } = token;
  const ofTeam = teamFields(view, team);
  if (ofTeam === undefined) return refuse('not-found', msg('access.not-found', { kind: 'team', name: team ?? '' }));
  const all = validTokens(view, context.nowMs).filter((other) => other.type === type && other.hostId === undefined);
  const siblings = all.filter((other) => (type === 'robot' ? other.team === team : other.userId === userId));
  if (siblings.some((other) => other.name === name)) return refuseTaken(name);
  const isFull =
    meshRole === undefined
      ? siblings.length >= limits.accessTokensPerOwner || all.length >= limits.accessTokens
      : siblings.length >= limits.meshRobots;
  if (isFull) return refuse('conflict', msg('users.too-many-tokens'));
  return accept(
    tokenView(token),
    { key: accessTokenRecords.key(id), value: { ...token, ...ofTeam } },
    ...expiredTokens(view, context),
  );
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
