import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import { keysUnder } from '../../catalog/core/values-under.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { accessTokenRecords, teamRecords } from '../records.ts';
import { ownerOf } from './access.ts';
import { accessTokenIdOf } from './token-actor.ts';
import { findUser } from './users.ts';

export const teamCountOf = (view: CatalogView): number => keysUnder(view, teamRecords.prefix()).length;

/** A robot counts for the user who created it, so that more robots give no larger share. That of a mesh admin has its own. */
function userOf(view: CatalogView, actor: Actor): string {
  const id = accessTokenIdOf(actor);
  const token = id === undefined ? undefined : view.get(accessTokenRecords.key(id));
  const creator = token?.type === 'robot' && token.team !== undefined ? findUser(view, token.createdBy) : undefined;
  return creator === undefined || creator.role === 'admin' ? actor.id : creator.name;
}

/** Returns whose shares an actor's request uses. In a stack of one of the actor's teams, it uses that team's. */
export function tenantOf(view: CatalogView, actor: Actor, stack?: string): Tenant {
  const teams = (actor.teams ?? []).map(({ team }) => team);
  const owner = stack === undefined ? undefined : ownerOf(view, 'stack', stack);
  return {
    user: userOf(view, actor),
    teams: owner !== undefined && teams.includes(owner) ? [owner] : teams,
    isAdmin: actor.role === 'admin',
    teamCount: teamCountOf(view),
  };
}

/** Returns whose shares a stack's own work uses. Only mesh admins can use a stack without a team. */
export function tenantOfStack(view: CatalogView, stack: string): Tenant {
  const team = ownerOf(view, 'stack', stack);
  return { teams: team === undefined ? [] : [team], isAdmin: team === undefined, teamCount: teamCountOf(view) };
}
