import { limits } from '../../../protocol/limits.ts';
import { settingsTabs } from '../../screens/settings/settings-tabs.ts';
import { useVolumes } from '../../screens/volumes/use-volumes.ts';
import { linkTo } from '../../store/link.ts';
import { useApps, useContainers, useHosts, useRoutes, useStacks } from '../../store/lists.ts';
import { can, canReadMesh } from '../../store/permissions.ts';
import { type ResourceState, useEach, useList } from '../../store/resource.ts';
import type { MessageKey } from '../../text/messages.ts';
import { t } from '../../text/text.ts';
import { navGroups } from '../nav-groups.ts';
import type { Target } from './find-targets.ts';

const nameOf = ({ name }: { readonly name: string }): string => name;
const fullNameOf = ({ group, name }: { readonly group: string; readonly name: string }): string => `${group}/${name}`;

function pages(): readonly Target[] {
  const page = (name: string, screen: string, tab?: string): Target => ({
    name,
    kind: t(screen === 'settings' && tab !== undefined ? 'nav.settings' : 'search.page'),
    href: linkTo([screen], { tab }),
    keywords: tab ?? screen,
  });
  return [
    ...navGroups().flatMap(({ screens }) => screens.map((screen) => page(t(`nav.${screen}`), screen))),
    ...settingsTabs().map(({ id, label }) => page(label(), 'settings', id)),
    page(t('group.many'), 'apps', 'groups'),
    page(t('secret.many'), 'apps', 'secrets'),
    page(t('column.clusters'), 'hosts', 'clusters'),
    ...(canReadMesh() ? [page(t('network.tab.certificates'), 'network', 'certificates')] : []),
    ...(can('app.deploy') ? [page(t('deploy.title'), 'deploy')] : []),
  ];
}

const source = <T>(
  kind: MessageKey,
  { value, problem }: ResourceState<readonly T[]>,
  describe: (item: T) => Omit<Target, 'kind'>,
) => ({
  problem,
  targets: value?.map((item): Target => ({ ...describe(item), kind: t(kind) })),
});

/** Loads the pages and resources that the user can search. If one list fails to load, the others are still returned. */
export function useTargets() {
  const named =
    (screen: string) =>
    ({ name }: { readonly name: string }) => ({ name, href: linkTo([screen, name]) });
  const grouped = (screen: string) => (item: Parameters<typeof fullNameOf>[0]) => ({
    name: fullNameOf(item),
    href: linkTo([screen, item.group, item.name]),
  });
  const users = useEach('listUsers', canReadMesh() ? [{ query: { limit: limits.pageItems } }] : [], {
    topics: ['members'],
  });
  const sources = [
    source('nav.apps', useApps(), grouped('apps')),
    source('nav.stacks', useStacks(), named('stacks')),
    source('nav.hosts', useHosts(), ({ id, name, addresses }) => ({
      name,
      href: linkTo(['hosts', id]),
      keywords: addresses.join(' '),
    })),
    source('network.tab.routes', useRoutes(), ({ id, group, app, urls }) => ({
      name: urls[0] ?? `${group}/${app}`,
      href: linkTo(['network', group, app, id]),
    })),
    source('nav.volumes', useVolumes(), grouped('volumes')),
    source('nav.images', useList('listRepositories', { topics: ['images'], keyOf: nameOf }), named('images')),
    source('nav.builds', useList('listBuildDefinitions', { topics: ['builds'], keyOf: fullNameOf }), grouped('builds')),
    source('nav.teams', useList('listTeams', { topics: ['members'], keyOf: nameOf }), named('teams')),
    source('nav.users', { ...users, value: users.value?.flatMap((page) => page?.items ?? []) }, ({ name }) => ({
      name,
      href: linkTo(['users']),
    })),
    source('secret.many', useList('listSecrets', { topics: ['apps'], keyOf: fullNameOf }), (secret) => ({
      name: fullNameOf(secret),
      href: linkTo(['apps'], { tab: 'secrets' }),
    })),
    source('container.many', useContainers(), ({ id, name }) => ({
      name,
      href: linkTo(['containers', id]),
      keywords: id,
    })),
  ];
  return {
    targets: [...pages(), ...sources.flatMap(({ targets = [] }) => targets)],
    isLoading: sources.some(({ targets, problem }) => targets === undefined && problem === undefined),
    problem: sources.find(({ problem }) => problem !== undefined && problem.status !== 403)?.problem,
  };
}
