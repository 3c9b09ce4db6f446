import { oidcProvider, signInPolicy } from '../../../protocol/schemas/foundation/sign-in-settings.ts';
import {
  ACCOUNTS_STEWARD_KEY,
  accessTokenRecords,
  lastSignInRecords,
  secondFactorRecords,
  tokenUseRecords,
  userRecords,
  userRemovalRecords,
} from '../access/records.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import type { Write } from '../catalog/core/verdict.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import type { HooksOf } from '../resources/serve-resource.ts';
import { serveResource } from '../resources/serve-resource.ts';
import type { UsersApi } from './api.ts';
import { createUsersApi } from './api.ts';
import { usersCommands } from './commands.ts';
import {
  codeAttemptRecords,
  invitationRecords,
  invitedUserRecords,
  passwordRecords,
  sessionOriginRecords,
  usedRecoveryCodeRecords,
} from './records.ts';
import { accountRoutes } from './routes/account.ts';
import { secondFactorRoutes } from './routes/second-factor.ts';
import { sessionRoutes } from './routes/sessions.ts';
import { userRoutes } from './routes/users.ts';

const oidcHooks: HooksOf<typeof oidcProvider, UsersApi> = {
  async prepare(given, { platform, isDryRun }) {
    const domains = given.domains.map((domain) => domain.toLowerCase());
    const values = { ...given, domains, clientSecret: given.clientSecret.trim() };
    if (!isDryRun) await platform.users.oidc.check(values);
    return values;
  },
};

export const usersModule = {
  resources: [
    serveResource(oidcProvider, oidcHooks),
    // Sign-ins are decided with the policy, and the topic ends the streams of users whom it suspends.
    serveResource(signInPolicy, { stewardKey: ACCOUNTS_STEWARD_KEY, topics: ['members'] }),
  ],
  records: [
    secondFactorRecords,
    codeAttemptRecords,
    usedRecoveryCodeRecords,
    sessionOriginRecords,
    lastSignInRecords,
    userRecords,
    userRemovalRecords,
    passwordRecords,
    accessTokenRecords,
    tokenUseRecords,
    invitationRecords,
    invitedUserRecords,
  ],
  commands: usersCommands,
  routes: [sessionRoutes, accountRoutes, userRoutes, secondFactorRoutes],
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
