import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandCheck, commandHandler } from '../../foundation/catalog/extension-points.ts';
import { sendToAllHosts } from '../../foundation/hosts/send-to-all-hosts.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import { stackEmptyCheck } from '../../workloads/apps/extension-points.ts';
import { submitWithStack } from '../../workloads/apps/submit-with-stack.ts';
import { linkedVariables, secretUsedOnWorker } from '../../workloads/secrets/extension-points.ts';
import type { LinksApi } from './api.ts';
import { linkCommands } from './commands.ts';
import { checkHasNoLinks, checkNotLinked, checkNotSetByLink } from './core/checks.ts';
import type { LinksModuleDeps } from './deps.ts';
import { isPasswordUsedOn, withLinkedVariables } from './linked-secrets.ts';
import { createLinks } from './links.ts';
import { linkRoutes } from './routes.ts';

export const linksModule = {
  records: [linkRecords],
  commands: linkCommands,
  routes: [linkRoutes],
  adds: {
    databaseNotLinked: commandCheck('database.delete', 'app.delete'),
    stackHasNoLinks: stackEmptyCheck,
    variablesNotLinked: commandCheck('app.deploy', 'version.create'),
    link: commandHandler('database.link'),
    unlink: commandHandler('database.unlink'),
    linkedVariables,
    passwordUsedOnWorker: secretUsedOnWorker,
  },
};

/** Creates the services that link databases to apps and stacks, and that give containers their connection strings. */
export function createLinksModule(base: LinksModuleDeps) {
  const records = catalogViewOf(base.catalog);
  const deps = { ...base, records };
  const { runner } = deps;
  const api: LinksApi = { links: createLinks(deps) };
  const adds: Implementations<typeof linksModule.adds> = {
    databaseNotLinked(command) {
      if (command.kind === 'database.delete') checkNotLinked(records, command.stack, command.database);
      // The removal of a database has passed this check, and cannot stop halfway.
      else if (deps.senderOf(command) === undefined) checkNotLinked(records, command.stack, command.app);
    },
    stackHasNoLinks: (stack) => checkHasNoLinks(records, stack),
    variablesNotLinked: (command) => checkNotSetByLink(records, command),
    link: async (command, context) => {
      const result = await submitWithStack(deps, command, context);
      await sendToAllHosts(deps, linkRecords.key(command), context);
      return result;
    },
    unlink: async (command, context) => {
      const result = await runner.submit(command, context);
      await sendToAllHosts(deps, linkRecords.key(command), context);
      return result;
    },
    linkedVariables: (...request) => withLinkedVariables(deps, ...request),
    passwordUsedOnWorker: (hostId, stack, name) => isPasswordUsedOn(deps, hostId, stack, name),
  };
  return { api, adds };
}
