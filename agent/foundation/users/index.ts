import {
  accessTokenRecords,
  lastSignInRecords,
  secondFactorRecords,
  signInPolicyRecord,
  userRecords,
  userRemovalRecords,
} from '../access/records.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import type { Write } from '../catalog/core/verdict.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { createUsersApi } from './api.ts';
import { usersCommands } from './commands.ts';
import {
  codeAttemptRecords,
  invitationRecords,
  invitedUserRecords,
  oidcRecord,
  passwordRecords,
  sessionOriginRecords,
  usedRecoveryCodeRecords,
} from './records.ts';
import { accountRoutes } from './routes/account.ts';
import { oidcRoutes } from './routes/oidc.ts';
import { secondFactorRoutes } from './routes/second-factor.ts';
import { sessionRoutes } from './routes/sessions.ts';
import { signInPolicyRoutes } from './routes/sign-in-policy.ts';
import { userRoutes } from './routes/users.ts';

export const usersModule = {
  records: [
    secondFactorRecords,
    codeAttemptRecords,
    usedRecoveryCodeRecords,
    sessionOriginRecords,
    lastSignInRecords,
    signInPolicyRecord,
    userRecords,
    userRemovalRecords,
    passwordRecords,
    accessTokenRecords,
    invitationRecords,
    invitedUserRecords,
    oidcRecord,
  ],
  commands: usersCommands,
  routes: [sessionRoutes, accountRoutes, userRoutes, oidcRoutes, secondFactorRoutes, signInPolicyRoutes],
};

/** Creates the services that sign users in. */
export function createUsersModule(deps: CatalogServices & { readonly clock: Clock; readonly log: Log }) {
  const { catalog, runner, cipher, clock, log } = deps;
  const tryWrite = async (writes: readonly Write[]): Promise<void> => {
    try {
      await catalog.commit(catalog.draft(writes));
    } catch (error) {
      log.warn({ error }, "A session's address could not be stored");
    }
  };
  const users = createUsersApi({ records: catalogViewOf(catalog), runner, cipher, clock, tryWrite });
  return { services: { signIn: users.signIn }, api: { users } };
}

export type UsersServices = ReturnType<typeof createUsersModule>['services'];
