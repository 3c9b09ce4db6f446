import { isJob } from '../../../../protocol/run-state.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppItem } from '../../../../protocol/schemas/workloads/app.ts';
import { isAsleep } from '../../../../protocol/sleep.ts';
import { operationState } from '../../../format/state.ts';
import { linkTo } from '../../../store/link.ts';
import { appText } from '../../../text/app-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { VolumesPanel } from '../../storage/volumes/related-volumes.tsx';
import { isDeploy } from './app-facts.ts';
import { AppTiles } from './app-tiles.tsx';
import { DeploymentPanel } from './deployment-panel.tsx';
import { useRecentOperations } from './use-app-data.ts';

const SchedulePanel = lazy(async () => (await import('./schedule-panel.tsx')).SchedulePanel);
const RunsPanel = lazy(async () => (await import('./runs-panel.tsx')).RunsPanel);

const DEPLOYS_MAX = 5;

/** Shows an app's replicas or runs, with its recent deploys and volumes. */
export function OverviewTab({ app, containers }: { readonly app: AppItem; readonly containers: readonly Container[] }) {
  const name = { stack: app.stack, app: app.name };
  return (
    <div class="column">
      {app.cron !== undefined && <SchedulePanel app={app} cron={app.cron} />}
      {isJob(app) ? <RunsPanel name={name} /> : <Deployments app={app} containers={containers} />}
      <RecentDeploys app={app} />
      <VolumesPanel of={name} />
    </div>
  );
}

function Deployments({ app, containers }: { readonly app: AppItem; readonly containers: readonly Container[] }) {
  if (app.deployments.length === 0) return <Empty title={t('app.notDeployed')} />;
  return (
    <>
      <AppTiles app={app} containers={containers} />
      {app.deployments.map((deployment) => (
        <DeploymentPanel
          isGlobal={app.mode === 'global'}
          isAsleep={isAsleep(app)}
          key={deployment.cluster}
          name={{ stack: app.stack, app: app.name }}
          deployment={deployment}
          containers={containers.filter(({ cluster }) => cluster === deployment.cluster)}
        />
      ))}
    </>
  );
}

function RecentDeploys({ app }: { readonly app: AppItem }) {
  const deploys = useRecentOperations(app)?.filter(isDeploy).slice(0, DEPLOYS_MAX) ?? [];
  if (deploys.length === 0) return null;
  return (
    <Panel
      title={appText('recent')}
      isFlush
      actions={<a href={linkTo(['apps', app.stack, app.name], { tab: 'operations' })}>{t('action.all')}</a>}
    >
      <ul class="item-list">
        {deploys.map((deploy) => {
          const { tone, label } = operationState(deploy);
          return (
            <li key={deploy.id}>
              <div class="operation">
                <a href={linkTo(['operations', deploy.id])}>{`v${deploy.version} · ${t(`kind.${deploy.kind}`)}`}</a>
                <span class="muted">{deploy.actor}</span>
                <Age at={deploy.createdAt} />
              </div>
              <Status tone={tone} title={detailText(deploy.problem)}>
                {t(label)}
              </Status>
            </li>
          );
        })}
      </ul>
    </Panel>
  );
}
