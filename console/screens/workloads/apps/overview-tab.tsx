import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppItem } from '../../../../protocol/schemas/workloads/app.ts';
import { isAsleep } from '../../../../protocol/stacks/sleep.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { t } from '../../../text/text.ts';
import { lazy } from '../../../ui/lazy.tsx';
import { Empty } from '../../../ui/panel.tsx';
import { VolumesPanel } from '../../storage/volumes/related-volumes.tsx';
import { AppTiles } from './app-tiles.tsx';
import { DeploymentPanel } from './deployment-panel.tsx';
import { useVersionName } from './use-app-data.ts';

const SchedulePanel = lazy(async () => (await import('./schedule-panel.tsx')).SchedulePanel);
const RunsPanel = lazy(async () => (await import('./runs-panel.tsx')).RunsPanel);

/** Shows an app's replicas or runs, with its volumes. */
export function OverviewTab({ app, containers }: { readonly app: AppItem; readonly containers: readonly Container[] }) {
  const name = { stack: app.stack, app: app.name };
  return (
    <div class="column">
      {app.cron !== undefined && <SchedulePanel app={app} cron={app.cron} />}
      {isJob(app) ? <RunsPanel name={name} /> : <Deployments app={app} containers={containers} />}
      <VolumesPanel of={name} />
    </div>
  );
}

function Deployments({ app, containers }: { readonly app: AppItem; readonly containers: readonly Container[] }) {
  const nameOfVersion = useVersionName(app);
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
          nameOfVersion={nameOfVersion}
          containers={containers.filter(({ cluster }) => cluster === deployment.cluster)}
          replicaStates={(app.replicaStates ?? []).filter(({ cluster }) => cluster === deployment.cluster)}
        />
      ))}
    </>
  );
}
