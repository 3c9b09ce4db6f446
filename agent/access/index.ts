import type { CatalogServices } from '../catalog/index.ts';
import type { AccessApi } from './api.ts';
import { accessCommands } from './commands.ts';
import { Credentials } from './credentials.ts';
import { credentialRecords } from './records.ts';
import { credentialRoutes } from './routes.ts';

export const accessModule = { records: [credentialRecords], commands: accessCommands, routes: [credentialRoutes] };

/** Creates the service that issues and checks API tokens. */
export function createAccessModule({ catalog, runner }: CatalogServices) {
  const credentials = new Credentials({ catalog, runner });
  runner.handle('credential.create', (command, context) => credentials.create(command, context));
  const api: AccessApi = {
    authenticate: async (token) => credentials.authenticate(token),
    isRevoked: (actor) => credentials.isRevoked(actor),
    credentials: () => credentials.list(),
  };
  return { services: { credentials }, api };
}

export type AccessServices = ReturnType<typeof createAccessModule>['services'];
