import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { isDeployedFromSource } from '../../../../protocol/stacks/stack-parts.ts';
import { useStack } from '../../../store/lists.ts';
import { route } from '../../../store/router.ts';
import { Domains } from '../../traffic/network/domains.tsx';
import { BinNote } from './bin.tsx';
import '../../../style/stack-page.css';
import { sourceText } from '../../../text/source-text.ts';
import { stackPageText } from '../../../text/stack-page-text.ts';
import { t } from '../../../text/text.ts';
import { lazy } from '../../../ui/lazy.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Tabs } from '../../../ui/tabs.tsx';
import { Timeline } from '../../data/backups/timeline.tsx';
import { DatabasesPanel } from '../../data/databases/databases-panel.tsx';
import { LinkedVariables } from '../../data/databases/links-panel.tsx';
import { UpdatesTab } from '../../data/updates/updates-tab.tsx';
import { OperationsPanel } from '../../foundation/operations/operation-table.tsx';
import { LazyStackMetrics } from '../../inspection/metrics/lazy-metrics.tsx';
import { useVolumes } from '../../storage/volumes/use-volumes.ts';
import { VolumeTable } from '../../storage/volumes/volume-table.tsx';
import { DeploysTab } from './deploys/deploys-tab.tsx';
import { PushScreen } from './git/push-screen.tsx';
import { LogsTab } from './logs-tab.tsx';
import { OverviewTab } from './overview-tab.tsx';
import { PartList } from './part-list.tsx';
import { PreviewsTab } from './previews/previews-tab.tsx';
import { SettingsTab } from './settings-tab.tsx';
import { FilesPanel } from './source/files-panel.tsx';
import { StackChangesBar } from './source/stack-changes-bar.tsx';
import { VariablesTab } from './source/variables-tab.tsx';
import { StackHead } from './stack-head.tsx';
import { findView, linkToTab, type StackTab, tabOf, tabsOf, viewsOf } from './stack-tabs.ts';

const AppPanel = lazy(async () => (await import('../../workloads/apps/app-panel.tsx')).AppPanel);

interface Props {
  readonly name: string;
  /** The app or database whose panel is open. */
  readonly app?: string;
}

/** Shows `#/stacks/NAME`, one of its tabs, or `/pushes/ID`. `#/apps/NAME/APP` is the same page, with a panel open. */
export function StackScreen({ name, app }: Props) {
  const [, , section, push] = route.value.parts;
  const result = useStack(name);
  if (app === undefined && section === 'pushes' && push !== undefined) return <PushScreen name={name} id={push} />;
  return <ResourceView of={result}>{(stack) => <StackView stack={stack} app={app} />}</ResourceView>;
}

function StackView({ stack, app }: { readonly stack: Stack; readonly app: string | undefined }) {
  const { name } = stack;
  const { parts, query } = route.value;
  const view = findView(parts[3] ?? query.get('tab'));
  const tab = app === undefined ? (tabsOf(stack).find((id) => id === parts[2]) ?? 'overview') : tabOf(view);
  // The graph of the Overview tab already shows the parts.
  // A stack in the bin has no canvas. Its list leads to an app that must be undeployed before the stack can start again.
  const hasPartList =
    app !== undefined || (stack.bin ? tab === 'overview' : tab !== 'overview' && viewsOf(tab).length > 0);
  return (
    <>
      <StackHead stack={stack} hasPanel={app !== undefined} />
      <Tabs
        label={name}
        current={tab}
        tabs={tabsOf(stack).map((id) => ({ id, label: stackPageText(id), href: linkToTab(name, id, app) }))}
      />
      <div class={hasPartList ? 'stack-body' : undefined}>
        {hasPartList && <PartList stack={stack} tab={tab} app={app} />}
        <div class="column">
          {stack.bin && <BinNote name={name} />}
          {app === undefined ? (
            <WholeStack stack={stack} tab={tab} />
          ) : (
            <AppPanel key={app} name={{ stack: name, app }} view={view} />
          )}
        </div>
      </div>
      {app === undefined && <StackChangesBar stack={stack} />}
    </>
  );
}

function WholeStack({ stack, tab }: { readonly stack: Stack; readonly tab: StackTab }) {
  const { name, git, hasSource, preview } = stack;
  const isFromSource = isDeployedFromSource(stack);
  // A preview takes its variables from its parent's settings.
  const hasVariables = isFromSource && !preview;
  return (
    <>
      {tab === 'overview' && !stack.bin && <OverviewTab stack={stack} />}
      {tab === 'deploys' && (isFromSource ? <DeploysTab stack={stack} /> : <OperationsPanel stack={name} />)}

      {(tab === 'source' || tab === 'variables') && isFromSource && !git && !hasSource && (
        <p class="note">{sourceText('noSource')}</p>
      )}
      {tab === 'source' && hasSource && <FilesPanel stack={stack} />}
      {tab === 'variables' &&
        (hasVariables ? <VariablesTab stack={stack} /> : <p class="muted">{stackPageText('variablesOfApps')}</p>)}
      {tab === 'variables' && <LinkedVariables stack={name} />}

      {tab === 'domains' && <Domains stack={name} />}

      {tab === 'logs' && <LogsTab stack={stack} />}
      {tab === 'metrics' && <LazyStackMetrics stack={stack} />}
      {tab === 'previews' && <PreviewsTab stack={name} />}
      {tab === 'data' && <DataTab stack={stack} />}
      {tab === 'updates' && <UpdatesTab stack={name} />}
      {tab === 'settings' && <SettingsTab stack={stack} />}
    </>
  );
}

/** Shows where a stack keeps its data, and how that data is protected. */
function DataTab({ stack }: { readonly stack: Stack }) {
  return (
    <>
      <DatabasesPanel stack={stack} />
      <ResourceView of={useVolumes({ stack: stack.name })}>
        {(volumes) =>
          volumes.length > 0 && (
            <Panel title={t('nav.volumes')} isFlush>
              <VolumeTable volumes={volumes} />
            </Panel>
          )
        }
      </ResourceView>
      <Timeline stack={stack.name} />
    </>
  );
}
