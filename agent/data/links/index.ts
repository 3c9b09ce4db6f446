import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import type { LinksApi } from './api.ts';
import { linkCommands } from './commands.ts';
import { checkHasNoLinks, checkNotLinked, checkNotSetByLink } from './core/checks.ts';
import type { LinksModuleDeps } from './deps.ts';
import { withLinkedVariables } from './linked-secrets.ts';
import { createLinks } from './links.ts';
import { linkRoutes } from './routes.ts';

export const linksModule = { records: [linkRecords], commands: linkCommands, routes: [linkRoutes] };

/** Creates the services that link databases to apps and stacks, and that give containers their connection strings. */
export function createLinksModule(base: LinksModuleDeps) {
  const records = catalogViewOf(base.catalog);
  const deps = { ...base, records };
  const { runner } = deps;
  runner.check('database.delete', ({ stack, database }) => checkNotLinked(records, stack, database));
  runner.check('stack.discard', ({ stack }) => checkHasNoLinks(records, stack));
  for (const kind of ['app.deploy', 'version.create'] as const)
    runner.check(kind, (command) => checkNotSetByLink(records, command));
  const api: LinksApi = { links: createLinks(deps) };
  return { services: { linkedSecrets: withLinkedVariables(deps, deps.containerSecrets) }, api };
}
