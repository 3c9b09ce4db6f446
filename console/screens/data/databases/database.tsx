import { useState } from 'preact/hooks';
import type { Database } from '../../../../protocol/schemas/data/database.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { call } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import { linkTo } from '../../../store/link.ts';
import { goTo } from '../../../store/router.ts';
import { databaseText } from '../../../text/database-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { DialogButton } from '../../stacks/builds/dialog-button.tsx';
import { Timeline } from '../backups/timeline.tsx';
import {
  ConnectionDialog,
  ConvertDialog,
  RemoveDialog,
  RestoreDialog,
  RotateDialog,
  UpgradeDialog,
} from './database-dialogs.tsx';
import { DatabaseStatus, engineOf } from './display.tsx';
import { DumpDialog, ImportDialog } from './dump-dialogs.tsx';
import { DatabaseLinksPanel } from './links-panel.tsx';
import { RecoveryPanel } from './recovery-panel.tsx';
import { StatsPanel } from './stats-panel.tsx';

type Props = { readonly database: Database };

/** Shows a database in the panel of its stack, with its actions, links and backups. */
export function DatabaseOverview({ database }: Props) {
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
        <DialogButton permission="database.create" label={databaseText('restore')}>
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
      <div class="row">{actions}</div>
      {problem && <ProblemBox problem={problem} />}
      <DetailsPanel database={database} />
      <StatsPanel database={database} />
      <DatabaseLinksPanel database={database} />
      <RecoveryPanel database={database} />
      <Timeline stack={database.stack} part={database.name} />
    </>
  );
}

function DetailsPanel({ database }: Props) {
  const { stack, status, operationId, volume, oldCopies } = database;
  const volumeLink = (each: string) => <a href={linkTo(['volumes', stack, each])}>{each}</a>;
  const state = (
    <span class="row">
      <DatabaseStatus of={database} />
      {operationId && <a href={linkTo(['operations', operationId])}>{t('column.progress')}</a>}
    </span>
  );
  const kept = (
    <ul>
      {oldCopies.map(({ id, hostName, image }) => (
        <li key={id}>
          <a href={linkTo(['volumes', stack, volume])}>{[hostName, image].filter(Boolean).join(', ')}</a>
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
          ...(oldCopies.length > 0 ? [[t('volume.oldCopies'), kept] as const] : []),
          [t('column.created'), <Age key="created" at={database.createdAt} />],
        ]}
      />
    </Panel>
  );
}
