import type { BackupTarget } from '../../../../protocol/schemas/data/backup-target.ts';
import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import type { BackupOperationKind } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { offsiteText as text } from '../../../text/offsite-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { MoreMenu } from '../../../ui/menu.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { BackupPanels } from '../../foundation/access/backup-panels.tsx';
import { textOf } from '../../foundation/resources/cells.tsx';
import { BackupList } from './backup-list.tsx';
import { SchedulePanel, useBackupTargets } from './schedule-panel.tsx';
import { TargetDialog } from './target-dialog.tsx';

/** Shows the off-site backups. Mesh admins also manage their targets and their schedule here. */
export const BackupsTab = () => (
  <div class="column">
    <IfAllowed permission="backup-target.put">
      <Settings />
    </IfAllowed>
    <BackupList />
    <BackupPanels />
  </div>
);

function Settings() {
  const targets = useBackupTargets();
  const schedule = useItem('getSettings', { topics: ['volumes'] }).value?.['backup-schedule'];
  const add = (
    <button type="button" onClick={() => openDialog(() => <TargetDialog />)}>
      {text('addTarget')}
    </button>
  );
  return (
    <ResourceView of={targets}>
      {(items) => (
        <>
          <Panel title={text('targets')} isFlush actions={add}>
            {items.length === 0 ? (
              <Empty icon="volumes" title={text('noTargets')}>
                {text('purpose')}
              </Empty>
            ) : (
              <Table
                caption={text('targets')}
                columns={columns(schedule?.target)}
                items={items}
                keyOf={({ name }) => name}
              />
            )}
          </Panel>
          <Notices of={items.flatMap(({ problems }) => problems)} />
          {items.length > 0 && <SchedulePanel />}
        </>
      )}
    </ResourceView>
  );
}

const columns = (scheduled: string | undefined): readonly Column<BackupTarget>[] => [
  { label: t('form.name'), cell: ({ name }) => name },
  { label: text('address'), cell: ({ address }) => <span class="wrap">{address}</span> },
  { label: text('checked'), cell: ({ checkedAt }) => <Age at={checkedAt} /> },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (target) => (
      <>
        <button type="button" onClick={() => askToStart('backup-run', target.name)}>
          {text('backup-run')}
        </button>
        <MoreMenu
          name={target.name}
          items={[
            { label: text('backup-check'), onChoose: () => askToStart('backup-check', target.name) },
            !target.isAppendOnly &&
              scheduled === target.name && {
                label: text('backup-prune'),
                onChoose: () => askToStart('backup-prune', target.name),
              },
            { label: text('changeKeys'), onChoose: () => openDialog(() => <TargetDialog target={target} />) },
            can('backup-target.delete') && {
              label: t('action.delete'),
              isDanger: true,
              onChoose: () => askToDelete(target.name),
            },
          ]}
        />
      </>
    ),
  },
];

function askToStart(kind: BackupOperationKind, target: string): void {
  const start = async () =>
    goTo(linkTo(['operations', (await call('startBackupOperation', { body: { kind, target } })).id]));
  openDialog(() => (
    <ActionDialog title={`${text(kind)}: ${target}`} action={text(kind)} onSubmit={start}>
      <p>{text(`${kind}.description`)}</p>
    </ActionDialog>
  ));
}

const askToDelete = (target: string): void =>
  openDialog(() => (
    <ConfirmDialog
      title={`${t('action.delete')}: ${target}`}
      action={t('action.delete')}
      description={textOf(backupTargets, backupTargets.deletion)}
      onSubmit={() => call('deleteBackupTarget', { params: { name: target } }).then(() => refresh('listBackupTargets'))}
    />
  ));
