import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import type { AccessAction } from '../../../../protocol/foundation/actions.ts';
import type { Backup } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { BackupSchedule } from '../../../../protocol/schemas/data/backups/schedule.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { can } from '../../../store/permissions.ts';
import { route, setQuery } from '../../../store/router.ts';
import { backupText as text } from '../../../text/backup-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { MoreMenu } from '../../../ui/menu.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { Empty, Facts, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, LongTable, TwoLines } from '../../../ui/table.tsx';
import { DialogButton } from '../../stacks/builds/dialog-button.tsx';
import { describeSchedule } from '../../workloads/fields/schedule-field.tsx';
import {
  BackUpDialog,
  DeleteDialog,
  DetailsDialog,
  DrillDialog,
  DrillStatus,
  DrillsDialog,
} from './backup-dialogs.tsx';
import { backupKey, isMeshAdmin, leftOutNotice, placeLabel, timeOf, useBackups, useSchedule } from './display.tsx';
import { FilesDialog } from './files-dialog.tsx';
import { RestoreDialog } from './restore-dialog.tsx';
import { partsOf, type Scope } from './restore-draft.ts';
import { ScheduleDialog } from './schedule-dialog.tsx';
import { DownloadDialog, UploadDialog } from './transfer-dialogs.tsx';

const BACKUPS_SHOWN = 10;

/** Shows the schedule and the backups of the mesh, a stack, a database or a volume, newest first, with all their actions. */
export function Timeline({ title = t('nav.backups'), ...scope }: Scope & { readonly title?: string }) {
  const { stack, part } = scope;
  const result = useBackups({ stack });
  const { schedule, problem } = useSchedule(stack);
  const backups = result.value?.filter((backup) => part === undefined || partsOf(backup, scope).length > 0) ?? [];
  useLinkedRestore(stack, result.value);
  const actions = (
    <div class="row">
      <DialogButton permission="backup.add" label={text('upload')}>
        <UploadDialog {...scope} />
      </DialogButton>
      {schedule && (
        <>
          <DialogButton permission="backup.schedule" label={text('schedule')}>
            <ScheduleDialog schedule={schedule} />
          </DialogButton>
          <DialogButton permission="backup.create" label={text('create')}>
            <BackUpDialog {...scope} schedule={schedule} />
          </DialogButton>
        </>
      )}
    </div>
  );
  return (
    <Panel title={title} isFlush actions={actions}>
      {problem && <ProblemBox problem={problem} />}
      {schedule && <Summary schedule={schedule} backups={backups} />}
      <ResourceView of={result}>
        {() =>
          backups.length === 0 ? (
            <Empty title={text('none')}>{text('purpose')}</Empty>
          ) : (
            <LongTable
              rows={BACKUPS_SHOWN}
              caption={title}
              columns={columnsOf(scope, backups)}
              items={backups}
              keyOf={backupKey}
            />
          )
        }
      </ResourceView>
    </Panel>
  );
}

/** Opens the restore that the URL asks for. A `shoal restore` command in a message links to such a URL. */
function useLinkedRestore(stack: string | undefined, backups: readonly Backup[] | undefined): void {
  const { restore, only, at, shared } = Object.fromEntries(route.value.query);
  const backup = backups?.find(({ id }) => id === restore);
  const isReady = (backup !== undefined || (restore === 'latest' && only !== undefined)) && can('backup.restore');
  useEffect(() => {
    if (!isReady || stack === undefined) return;
    setQuery({ restore: undefined, only: undefined, at: undefined, shared: undefined });
    const props = { stack, backup, only: only?.split(','), allowShared: shared !== undefined };
    openDialog(() => <RestoreDialog {...props} at={at === 'latest' ? at : undefined} />);
  }, [isReady, stack, backup, only, at, shared]);
}

