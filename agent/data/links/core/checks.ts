import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { ownValuesOf } from '../../../stacks/deploys/core/linked-variables.ts';
import { runningOperationOf } from '../../../stacks/deploys/core/stacks.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { covers, linksOf, storedLinksOf, targetOf } from '../../../traffic/network/core/database-links.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { NAMES_LISTED_MAX } from '../../../workloads/secrets/core/usage.ts';
import { deployedSpecsOf } from './clients.ts';
import { linksTo, namesOf } from './links.ts';

/** Refuses to delete a database that has links. @throws ShoalError conflict */
export function checkNotLinked(view: CatalogView, stack: string, name: string): void {
  const links = linksTo(view, stack, name);
  const targets = [...new Set(links.map(targetOf))].slice(0, NAMES_LISTED_MAX);
  if (links[0]) throw new ShoalError('conflict', msg('links.database-linked', { ...namesOf(links[0]), targets }));
}

/** Refuses to delete a stack with links, which a later stack of the same name would inherit. @throws ShoalError conflict */
export function checkHasNoLinks(view: CatalogView, stack: string): void {
  const [link] = storedLinksOf(view, stack);
  if (link) throw new ShoalError('conflict', msg('links.stack-linked', { ...namesOf(link), stack }));
}

/** Refuses a new value for a linked variable, which would have no effect. A stack's plan warns of it instead. @throws ShoalError conflict */
export function checkNotSetByLink(
  view: CatalogView,
  { stack, app: name, spec }: CommandOf<'app.deploy' | 'version.create'>,
): void {
  const links = linksOf(view, stack).filter((link) => covers(link, name));
  if (spec === undefined || links.length === 0 || readDatabase(view, stack, name)) return;
  if (runningOperationOf(view, stack)) return;
  const app = readApp(view, stack, name);
  const deployed = app ? deployedSpecsOf(view, app) : [];
  for (const link of links) {
    const known = deployed.flatMap((each) => ownValuesOf(each, link.env));
    if (ownValuesOf(spec, link.env).some((value) => !known.includes(value)))
      throw new ShoalError('conflict', msg('links.set-by-link', namesOf(link)));
  }
}
