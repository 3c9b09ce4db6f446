import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';
import { teamCountOf, tenantOf } from '../../access/core/tenants.ts';
import { findMeshRobot } from '../../access/core/token-actor.ts';
import { findUser, userActor } from '../../access/core/users.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import type { Attempt } from './attempt.ts';

/** All clients that are not signed in count as one team, with one user for each address. */
const ANONYMOUS = '(anonymous)';

/** Returns whose share an entry uses, or undefined if the log is not divided. */
export function tenantOfAttempt(view: CatalogView, { actor, source = '' }: Attempt): Tenant | undefined {
  const teamCount = teamCountOf(view);
  if (teamCount <= 1) return undefined;
  if (actor === undefined) return { user: source, teams: [ANONYMOUS], isAdmin: false, teamCount };
  const robotTeam = /^robot:([^/]+)/.exec(actor)?.[1];
  if (robotTeam !== undefined) return { user: actor, teams: [robotTeam], isAdmin: false, teamCount };
  const user = findUser(view, actor);
  if (user !== undefined) return tenantOf(view, userActor(view, user));
  return tenantOf(view, { id: actor, role: findMeshRobot(view, actor)?.meshRole ?? 'member' });
}
