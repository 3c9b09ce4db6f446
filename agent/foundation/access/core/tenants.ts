import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { teamRecords } from '../records.ts';
import { ownerOf } from './access.ts';

export const teamCountOf = (view: CatalogView): number => view.list(teamRecords.prefix()).length;

/** Returns whose shares an actor's request uses. In a stack of one of the actor's teams, it uses that team's. */
export function tenantOf(view: CatalogView, actor: Actor, stack?: string): Tenant {
  const teams = (actor.teams ?? []).map(({ team }) => team);
  const owner = stack === undefined ? undefined : ownerOf(view, 'stack', stack);
  return {
    user: actor.id,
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
