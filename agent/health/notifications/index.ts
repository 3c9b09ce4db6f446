import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import { pathOf } from '../../../protocol/resources/resource.ts';
import { problemCheck } from '../../foundation/hosts/extension-points.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import type { NotificationsApi } from './api.ts';
import { type ChannelsDeps, createChannels } from './channels/create-channels.ts';
import { deliveryRecords } from './delivery/records.ts';
import { Notifier, type NotifierDeps } from './notifier.ts';
import { channelRecords } from './records.ts';
import { notificationResources } from './resources.ts';

export const notificationsModule = {
  resources: notificationResources,
  records: [deliveryRecords],
  adds: { problemCheck },
};

export type NotificationsAdapters = Pick<ChannelsDeps, 'postWebhook' | 'sendMail'>;

/** Sends the problems that last to channels. */
export function createNotificationsModule(deps: Omit<NotifierDeps, 'send'> & ChannelsDeps) {
  const { send, tests, mailInvitation } = createChannels(deps);
  const notifier = new Notifier({ ...deps, send });
  const notifications: NotificationsApi['notifications'] = {
    ...tests,
    deliveryOf: (channel) => notifier.statusOf(channel),
  };
  const adds: Implementations<typeof notificationsModule.adds> = {
    *problemCheck({ records }) {
      for (const { value: channel } of records.listReadable(channelRecords.prefix())) {
        const { failure } = notifier.statusOf(channel);
        const { name, team } = channel;
        if (failure === undefined) continue;
        yield {
          kind: 'notification.failing',
          subject: pathOf(channel),
          resource: team === undefined ? undefined : { type: 'team', team },
          message: msg('problems.channel-failing', { name }),
          // Only a team's admins may know its receivers.
          evidence: team === undefined ? fromDetail(failure) : undefined,
        };
      }
    },
  };
  return { api: { mailInvitation, notifications }, adds, stop: () => notifier.stop() };
}
