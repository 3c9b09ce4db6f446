import { useState } from 'preact/hooks';
import type { Database } from '../../../../protocol/schemas/data/database.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { call } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import { linkTo } from '../../../store/link.ts';
import { useItem } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { backupText } from '../../../text/backup-text.ts';
import { databaseText } from '../../../text/database-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, PageHead, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { ProblemsOf } from '../../health/problem-list.tsx';
import { DialogButton } from '../../stacks/builds/dialog-button.tsx';
import { timeOf } from '../backups/display.tsx';
import { RestoreDialog as RecoveryDialog } from '../backups/restore-dialog.tsx';
import { Timeline } from '../backups/timeline.tsx';
import {
  ConnectionDialog,
  ConvertDialog,
  RemoveDialog,
  RestoreDialog,
  RotateDialog,
  UpgradeDialog,
} from './database-dialogs.tsx';
import { type DatabaseId, DatabaseStatus, databaseTopics, engineOf, nameOf, paramsOf } from './display.tsx';
import { DumpDialog, ImportDialog } from './dump-dialogs.tsx';
import { DatabaseLinksPanel } from './links-panel.tsx';
import { StatsPanel } from './stats-panel.tsx';

type Props = { readonly database: Database };

/** Shows `#/databases/STACK/NAME`. */
export function DatabaseScreen(id: DatabaseId) {
  const result = useItem('getDatabase', { params: paramsOf(id), topics: databaseTopics });
  return <ResourceView of={result}>{(database) => <DatabaseView database={database} />}</ResourceView>;
}

function DatabaseView({ database }: Props) {
  const { status, containerId, shellCommand } = database;
  const [problem, setProblem] = useState<Problem>();
  const openShell = async (container: string) => {
    const { sessionId } = await call('openShell', {
      params: { container },
      body: { tty: true, command: shellCommand },
    });
    goTo(linkTo(['containers', container, 'shell'], { session: sessionId }));
  };
  const actions = (
    <>
      {status === 'removed' && (
        <DialogButton permission="database.create" label={databaseText('restore')} isPrimary>
          <RestoreDialog database={database} />
        </DialogButton>
      )}
      {status === 'active' && database.engine === 'postgres' && (
        <DialogButton permission="database.convert" label={databaseText(database.ha ? 'haOff' : 'haOn')}>
          <ConvertDialog database={database} />
        </DialogButton>
      )}
      {status === 'active' && containerId !== undefined && (
        <>
          <DialogButton permission="database.upgrade" label={databaseText('upgrade')}>
            <UpgradeDialog database={database} />
          </DialogButton>
          <DialogButton permission="database.import" label={databaseText('import')}>
            <ImportDialog database={database} />
          </DialogButton>
          <DialogButton permission="shell.open" label={databaseText('dump')}>
            <DumpDialog database={database} />
          </DialogButton>
        </>
      )}
      {containerId && (
        <IfAllowed permission="shell.open">
          <button
            type="button"
            class="primary"
            onClick={() => void openShell(containerId).catch((error) => setProblem(problemOf(error)))}
          >
            {databaseText('shell')}
          </button>
        </IfAllowed>
      )}
    </>
  );
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['apps'], { tab: 'databases' })}>{t('database.many')}</a>}
        title={nameOf(database)}
        actions={actions}
      />
      <div class="column">
        {problem && <ProblemBox problem={problem} />}
        <ProblemsOf stack={database.stack} app={database.name} />
        <DetailsPanel database={database} />
        <StatsPanel database={database} />
        <DatabaseLinksPanel database={database} />
        <RecoveryPanel database={database} />
        <Timeline stack={database.stack} part={database.name} />
      </div>
    </>
  );
}

function DetailsPanel({ database }: Props) {
  const { stack, name, status, operationId, volume, keptVolumes } = database;
  const volumeLink = (each: string) => <a href={linkTo(['volumes', stack, each])}>{each}</a>;
  const state = (
    <span class="row">
      <DatabaseStatus of={database} />
      {operationId && <a href={linkTo(['operations', operationId])}>{t('column.progress')}</a>}
      {status !== 'removed' && <a href={linkTo(['apps', stack, name])}>{databaseText('logs')}</a>}
    </span>
  );
  const kept = (
    <ul>
      {keptVolumes.map((each) => (
        <li key={each.volume}>
          {volumeLink(each.volume)} <span class="muted">{each.image}</span>
        </li>
      ))}
    </ul>
  );
  const actions = (
    <div class="row">
      <DialogButton permission="shell.open" label={databaseText('showConnection')}>
        <ConnectionDialog database={database} />
      </DialogButton>
      {status === 'active' && (
        <DialogButton permission="database.rotate" label={databaseText('rotate')}>
          <RotateDialog database={database} />
        </DialogButton>
      )}
      <IfAllowed permission="database.delete">
        <button type="button" class="danger" onClick={() => openDialog(() => <RemoveDialog database={database} />)}>
          {databaseText('remove')}
        </button>
      </IfAllowed>
    </div>
  );
  return (
    <Panel title={t('column.detail')} actions={actions}>
      <Facts
        facts={[
          [t('column.state'), state],
          [databaseText('engine'), engineOf(database)],
          [t('column.image'), database.image],
          [t('column.address'), `${database.host}:${database.port}`],
          [databaseText('user'), database.user],
          [databaseText('databaseName'), database.databaseName],
          [databaseText('volume'), volumeLink(volume)],
          ...(keptVolumes.length > 0 ? [[databaseText('keptVolumes'), kept] as const] : []),
          [t('column.created'), <Age key="created" at={database.createdAt} />],
        ]}
      />
    </Panel>
  );
}

/** Shows the times to which a database can be restored. */
function RecoveryPanel({ database: { stack, name, recovery } }: Props) {
  if (recovery === undefined) return null;
  const { ranges, off } = recovery;
  const last = ranges.at(-1);
  const restore = last && (
    <DialogButton permission="backup.restore" label={backupText('restoreToTime')}>
      <RecoveryDialog stack={stack} only={[name]} range={last} />
    </DialogButton>
  );
  return (
    <Panel title={backupText('recovery')} actions={restore}>
      {off && <p>{detailText(off)}</p>}
      {!off && !last && <p>{backupText('noRange')}</p>}
      {ranges.map(({ fromAt, toAt }) => (
        <p key={fromAt}>
          {backupText(toAt ? 'range' : 'openRange', { from: timeOf(fromAt), to: timeOf(toAt ?? fromAt) })}
        </p>
      ))}
    </Panel>
  );
}
