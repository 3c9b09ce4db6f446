import { isDigest } from '../../../../protocol/digest.ts';
import type { BlobLocation, ImageDetail } from '../../../../protocol/schemas/images/image.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { formatRepository } from '../../../format/image.ts';
import { linkTo } from '../../../store/link.ts';
import { useItem } from '../../../store/resource.ts';
import { storageText } from '../../../text/storage-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Facts, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ProvenancePanel } from '../../stacks/builds/provenance-panel.tsx';
import { ImageActions } from './image-actions.tsx';
import { LineagePanels } from './lineage-panels.tsx';
import { Tags } from './tags.tsx';

interface ImageScreenProps {
  readonly repository: string;
  /** A tag or a digest. */
  readonly reference: string;
}

/** Shows one image, its layers and the hosts that store each layer. For a tag, it also shows the tag's history. */
export function ImageScreen({ repository, reference }: ImageScreenProps) {
  const params = { repository, reference };
  const image = useItem('getImage', { params, topics: ['images'] });
  const blobs = useItem('getImage', { params, query: { locations: true }, topics: ['images', 'hosts'] });
  const tag = isDigest(reference) ? undefined : reference;
  return (
    <>
      <PageHead
        crumbs={
          <>
            <a href={linkTo(['images'])}>{t('nav.images')}</a> /{' '}
            <a href={linkTo(['images', repository])}>{formatRepository(repository)}</a>
          </>
        }
        title={tag ?? (image.value?.tags.join(', ') || reference.slice(0, 19))}
        actions={image.value !== undefined && <ImageActions image={image.value} tag={tag} />}
      />
      <div class="columns">
        <div class="column">
          <ResourceView of={blobs}>
            {({ locations = [] }) => (
              <Panel title={t('images.where')} isFlush>
                <Table
                  caption={t('images.where')}
                  columns={columns()}
                  items={locations}
                  keyOf={({ digest }) => digest}
                />
              </Panel>
            )}
          </ResourceView>
          {image.value !== undefined && <LineagePanels image={image.value} />}
          {image.value !== undefined && image.value.history.length > 0 && (
            <Panel title={t('images.history')} isFlush>
              <Table
                caption={t('images.history')}
                columns={historyColumns()}
                items={image.value.history}
                keyOf={({ digest, pushedAt }) => `${digest} ${pushedAt}`}
              />
            </Panel>
          )}
        </div>
        <div class="column">
          <ResourceView of={image}>
            {({ tags, digest, sizeBytes, platforms, revision, pushedAt, pushedBy, mediaType }) => (
              <Panel title={t('images.about')}>
                <Facts
                  facts={[
                    [t('images.tags'), <Tags key="tags" repository={repository} tags={tags} />],
                    [
                      t('images.digest'),
                      <a key="digest" href={linkTo(['images', repository, digest])}>
                        <code>{digest}</code>
                      </a>,
                    ],
                    [t('column.size'), formatBytes(sizeBytes)],
                    [t('images.platforms'), platforms.join(', ') || '–'],
                    [t('images.commit'), revision ?? '–'],
                    [t('images.pushed'), <Age key="pushed" at={pushedAt} />],
                    [t('column.by'), pushedBy],
                    [
                      t('images.type'),
                      <span key="type" class="small">
                        {mediaType}
                      </span>,
                    ],
                  ]}
                />
              </Panel>
            )}
          </ResourceView>
          {image.value !== undefined && <ProvenancePanel image={`${repository}@${image.value.digest}`} />}
        </div>
      </div>
    </>
  );
}

const historyColumns = (): readonly Column<ImageDetail['history'][number]>[] => [
  { label: t('images.digest'), cell: ({ digest }) => <code class="wrap">{digest}</code> },
  { label: t('images.pushed'), cell: ({ pushedAt }) => <Age at={pushedAt} /> },
  { label: t('column.by'), cell: ({ pushedBy }) => pushedBy },
];

const columns = (): readonly Column<BlobLocation>[] => [
  { label: t('images.layer'), cell: ({ digest }) => <code title={digest}>{digest.slice(0, 19)}</code> },
  { label: t('column.size'), isNumber: true, cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
  {
    label: t('images.copies'),
    cell: ({ holders, wantedCopies, isInBucket }) => {
      const kept = holders.filter(({ isPinned }) => isPinned).length;
      if (wantedCopies === 0 && isInBucket) return <Status tone="ok">{storageText('inBucket')}</Status>;
      if (wantedCopies === 0) return <Status tone="idle">{t('images.cached')}</Status>;
      return <Status tone={kept >= wantedCopies ? 'ok' : 'warn'}>{`${kept}/${wantedCopies}`}</Status>;
    },
  },
  {
    label: t('images.holders'),
    cell: ({ holders }) => (
      <ul class="labels">
        {holders.map(({ hostId, hostName, isPinned }) => (
          <li key={hostId} title={t(isPinned ? 'images.kept' : 'images.cached')}>
            {hostName}
            {isPinned ? ' ◆' : ' ◇'}
          </li>
        ))}
      </ul>
    ),
  },
];
