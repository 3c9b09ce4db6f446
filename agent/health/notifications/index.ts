import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { hostReport } from '../../workloads/runtime/extension-points.ts';
import { HostMonitor, type HostMonitorDeps } from './alerts/host-monitor.ts';
import { listAlerts } from './alerts/list-alerts.ts';
import { alertRoutes } from './alerts/routes.ts';
import type { NotificationsApi } from './api.ts';
import { type ChannelsDeps, createChannels } from './channels/create-channels.ts';
import { deliveryRecords } from './delivery/records.ts';
import { Notifier, type NotifierDeps } from './notifier.ts';
import { notificationResources } from './resources.ts';
import type { SilencesApi } from './silences/api.ts';
import { silenceCommands } from './silences/commands.ts';
import { activeSilences } from './silences/core/silences.ts';
import { silenceRecords } from './silences/records.ts';
import { silenceRoutes } from './silences/routes.ts';

export const notificationsModule = {
  resources: notificationResources,
  records: [deliveryRecords, silenceRecords],
  commands: silenceCommands,
  routes: [alertRoutes, silenceRoutes],
  adds: { alertReport: hostReport('alerts') },
};

export type NotificationsAdapters = Pick<ChannelsDeps, 'postWebhook' | 'sendMail'>;

/** Reports incidents to channels. */
export function createNotificationsModule(deps: Omit<NotifierDeps, 'send'> & ChannelsDeps & HostMonitorDeps) {
  const { send, tests, mailInvitation } = createChannels(deps);
  const notifier = new Notifier({ ...deps, send });
  const notifications: NotificationsApi['notifications'] = {
    ...tests,
    deliveryOf: (channel) => notifier.statusOf(channel),
  };
  const silences: SilencesApi['silences'] = {
    list: () => activeSilences(catalogViewOf(deps.catalog), deps.clock.nowMs()),
  };
  const monitor = new HostMonitor(deps);
  const adds: Implementations<typeof notificationsModule.adds> = {
    alertReport: () => monitor.report,
  };
  return {
    api: { mailInvitation, notifications, silences, alerts: () => listAlerts(deps) },
    adds,
    stop: () => notifier.stop(),
    init: () => monitor.load(),
  };
}
