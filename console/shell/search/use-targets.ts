import { useEffect, useState } from 'preact/hooks';
import { limits } from '../../../protocol/limits.ts';
import { useVolumes } from '../../screens/storage/volumes/use-volumes.ts';
import { linkTo } from '../../store/link.ts';
import { useApps, useContainers, useHosts, useRoutes, useStacks } from '../../store/lists.ts';
import { canCreate, canReadMesh, me } from '../../store/permissions.ts';
import { type ResourceState, useEach, useList } from '../../store/resource.ts';
import type { MessageKey } from '../../text/messages.ts';
import { t } from '../../text/text.ts';
import { linkToPage, sectionsFor } from '../sections.ts';
import type { actionResults } from './action-results.ts';
import type { Target } from './find-targets.ts';

const nameOf = ({ name }: { readonly name: string }): string => name;
const fullNameOf = ({ stack, name }: { readonly stack: string; readonly name: string }): string => `${stack}/${name}`;

const pages = (): readonly Target[] => [
  ...sectionsFor(me.value).flatMap(({ id, pages }) =>
    pages.map((page) => ({
      name: t(page.label),
      kind: t(page.label === `nav.${id}` ? 'search.page' : `nav.${id}`),
      href: linkToPage(page),
      keywords: page.tab ?? page.screen,
    })),
  ),
  { name: t('nav.account'), kind: t('search.page'), href: '#/account', keywords: 'account' },
  ...(canCreate()
    ? [{ name: t('nav.new'), kind: t('search.page'), href: '#/new', keywords: 'new create deploy' }]
    : []),
];

const source = <T>(
  kind: MessageKey,
  { value, problem }: ResourceState<readonly T[]>,
  describe: (item: T) => Omit<Target, 'kind'>,
) => ({
  problem,
  targets: value?.map((item): Target => ({ ...describe(item), kind: t(kind) })),
});

/** Loads the actions, which are not part of the first load. If that fails, as after an upgrade, the search works without them. */
function useActionResults() {
  const [loaded, setLoaded] = useState<{ readonly actionResults?: typeof actionResults }>();
  useEffect(() => {
    import('./action-results.ts').then(setLoaded, () => setLoaded({}));
  }, []);
  return loaded;
}

/** Loads the pages, resources and actions that the user can search. If one list fails to load, the others are still returned. */
export function useTargets() {
  const named =
    (screen: string) =>
    ({ name }: { readonly name: string }) => ({ name, href: linkTo([screen, name]) });
  const grouped = (screen: string) => (item: Parameters<typeof fullNameOf>[0]) => ({
    name: fullNameOf(item),
    href: linkTo([screen, item.stack, item.name]),
  });
  const users = useEach('listUsers', canReadMesh() ? [{ query: { limit: limits.pageItems } }] : [], {
    topics: ['members'],
  });
  const stacks = useStacks();
  const databases = useList('listDatabases', { topics: ['apps'], keyOf: fullNameOf });
  const hosts = useHosts();
  const teams = useList('listTeams', { topics: ['members'], keyOf: nameOf });
  const actions = useActionResults();
  const sources = [
    source('nav.apps', useApps(), grouped('apps')),
    source('nav.stacks', stacks, named('stacks')),
    source('database.many', databases, grouped('apps')),
    source('nav.hosts', hosts, ({ id, name, addresses }) => ({
      name,
      href: linkTo(['hosts', id]),
      keywords: addresses.join(' '),
    })),
    source('network.tab.routes', useRoutes(), ({ id, stack, app, urls }) => ({
      name: urls[0] ?? `${stack}/${app}`,
      href: linkTo(['network', stack, app, id]),
    })),
    source('nav.volumes', useVolumes(), grouped('volumes')),
    source('nav.images', useList('listRepositories', { topics: ['images'], keyOf: nameOf }), named('images')),
    source('nav.builds', useList('listBuildDefinitions', { topics: ['builds'], keyOf: fullNameOf }), grouped('builds')),
    source('nav.teams', teams, named('teams')),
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
  const lists = {
    stacks: stacks.value ?? [],
    databases: databases.value ?? [],
    hosts: hosts.value ?? [],
    teams: teams.value ?? [],
  };
  return {
    actionsFor: (query: string) => actions?.actionResults?.(query, lists),
    targets: [...pages(), ...sources.flatMap(({ targets = [] }) => targets)],
    isLoading:
      actions === undefined || sources.some(({ targets, problem }) => targets === undefined && problem === undefined),
    problem: sources.find(({ problem }) => problem !== undefined && problem.status !== 403)?.problem,
  };
}
