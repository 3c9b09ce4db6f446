import { accessTokenRecords, userRecords, userRemovalRecords } from '../access/records.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { Clock } from '../lib/clock.ts';
import { createUsersApi } from './api.ts';
import { usersCommands } from './commands.ts';
import { invitationRecords, oidcRecord, passwordRecords } from './records.ts';
import { accountRoutes } from './routes/account.ts';
import { oidcRoutes } from './routes/oidc.ts';
import { sessionRoutes } from './routes/sessions.ts';
import { userRoutes } from './routes/users.ts';

export const usersModule = {
  records: [userRecords, userRemovalRecords, passwordRecords, accessTokenRecords, invitationRecords, oidcRecord],
  commands: usersCommands,
  routes: [sessionRoutes, accountRoutes, userRoutes, oidcRoutes],
};

/** Creates the services that sign users in. */
export function createUsersModule({ catalog, runner, cipher, clock }: CatalogServices & { readonly clock: Clock }) {
  const users = createUsersApi({ records: catalogViewOf(catalog), runner, cipher, clock });
  return { services: { signIn: users.signIn }, api: { users } };
}

export type UsersServices = ReturnType<typeof createUsersModule>['services'];
