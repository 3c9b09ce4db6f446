import type { Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import type { Stack } from '../../../../../protocol/schemas/stacks/stack.ts';
import { linkTo } from '../../../../store/link.ts';
import { useOperations } from '../../../../store/lists.ts';
import { stackPageText as text } from '../../../../text/stack-page-text.ts';
import { Empty, Panel } from '../../../../ui/panel.tsx';
import { ResourceView } from '../../../../ui/resource-view.tsx';
import { useGitStack } from '../git/repository-panels.tsx';
import { DeployRow } from './deploy-row.tsx';
import { historyOf } from './history-of.ts';

type Props = { readonly stack: Stack };

/** As many as a stack keeps of revisions and of pushes. */
const OPERATIONS_MAX = 10;

function useHistory(stack: Stack, pushes: readonly Push[]) {
  const query = { stack: stack.name, limit: OPERATIONS_MAX };
  const deploys = useOperations({ ...query, kind: 'stack-deploy' });
  const rollbacks = useOperations({ ...query, kind: 'stack-rollback' });
  const operations = deploys.value && rollbacks.value && [...deploys.value, ...rollbacks.value];
  return {
    value: operations && historyOf(stack, pushes, operations),
    problem: deploys.problem ?? rollbacks.problem,
  };
}

/** Lists the pushes, deploys and rollbacks of a stack as one history. */
export const DeploysTab = ({ stack }: Props) =>
  stack.git ? <GitHistory stack={stack} /> : <History stack={stack} pushes={[]} />;

const GitHistory = ({ stack }: Props) => (
  <ResourceView of={useGitStack(stack.name)}>{({ pushes }) => <History stack={stack} pushes={pushes} />}</ResourceView>
);

const History = ({ stack, pushes }: Props & { readonly pushes: readonly Push[] }) => (
  <ResourceView of={useHistory(stack, pushes)}>
    {(deploys) =>
      deploys.length === 0 ? (
        <Empty icon="operations" title={text('noDeploys')} />
      ) : (
        <ul class="panel" aria-label={text('deploys')}>
          {deploys.map((deploy, index) => (
            <DeployRow key={deploy.key} stack={stack} deploy={deploy} isLatest={index === 0} />
          ))}
        </ul>
      )
    }
  </ResourceView>
);

export function LatestDeploy({ stack }: Props) {
  const [deploy] = useHistory(stack, stack.git?.push ? [stack.git.push] : []).value ?? [];
  if (deploy === undefined) return null;
  const all = <a href={linkTo(['stacks', stack.name, 'deploys'])}>{text('allDeploys')}</a>;
  return (
    <Panel title={text('latestDeploy')} actions={all} isFlush>
      <ul>
        <DeployRow key={deploy.key} stack={stack} deploy={deploy} isLatest />
      </ul>
    </Panel>
  );
}