function Summary({
  schedule: all,
  backups,
}: {
  readonly schedule: BackupSchedule;
  readonly backups: readonly Backup[];
}) {
  const { stack, isEnabled, isDefault, places, nextAt, nextDrillAt, drills, notices, leftOut } = all;
  const schedule = `${describeSchedule(all.schedule.expression)} ${all.schedule.timeZone ?? 'UTC'}`;
  const when = isDefault ? text('default', { schedule }) : schedule;
  // A drill outlasts its backup, and the backup of another stack can prove a database.
  const proofs = [drills.find(({ problem }) => !problem)?.finishedAt, ...backups.map(({ provenAt }) => provenAt)];
  const provenAt = proofs.filter(Boolean).sort().at(-1);
  const lastDrill = drills[0] && (
    <button type="button" class="link" onClick={() => openDialog(() => <DrillsDialog {...all} />)}>
      <DrillStatus {...drills[0]} />
    </button>
  );
  const facts = [
    [text(stack ? 'schedule' : 'meshSchedule'), isEnabled ? when : text('off')],
    [text('places'), isEnabled && places.map(placeLabel).join(', ')],
    [text('next'), nextAt && timeOf(nextAt)],
    [text('lastProven'), stack && (provenAt ? <Age key="proven" at={provenAt} /> : t('volume.never'))],
    [text('lastDrill'), lastDrill],
    [text('nextDrill'), nextDrillAt && timeOf(nextDrillAt)],
  ] as const;
  return (
    <div class="panel-body column">
      <Facts facts={facts.filter(([, value]) => value)} />
      <Notices of={[...notices, ...leftOut.map(leftOutNotice)]} />
    </div>
  );
}

const isNewestOf = (all: readonly Backup[], { stack, takenAt }: Backup): boolean =>
  all.find(
    ({ cause, volumes, ...each }) =>
      each.stack === stack &&
      !['restore', 'fork', 'upload'].includes(cause) &&
      volumes.some(({ database }) => database),
  )?.takenAt === takenAt;

const columnsOf = (scope: Scope, all: readonly Backup[]): readonly Column<Backup>[] => [
  {
    label: text('time'),
    cell: (backup) => (
      <TwoLines detail={text(`cause.${backup.cause}`)}>
        <button type="button" class="link" onClick={() => openDialog(() => <DetailsDialog backup={backup} />)}>
          {timeOf(backup.takenAt)}
        </button>
      </TwoLines>
    ),
  },
  {
    label: text('contents'),
    cell: (backup) => (
      <TwoLines detail={partsOf(backup).join(', ')}>
        <span>{backup.stack ?? text('wholeMesh')}</span>
      </TwoLines>
    ),
  },
  {
    label: text('places'),
    cell: ({ places, hostNames }) => (
      <TwoLines detail={hostNames.join(', ')}>
        <span>{places.map(placeLabel).join(', ')}</span>
      </TwoLines>
    ),
  },
  { label: t('column.state'), cell: Marks },
  { label: t('column.size'), isNumber: true, cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (backup) => <Actions {...scope} backup={backup} isNewest={isNewestOf(all, backup)} />,
  },
];

const tonesByState = { complete: 'ok', partial: 'warn', damaged: 'bad' } as const;

const Marks = ({ state, provenAt, lastBefore, isOfOtherMesh, isOfMeshBackup }: Backup) => (
  <div class="row">
    <Status tone={tonesByState[state]}>{text(state)}</Status>
    {provenAt && (
      <Status tone="ok" title={timeOf(provenAt)}>
        {text('proven')}
      </Status>
    )}
    {lastBefore && <Status tone="warn">{text(`lastBefore.${lastBefore}`)}</Status>}
    {(isOfOtherMesh || isOfMeshBackup) && <Status tone="idle">{text(isOfOtherMesh ? 'otherMesh' : 'ofMesh')}</Status>}
  </div>
);

function Actions({ backup, isNewest, ...scope }: Scope & { readonly backup: Backup; readonly isNewest: boolean }) {
  const { stack = '' } = backup;
  const props = { backup, stack };
  const parts = partsOf(backup, scope);
  const isWhole = scope.part === undefined && (scope.stack ?? stack) === stack;
  const item = (action: AccessAction, label: string, dialog: ComponentChildren) =>
    can(action) &&
    (stack !== '' || isMeshAdmin()) && {
      label,
      isDanger: action === 'backup.delete',
      onChoose: () => openDialog(() => dialog),
    };
  const canDelete = !backup.isOfMeshBackup && !backup.isOfOtherMesh;
  return (
    <>
      <DialogButton permission="backup.restore" label={text('restore')}>
        {stack ? (
          <RestoreDialog {...props} isNewest={isNewest} only={isWhole ? undefined : parts} />
        ) : (
          <DetailsDialog backup={backup} />
        )}
      </DialogButton>
      <MoreMenu
        name={timeOf(backup.takenAt)}
        items={[
          parts.length > 0 && item('backup.export', text('files'), <FilesDialog {...props} parts={parts} />),
          stack !== '' && item('backup.restore', text('prove'), <DrillDialog {...props} />),
          item('backup.export', text('download'), <DownloadDialog backup={backup} />),
          canDelete && item('backup.delete', t('action.delete'), <DeleteDialog backup={backup} />),
        ]}
      />
    </>
  );
}
