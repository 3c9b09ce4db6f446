import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { NotificationsApi } from './api.ts';
import { channelCommands } from './commands.ts';
import { Notifier, type NotifierDeps, urlPurpose } from './notifier.ts';
import { channelRecords, notifiedRecords } from './records.ts';
import { notificationRoutes } from './routes.ts';

export const notificationsModule = {
  records: [channelRecords, notifiedRecords],
  commands: channelCommands,
  routes: [notificationRoutes],
};

export type NotificationsAdapters = Pick<NotifierDeps, 'postWebhook'>;

/** Reports incidents to webhooks. */
export function createNotificationsModule(deps: NotifierDeps) {
  const { catalog, cipher } = deps;
  const notifier = new Notifier(deps);
  const notifications: NotificationsApi['notifications'] = {
    list: () =>
      catalog.list(channelRecords.prefix()).map(({ value: { encryptedUrl: _hidden, ...channel } }) => channel),
    encrypt: (channel, url) => cipher.encrypt(url, urlPurpose(channel)),
    async test(name) {
      const channel = catalog.get(channelRecords.key(name))?.value;
      if (channel === undefined) throw new ShoalError('not-found', msg('notifications.not-found', { name }));
      const reason = await notifier.send(channel, [{ id: 'test', kind: 'test', message: 'Test message from Shoal' }]);
      if (reason !== undefined) throw new ShoalError('conflict', msg('notifications.failed', { name, reason }));
    },
  };
  return { api: { notifications } };
}
