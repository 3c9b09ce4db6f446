import type { RebootPlan, RebootStep } from '../../../../protocol/schemas/fleet/reboot.ts';
import type { RebootOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import { linkTo } from '../../../store/link.ts';
import { rebootText as text } from '../../../text/reboot-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

const tones: Partial<Record<RebootStep['step'], 'idle' | 'ok' | 'bad' | 'warn'>> = {
  waiting: 'idle',
  done: 'ok',
  failed: 'bad',
  skipped: 'warn',
};

/** Shows the hosts of a rolling reboot or of its plan, and the apps that are down during each one's turn. */
export function RebootSteps({
  operation: { steps, outages, state, waitingFor },
}: {
  readonly operation: RebootPlan & Partial<RebootOperation>;
}) {
  const columns: readonly Column<RebootStep>[] = [
    { label: t('host.one'), cell: ({ hostName }) => hostName },
    { label: t('column.state'), cell: ({ step }) => <Status tone={tones[step] ?? 'busy'}>{text(step)}</Status> },
    {
      label: text('details'),
      cell: ({ hostName, notRebooted }) => (
        <div class="wrap">
          {notRebooted && text(notRebooted)}
          {outages
            .filter((outage) => outage.hostName === hostName)
            .map(({ app, cause }) => (
              <div key={app}>{`${app}: ${text(cause)}`}</div>
            ))}
        </div>
      ),
    },
  ];
  return (
    <>
      {waitingFor && <p class="panel-body wrap">{text('waitingFor') + detailText(waitingFor)}</p>}
      {state === 'succeeded' && (
        <p class="panel-body">
          <a href={linkTo(['hosts'], { tab: 'rebalance' })}>{text('rebalance')}</a>
        </p>
      )}
      <Table caption={t('operation.steps')} columns={columns} items={steps} keyOf={({ hostId }) => hostId} />
    </>
  );
}
