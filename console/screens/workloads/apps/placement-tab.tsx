import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { appText } from '../../../text/app-text.ts';
import { t } from '../../../text/text.ts';
import { Empty } from '../../../ui/panel.tsx';
import { CapacityTable } from '../../foundation/hosts/capacity-tab.tsx';
import { Decisions } from '../../foundation/operations/decisions.tsx';
import { currentDecisions } from './app-facts.ts';
import { useRecentOperations } from './use-app-data.ts';

/** Shows what each host can take now, and the auctions that placed the app's current containers. */
export function PlacementTab({ app, containers }: { readonly app: App; readonly containers: readonly Container[] }) {
  const decisions = currentDecisions(useRecentOperations(app) ?? [], containers);
  if (app.deployments.length === 0) return <Empty title={t('app.notDeployed')} />;
  return (
    <div class="column">
      {app.deployments.map(({ cluster }) => (
        <div key={cluster} class="column-tight">
          <h2>{appText('now', { cluster })}</h2>
          <CapacityTable query={{ app: `${app.stack}/${app.name}`, cluster }} />
        </div>
      ))}
      {decisions.length > 0 && (
        <div class="column-tight">
          <h2>{appText('history')}</h2>
          <p class="muted">{appText('historyHint')}</p>
          <Decisions operation={{ stack: app.stack, app: app.name, decisions }} />
        </div>
      )}
    </div>
  );
}
