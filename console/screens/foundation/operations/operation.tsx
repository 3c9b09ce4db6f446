import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { call } from '../../../api/client.ts';
import { operationState } from '../../../format/state.ts';
import { formatElapsed } from '../../../format/time.ts';
import { nowMs } from '../../../store/clock.ts';
import { linkTo } from '../../../store/link.ts';
import { useOperation, useStacks } from '../../../store/lists.ts';
import { goTo } from '../../../store/router.ts';
import { interruptionText } from '../../../text/interruption-text.ts';
import { newText } from '../../../text/new-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { CopyButton } from '../../../ui/copy-button.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { PageHead } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Badge } from '../../../ui/status.tsx';
import { BinNote } from '../../stacks/deploys/bin.tsx';
import { FleetActions } from './fleet-actions.tsx';
import { ImportChoice } from './import-choice.tsx';
import { ProgressView } from './progress-view.tsx';
import { operationTitle, Subject } from './subject.tsx';

/** Shows one operation live: its steps, placement decisions and result. */
export function OperationScreen({ id }: { readonly id: string }) {
  const result = useOperation(id);
  return <ResourceView of={result}>{(operation) => <OperationView operation={operation} />}</ResourceView>;
}

function OperationView({ operation }: { readonly operation: Operation }) {
  const { id, createdAt, finishedAt, actor } = operation;
  const { tone, label } = operationState(operation);
  const tookMs = (finishedAt === undefined ? nowMs.value : Date.parse(finishedAt)) - Date.parse(createdAt);
  const stack = useStacks().value?.find(({ git }) => git?.push?.operationId === id || git?.push?.id === id);
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['operations'])}>{t('nav.operations')}</a>}
        title={
          <span class="row">
            <span class="wrap">{operationTitle(operation)}</span> <Badge tone={tone}>{t(label)}</Badge>
          </span>
        }
        actions={
          <>
            <FleetActions operation={operation} />
            <RetryButton operation={operation} />
            <CancelButton operation={operation} />
          </>
        }
      />
      <ImportChoice operation={operation} />
      <ProgressView
        operation={operation}
        push={stack?.git?.push}
        stack={('stack' in operation && operation.stack) || ''}
      >
        <p class="muted wrap">
          <Subject operation={operation} /> · <Age at={createdAt} /> ·{' '}
          {newText('facts', { actor, duration: formatElapsed(tookMs) })}{' '}
          <CopyButton value={id} name={t('operation.id')} />
        </p>
        {operation.kind === 'stack-bin' && operation.stack && <BinNote name={operation.stack} />}
      </ProgressView>
    </>
  );
}

export const CancelButton = ({ operation }: { readonly operation: Operation }) =>
  operation.canCancel && (
    <IfAllowed permission="operation.cancel">
      <button
        type="button"
        class="danger"
        disabled={operation.cancelRequested}
        onClick={() => openDialog(() => <Cancel operation={operation} />)}
      >
        {operation.cancelRequested ? t('operation.cancelling') : t('operation.cancel')}
      </button>
    </IfAllowed>
  );

function Cancel({ operation }: { readonly operation: Operation }) {
  return (
    <ActionDialog
      title={t('operation.cancelTitle')}
      action={t('operation.cancel')}
      isDanger
      onSubmit={() => call('cancelOperation', { params: { operation: operation.id } })}
    >
      <p>{t('operation.cancelDescription')}</p>
    </ActionDialog>
  );
}

const RetryButton = ({ operation }: { readonly operation: Operation }) =>
  operation.canRetry && (
    <IfAllowed permission="operation.retry">
      <button type="button" onClick={() => openDialog(() => <Retry operation={operation} />)}>
        {t('operation.retry')}
      </button>
    </IfAllowed>
  );

function Retry({ operation }: { readonly operation: Operation }) {
  const retry = async () => {
    const { id } = await call('retryOperation', { params: { operation: operation.id } });
    goTo(linkTo(['operations', id]));
  };
  const interruption = interruptionText(operation.kind);
  return (
    <ActionDialog
      title={operationTitle(operation)}
      action={t('operation.retry')}
      isDanger={interruption !== undefined}
      onSubmit={retry}
    >
      {interruption !== undefined && <p>{interruption}</p>}
      <p>{t('operation.retryDescription')}</p>
    </ActionDialog>
  );
}
