import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { isDeployedFromSource } from '../../../../protocol/stacks/stack-parts.ts';
import { linkTo } from '../../../store/link.ts';
import { useAppsOf, useContainersOf } from '../../../store/lists.ts';
import { stackPageText as text } from '../../../text/stack-page-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { Empty } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { ProblemsOf } from '../../health/problem-list.tsx';
import { treeOf } from '../../workloads/topology/tree-of.ts';
import { LatestDeploy } from './deploys/deploys-tab.tsx';
import { StackGraph } from './stack-graph.tsx';

/** Shows what is wrong with a stack, its latest deploy, and the graph of its apps and databases. */
export function OverviewTab({ stack }: { readonly stack: Stack }) {
  const { name: stackName, apps: stackApps, overrides = [], others = [] } = stack;
  const hasSource = isDeployedFromSource(stack);
  const hasDatabases = others.some(({ kind }) => kind === 'database');
  const apps = useAppsOf(stackName);
  const containers = useContainersOf({ stack: stackName });
  const own = apps.value?.filter((app) => stackApps.some(({ name }) => name === app.name));
  const trees = own && containers.value && treeOf(own, containers.value, '');
  return (
    <>
      <ProblemsOf stack={stackName} />
      {hasSource && <LatestDeploy stack={stack} />}
      <ResourceView of={{ value: trees, problem: apps.problem ?? containers.problem }}>
        {(loaded) =>
          loaded.length > 0 || hasDatabases ? (
            <StackGraph stack={stack} trees={loaded} />
          ) : (
            !hasSource && (
              <Empty icon="apps" title={stackText('noApps')}>
                {text('emptyHint')}
              </Empty>
            )
          )
        }
      </ResourceView>
      {overrides.length > 0 && (
        <p class="small">
          <a href={linkTo(['stacks', stackName, 'settings'])}>{text('hasOverrides', { count: overrides.length })}</a>
        </p>
      )}
    </>
  );
}
