import { useState } from 'preact/hooks';
import type { DnsZone } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { TSIG_ALGORITHMS } from '../../../../protocol/tsig-algorithms.ts';
import { call } from '../../../api/client.ts';
import { refresh } from '../../../store/resource.ts';
import { dnsText as text } from '../../../text/dns-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { CheckZoneDialog } from './dns-dialogs.tsx';

const providers = [
  { value: 'cloudflare', label: 'Cloudflare' },
  { value: 'rfc2136', label: 'RFC 2136 (BIND, Knot, PowerDNS)' },
];

/** Connects a zone at a provider, or replaces its credentials. */
export function ConnectZoneDialog({ zone }: { readonly zone?: DnsZone }) {
  const [name, setName] = useState(zone?.name ?? '');
  const [type, setType] = useState<string>(zone?.provider ?? 'cloudflare');
  const [server, setServer] = useState(zone?.rfc2136?.server ?? '');
  const [keyName, setKeyName] = useState(zone?.rfc2136?.keyName ?? '');
  const [algorithm, setAlgorithm] = useState<string>(zone?.rfc2136?.algorithm ?? 'hmac-sha256');
  const [secret, setSecret] = useState('');
  const [takeOver, setTakeOver] = useState('');
  const isRfc2136 = type === 'rfc2136';
  const submit = async () => {
    const key = { keyName: keyName.trim(), algorithm: TSIG_ALGORITHMS.find((each) => each === algorithm) };
    const provider = isRfc2136 ? ({ type, server: server.trim(), ...key } as const) : ({ type: 'cloudflare' } as const);
    const connected = await call('connectDnsZone', {
      params: { zone: name.trim().toLowerCase().replace(/\.$/, '') },
      body: { ...provider, secret: secret.trim(), takeOverFrom: takeOver.trim() || undefined },
    });
    refresh('listDnsZones');
    openDialog(() => <CheckZoneDialog zone={connected} />);
  };
  return (
    <ActionDialog
      title={zone ? `${t('action.edit')}: ${zone.name}` : text('connect')}
      action={t('action.save')}
      canSubmit={[name, secret, ...(isRfc2136 ? [server, keyName] : [])].every((each) => each.trim() !== '')}
      onSubmit={submit}
    >
      {zone === undefined && (
        <TextField
          label={text('zone')}
          hint={text('connectHint')}
          placeholder="example.com"
          value={name}
          onText={setName}
        />
      )}
      <ChoiceField label={text('provider')} value={type} choices={providers} onChoice={setType} />
      {isRfc2136 && (
        <>
          <TextField label={text('server')} placeholder="ns1.example.com:53" value={server} onText={setServer} />
          <TextField label={text('keyName')} value={keyName} onText={setKeyName} />
          <ChoiceField
            label={text('algorithm')}
            value={algorithm}
            choices={TSIG_ALGORITHMS.map((value) => ({ value, label: value }))}
            onChoice={setAlgorithm}
          />
        </>
      )}
      <TextField
        label={text(isRfc2136 ? 'secret' : 'token')}
        hint={text(isRfc2136 ? 'secretHint' : 'tokenHint')}
        isSecret
        value={secret}
        onText={setSecret}
      />
      {zone !== undefined && (
        <TextField label={text('takeOver')} hint={text('takeOverHint')} value={takeOver} onText={setTakeOver} />
      )}
    </ActionDialog>
  );
}

/** Removes a zone at a provider, with or without its records. */
export function DisconnectZoneDialog({ zone }: { readonly zone: string }) {
  const [deleteRecords, setDeleteRecords] = useState(false);
  const submit = async () => {
    await call('deleteDnsZone', { params: { zone }, query: { deleteRecords } });
    refresh('listDnsZones');
  };
  return (
    <ActionDialog title={`${t('action.delete')}: ${zone}`} action={t('action.delete')} isDanger onSubmit={submit}>
      <p>{text(deleteRecords ? 'recordsDeleted' : 'deleteExternal')}</p>
      <CheckField label={text('deleteRecords')} isChecked={deleteRecords} onCheck={setDeleteRecords} />
    </ActionDialog>
  );
}
