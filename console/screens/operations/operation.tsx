import type { Operation } from '../../../protocol/schemas/operation.ts';
import { call } from '../../api/client.ts';
import { operationState } from '../../format/state.ts';
import { formatElapsed } from '../../format/time.ts';
import { nowMs } from '../../store/clock.ts';
import { linkTo } from '../../store/link.ts';
import { useOperation } from '../../store/lists.ts';
import { rebootText } from '../../text/reboot-text.ts';
import { stackText } from '../../text/stack-text.ts';
import { detailText, t } from '../../text/text.ts';
import { upgradeText } from '../../text/upgrade-text.ts';
import { Age } from '../../ui/age.tsx';
import { ActionDialog, openDialog } from '../../ui/dialog.tsx';
import { IfAllowed } from '../../ui/if-allowed.tsx';
import { Progress } from '../../ui/meter.tsx';
import { Facts, PageHead, Panel } from '../../ui/panel.tsx';
import { ProblemBox } from '../../ui/problem-box.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { Badge } from '../../ui/status.tsx';
import { SkippedHosts } from '../apps/skipped-hosts.tsx';
import { ServicesPanel } from '../stacks/services-panel.tsx';
import { ImageVolumesPanel } from '../volumes/related-volumes.tsx';
import { Decisions } from './decisions.tsx';
import { DeployWarnings } from './deploy-warnings.tsx';
import { RolloutPanel } from './rollout-panel.tsx';
import { Steps } from './steps.tsx';
import { isAppOperation, isStackOperation, Subject } from './subject.tsx';

/** Shows one operation live: its steps, placement decisions and result. */
export function OperationScreen({ id }: { readonly id: string }) {
  const result = useOperation(id);
  return <ResourceView of={result}>{(operation) => <OperationView operation={operation} />}</ResourceView>;
}

/** For these errors the failed containers are already removed, so the screen links to their last logs. */
const exits: readonly string[] = ['container-exited', 'container-unhealthy'];

function OperationView({ operation }: { readonly operation: Operation }) {
  const { id, kind, state, done, total, createdAt, finishedAt, actor, cancelRequested, problem } = operation;
  const { tone, label } = operationState(operation);
  const tookMs = (finishedAt === undefined ? nowMs.value : Date.parse(finishedAt)) - Date.parse(createdAt);
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['operations'])}>{t('nav.operations')}</a>}
        title={
          <span class="row">
            {t(`kind.${kind}`)} <Subject operation={operation} /> <Badge tone={tone}>{t(label)}</Badge>
          </span>
        }
        actions={
          state !== 'running' ? (
            <TryAgain operation={operation} />
          ) : (
            <IfAllowed permission="operation.cancel">
              <button
                type="button"
                class="danger"
                disabled={cancelRequested}
                onClick={() => openDialog(() => <Cancel operation={operation} />)}
              >
                {cancelRequested ? t('operation.cancelling') : t('operation.cancel')}
              </button>
            </IfAllowed>
          )
        }
      />
      <div class="stack">
        <DeployWarnings operation={operation} />
        {problem !== undefined && state === 'cancelled' && <p class="note">{detailText(problem)}</p>}
        {problem !== undefined && state !== 'cancelled' && (
          <ProblemBox problem={problem}>
            {isAppOperation(operation) && exits.includes(problem.code) && (
              <a href={linkTo(['apps', operation.group, operation.app, 'logs'], { previous: 'true' })}>
                {t('operation.lastOutput')}
              </a>
            )}
          </ProblemBox>
        )}
        {isAppOperation(operation) && operation.rollout !== undefined && (
          <RolloutPanel
            group={operation.group}
            app={operation.app}
            cluster={operation.cluster ?? 'default'}
            operationId={id}
            rollout={operation.rollout}
          />
        )}
        <div class="columns">
          <Panel
            title={t('operation.steps')}
            isFlush
            actions={<Progress done={done} total={total} label={t('column.progress')} />}
          >
            <Steps operation={operation} />
          </Panel>
          <Panel title={t('operation.facts')}>
            <Facts
              facts={[
                [t('column.started'), <Age key="begun" at={createdAt} />],
                [t('operation.took'), formatElapsed(tookMs)],
                [t('operation.actor'), actor],
                [t('operation.id'), <code key="id">{id}</code>],
              ]}
            />
          </Panel>
        </div>
        {isStackOperation(operation) && state === 'succeeded' && kind !== 'stack-remove' && (
          <ServicesPanel stack={operation.group} />
        )}
        {isAppOperation(operation) && (kind === 'deploy' || kind === 'upgrade') && (
          <ImageVolumesPanel group={operation.group} app={operation.app} />
        )}
        {isAppOperation(operation) && <SkippedHosts skipped={operation.skipped} />}
        {isAppOperation(operation) && <Decisions operation={operation} />}
      </div>
    </>
  );
}

/** Links to the deploy form with the input of a failed or cancelled deployment. */
function TryAgain({ operation }: { readonly operation: Operation }) {
  const { state, kind } = operation;
  if (kind === 'stack-deploy' && state !== 'succeeded')
    return (
      <IfAllowed permission="stack.deploy">
        <a class="button" href={linkTo(['deploy-stack', operation.group])}>
          {t('operation.again')}
        </a>
      </IfAllowed>
    );
  if (!isAppOperation(operation) || state === 'succeeded' || (kind !== 'deploy' && kind !== 'upgrade')) return null;
  const { group, app, cluster, version, id } = operation;
  // A failed upgrade keeps its version, but a failed first deployment deletes it.
  const from = kind === 'upgrade' && version !== undefined ? { version: String(version) } : {};
  return (
    <IfAllowed permission="app.deploy">
      <a class="button" href={linkTo(['deploy'], { group, app, cluster, ...from, after: id })}>
        {t('operation.again')}
      </a>
    </IfAllowed>
  );
}

function Cancel({ operation }: { readonly operation: Operation }) {
  return (
    <ActionDialog
      title={t('operation.cancelTitle')}
      action={t('operation.cancel')}
      isDanger
      onSubmit={() => call('cancelOperation', { params: { operation: operation.id } })}
    >
      <p>{cancelDescription(operation)}</p>
    </ActionDialog>
  );
}

function cancelDescription(operation: Operation): string {
  if (operation.kind === 'mesh-upgrade') return upgradeText('cancelDescription');
  if (operation.kind === 'reboot') return rebootText('cancelDescription');
  return isStackOperation(operation) ? stackText('cancelDescription') : t('operation.cancelDescription');
}
