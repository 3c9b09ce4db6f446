import type { ImageDetail, RelatedImage } from '../../../../protocol/schemas/images/image.ts';
import { linkTo } from '../../../store/link.ts';
import { useItem } from '../../../store/resource.ts';
import { lineageText } from '../../../text/lineage-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { BaseBadge } from './base-badge.tsx';

/** Lists the images that an image is built on, and those that are built on it. Empty lists are left out. */
export function LineagePanels({ image: { repository, digest } }: { readonly image: ImageDetail }) {
  const params = { repository, reference: digest };
  const value = useItem('getImage', { params, query: { lineage: true }, topics: ['images'] }).value?.lineage;
  if (value === undefined) return null;
  return (
    <>
      {(['bases', 'derived'] as const)
        .filter((side) => value[side].length > 0)
        .map((side) => (
          <Panel
            key={side}
            title={lineageText(side)}
            actions={value.isTruncated && <span class="muted small">{lineageText('truncated')}</span>}
            isFlush
          >
            <Table
              caption={lineageText(side)}
              columns={columns()}
              items={value[side]}
              keyOf={(each) => `${each.repository}@${each.digest}`}
            />
          </Panel>
        ))}
    </>
  );
}

const columns = (): readonly Column<RelatedImage>[] => [
  {
    label: t('column.image'),
    cell: ({ repository, tags: [tag], digest, isBase }) => (
      <span class="row wrap">
        <a href={linkTo(['images', repository, digest])}>
          {tag === undefined ? `${repository}@${digest.slice(0, 19)}` : `${repository}:${tag}`}
        </a>
        {isBase && <BaseBadge />}
      </span>
    ),
  },
  { label: lineageText('addedLayers'), isNumber: true, cell: ({ addedLayers }) => addedLayers },
  { label: t('images.pushed'), cell: ({ pushedAt }) => <Age at={pushedAt} /> },
];
