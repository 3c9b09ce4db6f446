import type { AccessAction } from '../../protocol/foundation/actions.ts';
import type { Me } from '../../protocol/schemas/foundation/credential.ts';
import { linkTo, type Route } from '../store/link.ts';
import type { MessageKey } from '../text/messages.ts';

/** A list screen, which is one tab of a section. */
export interface Page {
  /** The first part of the URL's path. */
  readonly screen: string;
  /** The URL's `tab` parameter. */
  readonly tab?: string;
  readonly label: MessageKey;
  /** Returns whether the page is of use to this user. This is not access control: the API checks every request. */
  readonly isShown: (user: Me) => boolean;
}

/** An entry of the sidebar. */
export interface Section {
  readonly id:
    | 'home'
    | 'apps'
    | 'topology'
    | 'images'
    | 'network'
    | 'data'
    | 'hosts'
    | 'activity'
    | 'people'
    | 'settings';
  readonly pages: readonly Page[];
  /** Screens that belong to the section but have no tab. */
  readonly others?: readonly string[];
}

const everyUser = (): boolean => true;
const meshRole = ({ role }: Me): boolean => role !== 'member';
const anyRole = (user: Me): boolean => meshRole(user) || (user.teams ?? []).length > 0;
const allowed =
  (...actions: readonly AccessAction[]) =>
  (user: Me): boolean =>
    actions.some((action) => user.actions.includes(action));
const meshRoleOr =
  (action: AccessAction) =>
  (user: Me): boolean =>
    meshRole(user) || allowed(action)(user);

function page(path: string, label: MessageKey, isShown: Page['isShown'] = anyRole): Page {
  const [screen = '', tab] = path.split('/');
  return { screen, label, isShown, ...(tab && { tab }) };
}

/** The console's navigation, from which the sidebar, the tabs, the search and the shortcuts are built. */
const sections: readonly Section[] = [
  { id: 'home', pages: [page('overview', 'nav.home', everyUser)] },
  {
    id: 'apps',
    pages: [
      page('stacks', 'nav.stacks'),
      page('apps', 'nav.apps'),
      page('apps/secrets', 'secret.many', meshRoleOr('secret.set')),
    ],
    others: ['deploy', 'deploy-stack', 'templates', 'containers'],
  },
  { id: 'topology', pages: [page('topology', 'nav.topology')] },
  {
    id: 'data',
    pages: [
      page('apps/databases', 'database.many'),
      page('volumes', 'nav.volumes'),
      page('settings/backups', 'nav.backups', meshRoleOr('backup.restore')),
    ],
  },
  {
    id: 'network',
    pages: [
      page('network', 'network.tab.routes'),
      page('settings/domains', 'nav.domains', meshRoleOr('route.put')),
      page('network/certificates', 'network.tab.certificates', meshRole),
      page('network/networks', 'network.tab.networks'),
      page('settings/floating', 'nav.floating', meshRoleOr('route.put')),
    ],
  },
  {
    id: 'images',
    pages: [
      page('images', 'images.tab.repositories'),
      page('builds', 'nav.builds'),
      page('images/namespaces', 'images.tab.namespaces', meshRoleOr('image.push')),
      page('settings/registries', 'nav.registries', meshRoleOr('upstream.put')),
      page('images/upkeep', 'images.tab.upkeep', meshRole),
    ],
  },
  {
    id: 'hosts',
    pages: [
      page('hosts', 'hosts.tab.hosts', meshRoleOr('app.deploy')),
      page('hosts/clusters', 'hosts.tab.clusters', meshRoleOr('app.deploy')),
      page('hosts/capacity', 'hosts.tab.capacity', meshRoleOr('app.deploy')),
      page('hosts/pools', 'hosts.tab.pools', meshRole),
      page('hosts/rebalance', 'hosts.tab.rebalance', meshRole),
      page('hosts/reboots', 'hosts.tab.reboots', meshRole),
      page('hosts/releases', 'hosts.tab.releases', meshRole),
    ],
  },
  {
    id: 'activity',
    pages: [
      page('operations', 'nav.operations'),
      page('events', 'nav.events'),
      page('audit', 'nav.audit', allowed('audit.read')),
    ],
  },
  {
    id: 'people',
    pages: [
      page('users', 'nav.users', meshRoleOr('invitation.create')),
      page('teams', 'nav.teams', everyUser),
      page('quotas', 'nav.quotas'),
    ],
  },
  {
    id: 'settings',
    pages: [
      page('settings/notifications', 'nav.notifications', allowed('notification-channel.put', 'silence.create')),
      page('settings/forwarding', 'forward.many', meshRole),
      page('access', 'nav.access', meshRole),
      page('settings/api', 'nav.api', meshRole),
    ],
  },
];

export const linkToPage = ({ screen, tab }: Page): string => linkTo([screen], { tab });

/** Returns the sections and pages that are of use to a user. Until the user is loaded, that is none. */
export const sectionsFor = (user: Me | undefined): readonly Section[] =>
  sections
    .map((section) => ({ ...section, pages: section.pages.filter(({ isShown }) => user && isShown(user)) }))
    .filter(({ pages }) => pages.length > 0);

const places = sections.flatMap((section) => section.pages.map((page) => ({ section, page })));

/** Returns the section and the page that a URL belongs to, even if they are hidden from the user. */
export function placeOf({ parts, query }: Route): { readonly section?: Section | undefined; readonly page?: Page } {
  const [screen = 'overview', item] = parts;
  // The page of one item, such as an app, has tabs of its own.
  const tab = item === undefined ? query.get('tab') : undefined;
  const candidates = places.filter(({ page }) => page.screen === screen);
  return (
    candidates.find(({ page }) => page.tab === tab) ??
    candidates.find(({ page }) => page.tab === undefined) ?? {
      section: sections.find(({ others }) => others?.includes(screen)),
    }
  );
}
