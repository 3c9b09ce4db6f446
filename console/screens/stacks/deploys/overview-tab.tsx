import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { isDeployedFromSource } from '../../../../protocol/stack-parts.ts';
import { appState } from '../../../format/state.ts';
import { minuteMs } from '../../../store/clock.ts';
import { linkTo } from '../../../store/link.ts';
import { useContainersOf, useFailingRoutes } from '../../../store/lists.ts';
import { useList } from '../../../store/resource.ts';
import { stackPageText as text } from '../../../text/stack-page-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { Notices } from '../../../ui/notices.tsx';
import { Empty } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { AppProblem } from '../../workloads/apps/app-problem.tsx';
import { type AppNode, treeOf } from '../../workloads/topology/tree-of.ts';
import { LatestDeploy } from './deploys/deploys-tab.tsx';
import { DrillProblems } from './drills-panel.tsx';
import { StackGraph } from './stack-graph.tsx';

/** Each explanation needs its own requests. The graph shows the state of the other apps. */
const PROBLEMS_MAX = 3;

/** Shows what is wrong with a stack, its latest deploy, and the graph of its apps and databases. */
export function OverviewTab({ stack }: { readonly stack: Stack }) {
  const { name: stackName, git, apps: stackApps, overrides = [], others = [] } = stack;
  const hasSource = isDeployedFromSource(stack);
  const hasDatabases = others.some(({ kind }) => kind === 'database');
  const apps = useList('listApps', { query: { stack: stackName }, topics: ['apps'], keyOf: ({ name }) => name });
  const containers = useContainersOf({ stack: stackName });
  const own = apps.value?.filter((app) => stackApps.some(({ name }) => name === app.name));
  const trees = own && containers.value && treeOf(own, containers.value, '');
  const failingRoutes = useFailingRoutes();
  const isFailing = ({ app, containers: of }: AppNode) =>
    ['bad', 'warn'].includes(appState(app, of, minuteMs.value, failingRoutes).tone);
  return (
    <>
      <Notices of={git?.problem ? [git.problem] : []} />
      <DrillProblems stack={stackName} />
      {trees
        ?.filter(isFailing)
        .slice(0, PROBLEMS_MAX)
        .map((tree) => (
          <AppProblem key={tree.app.name} app={tree.app} containers={tree.containers} />
        ))}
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
