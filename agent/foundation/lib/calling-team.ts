import { AsyncLocalStorage } from 'node:async_hooks';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import { isDivided } from './core/share.ts';

/** Stands for all users without a team. It is not a valid team name. */
export const NO_TEAM = '-';
const scopes = new AsyncLocalStorage<{ team: string | undefined }>();

/** Returns the team whose request is being served. It is undefined for Shoal's own work and for mesh admins. */
export const callingTeam = (): string | undefined => scopes.getStore()?.team;

/** Runs a request, so that its calls to other hosts count for the tenant's team. Use this for shares, never for permissions. */
export function callAs<T>(tenant: Tenant, request: () => T): T {
  if (tenant.isAdmin || !isDivided(tenant)) return request();
  const scope: { team: string | undefined } = { team: tenant.teams[0] ?? NO_TEAM };
  // Background work that the request has started inherits its scope, and may later serve others.
  const end = () => {
    scope.team = undefined;
  };
  let result: T | undefined;
  try {
    result = scopes.run(scope, request);
    return result;
  } finally {
    Promise.resolve(result).then(end, end);
  }
}

/** Runs work that may outlive the current request, so that it counts for no team. */
export const callAsHost = <T>(work: () => T): T => (callingTeam() === undefined ? work() : scopes.exit(work));
