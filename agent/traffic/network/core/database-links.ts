import type { DatabaseLinkRecord } from '../../../../protocol/schemas/data/database-link.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { forkOf, hasForkLimit, previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { linkRecords } from '../records.ts';

type Link = DatabaseLinkRecord;

/** Returns `stack/name`. */
export const databaseKeyOf = ({ database }: Pick<Link, 'database'>): string => `${database.stack}/${database.name}`;

/** Returns `stack/app`, or the name of the stack. */
export const targetOf = ({ stack, app }: Pick<Link, 'stack' | 'app'>): string => (app ? `${stack}/${app}` : stack);

/** Returns the rule that a link breaks. Hosts check it too, because a stack can change its owner after the link was made. */
export function brokenRuleOf(view: CatalogView, { stack, database }: Pick<Link, 'stack' | 'database'>) {
  if (stack === database.stack) return undefined;
  if (ownerOf(view, 'stack', stack) !== ownerOf(view, 'stack', database.stack)) return 'team';
  if (previewParentOf(view, stack) ?? previewParentOf(view, database.stack)) return 'preview';
  return forkOf(view, database.stack) || hasForkLimit(view, stack, 'network') ? 'fork' : undefined;
}

/** Lists the stored links of a stack and its apps. Of two with the same variable, that of an app comes last. */
export const storedLinksOf = (view: CatalogView, stack: string): Link[] =>
  view.list(linkRecords.prefix(stack)).map(({ value }) => value);

/** Lists the links that are in effect for a stack and its apps. */
export const linksOf = (view: CatalogView, stack: string): Link[] =>
  storedLinksOf(view, stack).filter((link) => brokenRuleOf(view, link) === undefined);

/** Checks whether a link is for an app of its stack. */
export const covers = (link: Pick<Link, 'stack' | 'app' | 'releaseCommandJob' | 'database'>, app: string): boolean =>
  link.app === undefined
    ? databaseKeyOf(link) !== `${link.stack}/${app}`
    : app === link.app || app === link.releaseCommandJob;

/** Lists the existing apps that a link is for. */
export const appsOf = (view: CatalogView, link: Parameters<typeof covers>[0]): App[] =>
  view.list(appRecords.prefix(link.stack)).flatMap(({ value }) => (covers(link, value.name) ? value : []));

/** No network of a user has a name that starts like this. */
export const linkNetworkPrefixOf = (clientUid: string): string => `link/${clientUid}/`;

/**
 * Returns the networks that links add to an app. Each has one client app and one database, so it opens nothing else.
 *
 * @param incoming the links whose database is this app
 */
export function linkNetworksOf(view: CatalogView, app: App, incoming: readonly Link[]): string[] {
  const asClient = linksOf(view, app.stack).flatMap((link) => {
    const database = covers(link, app.name) && view.get(appRecords.key(link.database.stack, link.database.name));
    return database ? linkNetworkPrefixOf(app.uid) + database.uid : [];
  });
  const asDatabase = incoming
    .filter((link) => brokenRuleOf(view, link) === undefined)
    .flatMap((link) => appsOf(view, link).map(({ uid }) => linkNetworkPrefixOf(uid) + app.uid));
  return [...new Set([...asClient, ...asDatabase])].sort();
}
