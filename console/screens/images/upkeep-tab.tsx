import { useState } from 'preact/hooks';
import type { HostImageUsage, ImageSettings } from '../../../protocol/schemas/image.ts';
import { formatBytes, parseBytes, writeBytes } from '../../../protocol/units.ts';
import { call } from '../../api/client.ts';
import { linkTo } from '../../store/link.ts';
import { useImageUsage } from '../../store/lists.ts';
import { refresh, useItem } from '../../store/resource.ts';
import { t } from '../../text/text.ts';
import { ActionDialog, openDialog } from '../../ui/dialog.tsx';
import { IfMay } from '../../ui/if-may.tsx';
import { Meter } from '../../ui/meter.tsx';
import { Facts, Panel } from '../../ui/panel.tsx';
import { ReadingView } from '../../ui/reading.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { TextField } from '../../ui/text-field.tsx';
import { WorkDialog } from './work-dialog.tsx';

const works = [
  ['preheat', 'image.preheat'],
  ['verify', 'image.verify'],
  ['collect', 'image.gc'],
] as const;
const rates = ['uploadBytesPerS', 'downloadBytesPerS', 'originBytesPerS'] as const;

/** Shows the bandwidth limits and each host's image storage, with buttons to pre-pull, verify and collect garbage. */
export function UpkeepTab() {
  const settings = useItem('getImageSettings', { topics: ['images'] });
  const usage = useImageUsage();
  return (
    <div class="stack">
      <ReadingView of={settings}>
        {(found) => (
          <Panel
            title={t('limits.title')}
            actions={
              <IfMay does="images.set">
                <button type="button" class="quiet" onClick={() => openDialog(() => <Limits settings={found} />)}>
                  {t('action.edit')}
                </button>
              </IfMay>
            }
          >
            <Facts facts={rates.map((rate) => [t(`limits.${rate}`), rateWords(found[rate])] as const)} />
          </Panel>
        )}
      </ReadingView>
      <ReadingView of={usage}>
        {(all) => (
          <Panel
            title={t('upkeep.stores')}
            isFlush
            actions={works.map(([work, does]) => (
              <IfMay key={work} does={does}>
                <button type="button" onClick={() => openDialog(() => <WorkDialog work={work} />)}>
                  {t(`upkeep.${work}`)}
                </button>
              </IfMay>
            ))}
          >
            <Table caption={t('upkeep.stores')} columns={columns()} items={all} keyOf={({ hostId }) => hostId} />
          </Panel>
        )}
      </ReadingView>
    </div>
  );
}

const rateWords = (bytesPerS: number | undefined): string =>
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
        words={t('capacity.of', { used: formatBytes(usedBytes), total: formatBytes(quotaBytes) })}
      />
    ),
  },
  { label: t('upkeep.pinned'), isNumber: true, cell: ({ pinnedBytes }) => formatBytes(pinnedBytes) },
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
      canAct={rates.every((rate) => read(rate) !== undefined)}
      onAct={async () => {
        const body = Object.fromEntries(rates.map((rate) => [rate, read(rate) ?? null]));
        await call('changeImageSettings', { body });
        refresh('getImageSettings');
      }}
    >
      <p class="muted">{t('limits.hint')}</p>
      {rates.map((rate) => (
        <TextField
          key={rate}
          label={t(`limits.${rate}`)}
          fault={read(rate) === undefined ? t('form.unreadable') : undefined}
          placeholder="20m"
          value={texts[rate] ?? ''}
          onText={(text) => setTexts({ ...texts, [rate]: text })}
        />
      ))}
    </ActionDialog>
  );
}
