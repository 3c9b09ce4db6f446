import type { Repository } from '../../../../protocol/schemas/images/registry-storage.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { formatRepository } from '../../../format/image.ts';
import { SectionHead } from '../../../shell/section-head.tsx';
import { linkTo } from '../../../store/link.ts';
import { canReadMesh } from '../../../store/permissions.ts';
import { useList } from '../../../store/resource.ts';
import { route, setQuery } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchField } from '../../../ui/search-field.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { BaseBadge } from './base-badge.tsx';
import { TransfersPanel } from './transfers-panel.tsx';

const tabs = ['repositories', 'namespaces', 'upkeep'] as const;
const NamespacesTab = lazy(() => import('./namespaces-tab.tsx').then((part) => part.NamespacesTab));
const StorageTab = lazy(() => import('./storage-tab.tsx').then((part) => part.StorageTab));

/** Shows the repositories and current transfers, with tabs for namespaces and storage. */
export function ImagesScreen() {
  const { query } = route.value;
  const tab = tabs.find((one) => one === query.get('tab')) ?? 'repositories';
  const search = query.get('q') ?? '';
  return (
    <>
      <SectionHead
        filters={
          tab === 'repositories' && (
            <SearchField label={t('images.search')} value={search} onText={(text) => setQuery({ q: text })} />
          )
        }
      />
      {tab === 'repositories' && (
        <div class="column">
          {canReadMesh() && <TransfersPanel />}
          <RepositoryList search={search.toLowerCase()} />
        </div>
      )}
      {tab === 'namespaces' && <NamespacesTab />}
      {tab === 'upkeep' && <StorageTab />}
    </>
  );
}

function RepositoryList({ search }: { readonly search: string }) {
  const result = useList('listRepositories', { topics: ['images'], keyOf: ({ name }) => name });
  return (
    <ResourceView of={result}>
      {(repositories) => {
        const found = repositories
          .filter(({ name }) => name.toLowerCase().includes(search))
          .sort((a, b) => formatRepository(a.name).localeCompare(formatRepository(b.name)));
        return (
          <Panel title={t('images.repositories')} isFlush>
            {found.length > 0 && (
              <Table caption={t('images.repositories')} columns={columns()} items={found} keyOf={({ name }) => name} />
            )}
            {found.length === 0 && (
              <Empty icon="images" title={t(repositories.length === 0 ? 'images.none' : 'filter.noResults')}>
                {repositories.length === 0 && (
                  <>
                    {t('images.noneDescription')} <code>docker push 127.0.0.1:5000/team/app:1</code>
                  </>
                )}
              </Empty>
            )}
          </Panel>
        );
      }}
    </ResourceView>
  );
}

const columns = (): readonly Column<Repository>[] => [
  {
    label: t('images.repository'),
    cell: ({ name, isBase }) => (
      <span class="row">
        <a href={linkTo(['images', name])}>{formatRepository(name)}</a>
        {isBase && <BaseBadge />}
      </span>
    ),
  },
  { label: t('images.origin'), cell: ({ origin }) => (origin === 'mesh' ? t('images.ofMesh') : origin) },
  { label: t('images.tags'), isNumber: true, cell: ({ tags }) => tags },
  { label: t('column.size'), isNumber: true, cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
  { label: t('images.pushed'), cell: ({ pushedAt }) => <Age at={pushedAt} /> },
];
