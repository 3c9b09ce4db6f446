import { namespaceOf } from '../../../../protocol/images/image-reference.ts';
import { parseCachedName } from '../../../../protocol/images/upstream-cache.ts';
import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { teamCountOf } from '../../../foundation/access/core/tenants.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';

/** Returns whose share a download from a repository uses. Docker pulls for all teams with one login, so the caller does not tell. */
export function tenantOfRepository(view: CatalogView, repository: string): Tenant {
  const cached = parseCachedName(repository);
  const team = cached === undefined ? ownerOf(view, 'namespace', namespaceOf(repository)) : cached.team;
  return {
    teams: team === undefined ? [] : [team],
    isAdmin: team === undefined && cached === undefined,
    teamCount: teamCountOf(view),
  };
}
