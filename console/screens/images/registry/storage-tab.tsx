import { useState } from 'preact/hooks';
import type { HostImageUsage, ImageSettings } from '../../../../protocol/schemas/images/image.ts';
import { formatBytes, parseBytes, writeBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useImageUsage } from '../../../store/lists.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Meter } from '../../../ui/meter.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';
import { BucketPanel } from './bucket-panel.tsx';
import { ImageOperationDialog } from './image-operation-dialog.tsx';

const operations = [
  ['preheat', 'image.preheat'],
  ['verify', 'image.verify'],
  ['collect', 'image.gc'],
] as const;
const rates = ['uploadBytesPerS', 'downloadBytesPerS', 'originBytesPerS'] as const;

/** Shows the bandwidth limits and each host's image storage, with buttons to pre-pull, verify and collect garbage. */
export function StorageTab() {
  const settings = useItem('getImageSettings', { topics: ['images'] });
  const usage = useImageUsage();
  return (
    <div class="column">
      <ResourceView of={settings}>
        {(found) => (
          <Panel
            title={t('limits.title')}
            actions={
              <IfAllowed permission="images.set">
                <button type="button" class="quiet" onClick={() => openDialog(() => <Limits settings={found} />)}>
                  {t('action.edit')}
                </button>
              </IfAllowed>
            }
          >
            <Facts facts={rates.map((rate) => [t(`limits.${rate}`), formatRate(found[rate])] as const)} />
          </Panel>
        )}
      </ResourceView>
      <ResourceView of={usage}>
        {(all) => (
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
            <Table caption={t('storage.stores')} columns={columns()} items={all} keyOf={({ hostId }) => hostId} />
          </Panel>
        )}
      </ResourceView>
      <BucketPanel />
    </div>
  );
}

const formatRate = (bytesPerS: number | undefined): string =>
  bytesPerS === undefined ? t('limits.none') : `${formatBytes(bytesPerS)}/s`;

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
  { label: t('images.diskFree'), isNumber: true, cell: ({ diskFreeBytes }) => formatBytes(diskFreeBytes) },
];

function Limits({ settings }: { readonly settings: ImageSettings }) {
  const [texts, setTexts] = useState<Readonly<Record<string, string>>>(() =>
    Object.fromEntries(rates.map((rate) => [rate, settings[rate] === undefined ? '' : writeBytes(settings[rate])])),
  );
  const read = (rate: string): number | null | undefined => {
    const text = texts[rate] ?? '';
    return text.trim() === '' ? null : parseBytes(text);
  };
  return (
    <ActionDialog
      title={t('limits.title')}
      action={t('action.save')}
      canSubmit={rates.every((rate) => read(rate) !== undefined)}
      onSubmit={async () => {
        const body = Object.fromEntries(rates.map((rate) => [rate, read(rate) ?? null]));
        await call('changeImageSettings', { body });
        refresh('getImageSettings');
      }}
    >
      <p class="muted">{t('limits.hint')}</p>
      {rates.map((rate) => (
        <QuantityField
          unit="size"
          key={rate}
          label={t(`limits.${rate}`)}
          error={read(rate) === undefined ? t('form.invalid') : undefined}
          placeholder="20m"
          value={texts[rate] ?? ''}
          onText={(text) => setTexts({ ...texts, [rate]: text })}
        />
      ))}
    </ActionDialog>
  );
}
