import { useState } from 'preact/hooks';
import type { DnsRecord, DnsZone } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { call } from '../../../api/client.ts';
import { useHosts } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { dnsText as text } from '../../../text/dns-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog, STAY_OPEN } from '../../../ui/dialog.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { TextField } from '../../../ui/text-field.tsx';

/** Serves a new zone, or changes the name servers of one. It then shows the records to create. */
export function ServeZoneDialog({ zone }: { readonly zone?: DnsZone }) {
  const { value: hosts = [] } = useHosts();
  const [name, setName] = useState(zone?.name ?? '');
  const [setsDomain, setSetsDomain] = useState(true);
  const [isAutomatic, setAutomatic] = useState(true);
  // The name in DNS of each chosen host. An empty one means the default.
  const [chosen, setChosen] = useState<Readonly<Record<string, string | undefined>>>(
    Object.fromEntries(zone?.nameServers.map((server) => [server.hostId, server.name]) ?? []),
  );
  const submit = async () => {
    const nameServers = hosts.flatMap(({ id }) => {
      const given = chosen[id]?.trim();
      return given === undefined ? [] : { host: id, ...(given && { name: given }) };
    });
    const params = { zone: name.trim().toLowerCase().replace(/\.$/, '') };
    const body = { keepDomain: !setsDomain, ...(!isAutomatic && { nameServers }) };
    const served = await call('serveDnsZone', { params, body });
    refresh('listDnsZones');
    refresh('getIngress');
    openDialog(() => <CheckZoneDialog zone={served} />);
  };
  return (
    <ActionDialog
      title={zone ? `${text('nameServers')}: ${zone.name}` : text('serve')}
      action={t('action.save')}
      canSubmit={name.trim() !== ''}
      onSubmit={submit}
    >
      {zone === undefined && (
        <>
          <TextField
            label={text('zone')}
            hint={text('zoneHint')}
            placeholder="apps.example.com"
            value={name}
            onText={setName}
          />
          <CheckField label={text('setDomain')} isChecked={setsDomain} onCheck={setSetsDomain} />
        </>
      )}
      <CheckField label={text('automatic')} isChecked={isAutomatic} onCheck={setAutomatic} />
      {isAutomatic ? (
        <p class="muted small">{text('automaticHint')}</p>
      ) : (
        hosts.map(({ id, name: host }) => {
          const given = chosen[id];
          const set = (value: string | undefined) => setChosen({ ...chosen, [id]: value });
          return (
            <div key={id}>
              <CheckField label={host} isChecked={given !== undefined} onCheck={(isOn) => set(isOn ? '' : undefined)} />
              {given !== undefined && (
                <TextField label={text('serverName', host)} placeholder={`nsN.${name}`} value={given} onText={set} />
              )}
            </div>
          );
        })
      )}
    </ActionDialog>
  );
}

const recordColumns = (): readonly Column<DnsRecord>[] => [
  { label: text('name'), cell: ({ name }) => <span class="mono">{name}.</span> },
  { label: text('type'), cell: ({ type }) => type },
  { label: text('value'), cell: ({ type, value }) => <span class="mono">{type === 'NS' ? `${value}.` : value}</span> },
];

/** Shows the records that a zone needs and what is wrong with them, and checks them on request. */
export function CheckZoneDialog({ zone: initial }: { readonly zone: DnsZone }) {
  const [{ name, state, records, problems }, setZone] = useState(initial);
  const check = async () => {
    setZone(await call('checkDnsZone', { params: { zone: name } }));
    refresh('listDnsZones');
    return STAY_OPEN;
  };
  return (
    <ActionDialog title={name} action={text('checkAgain')} onSubmit={check}>
      {records.length > 0 && (
        <>
          <p>{text('records')}</p>
          <Table caption={name} columns={recordColumns()} items={records} keyOf={(each) => each.name + each.value} />
          <p class="muted small">{text('cname', name)}</p>
        </>
      )}
      <div class="column" role="status">
        {state === 'ok' && <Status tone="ok">{text('correct')}</Status>}
        {problems.map((problem) => (
          <p key={problem.detail} class="wrap">
            <Status tone={problem.isWarning ? 'warn' : 'bad'}>{text(problem.isWarning ? 'warning' : 'failing')}</Status>{' '}
            {detailText(problem)}
          </p>
        ))}
      </div>
    </ActionDialog>
  );
}
