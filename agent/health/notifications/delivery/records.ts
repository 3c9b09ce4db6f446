import { DeliveryRecord } from '../../../../protocol/schemas/health/delivery.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';

/** Each sender writes its own record of a channel, so the two sides of a partition never write the same key. */
export const deliveryRecords = defineRecordKind({
  name: 'deliveries',
  schema: DeliveryRecord,
  path: (channelId: string, sender: string) => `${segmentOf(channelId)}/${sender}`,
  // Alerts must also go out when the catalog is full.
  retention: { isEssential: true },
});

/** Turns the id of a channel into one segment of a key. No name has a colon. */
export const segmentOf = (channelId: string): string => channelId.replace('/', ':');

export const channelIdIn = (key: string): string => (key.split('/')[1] ?? '').replace(':', '/');
