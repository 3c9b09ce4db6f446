import type { ReplicaState } from '../../../../protocol/schemas/workloads/replica.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

/** Lists the replicas that the table of containers does not explain: those that wait, and those without a container. */
export function ReplicaNotes({ states }: { readonly states: readonly ReplicaState[] }) {
  const listed = states.filter(({ is, containerId }) => is === 'waiting' || containerId === undefined);
  if (listed.length === 0) return null;
  const columns: readonly Column<ReplicaState>[] = [
    { label: t('replica.number'), cell: ({ replica }) => replica },
    {
      label: t('replica.why'),
      cell: (state) => ('detail' in state ? <MessageText of={state} /> : t('replica.stopped')),
    },
    { label: t('replica.waitingFor'), cell: (state) => state.is === 'waiting' && <Age at={state.since} /> },
  ];
  return (
    <Panel title={t('replica.notRunning')} isFlush>
      <Table caption={t('replica.notRunning')} columns={columns} items={listed} keyOf={({ replica }) => `${replica}`} />
    </Panel>
  );
}
