import type { DatabaseLinkRecord } from '../../../../protocol/schemas/data/database-link.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { forkOf, hasForkLimit, previewParentOf } from '../../../workloads/apps/core/groups.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { linkRecords } from '../records.ts';

type Link = DatabaseLinkRecord;

/** Returns `group/name`. */
export const databaseKeyOf = ({ database }: Pick<Link, 'database'>): string => `${database.group}/${database.name}`;

/** Returns `group/app`, or the name of the stack. */
export const targetOf = ({ group, app }: Pick<Link, 'group' | 'app'>): string => (app ? `${group}/${app}` : group);

/** Returns the rule that a link breaks. Hosts check it too, because a group can change its owner after the link was made. */
export function brokenRuleOf(view: CatalogView, { group, database }: Pick<Link, 'group' | 'database'>) {
  if (group === database.group) return undefined;
  if (ownerOf(view, 'group', group) !== ownerOf(view, 'group', database.group)) return 'team';
  if (previewParentOf(view, group) ?? previewParentOf(view, database.group)) return 'preview';
  return forkOf(view, database.group) || hasForkLimit(view, group, 'network') ? 'fork' : undefined;
}

/** Lists the stored links of a group's stack and apps. Of two with the same variable, that of an app comes last. */
export const storedLinksOf = (view: CatalogView, group: string): Link[] =>
  view.list(linkRecords.prefix(group)).map(({ value }) => value);

/** Lists the links that are in effect for a group's stack and apps. */
export const linksOf = (view: CatalogView, group: string): Link[] =>
  storedLinksOf(view, group).filter((link) => brokenRuleOf(view, link) === undefined);

/** Checks whether a link is for an app of its group. */
export const covers = (link: Pick<Link, 'group' | 'app' | 'releaseJob' | 'database'>, app: string): boolean =>
  link.app === undefined ? databaseKeyOf(link) !== `${link.group}/${app}` : app === link.app || app === link.releaseJob;

/** Lists the existing apps that a link is for. */
export const appsOf = (view: CatalogView, link: Parameters<typeof covers>[0]): App[] =>
  view.list(appRecords.prefix(link.group)).flatMap(({ value }) => (covers(link, value.name) ? value : []));

/** No network of a user has a name that starts like this. */
export const linkNetworkPrefixOf = (clientUid: string): string => `link/${clientUid}/`;

/**
 * Returns the networks that links add to an app. Each has one client app and one database, so it opens nothing else.
 *
 * @param incoming the links whose database is this app
 */
export function linkNetworksOf(view: CatalogView, app: App, incoming: readonly Link[]): string[] {
  const asClient = linksOf(view, app.group).flatMap((link) => {
    const database = covers(link, app.name) && view.get(appRecords.key(link.database.group, link.database.name));
    return database ? linkNetworkPrefixOf(app.uid) + database.uid : [];
  });
  const asDatabase = incoming
    .filter((link) => brokenRuleOf(view, link) === undefined)
    .flatMap((link) => appsOf(view, link).map(({ uid }) => linkNetworkPrefixOf(uid) + app.uid));
  return [...new Set([...asClient, ...asDatabase])].sort();
}
