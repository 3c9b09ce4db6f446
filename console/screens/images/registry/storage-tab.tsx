import type { HostImageUsage } from '../../../../protocol/schemas/images/image.ts';
import { imageCleanup, imageLimits } from '../../../../protocol/schemas/images/image-settings.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { linkTo } from '../../../store/link.ts';
import { useImageUsage } from '../../../store/lists.ts';
import { t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Meter } from '../../../ui/meter.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ResourcePanel } from '../../foundation/resources/resource-panel.tsx';
import { BucketPanel } from './bucket-panel.tsx';
import { ImageOperationDialog } from './image-operation-dialog.tsx';

const operations = [
  ['preheat', 'image.preheat'],
  ['verify', 'image.verify'],
  ['collect', 'image.gc'],
] as const;

/** Shows the settings and each host's image storage, with buttons to pre-pull, verify and collect garbage. */
export function StorageTab() {
  const usage = useImageUsage();
  return (
    <div class="column">
      <ResourcePanel kind={imageLimits} />
      <ResourcePanel kind={imageCleanup} />
      <ResourceView of={usage}>
        {({ hosts }) => (
          <Panel
            title={t('storage.stores')}
            isFlush
            actions={operations.map(([operationKind, permission]) => (
              <IfAllowed key={operationKind} permission={permission}>
                <button
                  type="button"
                  onClick={() => openDialog(() => <ImageOperationDialog operationKind={operationKind} />)}
                >
                  {t(`storage.${operationKind}`)}
                </button>
              </IfAllowed>
            ))}
          >
            <Table caption={t('storage.stores')} columns={columns()} items={hosts} keyOf={({ hostId }) => hostId} />
          </Panel>
        )}
      </ResourceView>
      <BucketPanel />
    </div>
  );
}

const columns = (): readonly Column<HostImageUsage>[] => [
  { label: t('host.one'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
  {
    label: t('images.stored'),
    cell: ({ usedBytes, quotaBytes }) => (
      <Meter
        label={t('images.stored')}
        used={usedBytes}
        total={quotaBytes}
        text={t('capacity.of', { used: formatBytes(usedBytes), total: formatBytes(quotaBytes) })}
      />
    ),
  },
  { label: t('storage.pinned'), isNumber: true, cell: ({ pinnedBytes }) => formatBytes(pinnedBytes) },
  { label: t('nav.backups'), isNumber: true, cell: ({ backupBytes = 0 }) => formatBytes(backupBytes) },
  { label: t('images.diskFree'), isNumber: true, cell: ({ diskFreeBytes }) => formatBytes(diskFreeBytes) },
];
