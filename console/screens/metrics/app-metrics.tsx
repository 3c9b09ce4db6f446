import type { App } from '../../../protocol/schemas/app.ts';
import type { Container } from '../../../protocol/schemas/host.ts';
import { nowMs } from '../../store/clock.ts';
import { linkTo } from '../../store/link.ts';
import { useOperations } from '../../store/lists.ts';
import { useItem } from '../../store/resource.ts';
import { chartText } from '../../text/chart-text.ts';
import { t } from '../../text/text.ts';
import { Age } from '../../ui/age.tsx';
import { Empty } from '../../ui/panel.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { UsageCharts } from './metrics.tsx';
import { chosenRange, POLL_MS, RANGE_MS, RangeChoice } from './range-choice.tsx';
import { ReplicaMetrics } from './replica-metrics.tsx';

const OPERATIONS_MAX = 50;
const DEPLOY_LINKS_MAX = 8;
const deployKinds = ['deploy', 'upgrade', 'rollback'];

/** Shows an app's total usage with its deploys marked, followed by the usage of its current replicas. */
export function AppMetricsView({ app, containers }: { readonly app: App; readonly containers: readonly Container[] }) {
  const range = chosenRange();
  const params = { group: app.group, app: app.name };
  const result = useItem('getAppMetrics', { params, query: { since: range }, pollMs: POLL_MS[range] });
  const { value: operations = [] } = useOperations({ ...params, limit: OPERATIONS_MAX });
  const deploys = operations.flatMap((operation) => {
    const { id, kind, createdAt } = operation;
    const atMs = Date.parse(createdAt);
    const isShown = deployKinds.includes(kind) && atMs > nowMs.peek() - RANGE_MS[range];
    return isShown && 'appUid' in operation && operation.appUid === app.uid
      ? [{ id, createdAt, atMs, label: `v${operation.version}` }]
      : [];
  });
  return (
    <div class="stack">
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
      <ResourceView of={result}>
        {({ history, missing }) => (
          <>
            {missing.length > 0 && <p class="note">{`${chartText('missing')} ${missing.join(', ')}`}</p>}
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
