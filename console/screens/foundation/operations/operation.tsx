import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { call } from '../../../api/client.ts';
import { operationState } from '../../../format/state.ts';
import { formatElapsed } from '../../../format/time.ts';
import { nowMs } from '../../../store/clock.ts';
import { linkTo } from '../../../store/link.ts';
import { useOperation, useStacks } from '../../../store/lists.ts';
import { newText } from '../../../text/new-text.ts';
import { rebootText } from '../../../text/reboot-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { t } from '../../../text/text.ts';
import { upgradeText } from '../../../text/upgrade-text.ts';
import { Age } from '../../../ui/age.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { PageHead } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Badge } from '../../../ui/status.tsx';
import { ProgressView } from './progress-view.tsx';
import { isStackOperation, Subject } from './subject.tsx';

/** Shows one operation live: its steps, placement decisions and result. */
export function OperationScreen({ id }: { readonly id: string }) {
  const result = useOperation(id);
  return <ResourceView of={result}>{(operation) => <OperationView operation={operation} />}</ResourceView>;
}

function OperationView({ operation }: { readonly operation: Operation }) {
  const { id, kind, createdAt, finishedAt, actor } = operation;
  const { tone, label } = operationState(operation);
  const tookMs = (finishedAt === undefined ? nowMs.value : Date.parse(finishedAt)) - Date.parse(createdAt);
  const stack = useStacks().value?.find(({ git }) => git?.push?.operationId === id);
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['operations'])}>{t('nav.operations')}</a>}
        title={
          <span class="row">
            {t(`kind.${kind}`)} <Subject operation={operation} /> <Badge tone={tone}>{t(label)}</Badge>
          </span>
        }
        actions={<CancelButton operation={operation} />}
      />
      <ProgressView operation={operation} push={stack?.git?.push} stack={'stack' in operation ? operation.stack : ''}>
        <p class="muted wrap">
          <Age at={createdAt} /> · {newText('facts', { actor, duration: formatElapsed(tookMs) })} · <code>{id}</code>
        </p>
      </ProgressView>
    </>
  );
}

export const CancelButton = ({ operation }: { readonly operation: Operation }) =>
  operation.state === 'running' && (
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
      <p>{cancelDescription(operation)}</p>
    </ActionDialog>
  );
}

function cancelDescription(operation: Operation): string {
  if (operation.kind === 'mesh-upgrade') return upgradeText('cancelDescription');
  if (operation.kind === 'reboot') return rebootText('cancelDescription');
  return isStackOperation(operation) ? stackText('cancelDescription') : t('operation.cancelDescription');
}
