import type { Run } from '../../../../protocol/schemas/workloads/run.ts';
import { isActive, runDurationMs } from '../../../../protocol/workloads/run-state.ts';
import { call } from '../../../api/client.ts';
import { runTones } from '../../../format/run-tones.ts';
import { formatElapsed } from '../../../format/time.ts';
import { linkTo } from '../../../store/link.ts';
import type { AppName } from '../../../store/lists.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { goTo, route } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { LazyLogs } from '../../inspection/logs/lazy-logs.tsx';
import { VersionName } from './use-app-data.ts';

const linkToRun = ({ stack, app, id }: Run): string => linkTo(['apps', stack, app], { run: id });

/** Lists the runs of a job with their results, and shows the output of the selected run or else of the latest one. */
export function RunsPanel({ name }: { readonly name: AppName }) {
  const result = useList('listRuns', { query: name, topics: ['apps'], keyOf: ({ id }) => id });
  const runNow = (
    <IfAllowed permission="app.deploy">
      <button type="button" onClick={() => openDialog(() => <StartRun name={name} />)}>
        {t('run.start')}
      </button>
    </IfAllowed>
  );
  return (
    <ResourceView of={result}>
      {(runs) => {
        const shown = runs.find(({ id }) => id === route.value.query.get('run')) ?? runs.find(hasAttempts);
        return (
          <div class="column">
            <Panel title={t('run.many')} isFlush actions={runNow}>
              {runs.length === 0 ? (
                <Empty title={t('run.none')} />
              ) : (
                <Table caption={t('run.many')} columns={columns()} items={runs} keyOf={({ id }) => id} />
              )}
            </Panel>
            {shown !== undefined && (
              <Panel title={t('run.output', { id: shown.id })}>
                <LazyLogs source={{ ...name, run: shown.id }} name={`${name.stack}-${name.app}-${shown.id}`} />
              </Panel>
            )}
          </div>
        );
      }}
    </ResourceView>
  );
}

const hasAttempts = ({ attempts }: Run): boolean => attempts.length > 0;

const columns = (): readonly Column<Run>[] => [
  { label: t('run.one'), cell: (run) => <a href={linkToRun(run)}>{run.id}</a> },
  { label: t('column.state'), cell: ({ state }) => <Status tone={runTones[state]}>{t(`run.state.${state}`)}</Status> },
  { label: t('run.exitCode'), isNumber: true, cell: ({ exitCode }) => exitCode ?? '–' },
  { label: t('column.version'), cell: (run) => <VersionName {...run} /> },
  { label: t('run.attempts'), cell: ({ attempts }) => attempts.map(({ hostName }) => hostName).join(', ') || '–' },
  { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  {
    label: t('run.duration'),
    isNumber: true,
    cell: (run) => {
      const ms = isActive(run) ? undefined : runDurationMs(run, Date.now());
      return ms === undefined ? '–' : formatElapsed(ms);
    },
  },
  {
    label: t('column.detail'),
    cell: (run) => (
      <span class="wrap">
        <MessageText of={{ detail: '', ...run }} />
      </span>
    ),
  },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (run) =>
      isActive(run) && (
        <IfAllowed permission="job.stop">
          <button type="button" disabled={run.cancelRequested} onClick={() => openDialog(() => <StopRun run={run} />)}>
            {t('run.stop')}
          </button>
        </IfAllowed>
      ),
  },
];

function StartRun({ name }: { readonly name: AppName }) {
  const onSubmit = async (): Promise<void> => {
    const run = await call('startRun', { params: name, body: {} });
    refresh('listRuns');
    goTo(linkToRun(run));
  };
  return (
    <ActionDialog title={t('run.startTitle', { app: name.app })} action={t('run.start')} onSubmit={onSubmit}>
      <p>{t('run.startDescription')}</p>
    </ActionDialog>
  );
}

function StopRun({ run: { stack, app, id } }: { readonly run: Run }) {
  const onSubmit = async (): Promise<void> => {
    await call('stopRun', { params: { stack, app, run: id } });
    refresh('listRuns');
  };
  return (
    <ActionDialog title={t('run.stopTitle')} action={t('run.stop')} isDanger onSubmit={onSubmit}>
      <p>{t('run.stopDescription')}</p>
    </ActionDialog>
  );
}
