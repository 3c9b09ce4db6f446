import { catalogViewOf } from '../catalog/catalog.ts';
import { commandHandler } from '../catalog/extension-points.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { Clock } from '../lib/clock.ts';
import type { Implementations, WithExtensions } from '../lib/extensions.ts';
import { AccessControl } from './access-control.ts';
import type { AccessApi } from './api.ts';
import { accessCommands } from './commands.ts';
import { Credentials } from './credentials.ts';
import { canAcquire } from './extension-points.ts';
import { credentialRecords, membershipRecords, ownerRecords, teamRecords } from './records.ts';
import { credentialRoutes } from './routes.ts';

export const accessModule = {
  records: [credentialRecords, teamRecords, membershipRecords, ownerRecords],
  commands: accessCommands,
  routes: [credentialRoutes],
  adds: { createCredential: commandHandler('credential.create') },
};

/** Creates the service that issues and checks API tokens. */
export function createAccessModule(deps: CatalogServices & WithExtensions & { readonly clock: Clock }) {
  const { catalog, runner, clock, extensions } = deps;
  const access = new AccessControl(catalogViewOf(catalog), (...request) => extensions.one(canAcquire)(...request));
  const credentials = new Credentials({ catalog, runner, clock });
  const api: AccessApi = {
    access,
    authenticate: (token, address) => credentials.authenticateWhenKnown(token, address),
    isRevoked: (actor) => credentials.isOutdated(actor),
    credentials: () => credentials.list(),
  };
  const teamOf = (stack: string) => access.ownerOf('stack', stack);
  const adds: Implementations<typeof accessModule.adds> = {
    createCredential: (command, context) => credentials.create(command, context),
  };
  return { services: { access, credentials, teamOf }, api, adds };
}

export type AccessServices = ReturnType<typeof createAccessModule>['services'];
