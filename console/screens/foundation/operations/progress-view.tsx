import type { ComponentChildren } from 'preact';
import { limits } from '../../../../protocol/limits.ts';
import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { isSequential } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { linkTo } from '../../../store/link.ts';
import { useItem } from '../../../store/resource.ts';
import { route } from '../../../store/router.ts';
import { newText } from '../../../text/new-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Progress } from '../../../ui/meter.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Shape } from '../../../ui/status.tsx';
import { StackPlanView } from '../../stacks/deploys/stack-plan-view.tsx';
import { ImageVolumesPanel } from '../../storage/volumes/related-volumes.tsx';
import { SkippedHosts } from '../../workloads/apps/skipped-hosts.tsx';
import { Decisions } from './decisions.tsx';
import { ImageBuild, ReleaseCommandOutput } from './deploy-logs.tsx';
import { DeployResult } from './deploy-result.tsx';
import { DeployWarnings } from './deploy-warnings.tsx';
import { RolloutPanel } from './rollout-panel.tsx';
import { stagesOf } from './stages.ts';
import { startedDeploys } from './started-deploys.ts';
import { Steps } from './steps.tsx';
import { isAppOperation } from './subject.tsx';
import '../../../style/new.css';

const DEPLOYS: readonly Operation['kind'][] = [
  'deploy',
  'upgrade',
  'rollback',
  'stack-deploy',
  'stack-rollback',
  'stack-fork',
  'stack-adopt',
];
/** For these errors the failed containers are already removed, so the screen links to their last logs. */
const EXITS: readonly string[] = ['container-exited', 'container-unhealthy'];
const tones = { waiting: 'idle', running: 'busy', done: 'ok', failed: 'bad', skipped: 'idle' } as const;

interface Props {
  readonly stack: string;
  readonly push: Push | undefined;
  /** A push has none until its images are built. */
  readonly operation: Operation | undefined;
}

/** Follows an operation or a push. For a deploy it shows the stages, the logs and then the URL. `children` say who started it. */
export function ProgressView({ children, ...props }: Props & { readonly children: ComponentChildren }) {
  const { stack, push, operation } = props;
  const ofApp = operation && isAppOperation(operation) ? operation : undefined;
  const releaseCommands = operation && isSequential(operation) ? operation.releaseCommands : undefined;
  const isDeploy = operation === undefined || DEPLOYS.includes(operation.kind);
  const { notices = push?.notices ?? [], retryLink, linking } = startedDeploys.find(linkTo(route.value.parts)) ?? {};
  const state = push?.state ?? operation?.state;
  return (
    <div class="column progress-view">
      <div>{children}</div>
      {isDeploy && (
        <ol class="panel stages" aria-label={t('column.progress')}>
          {stagesOf(push, operation).map((stage) => (
            <li key={stage.name} class={`stage-${stage.state}`}>
              <Shape tone={tones[stage.state]} size={20} />
              <strong>{newText(`stage.${stage.name}`)}</strong>
              <span class="muted small">{stackText(`step.${stage.state}`)}</span>
            </li>
          ))}
        </ol>
      )}
      {isDeploy && state === 'succeeded' && <DeployResult stack={stack} app={ofApp?.app} linking={linking} />}
      {linking && state === 'running' && <p class="note">{newText('willLink')}</p>}
      <Failure {...props} retryLink={retryLink} />
      {operation && <DeployWarnings operation={operation} />}
      <PlanNotices title={newText('warnings')} of={notices.filter(({ level }) => level !== 'note')} />
      {ofApp?.rollout && (
        <RolloutPanel
          stack={stack}
          app={ofApp.app}
          cluster={ofApp.cluster ?? 'default'}
          operationId={ofApp.id}
          rollout={ofApp.rollout}
        />
      )}
      {operation && (
        <Panel
          title={t('operation.steps')}
          isFlush
          actions={<Progress done={operation.done} total={operation.total} label={t('column.progress')} />}
        >
          <Steps operation={operation} />
        </Panel>
      )}
      {releaseCommands?.map(({ app, operationIds }) =>
        operationIds.map((id) => <ReleaseCommandOutput key={id} app={app} operationId={id} />),
      )}
      {push?.builds.map((each) => (
        <ImageBuild key={each.buildId} stack={stack} {...each} />
      ))}
      {ofApp && (ofApp.kind === 'deploy' || ofApp.kind === 'upgrade') && (
        <ImageVolumesPanel stack={stack} app={ofApp.app} />
      )}
      <PlanNotices title={newText('notes')} of={notices.filter(({ level }) => level === 'note')} />
      {ofApp && <SkippedHosts skipped={ofApp.skipped} />}
      {operation && (ofApp?.decisions ?? operation.steps.filter((step) => step.operationIds)).length > 0 && (
        <Collapsible title={newText('why')} summary={newText('whyHint')} isLazy>
          <div class="column">{ofApp ? <Decisions operation={ofApp} /> : <ChildDecisions id={operation.id} />}</div>
        </Collapsible>
      )}
    </div>
  );
}

