import type { AccessTokenRecord } from '../../../../protocol/schemas/foundation/user.ts';
import type { TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { accessTokenRecords, teamRecords } from '../records.ts';
import { lacksSecondFactor, suspendedActor } from './suspension.ts';
import { findUser, userActor } from './users.ts';

const REVISION_PREFIX = 'token:';
const ranks: Readonly<Record<TeamRole, number>> = { guest: 0, developer: 1, admin: 2 };

/** Returns the id of a token or an invitation: the first half of its hash, so that a secret is found without a search. */
export const idOfHash = (secretHash: string): string => secretHash.slice(0, 32);

/** Returns the id of the session, personal token or robot that authenticated an actor. */
export const accessTokenIdOf = ({ revision }: Pick<Actor, 'revision'>): string | undefined =>
  revision?.startsWith(REVISION_PREFIX) ? revision.slice(REVISION_PREFIX.length) : undefined;

export const isExpired = ({ expiresAt }: { readonly expiresAt?: string | undefined }, nowMs: number): boolean =>
  expiresAt !== undefined && Date.parse(expiresAt) <= nowMs;

/** Returns the robots that have a mesh role, including expired ones. */
export const listMeshRobots = (view: CatalogView): readonly AccessTokenRecord[] =>
  view.listReadable(accessTokenRecords.prefix()).flatMap(({ value }) => (value.meshRole === undefined ? [] : value));

/** Returns the robot with a mesh role whose name is an actor's id. It reads all tokens, so look for a user first. */
export const findMeshRobot = (view: CatalogView, name: string): AccessTokenRecord | undefined =>
  listMeshRobots(view).find((robot) => robot.name === name);

/** Checks that the team of a token or an invitation was not deleted. */
export const hasItsTeam = (
  view: CatalogView,
  { team, teamCreatedAt }: Pick<AccessTokenRecord, 'team' | 'teamCreatedAt'>,
): boolean => team === undefined || (view.get(teamRecords.key(team))?.createdAt ?? '') === teamCreatedAt;

/** Checks that a token or an invitation has not expired, and that its team was not deleted. */
export const isInEffect = (
  view: CatalogView,
  token: Pick<AccessTokenRecord, 'expiresAt' | 'team' | 'teamCreatedAt'>,
  nowMs: number,
): boolean => !isExpired(token, nowMs) && hasItsTeam(view, token);

/** Returns what a token may do now, or undefined if it is no longer valid. */
export function tokenActor(view: CatalogView, token: AccessTokenRecord, nowMs: number): Actor | undefined {
  if (!isInEffect(view, token, nowMs)) return undefined;
  const { id, type, name = '', team, role = 'guest', meshRole, scope, expiresAt } = token;
  const common = {
    revision: `${REVISION_PREFIX}${id}`,
    isDelegated: type !== 'session',
    ...(scope === undefined ? {} : { scope }),
  };
  // Root's token must invite the first user. It may hand out access because no token is wider or lives longer.
  if (meshRole !== undefined) return { id: name, role: meshRole, ...common, isDelegated: expiresAt !== undefined };
  // No user or robot has a colon in its name.
  if (type === 'robot' && team !== undefined) {
    return { id: `robot:${team}/${name}`, role: 'member', teams: [{ team, role }], ...common };
  }
  const user = findUser(view, token.user ?? '');
  if (user === undefined || user.id !== token.userId) return undefined;
  const session = type === 'session' ? token : undefined;
  if (session !== undefined && lacksSecondFactor(view, user, session)) return undefined;
  return { ...(suspendedActor(view, user, nowMs, session) ?? restrict(userActor(view, user), token)), ...common };
}

/** Returns the permissions that both the user and the token's restrictions allow. */
function restrict({ id, role, teams = [] }: Actor, { team, role: highest }: AccessTokenRecord): Actor {
  const capped = (held: TeamRole) => (highest !== undefined && ranks[highest] < ranks[held] ? highest : held);
  if (team !== undefined) {
    const held = role === 'admin' ? role : (teams.find((each) => each.team === team)?.role ?? role);
    return { id, role: 'member', teams: held === 'member' ? [] : [{ team, role: capped(held) }] };
  }
  return {
    id,
    role: role === 'admin' && capped(role) !== 'admin' ? 'guest' : role,
    teams: teams.map((each) => ({ ...each, role: capped(each.role) })),
  };
}
