import { ChannelRecord, NotifiedRecord } from '../../protocol/schemas/notification.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

const path = (channel: string) => channel;

export const channelRecords = defineRecordKind({
  name: 'channels',
  schema: ChannelRecord,
  path,
  idOf: ({ name }) => [name] as const,
  topics: ['hosts'],
});

export const notifiedRecords = defineRecordKind({ name: 'notified', schema: NotifiedRecord, path });

/** One steward decides all channels and sends all notifications. */
export const STEWARD_KEY = 'notifications';
