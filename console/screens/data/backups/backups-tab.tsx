import type { BackupTarget } from '../../../../protocol/schemas/data/backup-target.ts';
import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import { defaultBackups } from '../../../../protocol/schemas/data/backups/default-backups.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { refresh } from '../../../store/resource.ts';
import { route } from '../../../store/router.ts';
import { backupTargetText as text } from '../../../text/backup-target-text.ts';
import { backupText } from '../../../text/backup-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { MoreMenu } from '../../../ui/menu.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { textOf } from '../../foundation/resources/cells.tsx';
import { ResourcePanel } from '../../foundation/resources/resource-panel.tsx';
import { follow, isMeshAdmin, useBackupTargets } from './display.tsx';
import { MeshRestorePanels } from './mesh-restore-panels.tsx';
import { TargetDialog } from './target-dialog.tsx';
import { Timeline } from './timeline.tsx';

/** Shows all backups, or those of one stack, which may have been removed. Mesh admins also manage the targets here. */
export function BackupsTab() {
  const stack = route.value.query.get('stack');
  return stack ? (
    <div class="column">
      <a href={linkTo(['settings'], { tab: 'backups' })}>{backupText('all')}</a>
      <Timeline stack={stack} title={backupText('backupsOf', { stack })} />
    </div>
  ) : (
    <div class="column">
      {isMeshAdmin() && <MeshRestorePanels />}
      <Timeline />
      {isMeshAdmin() && <Targets />}
      {isMeshAdmin() && <ResourcePanel kind={defaultBackups} />}
    </div>
  );
}

function Targets() {
  const targets = useBackupTargets();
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
              <Table caption={text('targets')} columns={columns()} items={items} keyOf={({ name }) => name} />
            )}
          </Panel>
          <Notices of={items.flatMap(({ problems }) => problems)} />
        </>
      )}
    </ResourceView>
  );
}

const columns = (): readonly Column<BackupTarget>[] => [
  { label: t('form.name'), cell: ({ name }) => name },
  { label: text('address'), cell: ({ address }) => <span class="wrap">{address}</span> },
  { label: text('checked'), cell: ({ checkedAt }) => <Age at={checkedAt} /> },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (target) => (
      <MoreMenu
        name={target.name}
        items={[
          { label: text('check'), onChoose: () => askToStart('check', target.name) },
          !target.isAppendOnly && { label: text('prune'), onChoose: () => askToStart('prune', target.name) },
          { label: text('changeKeys'), onChoose: () => openDialog(() => <TargetDialog target={target} />) },
          can('backup-target.delete') && {
            label: t('action.delete'),
            isDanger: true,
            onChoose: () => askToDelete(target.name),
          },
        ]}
      />
    ),
  },
];

function askToStart(kind: 'check' | 'prune', target: string): void {
  const start = () => follow(call('maintainBackupTarget', { params: { name: target }, body: { kind } }));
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
