import { catalogViewOf } from '../catalog/catalog.ts';
import { ifReadable } from '../catalog/core/reading.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { WithExtensions } from '../lib/extensions.ts';
import type { Log } from '../lib/log.ts';
import { AccessControl } from './access-control.ts';
import type { AccessApi } from './api.ts';
import { Credentials, type CredentialsDeps } from './credentials.ts';
import { canAcquire } from './extension-points.ts';
import { recordTokenUses } from './record-token-uses.ts';
import { membershipRecords, ownerRecords, teamRecords } from './records.ts';

export const accessModule = { records: [teamRecords, membershipRecords, ownerRecords] };

/** Creates the service that checks API tokens. */
export function createAccessModule(
  deps: CatalogServices & WithExtensions & Omit<CredentialsDeps, 'catalog' | 'onUse'> & { readonly log: Log },
) {
  const { catalog, extensions } = deps;
  const access = new AccessControl(catalogViewOf(catalog), (...request) => extensions.one(canAcquire)(...request));
  const credentials = new Credentials({ ...deps, onUse: recordTokenUses(deps) });
  const api: AccessApi = {
    access,
    authenticate: (token, address) => credentials.authenticateWhenKnown(token, address),
    whyRefused: (token) => credentials.whyRefused(token),
    isRevoked: (actor) => credentials.isOutdated(actor),
  };
  /** Says whose share of a host's resources a stack uses. If its owner is unreadable, it gets a share of its own. */
  const teamOf = (stack: string) => ifReadable(() => access.ownerOf('stack', stack), `stack:${stack}`);
  return { services: { access, credentials, teamOf }, api };
}

export type AccessServices = ReturnType<typeof createAccessModule>['services'];
