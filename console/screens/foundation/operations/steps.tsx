import type { Hold as HoldFields, StepRow } from '../../../../protocol/foundation/step-rows.ts';
import { holdOf, stepRows } from '../../../../protocol/foundation/step-rows.ts';
import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { formatBytes, formatDuration } from '../../../../protocol/units.ts';
import { formatRate } from '../../../format/quantity.ts';
import { formatDateTime } from '../../../format/time.ts';
import type { Tone } from '../../../format/tone.ts';
import { linkTo } from '../../../store/link.ts';
import { detailText, language, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Progress } from '../../../ui/meter.tsx';
import { Empty } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import type { Column } from '../../../ui/table.tsx';
import { Table } from '../../../ui/table.tsx';

const tones: Readonly<Record<StepRow['state'], Tone>> = {
  pending: 'idle',
  running: 'busy',
  waiting: 'warn',
  done: 'ok',
  skipped: 'idle',
  failed: 'bad',
  cancelled: 'idle',
  interrupted: 'idle',
};

/** Lists the steps of any operation and of its running children, and says what holds it up. */
export function Steps({ operation }: { readonly operation: Operation }) {
  const rows = stepRows(operation);
  const hold = holdOf(operation, rows);
  // A rollout has a panel that says so, and a child has its row.
  const isShown =
    ('rollout' in operation && hold?.until === undefined) ||
    rows.some(({ child }) => child && child.waiting?.detail === hold?.detail);
  return (
    <>
      {hold && !isShown && (
        <p class="panel-body wrap" role="status">
          <Hold of={hold} />
        </p>
      )}
      {rows.length === 0 ? (
        <Empty title={t(operation.state === 'running' ? 'operation.noSteps' : 'operation.hadNoSteps')} />
      ) : (
        <Table caption={t('operation.steps')} columns={columnsOf(rows)} items={rows} keyOf={({ key }) => key} />
      )}
    </>
  );
}

/** Says for what something waits, since when, and until when. */
export const Hold = ({ of }: { readonly of: Partial<HoldFields> }) => (
  <>
    {of.silentHosts && `${t('operation.silentHosts', { hosts: of.silentHosts.join(', ') })} · `}
    <MessageText of={of} />{' '}
    {of.since && (
      <>
        · <Age at={of.since} />
      </>
    )}
    {of.until && ` · ${t('operation.until', { time: formatDateTime(of.until, language.value) })}`}
  </>
);

const columnsOf = (rows: readonly StepRow[]): readonly Column<StepRow>[] => [
  { label: t('operation.step'), cell: (row) => <StepTitle row={row} /> },
  {
    label: t('column.state'),
    cell: ({ state, phase }) => <Status tone={tones[state]}>{t(`step.${phase ?? state}`)}</Status>,
  },
  ...(rows.some(({ hostId }) => hostId) ? [{ label: t('host.one'), cell: hostsCell }] : []),
  { label: t('column.detail'), cell: (row) => <StepDetail row={row} rows={rows} /> },
];

function StepTitle({ row: { title, depth, operationIds } }: { readonly row: StepRow }) {
  const id = operationIds?.at(-1);
  return (
    <span class="wrap" style={{ display: 'block', paddingLeft: `${1.25 * depth}em` }}>
      {id === undefined ? detailText(title) : <a href={linkTo(['operations', id])}>{detailText(title)}</a>}
    </span>
  );
}

const hostsCell = ({ hostId, hostName, toHostName }: StepRow) =>
  hostId && (
    <span>
      <a href={linkTo(['hosts', hostId])}>{hostName ?? hostId}</a>
      {toHostName && ` → ${toHostName}`}
    </span>
  );

function StepDetail({ row, rows }: { readonly row: StepRow; readonly rows: readonly StepRow[] }) {
  const { state, child, attempt, bytes = 0, totalBytes = 0, peers = 0, bytesPerS, leftMs } = row;
  const hold = child && holdOf(child, rows);
  const label = t('column.progress');
  const size = formatBytes(bytes) + (totalBytes === 0 ? '' : ` / ${formatBytes(totalBytes)}`);
  const hasBar = state === 'running' && totalBytes > 0;
  const remarks = [
    !hasBar && bytes > 0 && size,
    bytesPerS && formatRate(bytesPerS),
    leftMs && t('operation.timeLeft', { duration: formatDuration(leftMs) }),
    peers > 0 && t('images.fromPeers', { peers }),
    attempt && t('operation.attempt', { count: attempt }),
  ].filter(Boolean);
  return (
    <>
      {child && child.total > 1 && <Progress done={child.done} total={child.total} label={label} />}
      {hasBar && <Progress done={bytes} total={totalBytes} label={label} text={size} />}
      <span class="muted small wrap">
        {remarks.join(' · ')}
        {remarks.length > 0 && row.detail ? ' · ' : ' '}
        {state === 'waiting' ? <Hold of={row} /> : <MessageText of={row} />}{' '}
        {state !== 'waiting' && hold && <Hold of={hold} />}
      </span>
    </>
  );
}
