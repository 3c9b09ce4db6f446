import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type {
  AccessToken,
  AccessTokenRecord,
  ListedAccessToken,
} from '../../../../protocol/schemas/foundation/user.ts';
import { may } from '../../access/core/access.ts';
import { accessTokenIdOf, isInEffect } from '../../access/core/token-actor.ts';
import { accessTokenRecords } from '../../access/records.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import { accept, type CatalogView, type DecideContext, refuse, type Verdict } from '../../catalog/core/verdict.ts';
import { sessionOriginRecords } from '../records.ts';
import { expiredTokens } from './sessions.ts';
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

/** Returns the session that authenticated an actor. Tokens, robots and credentials have none. */
export function sessionOf(view: CatalogView, actor: Actor): AccessTokenRecord | undefined {
  const token = view.get(accessTokenRecords.key(accessTokenIdOf(actor) ?? ''));
  return token?.type === 'session' ? token : undefined;
}

/** Returns the tokens that an actor may see and revoke: its own, and the robots of the teams that it administers. */
export function tokensManagedBy(view: CatalogView, actor: Actor, nowMs: number): readonly ListedAccessToken[] {
  if (actor.suspension !== undefined) return [];
  const ownId = sessionOf(view, actor)?.userId;
  const isManaged = ({ type, team, userId }: AccessTokenRecord) =>
    type === 'robot'
      ? may(actor, 'robot.create', { type: 'team', team }, view).ok
      : actor.role === 'admin' || userId === ownId;
  return validTokens(view, nowMs)
    .filter(isManaged)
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

/** Creates a token that belongs to a team, and outlives the user who created it. */
export function createRobot(command: CommandOf<'robot.create'>, view: CatalogView, context: DecideContext): Verdict {
  const { kind: _kind, secretHash, expiresInMs = DEFAULT_LIFETIME_MS, ...settings } = command;
  return store({ ...issuedFields(secretHash, expiresInMs, context), ...settings, type: 'robot' }, view, context);
}

function store(token: AccessTokenRecord & { name: string }, view: CatalogView, context: DecideContext): Verdict {
  const { id, type, name, team = '' } = token;
  const ofTeam = teamFields(view, token.team);
  if (ofTeam === undefined) return refuse('not-found', msg('access.not-found', { kind: 'team', name: team }));
  const all = validTokens(view, context.nowMs).filter((other) => other.type === type);
  const siblings = all.filter((other) => (type === 'robot' ? other.team === team : other.userId === token.userId));
  if (siblings.some((other) => other.name === name)) return refuse('already-exists', msg('users.name-taken', { name }));
  if (siblings.length >= limits.accessTokensPerOwner || all.length >= limits.accessTokens) {
    return refuse('conflict', msg('users.too-many-tokens'));
  }
  return accept(
    tokenView(token),
    { key: accessTokenRecords.key(id), value: { ...token, ...ofTeam } },
    ...expiredTokens(view, context),
  );
}
