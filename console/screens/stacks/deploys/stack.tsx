import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { isDeployedFromSource } from '../../../../protocol/stack-parts.ts';
import { linkTo } from '../../../store/link.ts';
import { useStack } from '../../../store/lists.ts';
import { route } from '../../../store/router.ts';
import { Domains } from '../../traffic/network/domains.tsx';
import { BinNote } from './bin.tsx';
import '../../../style/stack-page.css';
import { sourceText } from '../../../text/source-text.ts';
import { stackPageText } from '../../../text/stack-page-text.ts';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Tabs } from '../../../ui/tabs.tsx';
import { LazyStackMetrics } from '../../inspection/metrics/lazy-metrics.tsx';
import { DataTab } from './data-tab.tsx';
import { DeploysTab } from './deploys/deploys-tab.tsx';
import { PushScreen } from './git/push-screen.tsx';
import { LogsTab } from './logs-tab.tsx';
import { OverviewTab } from './overview-tab.tsx';
import { PreviewsTab } from './previews/previews-tab.tsx';
import { SettingsTab } from './settings-tab.tsx';
import { FilesPanel } from './source/files-panel.tsx';
import { StackChangesBar } from './source/stack-changes-bar.tsx';
import { VariablesTab } from './source/variables-tab.tsx';
import { StackHead } from './stack-head.tsx';

const tabs = [
  'overview',
  'deploys',
  'source',
  'variables',
  'domains',
  'logs',
  'metrics',
  'previews',
  'data',
  'settings',
] as const;

function tabsOf(stack: Stack) {
  const { git, preview } = stack;
  const hasSource = isDeployedFromSource(stack);
  const isShown: Partial<Record<(typeof tabs)[number], boolean>> = {
    deploys: hasSource,
    source: hasSource,
    // A preview takes its variables from its parent's settings.
    variables: hasSource && !preview,
    previews: git !== undefined && !preview,
  };
  return tabs.filter((id) => isShown[id] ?? true);
}

/** Shows `#/stacks/NAME`, one of its tabs, or `/pushes/ID`. */
export function StackScreen({ name }: { readonly name: string }) {
  const [, , section, push] = route.value.parts;
  const result = useStack(name);
  if (section === 'pushes' && push !== undefined) return <PushScreen name={name} id={push} />;
  return <ResourceView of={result}>{(stack) => <StackView stack={stack} section={section} />}</ResourceView>;
}

function StackView({ stack, section }: { readonly stack: Stack; readonly section: string | undefined }) {
  const { name, git, hasSource } = stack;
  const tab = tabsOf(stack).find((id) => id === section) ?? 'overview';
  return (
    <>
      <StackHead stack={stack} />
      <Tabs
        label={name}
        current={tab}
        tabs={tabsOf(stack).map((id) => ({ id, label: stackPageText(id), href: linkTo(['stacks', name, id]) }))}
      />
      <div class="column">
        {stack.bin && <BinNote name={name} />}
        {tab === 'overview' && !stack.bin && <OverviewTab stack={stack} />}
        {tab === 'deploys' && <DeploysTab stack={stack} />}

        {(tab === 'source' || tab === 'variables') && !git && !hasSource && (
          <p class="note">{sourceText('noSource')}</p>
        )}
        {tab === 'source' && hasSource && <FilesPanel stack={stack} />}
        {tab === 'variables' && <VariablesTab stack={stack} />}

        {tab === 'domains' && <Domains stack={name} />}

        {tab === 'logs' && <LogsTab stack={stack} />}
        {tab === 'metrics' && <LazyStackMetrics stack={stack} />}
        {tab === 'previews' && <PreviewsTab stack={name} />}
        {tab === 'data' && <DataTab stack={stack} />}
        {tab === 'settings' && <SettingsTab stack={stack} />}
      </div>
      <StackChangesBar stack={stack} />
    </>
  );
}
