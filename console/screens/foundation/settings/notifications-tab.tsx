import type { NotificationChannel } from '../../../../protocol/schemas/health/notification.ts';
import { call } from '../../../api/client.ts';
import { can, me } from '../../../store/permissions.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { notificationText as text } from '../../../text/notification-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { EditAndDelete } from '../../../ui/edit-and-delete.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { DialogButton } from '../users/parts.tsx';
import { ChannelDialog, formatLabel } from './channel-dialog.tsx';
import { NotificationSettingsPanels, TestDialog } from './notification-settings.tsx';
import { SilencesPanel } from './silences-panel.tsx';

const POLL_MS = 10_000;
const keyOf = ({ team = '', name }: NotificationChannel) => `${team}/${name}`;

/** Lists the notification channels, and the silences. */
export function NotificationsTab() {
  return (
    <div class="column">
      <ChannelsPanel />
      <SilencesPanel />
      {can('smtp.set') && <NotificationSettingsPanels />}
    </div>
  );
}

function ChannelsPanel() {
  const result = useList('listNotificationChannels', { pollMs: POLL_MS, keyOf });
  const add = can('notification.put') && (
    <DialogButton label={text('add')}>
      <ChannelDialog />
    </DialogButton>
  );
  return (
    <ResourceView of={result}>
      {(channels) => (
        <Panel title={t('nav.notifications')} isFlush actions={add}>
          {channels.length === 0 ? (
            <Empty icon="bell" title={text('none')}>
              {text('purpose')}
            </Empty>
          ) : (
            <Table caption={t('nav.notifications')} columns={columns()} items={channels} keyOf={keyOf} />
          )}
        </Panel>
      )}
    </ResourceView>
  );
}

const mayManage = ({ team }: NotificationChannel) =>
  me.value?.role === 'admin' || me.value?.teams?.some((each) => each.team === team && each.role === 'admin');

const columns = (): readonly Column<NotificationChannel>[] => [
  { label: t('form.name'), cell: ({ name }) => name },
  { label: text('owner'), cell: ({ team }) => team ?? text('meshAdmins') },
  { label: text('format'), cell: ({ format }) => formatLabel(format) },
  {
    label: t('forward.to'),
    cell: ({ host, recipients, chatId }) => <span class="wrap">{recipients?.join(', ') ?? chatId ?? host}</span>,
  },
  {
    label: text('queued'),
    cell: ({ delivery }) => (
      <span class="wrap">
        {delivery?.queued ?? 0}
        {delivery?.failure && ` · ${detailText(delivery.failure)}`}
      </span>
    ),
  },
  { label: t('column.actions'), isActions: true, cell: (each) => mayManage(each) && <ChannelActions channel={each} /> },
];

function ChannelActions({ channel }: { readonly channel: NotificationChannel }) {
  const request = { params: { channel: channel.name }, query: { team: channel.team } };
  const remove = async () => {
    await call('deleteNotificationChannel', request);
    refresh('listNotificationChannels');
  };
  return (
    <>
      <DialogButton label={text('test')}>
        <TestDialog name={channel.name} onSubmit={() => call('testNotificationChannel', request)} />
      </DialogButton>
      <EditAndDelete
        edits="notification.put"
        edit={() => <ChannelDialog channel={channel} />}
        deletes="notification.delete"
        title={`${t('action.delete')}: ${channel.name}`}
        description={text('deleteDescription')}
        onDelete={remove}
      />
    </>
  );
}
