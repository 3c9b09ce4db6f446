import { msg } from '../../protocol/messages/message.ts';
import { notificationLimits } from '../../protocol/schemas/notification.ts';
import { defineCommand } from '../catalog/core/command.ts';
import { meshResource } from '../catalog/core/permission.ts';
import { refuse, timestamp } from '../catalog/core/verdict.ts';
import { channelRecords, notifiedRecords, STEWARD_KEY } from './records.ts';

const onChannel = {
  resource: meshResource,
  stewardKey: () => STEWARD_KEY,
  references: ({ channel }: { readonly channel: string }) => [channelRecords.key(channel)],
};

export const channelCommands = [
  defineCommand('notification.put', {
    ...onChannel,
    action: 'notification.put',
    decide({ channel: name, format, host, encryptedUrl }, view, context) {
      const key = channelRecords.key(name);
      const before = view.get(key);
      const max = notificationLimits.channels;
      if (before === undefined && view.list(channelRecords.prefix()).length >= max)
        return refuse('conflict', msg('notifications.too-many', { max }));
      const body = { name, format, host, createdAt: before?.createdAt ?? timestamp(context) };
      return { ok: true, writes: [{ key, value: { ...body, encryptedUrl } }], body, primaryKey: key };
    },
    event: ({ channel: name }) => ({ kind: 'notification.set', message: msg('notifications.set', { name }) }),
  }),
  defineCommand('notification.delete', {
    ...onChannel,
    action: 'notification.delete',
    decide({ channel: name }, view) {
      const key = channelRecords.key(name);
      if (view.get(key) === undefined) return refuse('not-found', msg('notifications.not-found', { name }));
      const writes = [
        { key, value: undefined },
        { key: notifiedRecords.key(name), value: undefined },
      ];
      return { ok: true, writes, body: { name }, primaryKey: key };
    },
    event: ({ channel: name }) => ({ kind: 'notification.deleted', message: msg('notifications.deleted', { name }) }),
  }),
];
