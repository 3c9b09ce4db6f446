import { useState } from 'preact/hooks';
import type { BackupTarget } from '../../../../protocol/schemas/data/backup-target.ts';
import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import { call } from '../../../api/client.ts';
import { backupAddress, type Cells } from '../../../format/row-formats.ts';
import { refresh } from '../../../store/resource.ts';
import { backupTargetText as text } from '../../../text/backup-target-text.ts';
import { fieldText } from '../../../text/field-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog, STAY_OPEN } from '../../../ui/dialog.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { resources } from '../../foundation/resources/item-dialogs.tsx';
import { LineRows, type RowColumn } from '../../workloads/fields/rows.tsx';
import { useSchedule } from './display.tsx';
import { InfoDialog } from './info-dialog.tsx';
import { ScheduleDialog } from './schedule-dialog.tsx';

/** The test of a target waits for every host. */
const timeoutMs = 330_000;
const keysOf = {
  s3: ['accessKeyId', 'secretAccessKey', 'region', 'caCertificate'],
  sftp: ['sshPrivateKey', 'hostKey'],
} as const;
type Field = 'address' | 'passphrase' | (typeof keysOf)['s3' | 'sftp'][number];

const addressColumns = ({ type }: Cells): RowColumn[] => [
  {
    key: 'type',
    label: fieldText('type'),
    choices: [
      { value: '', label: 'S3' },
      { value: 'sftp', label: 'SFTP' },
    ],
    isNarrow: true,
  },
  ...(type
    ? [
        { key: 'user', label: fieldText('user') },
        { key: 'host', label: fieldText('server') },
        { key: 'port', label: fieldText('port'), placeholder: '22', isNarrow: true },
        { key: 'path', label: fieldText('path'), placeholder: '/srv/backups' },
      ]
    : [
        { key: 'endpoint', label: fieldText('endpoint'), placeholder: 's3.amazonaws.com' },
        { key: 'bucket', label: fieldText('bucket') },
        { key: 'prefix', label: fieldText('prefix') },
      ]),
];

const newPassphrase = () =>
  [...crypto.getRandomValues(new Uint8Array(20))].map((byte) => byte.toString(16).padStart(2, '0')).join('');

/** Adds a target and offers a schedule, or changes the keys of one. An SFTP server's host key is read first, and must be confirmed. */
export function TargetDialog({ target }: { readonly target?: BackupTarget }) {
  const { schedule } = useSchedule();
  const [name, setName] = useState(target?.name ?? '');
  const [form, setForm] = useState<Partial<Record<Field, string>>>({});
  const [isAppendOnly, setAppendOnly] = useState(target?.isAppendOnly ?? false);
  const [stored, setStored] = useState<string>();
  const [generated, setGenerated] = useState<string>();
  const [scanned, setScanned] = useState<{ hostKey: string; fingerprint: string; isConfirmed?: boolean }>();
  const given = (field: Field) => form[field]?.trim() || undefined;
  const [address = '', passphrase] = [target?.address ?? given('address'), given('passphrase')];
  const keys = keysOf[address.startsWith('sftp:') ? 'sftp' : 's3'];
  const mustScan = target === undefined && keys === keysOf.sftp && given('hostKey') === undefined;
  const unconfirmed = scanned !== undefined && scanned.hostKey === given('hostKey') ? scanned : undefined;
  const field = (key: Field) => ({
    label: text(key),
    value: form[key] ?? '',
    onText: (value: string) => setForm({ ...form, [key]: value }),
  });
  const scan = async () => {
    const { hostKey = '', fingerprint = '' } = await call('probeBackupTarget', { body: { address } });
    setScanned({ hostKey, fingerprint });
    setForm((latest) => ({ ...latest, hostKey }));
    return STAY_OPEN;
  };
  const save = async () => {
    const secrets = {
      ...Object.fromEntries(keys.map((key) => [key, given(key)])),
      ...(passphrase && { passphrase, isPassphraseStored: true }),
    };
    await resources.put(backupTargets, { name }, { address, ...secrets, isAppendOnly });
    refresh('listBackupTargets');
    const { unreachable } = await call('probeBackupTarget', { body: { target: name }, timeoutMs });
    const failures = unreachable.map((each) => ({ detail: `${each.hostName}: ${detailText(each)}` }));
    const warning = failures.length > 0 && <Notices of={[{ detail: text('unreachable') }, ...failures]} />;
    if (!target && schedule && !(schedule.isEnabled && schedule.places.includes(name)))
      openDialog(() => (
        <ScheduleDialog schedule={schedule} newTarget={name}>
          {warning}
        </ScheduleDialog>
      ));
    else if (warning) openDialog(() => <InfoDialog title={name}>{warning}</InfoDialog>);
  };
  const isPassphraseReady = passphrase === undefined ? target !== undefined : stored === passphrase;
  const canSave = name !== '' && isPassphraseReady && (unconfirmed === undefined || unconfirmed.isConfirmed === true);
  const generate = () => {
    const value = newPassphrase();
    setGenerated(value);
    field('passphrase').onText(value);
  };
  return (
    <ActionDialog
      title={target ? `${text('changeKeys')}: ${name}` : text('addTarget')}
      action={mustScan ? text('scan') : t('action.save')}
      canSubmit={address !== '' && (mustScan || canSave)}
      onSubmit={mustScan ? scan : save}
    >
      {target ? (
        <p class="muted">{text('keepHint')}</p>
      ) : (
        <>
          <TextField label={t('form.name')} value={name} onText={setName} />
          <LineRows {...field('address')} isSingle format={backupAddress} columns={addressColumns} />
        </>
      )}
      {keys.map((key) => (
        <TextField
          key={key}
          {...field(key)}
          isSecret={key === 'secretAccessKey'}
          rows={key === 'caCertificate' || key === 'sshPrivateKey' ? 3 : 1}
        />
      ))}
      {unconfirmed && (
        <CheckField
          label={`${text('fingerprint')} ${unconfirmed.fingerprint}`}
          isChecked={unconfirmed.isConfirmed === true}
          onCheck={(isConfirmed) => setScanned({ ...unconfirmed, isConfirmed })}
        />
      )}
      <TextField {...field('passphrase')} isSecret={generated === undefined || generated !== passphrase} />
      {target === undefined && (
        <button type="button" onClick={generate}>
          {text('generate')}
        </button>
      )}
      {passphrase && (
        <CheckField
          label={text('stored')}
          isChecked={stored === passphrase}
          onCheck={(isStored) => setStored(isStored ? passphrase : undefined)}
        />
      )}
      <CheckField label={text('appendOnly')} isChecked={isAppendOnly} onCheck={setAppendOnly} />
    </ActionDialog>
  );
}
