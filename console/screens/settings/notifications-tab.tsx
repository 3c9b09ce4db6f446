import { useState } from 'preact/hooks';
import type { NotificationChannel } from '../../../protocol/schemas/notification.ts';
import { call } from '../../api/client.ts';
import { refresh, useList } from '../../store/resource.ts';
import { notificationText as text } from '../../text/notification-text.ts';
import { t } from '../../text/text.ts';
import { ActionDialog, openDialog } from '../../ui/dialog.tsx';
import { DeleteButton } from '../../ui/edit-and-delete.tsx';
import { Empty, Panel } from '../../ui/panel.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { ChoiceField, TextField } from '../../ui/text-field.tsx';

const POLL_MS = 10_000;
const formats = [
  { value: 'slack', label: 'Slack' },
  { value: 'json', label: 'JSON' },
];

/** Lists the notification channels, for administrators. */
export function NotificationsTab() {
  const result = useList('listNotificationChannels', { pollMs: POLL_MS, keyOf: ({ name }) => name });
  const add = (
    <button type="button" onClick={() => openDialog(() => <ChannelDialog />)}>
      {text('add')}
    </button>
  );
  return (
    <ResourceView of={result}>
      {(channels) => (
        <Panel title={t('nav.notifications')} isFlush actions={add}>
          {channels.length === 0 ? (
            <Empty title={text('none')}>{text('purpose')}</Empty>
          ) : (
            <Table caption={t('nav.notifications')} columns={columns()} items={channels} keyOf={({ name }) => name} />
          )}
        </Panel>
      )}
    </ResourceView>
  );
}

const columns = (): readonly Column<NotificationChannel>[] => [
  { label: t('form.name'), cell: ({ name }) => name },
  { label: text('format'), cell: ({ format }) => formats.find(({ value }) => value === format)?.label },
  { label: t('forward.to'), cell: ({ host }) => host },
  { label: t('column.actions'), isActions: true, cell: ({ name }) => <ChannelActions channel={name} /> },
];

function ChannelActions({ channel }: { readonly channel: string }) {
  const params = { channel };
  const test = () => (
    <ActionDialog
      title={`${text('test')}: ${channel}`}
      action={text('test')}
      canSubmit
      onSubmit={() => call('testNotificationChannel', { params })}
    >
      <p>{text('testDescription')}</p>
    </ActionDialog>
  );
  const remove = async () => {
    await call('deleteNotificationChannel', { params });
    refresh('listNotificationChannels');
  };
  return (
    <>
      <button type="button" onClick={() => openDialog(test)}>
        {text('test')}
      </button>
      <DeleteButton
        deletes="notification.delete"
        title={`${t('action.delete')}: ${channel}`}
        description={text('deleteDescription')}
        onDelete={remove}
      />
    </>
  );
}

function ChannelDialog() {
  const [channel, setChannel] = useState('');
  const [url, setUrl] = useState('');
  const [format, setFormat] = useState<NotificationChannel['format']>('slack');
  const submit = async () => {
    await call('putNotificationChannel', { params: { channel }, body: { url: url.trim(), format } });
    refresh('listNotificationChannels');
  };
  return (
    <ActionDialog title={text('add')} action={text('add')} canSubmit={channel !== '' && url !== ''} onSubmit={submit}>
      <TextField label={t('form.name')} hint={text('nameHint')} value={channel} onText={setChannel} />
      <TextField label={text('url')} hint={text('urlHint')} value={url} onText={setUrl} isSecret />
      <ChoiceField
        label={text('format')}
        value={format}
        choices={formats}
        onChoice={(value) => setFormat(value === 'slack' ? value : 'json')}
      />
    </ActionDialog>
  );
}
