import { linkTo } from '../../../store/link.ts';
import { useApps, useContainers, useHosts } from '../../../store/lists.ts';
import { route, setQuery } from '../../../store/router.ts';
import '../../../style/topology.css';
import { t } from '../../../text/text.ts';
import { Empty, PageHead } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { SearchField } from '../../../ui/search-field.tsx';
import { Tabs } from '../../../ui/tabs.tsx';
import { AppGraph } from './app-graph.tsx';
import { PlacementMap } from './placement-map.tsx';

/** Shows all containers live, either as a graph of apps or as a map of hosts. */
export function TopologyScreen() {
  const { query } = route.value;
  const view = query.get('view') === 'hosts' ? 'hosts' : 'apps';
  const search = query.get('q') ?? '';
  const apps = useApps();
  const containers = useContainers();
  const hosts = useHosts();
  const problem = apps.problem ?? containers.problem ?? hosts.problem;
  const isValid = apps.value !== undefined && containers.value !== undefined && hosts.value !== undefined;
  return (
    <>
      <PageHead
        title={t('nav.topology')}
        actions={<SearchField label={t('topology.search')} value={search} onText={(text) => setQuery({ q: text })} />}
      />
      <Tabs
        label={t('nav.topology')}
        current={view}
        tabs={[
          { id: 'apps', label: t('topology.apps'), href: linkTo(['topology'], { q: search }) },
          { id: 'hosts', label: t('nav.hosts'), href: linkTo(['topology'], { view: 'hosts', q: search }) },
        ]}
      />
      <div class="column">
        {problem !== undefined && <ProblemBox problem={problem} />}
        {!isValid && problem === undefined && <Empty title={t('state.loading')} />}
        {isValid && view === 'apps' && (
          <AppGraph apps={apps.value ?? []} containers={containers.value ?? []} search={search} />
        )}
        {isValid && view === 'hosts' && (
          <PlacementMap
            apps={apps.value ?? []}
            hosts={hosts.value ?? []}
            containers={containers.value ?? []}
            search={search}
          />
        )}
      </div>
    </>
  );
}
