import { notificationChannels } from '../../../protocol/schemas/health/notification.ts';
import { heartbeat, smtp } from '../../../protocol/schemas/health/notification-settings.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';

export const channelRecords = resourceRecords(notificationChannels);
export const smtpRecord = resourceRecords(smtp);
export const heartbeatRecord = resourceRecords(heartbeat);
