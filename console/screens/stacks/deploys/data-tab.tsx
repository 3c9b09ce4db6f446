import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { isDeployedFromSource } from '../../../../protocol/stack-parts.ts';
import { formatDateTime } from '../../../format/time.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { useItem } from '../../../store/resource.ts';
import { drillText } from '../../../text/drill-text.ts';
import { offsiteText } from '../../../text/offsite-text.ts';
import { stackPageText as text } from '../../../text/stack-page-text.ts';
import { language, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { LeftOutList } from '../../data/backups/backup-list.tsx';
import { RestoreStackDialog } from '../../data/backups/restore-stack-dialog.tsx';
import { useBackupTargets } from '../../data/backups/schedule-panel.tsx';
import { useLinks } from '../../data/databases/display.tsx';
import { StackDatabasesPanel } from '../../data/databases/links-panel.tsx';
import { useVolumes } from '../../storage/volumes/use-volumes.ts';
import { VolumeTable } from '../../storage/volumes/volume-table.tsx';
import { DialogButton } from '../builds/dialog-button.tsx';
import { DrillsPanel } from './drills-panel.tsx';
import { StackSnapshotsPanel } from './snapshots-panel.tsx';

type StackName = { readonly stack: string };

/** Shows where a stack keeps its data, and how that data is protected. */
export function DataTab({ stack: whole }: { readonly stack: Stack }) {
  const { name: stack, preview } = whole;
  const hasSource = isDeployedFromSource(whole);
  const hasNoLinks = useLinks(stack).value?.length === 0;
  return (
    <>
      <ResourceView of={useVolumes({ stack })}>
        {(volumes) =>
          volumes.length > 0 ? (
            <Panel title={t('nav.volumes')} isFlush>
              <VolumeTable volumes={volumes} />
            </Panel>
          ) : (
            hasNoLinks && <p class="muted">{text('noData')}</p>
          )
        }
      </ResourceView>
      <StackDatabasesPanel stack={stack} isPreview={preview !== undefined} />
      {hasNoLinks && !preview && can('database.link') && (
        <p>
          <a class="button" href={linkTo(['new', 'database'], { for: stack })}>
            {text('linkDatabase')}
          </a>
        </p>
      )}
      <BackupsPanel stack={stack} />
      <StackSnapshotsPanel stack={stack} hasSource={hasSource} />
      {hasSource && <DrillsPanel stack={stack} />}
    </>
  );
}

function BackupsPanel({ stack }: StackName) {
  const result = useItem('listBackups', { query: { stack, limit: 1 }, topics: ['volumes'] });
  const [last] = result.value?.items ?? [];
  const canSchedule = can('backup-schedule.put');
  const actions = (
    <>
      {last && (
        <DialogButton permission="snapshot.restore" label={drillText('restore')}>
          <RestoreStackDialog stack={stack} />
        </DialogButton>
      )}
      {canSchedule && (
        <a class="button" href={linkTo(['settings', 'backups'])}>
          {text('setUpBackups')}
        </a>
      )}
    </>
  );
  const lastBackup = last ? (
    <span key="last">
      <Age at={last.startedAt} /> · {last.target}{' '}
      {last.provenStacks.includes(stack) && <Status tone="ok">{drillText('proven')}</Status>}
    </span>
  ) : (
    <Status key="last" tone="warn">
      {text('noBackup')}
    </Status>
  );
  const schedule = canSchedule ? [[offsiteText('schedule'), <Schedule key="schedule" stack={stack} />] as const] : [];
  return (
    <Panel title={text('backups')} actions={actions}>
      <ResourceView of={result}>{() => <Facts facts={[[text('lastBackup'), lastBackup], ...schedule]} />}</ResourceView>
    </Panel>
  );
}

/** The mesh has one schedule. It covers all data that it does not list as left out. */
function Schedule({ stack }: StackName) {
  const targets = useBackupTargets().value ?? [];
  return (
    <ResourceView of={useItem('getSettings', { topics: ['volumes'] })}>
      {({ 'backup-schedule': schedule }) => (
        <div class="column-tight">
          <Status tone={schedule?.nextAt ? 'ok' : 'warn'}>
            {schedule?.nextAt
              ? text('scheduled', { time: formatDateTime(schedule.nextAt, language.value) })
              : text('notScheduled')}
          </Status>
          <LeftOutList items={schedule?.leftOut.filter((each) => each.stack === stack) ?? []} />
          <Notices of={targets.flatMap(({ problems }) => problems)} />
        </div>
      )}
    </ResourceView>
  );
}
