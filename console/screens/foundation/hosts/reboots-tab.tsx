import { useState } from 'preact/hooks';
import type {
  PlannedHost,
  RebootPlan,
  RebootRequest,
  RebootWindow,
} from '../../../../protocol/schemas/fleet/reboot.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useHosts } from '../../../store/lists.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { rebootText as text } from '../../../text/reboot-text.ts';
import { language, t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import type { Column } from '../../../ui/table.tsx';
import { Table } from '../../../ui/table.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';

const HOUR_MS = 3_600_000;
const days = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const;

/** Starts a rolling reboot, and manages the weekly window. */
export function RebootsTab() {
  const status = useItem('getRebootWindow', { topics: ['members'] });
  const remove = () => (
    <ActionDialog
      title={text('removeWindow')}
      action={text('removeWindow')}
      onSubmit={() => call('deleteRebootWindow').then(() => refresh('getRebootWindow'))}
    />
  );
  return (
    <>
      <Panel
        title={t('kind.reboot')}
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
      <ResourceView of={status}>
        {({ window, opensAt = '', isOpen }) => (
          <Panel
            title={text('window')}
            actions={
              <IfAllowed permission="reboot-window.set">
                <button type="button" onClick={() => openDialog(() => <WindowDialog before={window} />)}>
                  {text('setWindow')}
                </button>
                {window && (
                  <button type="button" onClick={() => openDialog(remove)}>
                    {text('removeWindow')}
                  </button>
                )}
              </IfAllowed>
            }
          >
            <p>
              {window
                ? `${text(window.day)} ${window.time} ${window.timeZone ?? 'UTC'}, ${window.durationMs / HOUR_MS} h`
                : text('noWindow')}
            </p>
            {opensAt !== '' && (
              <p>{`${text(isOpen ? 'openSince' : 'opens')} ${new Date(opensAt).toLocaleString(language.value)}`}</p>
            )}
          </Panel>
        )}
      </ResourceView>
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
    const plan = await call('planReboot', { body: request });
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

function WindowDialog({ before }: { readonly before: RebootWindow | undefined }) {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const [body, setBody] = useState<RebootWindow>(
    before ?? { day: 'sun', time: '03:00', timeZone, durationMs: 4 * HOUR_MS },
  );
  const [hours, setHours] = useState(String(body.durationMs / HOUR_MS));
  const isTimeValid = /^([01]\d|2[0-3]):[0-5]\d$/.test(body.time);
  const isDurationValid = Number(hours) >= 1 / 60 && Number(hours) <= 24;
  const save = async () => {
    await call('setRebootWindow', { body: { ...body, durationMs: Math.round(Number(hours) * HOUR_MS) } });
    refresh('getRebootWindow');
  };
  return (
    <ActionDialog
      title={text('window')}
      action={t('action.save')}
      canSubmit={isTimeValid && isDurationValid}
      onSubmit={save}
    >
      <ChoiceField
        label={text('day')}
        value={body.day}
        choices={days.map((value) => ({ value, label: text(value) }))}
        onChoice={(day) => setBody({ ...body, day: day as RebootWindow['day'] })}
      />
      <TextField
        label={text('time')}
        error={isTimeValid ? undefined : t('form.invalid')}
        value={body.time}
        onText={(time) => setBody({ ...body, time })}
      />
      <TextField
        label={text('timeZone')}
        value={body.timeZone ?? 'UTC'}
        onText={(zone) => setBody({ ...body, timeZone: zone })}
      />
      <TextField
        label={text('hours')}
        error={isDurationValid ? undefined : t('form.invalid')}
        value={hours}
        onText={setHours}
      />
      {(['upgradePackages', 'moveVolumes'] as const).map((key) => (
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
