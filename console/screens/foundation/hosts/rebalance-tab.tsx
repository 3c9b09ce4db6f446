import { useState } from 'preact/hooks';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { Move } from '../../../../protocol/schemas/foundation/operation.ts';
import { call } from '../../../api/client.ts';
import { isCount } from '../../../format/name.ts';
import { linkTo } from '../../../store/link.ts';
import { useHosts, useOperations } from '../../../store/lists.ts';
import { useItem } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Progress } from '../../../ui/meter.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { OperationTable } from '../operations/operation-table.tsx';
import { Steps } from '../operations/steps.tsx';

/** The API's limit on the moves of one operation. */
const MOVES_MAX = 500;
/** The API's default. */
const MOVES = '50';

/** Previews the moves that would spread apps and even out the load, then runs them and shows the progress. */
export function RebalanceTab() {
  const { value: operations = [] } = useOperations({ kind: 'rebalance', limit: 5 });
  const running = operations.find(({ state }) => state === 'running');
  const past = operations.filter(({ state }) => state !== 'running');
  return (
    <div class="column">
      {running === undefined ? (
        <Plan />
      ) : (
        <Panel
          title={t('rebalance.running')}
          isFlush
          actions={
            <>
              <Progress done={running.done} total={running.total} label={t('column.progress')} />
              <a href={linkTo(['operations', running.id])}>{t('operation.one')}</a>
            </>
          }
        >
          <Steps operation={running} />
        </Panel>
      )}
      {past.length > 0 && (
        <Panel title={t('rebalance.past')} isFlush>
          <OperationTable operations={past} />
        </Panel>
      )}
    </div>
  );
}

function Plan() {
  const [max, setMax] = useState(MOVES);
  const isValid = isCount(max, MOVES_MAX);
  const plan = useItem('planRebalance', {
    query: { maxMoves: Number(isValid ? max : MOVES) },
    topics: ['containers', 'hosts', 'apps'],
  });
  const { value: hosts = [] } = useHosts();
  return (
    <>
      <Panel title={t('hosts.tab.rebalance')}>
        <div class="form-grid">
          <TextField
            label={t('rebalance.most')}
            error={isValid ? undefined : t('form.wholeNumber', { max: MOVES_MAX })}
            value={max}
            onText={setMax}
          />
        </div>
      </Panel>
      <ResourceView of={plan}>
        {({ moves }) => (
          <Panel
            title={t('rebalance.plan', { moves: moves.length })}
            isFlush
            actions={
              <IfAllowed permission="rebalance.start">
                <button
                  type="button"
                  class="primary"
                  disabled={moves.length === 0 || !isValid}
                  onClick={() => openDialog(() => <ConfirmRebalance moves={moves.length} max={Number(max)} />)}
                >
                  {t('kind.rebalance')}
                </button>
              </IfAllowed>
            }
          >
            {moves.length === 0 ? (
              <Empty icon="check" title={t('rebalance.even')}>
                {t('rebalance.evenDescription')}
              </Empty>
            ) : (
              <Table
                caption={t('rebalance.plan', { moves: moves.length })}
                columns={columns(hosts)}
                items={moves}
                keyOf={({ containerId }) => containerId}
              />
            )}
          </Panel>
        )}
      </ResourceView>
    </>
  );
}

const columns = (hosts: readonly Host[]): readonly Column<Move>[] => [
  {
    label: t('app.one'),
    cell: ({ stack, app }) => <a href={linkTo(['apps', stack, app])}>{`${stack}/${app}`}</a>,
  },
  { label: t('column.replica'), cell: ({ replica }) => `#${replica}` },
  {
    label: t('rebalance.from'),
    cell: ({ hostId }) => (
      <a href={linkTo(['hosts', hostId])}>{hosts.find(({ id }) => id === hostId)?.name ?? hostId}</a>
    ),
  },
  {
    label: t('rebalance.reason'),
    cell: ({ why = '', codedWhy }) => (
      <span class="muted wrap">
        <MessageText of={{ detail: why, codedDetail: codedWhy }} />
      </span>
    ),
  },
];

const ConfirmRebalance = ({ moves, max }: { readonly moves: number; readonly max: number }) => (
  <ActionDialog
    title={t('rebalance.title', { moves })}
    action={t('kind.rebalance')}
    onSubmit={() => call('rebalance', { body: { maxMoves: max } })}
  >
    <p>{t('rebalance.description')}</p>
  </ActionDialog>
);
