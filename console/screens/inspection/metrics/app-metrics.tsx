import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { linkTo } from '../../../store/link.ts';
import { useOperations, useRoutes } from '../../../store/lists.ts';
import { useItem } from '../../../store/resource.ts';
import { chartText } from '../../../text/chart-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Empty } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { useVersionName } from '../../workloads/apps/use-app-data.ts';
import { UsageCharts } from './metrics.tsx';
import { chosenRange, Limitations, RangeChoice } from './range-choice.tsx';
import { ReplicaMetrics } from './replica-metrics.tsx';
import { RequestMetrics } from './request-metrics.tsx';

const OPERATIONS_MAX = 50;
const DEPLOY_LINKS_MAX = 8;
const deployKinds = ['deploy', 'upgrade', 'rollback'];

/** Shows an app's requests and total usage with its deploys marked, followed by the usage of its current replicas. */
export function AppMetricsView({ app, containers }: { readonly app: App; readonly containers: readonly Container[] }) {
  const range = chosenRange();
  const params = { stack: app.stack, app: app.name };
  const result = useItem('getAppMetrics', { params, query: range.query, pollMs: range.pollMs });
  const { value: routes = [] } = useRoutes(params);
  const { value: operations = [] } = useOperations({ ...params, limit: OPERATIONS_MAX });
  const nameOfVersion = useVersionName(app);
  const deploys = operations.flatMap((operation) => {
    const { id, kind, createdAt } = operation;
    const atMs = Date.parse(createdAt);
    const isShown =
      deployKinds.includes(kind) && atMs > range.sinceMs && (range.preset !== undefined || atMs < range.untilMs);
    return isShown && 'appUid' in operation && operation.appUid === app.uid && operation.version !== undefined
      ? [{ id, createdAt, atMs, label: nameOfVersion(operation.version) }]
      : [];
  });
  return (
    <div class="column">
      <RangeChoice range={range} />
      {deploys.length > 0 && (
        <p class="row small">
          <span class="muted">{chartText('deploys')}</span>
          {deploys.slice(0, DEPLOY_LINKS_MAX).map(({ id, label, createdAt }) => (
            <a key={id} href={linkTo(['operations', id])}>
              {label} (<Age at={createdAt} />)
            </a>
          ))}
        </p>
      )}
      <RequestMetrics app={params} routes={routes} marks={deploys} />
      <ResourceView of={result}>
        {({ history, missing }) => (
          <>
            <Limitations availableFromMs={history.availableFromMs} missing={missing} />
            {history.atMs.length === 0 ? (
              <Empty title={t('metrics.none')}>{chartText('none')}</Empty>
            ) : (
              <UsageCharts history={history} range={range} marks={deploys} />
            )}
          </>
        )}
      </ResourceView>
      <ReplicaMetrics containers={containers} />
    </div>
  );
}
