import type { StackOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import { linkTo } from '../../../store/link.ts';
import { stackText } from '../../../text/stack-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { Progress } from '../../../ui/meter.tsx';
import { Empty } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

type Step = StackOperation['apps'][number];

const tones = {
  waiting: 'idle',
  running: 'busy',
  done: 'ok',
  failed: 'bad',
  reverting: 'busy',
  reverted: 'warn',
} as const;

/** Shows the progress of each app in a stack operation, with a link to the app's own operation. */
export function AppSteps({ operation }: { readonly operation: StackOperation }) {
  const activity = operation.state === 'running' && operation.activity && (
    <p class="note wrap" role="status">
      {detailText(operation.activity)}
    </p>
  );
  if (operation.apps.length === 0) return activity || <Empty title={t('operation.hadNoSteps')} />;
  const hasEnded = operation.state !== 'running';
  const columns: readonly Column<Step>[] = [
    {
      label: stackText('app'),
      cell: ({ name, operationId, releaseCommandOf }) => {
        if (operationId === undefined) return name;
        // The page of a job shows its output.
        return (
          <a href={linkTo(releaseCommandOf ? ['apps', operation.stack, name] : ['operations', operationId])}>{name}</a>
        );
      },
    },
    {
      label: stackText('change'),
      cell: ({ change, releaseCommandOf }) => stackText(releaseCommandOf ? 'releaseCommand' : `change.${change}`),
    },
    {
      label: t('column.state'),
      cell: ({ state }) => (
        <Status tone={tones[state]}>{stackText(`step.${hasEnded && state === 'waiting' ? 'skipped' : state}`)}</Status>
      ),
    },
    {
      label: t('column.detail'),
      cell: ({ done = 0, total = 0, attempts, ...step }) => (
        <>
          {total > 0 && <Progress done={done} total={total} label={t('column.progress')} />}
          <span class="muted small wrap">
            {attempts > 1 && `${stackText('attempt', { count: attempts })} `}
            {!(step.releaseCommandOf && step.state === 'done') && detailText(step)}
          </span>
        </>
      ),
    },
  ];
  return (
    <>
      {activity}
      <Table caption={t('operation.steps')} columns={columns} items={operation.apps} keyOf={({ name }) => name} />
    </>
  );
}