const PlanNotices = ({ title, of }: { readonly title: string; readonly of: Push['notices'] }) =>
  of.length > 0 && (
    <Panel title={title}>
      <StackPlanView plan={{ notices: of, apps: [], seeds: [] }} />
    </Panel>
  );

/** Says why a deploy has failed, waits or was cancelled, and links to the form that has its input. */
function Failure({ retryLink, ...props }: Props & { readonly retryLink: string | undefined }) {
  const { stack, push, operation } = props;
  const { problem } = operation ?? {};
  // An operation has its problem while it still undoes its changes, and refuses another deploy until then.
  const link = operation?.state === 'running' ? undefined : (retryLink ?? formLinkOf(props));
  const next = (
    <div class="row next-steps">
      {link && (
        <IfAllowed permission={operation && isAppOperation(operation) ? 'app.deploy' : 'stack.deploy'}>
          <a class="button" href={link}>
            {t('operation.again')}
          </a>
        </IfAllowed>
      )}
      {operation && isAppOperation(operation) && EXITS.includes(problem?.code ?? '') && (
        <a href={linkTo(['apps', stack, operation.app, 'logs'], { previous: 'true' })}>{t('operation.lastOutput')}</a>
      )}
    </div>
  );
  const isStopped = operation?.state === 'cancelled' || operation?.state === 'superseded';
  if (problem && !isStopped) return <ProblemBox problem={problem}>{next}</ProblemBox>;
  if (detailText(problem ?? push) === '' && !isStopped) return null;
  return (
    <div class={push?.state === 'failed' && !problem ? 'problem' : 'note'} role="status">
      <div class="grow">
        <p class="lines wrap">
          <MessageText of={problem ?? push} />
        </p>
        {(push === undefined || push.state === 'failed') && next}
      </div>
    </div>
  );
}

function formLinkOf({ stack, push, operation }: Props): string | undefined {
  // A preview takes its settings from its parent.
  if (push) return push.ref.startsWith('refs/heads/') ? linkTo(['deploy-stack', stack]) : undefined;
  if (operation?.kind === 'stack-deploy') return linkTo(['deploy-stack', stack]);
  if (operation?.kind !== 'deploy' && operation?.kind !== 'upgrade') return undefined;
  const { kind, app, cluster, version, id } = operation;
  // A failed upgrade keeps its version, but a failed first deployment deletes it.
  const from = kind === 'upgrade' && version !== undefined ? { version: String(version) } : {};
  return linkTo(['deploy'], { stack, app, cluster, ...from, after: id });
}

function ChildDecisions({ id }: { readonly id: string }) {
  const result = useItem('listDecisions', {
    params: { operation: id },
    query: { limit: limits.pageItems },
    topics: ['operations'],
  });
  return (
    <ResourceView of={result}>
      {({ items }) => {
        if (items.length === 0) return <Empty title={newText('noAuction')} />;
        return [...Map.groupBy(items, ({ operationId }) => operationId)].map(([operationId, decisions]) => (
          <div key={operationId} class="column-tight">
            <h3>{decisions[0]?.app}</h3>
            {decisions[0] && <Decisions operation={{ ...decisions[0], decisions }} />}
          </div>
        ));
      }}
    </ResourceView>
  );
}
