import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { SmtpSettings } from '../../../../protocol/schemas/health/notification-settings.ts';
import { formatDuration, parseDuration, writeDuration } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { useItem } from '../../../store/resource.ts';
import { notificationText as text } from '../../../text/notification-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { DeleteButton } from '../../../ui/edit-and-delete.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';
import { DialogButton } from '../users/parts.tsx';

const PORTS = { starttls: '587', tls: '465', none: '25' };
const securityLabels = () => ({ starttls: 'STARTTLS', tls: 'TLS', none: text('noEncryption') });

/** Shows the mesh's SMTP server and heartbeat, for mesh admins. */
export function NotificationSettingsPanels() {
  return (
    <ResourceView of={useItem('getNotificationSettings', { topics: ['hosts'] })}>
      {({ smtp, heartbeat }) => (
        <>
          <SettingPanel
            title={text('smtp')}
            hint={text('noSmtp')}
            facts={
              smtp && [
                [text('host'), `${smtp.host}:${smtp.port}`],
                [text('security'), securityLabels()[smtp.security]],
                [text('username'), smtp.username ?? '–'],
                [text('from'), smtp.from],
              ]
            }
            edit={<SmtpDialog smtp={smtp} />}
            test={<TestMailDialog />}
            deleteDescription={text('deleteSmtp')}
            onDelete={() => call('deleteSmtp')}
          />
          <SettingPanel
            title={text('heartbeat')}
            hint={text('noHeartbeat')}
            facts={
              heartbeat && [
                [text('host'), heartbeat.host],
                [text('interval'), formatDuration(heartbeat.intervalMs)],
              ]
            }
            edit={<HeartbeatDialog intervalMs={heartbeat?.intervalMs ?? 60_000} />}
            test={<TestDialog name={text('heartbeat')} onSubmit={() => call('testHeartbeat')} />}
            deleteDescription={text('deleteHeartbeat')}
            onDelete={() => call('deleteHeartbeat')}
          />
        </>
      )}
    </ResourceView>
  );
}

interface SettingPanelProps {
  readonly title: string;
  readonly hint: string;
  /** Undefined if the setting is not set. */
  readonly facts: readonly (readonly [string, string])[] | undefined;
  readonly edit: ComponentChildren;
  readonly test: ComponentChildren;
  readonly deleteDescription: string;
  readonly onDelete: () => Promise<unknown>;
}

function SettingPanel({ title, hint, facts, edit, test, deleteDescription, onDelete }: SettingPanelProps) {
  const actions = (
    <>
      {facts && <DialogButton label={text('test')}>{test}</DialogButton>}
      <DialogButton label={facts ? t('action.edit') : text('setUp')}>{edit}</DialogButton>
      {facts && (
        <DeleteButton
          deletes="smtp.delete"
          title={`${t('action.delete')}: ${title}`}
          description={deleteDescription}
          onDelete={async () => void (await onDelete())}
        />
      )}
    </>
  );
  return (
    <Panel title={title} actions={actions}>
      {facts ? <Facts facts={facts} /> : <p>{hint}</p>}
    </Panel>
  );
}

interface TestDialogProps {
  readonly name: string;
  readonly onSubmit: () => Promise<unknown>;
  readonly children?: ComponentChildren;
}

/** Sends a test message, and shows the reason if it fails. */
export const TestDialog = ({ name, onSubmit, children }: TestDialogProps) => (
  <ActionDialog title={`${text('test')}: ${name}`} action={text('test')} onSubmit={onSubmit}>
    <p>{text('testDescription')}</p>
    {children}
  </ActionDialog>
);

function TestMailDialog() {
  const [to, setTo] = useState('');
  return (
    <TestDialog name={text('smtp')} onSubmit={() => call('testSmtp', { body: { to: to.trim() } })}>
      <TextField label={text('testTo')} value={to} onText={setTo} />
    </TestDialog>
  );
}

function SmtpDialog({ smtp }: { readonly smtp: SmtpSettings | undefined }) {
  const [security, setSecurity] = useState(smtp?.security ?? 'starttls');
  const [isClearTextLoginAllowed, allowClearText] = useState(false);
  const [draft, setDraft] = useState({
    host: '',
    from: '',
    username: '',
    caPem: '',
    ...smtp,
    port: String(smtp?.port ?? ''),
    password: '',
  });
  const field = (name: 'host' | 'port' | 'from' | 'username' | 'password' | 'caPem') => ({
    value: draft[name],
    onText: (value: string) => setDraft((before) => ({ ...before, [name]: value })),
  });
  const [host, from, username] = [draft.host.trim(), draft.from.trim(), draft.username.trim()];
  const isPortValid = /^\d*$/.test(draft.port);
  const body = {
    host,
    from,
    security,
    port: draft.port === '' ? undefined : Number(draft.port),
    caPem: (security !== 'none' && draft.caPem.trim()) || undefined,
    ...(username !== '' && { username, password: draft.password, isClearTextLoginAllowed }),
  };
  return (
    <ActionDialog
      title={text('smtp')}
      action={t('action.save')}
      canSubmit={host !== '' && from !== '' && isPortValid && body.password !== ''}
      onSubmit={() => call('setSmtp', { body })}
    >
      <TextField label={text('host')} placeholder="smtp.example.com" {...field('host')} />
      <ChoiceField
        label={text('security')}
        value={security}
        choices={Object.entries(securityLabels()).map(([value, label]) => ({ value, label }))}
        onChoice={(value) => setSecurity(value as SmtpSettings['security'])}
      />
      <TextField
        label={text('port')}
        placeholder={PORTS[security]}
        error={isPortValid ? undefined : t('form.invalid')}
        {...field('port')}
      />
      <TextField label={text('from')} placeholder="shoal@example.com" {...field('from')} />
      <TextField label={text('username')} hint={text('usernameHint')} {...field('username')} />
      {username !== '' && (
        <TextField label={text('password')} hint={text('secretHint')} isSecret {...field('password')} />
      )}
      {username !== '' && security === 'none' && (
        <CheckField label={text('allowClearText')} isChecked={isClearTextLoginAllowed} onCheck={allowClearText} />
      )}
      {security !== 'none' && <TextField label={text('ca')} hint={text('caHint')} rows={3} {...field('caPem')} />}
    </ActionDialog>
  );
}

function HeartbeatDialog(props: { readonly intervalMs: number }) {
  const [url, setUrl] = useState('');
  const [interval, setIntervalText] = useState(writeDuration(props.intervalMs));
  const intervalMs = parseDuration(interval.trim());
  return (
    <ActionDialog
      title={text('heartbeat')}
      action={t('action.save')}
      canSubmit={url !== '' && intervalMs !== undefined}
      onSubmit={() => call('setHeartbeat', { body: { url: url.trim(), intervalMs } })}
    >
      <TextField label={text('monitorUrl')} hint={text('secretHint')} value={url} onText={setUrl} isSecret />
      <QuantityField
        unit="duration"
        label={text('interval')}
        hint={text('intervalHint')}
        error={intervalMs === undefined ? t('form.invalid') : undefined}
        value={interval}
        onText={setIntervalText}
      />
    </ActionDialog>
  );
}
