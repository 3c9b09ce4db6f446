import { operationState } from '../../../format/state.ts';
import { linkTo } from '../../../store/link.ts';
import { useOperation } from '../../../store/lists.ts';
import { t } from '../../../text/text.ts';
import { topologyText } from '../../../text/topology-text.ts';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { Badge } from '../../../ui/status.tsx';
import { operationTitle } from '../../foundation/operations/subject.tsx';

/** Follows an operation that the user started from the graph, so that its result is visible without leaving the page. */
export function StartedOperation({ id, onDismiss }: { readonly id: string; readonly onDismiss: () => void }) {
  const { value: operation } = useOperation(id);
  if (operation === undefined) return null;
  const { tone, label } = operationState(operation);
  return (
    <div class="column" role="status">
      <div class="row">
        {operationTitle(operation)} <Badge tone={tone}>{t(label)}</Badge>
        <a href={linkTo(['operations', id])}>{t('column.detail')}</a>
        <button type="button" onClick={onDismiss}>
          {topologyText('dismiss')}
        </button>
      </div>
      {tone === 'bad' && operation.problem !== undefined && <ProblemBox problem={operation.problem} />}
    </div>
  );
}
