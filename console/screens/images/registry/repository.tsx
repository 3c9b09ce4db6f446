import type { Image } from '../../../../protocol/schemas/images/image.ts';
import type { Repository } from '../../../../protocol/schemas/images/registry-storage.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { formatRepository } from '../../../format/image.ts';
import { linkTo } from '../../../store/link.ts';
import { useItem, useList } from '../../../store/resource.ts';
import { lineageText } from '../../../text/lineage-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Empty, PageHead, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ReplicationPanel } from './replication-panel.tsx';
import { describeRetention, RepositoryActions } from './repository-actions.tsx';
import { Tags } from './tags.tsx';

/** Lists the tagged and untagged images of one repository. */
export function RepositoryScreen({ name }: { readonly name: string }) {
  const params = { repository: name };
  const repository = useItem('getRepository', { params, topics: ['images'] });
  const images = useList('listImages', { params, topics: ['images'], keyOf: ({ digest }) => digest });
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['images'])}>{t('nav.images')}</a>}
        title={formatRepository(name)}
        subtitle={repository.value && summaryOf(repository.value)}
        actions={repository.value !== undefined && <RepositoryActions repository={repository.value} />}
      />
      <div class="column">
        {repository.problem && <ProblemBox problem={repository.problem} />}
        <ResourceView of={images}>
          {(all) => (
            <Panel title={t('images.tagged')} isFlush>
              {all.length === 0 ? (
                <Empty title={t('images.noImages')}>
                  {t('images.noneDescription')} <code>docker push 127.0.0.1:5000/{name}:1</code>
                </Empty>
              ) : (
                <Table caption={t('images.tagged')} columns={columns()} items={all} keyOf={({ digest }) => digest} />
              )}
            </Panel>
          )}
        </ResourceView>
        {repository.value?.origin === 'mesh' && (
          <ReplicationPanel repository={name} replication={repository.value.replication} />
        )}
      </div>
    </>
  );
}

const summaryOf = (repository: Repository): string =>
  [
    repository.isBase && lineageText('base'),
    formatBytes(repository.sizeBytes),
    describeRetention(repository),
    repository.immutableTags && `${lineageText('immutableTags')}: ${repository.immutableTags.join(', ')}`,
    repository.description,
  ]
    .filter(Boolean)
    .join(' · ');

const columns = (): readonly Column<Image>[] => [
  { label: t('images.tags'), cell: ({ repository, tags }) => <Tags repository={repository} tags={tags} /> },
  {
    label: t('images.digest'),
    cell: ({ repository, digest }) => (
      <a href={linkTo(['images', repository, digest])}>
        <code title={digest}>{digest.slice(0, 19)}</code>
      </a>
    ),
  },
  { label: t('images.platforms'), cell: ({ platforms }) => platforms.join(', ') || '–' },
  { label: t('images.layers'), isNumber: true, cell: ({ layers }) => layers },
  { label: t('column.size'), isNumber: true, cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
  { label: t('images.commit'), cell: ({ revision }) => <code>{revision?.slice(0, 12) ?? '–'}</code> },
  { label: t('images.pushed'), cell: ({ pushedAt }) => <Age at={pushedAt} /> },
  { label: t('column.by'), cell: ({ pushedBy }) => pushedBy },
];
