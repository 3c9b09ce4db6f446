import { useState } from 'preact/hooks';
import type { PlannedHost, RebootPlan, RebootRequest } from '../../../../protocol/schemas/fleet/reboot.ts';
import { rebootWindow } from '../../../../protocol/schemas/fleet/reboot.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useHosts } from '../../../store/lists.ts';
import { goTo } from '../../../store/router.ts';
import { rebootText as text } from '../../../text/reboot-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Panel } from '../../../ui/panel.tsx';
import type { Column } from '../../../ui/table.tsx';
import { Table } from '../../../ui/table.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { ResourcePanel } from '../resources/resource-panel.tsx';

/** Starts a rolling reboot, and manages the weekly window. */
export function RebootsTab() {
  return (
    <>
      <Panel
        title={t('kind.reboot')}
        badge={<FeatureLabel of="reboots" />}
        actions={
          <IfAllowed permission="reboot.start">
            <button type="button" onClick={() => openDialog(() => <RebootDialog />)}>
              {text('reboot')}
            </button>
          </IfAllowed>
        }
      >
        <p>{text('description')}</p>
      </Panel>
      <ResourcePanel kind={rebootWindow} />
    </>
  );
}

function RebootDialog() {
  const [body, setBody] = useState<RebootRequest>({});
  const [host, setHost] = useState('');
  const choices = [
    { value: '', label: t('operation.allHosts') },
    ...(useHosts().value ?? []).map(({ id, name }) => ({ value: id, label: name })),
  ];
  const request = { ...body, ...(host !== '' && { host }) };
  const start = async () => {
    const started = await call('rebootHosts', { body: request });
    if ('id' in started) goTo(linkTo(['operations', started.id]));
  };
  const review = async () => {
    const plan = (await call('rebootHosts', { body: request, query: { dryRun: true } })) as RebootPlan;
    openDialog(() => (
      <ActionDialog
        title={text('reboot')}
        action={text('reboot')}
        isDanger
        canSubmit={plan.hosts.some(({ notRebooted }) => !notRebooted)}
        onSubmit={start}
      >
        {plan.outages.length === 0 && <p>{text('noOutages')}</p>}
        <PlanTable plan={plan} />
      </ActionDialog>
    ));
  };
  return (
    <ActionDialog title={text('reboot')} action={text('review')} onSubmit={review}>
      <ChoiceField label={t('host.one')} value={host} choices={choices} onChoice={setHost} />
      {(['upgradePackages', 'moveVolumes', 'onlyIfNeeded', 'skipOffline'] as const).map((key) => (
        <CheckField
          key={key}
          label={text(key)}
          isChecked={body[key] === true}
          onCheck={(isOn) => setBody({ ...body, [key]: isOn })}
        />
      ))}
    </ActionDialog>
  );
}

/** Shows the hosts of a plan, and the apps that are down during each one's turn. */
function PlanTable({ plan: { hosts, outages } }: { readonly plan: RebootPlan }) {
  const columns: readonly Column<PlannedHost>[] = [
    { label: t('host.one'), cell: ({ hostName }) => hostName },
    {
      label: text('details'),
      cell: ({ hostName, notRebooted }) => (
        <div class="wrap">
          {notRebooted && `${text('skipped')}: ${text(notRebooted)}`}
          {outages
            .filter((outage) => outage.hostName === hostName)
            .map(({ app, cause }) => (
              <div key={app}>{`${app}: ${text(cause)}`}</div>
            ))}
        </div>
      ),
    },
  ];
  return <Table caption={t('operation.steps')} columns={columns} items={hosts} keyOf={({ hostId }) => hostId} />;
}
