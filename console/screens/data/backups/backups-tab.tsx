import type {
  BackupOperationKind,
  BackupStatus,
  BackupTarget,
} from '../../../../protocol/schemas/data/offsite-backup.ts';
import { call } from '../../../api/client.ts';
import { formatDateTime } from '../../../format/time.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { refresh, useItem, useList } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { offsiteText as text } from '../../../text/offsite-text.ts';
import { detailText, language, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { DeleteButton } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { MoreMenu } from '../../../ui/menu.tsx';
import { Empty, Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { BackupPanels } from '../../foundation/access/backup-panels.tsx';
import { describeSchedule } from '../../workloads/fields/schedule-field.tsx';
import { BackupList, LeftOutList } from './backup-list.tsx';
import { ScheduleDialog } from './schedule-dialog.tsx';
import { TargetDialog } from './target-dialog.tsx';

const POLL_MS = 60_000;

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
  const targets = useList('listBackupTargets', { topics: ['volumes'], keyOf: ({ name }) => name });
  const status = useItem('getBackupSchedule', { topics: ['volumes'], pollMs: POLL_MS });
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
                columns={columns(status.value)}
                items={items}
                keyOf={({ name }) => name}
              />
            )}
          </Panel>
          {items.length > 0 && status.value && <SchedulePanel status={status.value} targets={items} />}
        </>
      )}
    </ResourceView>
  );
}

const columns = (status: BackupStatus | undefined): readonly Column<BackupTarget>[] => [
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
              status?.schedule?.target === target.name && {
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
      description={text('deleteTarget')}
      onSubmit={() => call('deleteBackupTarget', { params: { target } }).then(() => refresh('listBackupTargets'))}
    />
  ));

function SchedulePanel({
  status,
  targets,
}: {
  readonly status: BackupStatus;
  readonly targets: readonly BackupTarget[];
}) {
  const { schedule, nextAt, leftOut, problems } = status;
  const actions = (
    <>
      <button type="button" onClick={() => openDialog(() => <ScheduleDialog before={schedule} targets={targets} />)}>
        {text('setSchedule')}
      </button>
      {schedule && (
        <DeleteButton
          deletes="backup.unschedule"
          title={`${t('action.delete')}: ${text('schedule')}`}
          description={text('deleteSchedule')}
          onDelete={() => call('deleteBackupSchedule').then(() => refresh('getBackupSchedule'))}
        />
      )}
    </>
  );
  return (
    <Panel title={text('schedule')} actions={actions}>
      {problems.map((problem) => (
        <p key={problem.detail}>
          <Status tone="bad">{detailText(problem)}</Status>
        </p>
      ))}
      {schedule === undefined ? (
        <p class="muted">{text('noSchedule')}</p>
      ) : (
        <Facts
          facts={[
            [
              text('schedule'),
              `${describeSchedule(schedule.schedule.expression)} (${schedule.schedule.timeZone ?? 'UTC'})`,
            ],
            [text('target'), schedule.target],
            [text('next'), nextAt && formatDateTime(nextAt, language.value)],
            ...(['last', 'daily', 'weekly', 'monthly'] as const).map(
              (rule) => [text(rule), schedule.keep[rule]] as const,
            ),
            [text('hostPaths'), schedule.hostPaths.map(({ host, path }) => `${host}:${path}`).join(', ') || '–'],
          ]}
        />
      )}
      <LeftOutList items={leftOut} />
    </Panel>
  );
}
