import type { Stack } from '../../../../../protocol/schemas/stacks/stack.ts';
import { linkTo } from '../../../../store/link.ts';
import { stackPageText as text } from '../../../../text/stack-page-text.ts';
import { Empty, Panel } from '../../../../ui/panel.tsx';
import { DeployRow } from './deploy-row.tsx';

type Props = { readonly stack: Stack };

/** Lists the deploys of a stack. */
export function DeploysTab({ stack }: Props) {
  const { deploys = [] } = stack;
  if (deploys.length === 0) return <Empty icon="operations" title={text('noDeploys')} />;
  return (
    <>
      <Hold stack={stack} />
      <ul class="panel" aria-label={text('deploys')}>
        {deploys.map((deploy, index) => (
          <DeployRow key={deploy.id} stack={stack} deploy={deploy} isLatest={index === 0} />
        ))}
      </ul>
    </>
  );
}

/** Shows the latest deploy. An automatic rollback comes with the deploy that it has undone, which has the reason. */
export function LatestDeploy({ stack }: Props) {
  const [latest, ...older] = stack.deploys ?? [];
  if (latest === undefined) return null;
  const failed = older.filter(({ number }) => latest.cause === 'automatic-rollback' && number === latest.previous);
  const all = <a href={linkTo(['stacks', stack.name, 'deploys'])}>{text('allDeploys')}</a>;
  return (
    <>
      <Hold stack={stack} />
      <Panel title={text('latestDeploy')} actions={all} isFlush>
        <ul>
          {[latest, ...failed].map((deploy) => (
            <DeployRow key={deploy.id} stack={stack} deploy={deploy} isLatest />
          ))}
        </ul>
      </Panel>
    </>
  );
}

function Hold({ stack: { git } }: Props) {
  if (git?.hold === undefined) return null;
  return <p class="note">{text('holds', { number: git.hold.deploy, commit: git.hold.commit.slice(0, 7) })}</p>;
}
