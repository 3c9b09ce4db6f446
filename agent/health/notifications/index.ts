import type { NotificationChannel } from '../../../protocol/schemas/health/notification.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { hostReport } from '../../workloads/runtime/extension-points.ts';
import { HostMonitor, type HostMonitorDeps } from './alerts/host-monitor.ts';
import { listAlerts } from './alerts/list-alerts.ts';
import { alertRoutes } from './alerts/routes.ts';
import type { NotificationsApi } from './api.ts';
import { type ChannelsDeps, createChannels } from './channels/create-channels.ts';
import { notificationSettingsRoutes } from './channels/settings-routes.ts';
import { channelCommands } from './commands.ts';
import { deliveryRecords } from './delivery/records.ts';
import { Notifier, type NotifierDeps } from './notifier.ts';
import { channelRecords, heartbeatRecord, smtpRecord } from './records.ts';
import { notificationRoutes } from './routes.ts';
import type { SilencesApi } from './silences/api.ts';
import { silenceCommands } from './silences/commands.ts';
import { activeSilences } from './silences/core/silences.ts';
import { silenceRecords } from './silences/records.ts';
import { silenceRoutes } from './silences/routes.ts';

export const notificationsModule = {
  records: [channelRecords, smtpRecord, heartbeatRecord, deliveryRecords, silenceRecords],
  commands: [...channelCommands, ...silenceCommands],
  routes: [alertRoutes, silenceRoutes, notificationRoutes, notificationSettingsRoutes],
  adds: { alertReport: hostReport('alerts') },
};

export type NotificationsAdapters = Pick<ChannelsDeps, 'postWebhook' | 'sendMail'>;

/** Reports incidents to channels. */
export function createNotificationsModule(deps: Omit<NotifierDeps, 'send'> & ChannelsDeps & HostMonitorDeps) {
  const { send, api } = createChannels(deps);
  const notifier = new Notifier({ ...deps, send });
  const list = (): readonly NotificationChannel[] =>
    api.notifications.list().map((channel) => ({ ...channel, delivery: notifier.statusOf(channel) }));
  const notifications: NotificationsApi['notifications'] = { ...api.notifications, list };
  const silences: SilencesApi['silences'] = {
    list: () => activeSilences(catalogViewOf(deps.catalog), deps.clock.nowMs()),
  };
  const monitor = new HostMonitor(deps);
  const adds: Implementations<typeof notificationsModule.adds> = {
    alertReport: () => monitor.report,
  };
  return {
    api: { ...api, notifications, silences, alerts: () => listAlerts(deps) },
    adds,
    stop: () => notifier.stop(),
    init: () => monitor.load(),
  };
}
