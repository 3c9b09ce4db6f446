import type { BackedUpPath, LeftOut } from '../../../../protocol/schemas/data/backup-manifest.ts';
import type { BackupSummary } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { formatDateTime } from '../../../format/time.ts';
import { useList, useOnce } from '../../../store/resource.ts';
import { drillText } from '../../../text/drill-text.ts';
import { offsiteText as text } from '../../../text/offsite-text.ts';
import { detailText, language, t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { DialogButton } from '../../stacks/builds/dialog-button.tsx';
import { InfoDialog } from './info-dialog.tsx';
import { RestoreStackDialog } from './restore-stack-dialog.tsx';

const keyOf = ({ id, target }: BackupSummary) => `${id}/${target}`;

/** Lists the backups that the user may see, newest first. */
export function BackupList() {
  const result = useList('listBackups', { topics: ['volumes'], keyOf });
  return (
    <Panel title={text('backups')} isFlush>
      <ResourceView of={result}>
        {(items) =>
          items.length === 0 ? (
            <Empty title={text('noBackups')} />
          ) : (
            <Table caption={text('backups')} columns={columns()} items={items} keyOf={keyOf} />
          )
        }
      </ResourceView>
    </Panel>
  );
}

const columns = (): readonly Column<BackupSummary>[] => [
  { label: text('started'), cell: ({ startedAt }) => formatDateTime(startedAt, language.value) },
  {
    label: text('target'),
    cell: ({ target, isOfOtherMesh }) => (isOfOtherMesh ? `${target} (${text('otherMesh')})` : target),
  },
  {
    label: text('state'),
    cell: ({ state }) => <Status tone={state === 'complete' ? 'ok' : 'warn'}>{text(state)}</Status>,
  },
  { label: drillText('proven'), cell: ({ provenStacks }) => provenStacks.join(', ') || '–' },
  { label: text('volumes'), cell: ({ volumeCount }) => volumeCount },
  { label: text('size'), cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
  { label: text('added'), cell: ({ addedBytes }) => formatBytes(addedBytes) },
  {
    label: t('column.actions'),
    isActions: true,
    cell: ({ id }) => (
      <button type="button" onClick={() => openDialog(() => <BackupDialog id={id} />)}>
        {text('details')}
      </button>
    ),
  },
];

const dataColumns = (): readonly Column<BackedUpPath & { readonly isSeparate?: boolean }>[] => [
  { label: text('data'), cell: ({ path, isSeparate }) => (isSeparate ? `${path} (${text('separate')})` : path) },
  { label: t('host.one'), cell: ({ hostName }) => hostName },
  { label: text('size'), cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
  { label: text('snapshot'), cell: ({ snapshotId }) => <code>{snapshotId.slice(0, 8)}</code> },
];

const stackColumns = (backup: string): readonly Column<string>[] => [
  { label: drillText('stacks'), cell: String },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (stack) => (
      <DialogButton permission="snapshot.restore" label={t('snapshot.restore')}>
        <RestoreStackDialog stack={stack} backup={backup} />
      </DialogButton>
    ),
  },
];

function BackupDialog({ id }: Pick<BackupSummary, 'id'>) {
  const result = useOnce('getBackup', { params: { backup: id } });
  return (
    <InfoDialog title={id}>
      <ResourceView of={result}>
        {({ stacks, volumes, hostPaths, failed, leftOut }) => (
          <>
            {failed.map((each) => (
              <p key={`${each.stack}/${each.name}`}>
                <Status tone="bad">{`${each.stack ? `${each.stack}/` : ''}${each.name}: ${detailText(each)}`}</Status>
              </p>
            ))}
            <Table
              caption={text('data')}
              columns={dataColumns()}
              items={[...volumes.map((each) => ({ ...each, path: `${each.stack}/${each.name}` })), ...hostPaths]}
              keyOf={({ snapshotId }) => snapshotId}
            />
            <LeftOutList items={leftOut} />
            {stacks.length > 0 && (
              <Table caption={drillText('stacks')} columns={stackColumns(id)} items={stacks} keyOf={String} />
            )}
          </>
        )}
      </ResourceView>
    </InfoDialog>
  );
}

/** Lists the data that backups leave out. */
export const LeftOutList = ({ items }: { readonly items: readonly LeftOut[] }) => (
  <>
    {items.map(({ reason, stack, name }) => (
      <p key={`${stack}/${name}`}>
        <Status tone="warn">{`${text('leftOut')}: ${stack} · ${name} (${text(reason)})`}</Status>
      </p>
    ))}
  </>
);
