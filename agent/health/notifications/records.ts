import { ChannelRecord } from '../../../protocol/schemas/health/notification.ts';
import { HeartbeatRecord, SmtpRecord } from '../../../protocol/schemas/health/notification-settings.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

const path = (channelId: string) => channelId;

/** Returns `NAME`, or `TEAM/NAME` for a team's channel. Names are unique only within a team, so records are keyed by this id. */
export const channelIdOf = ({ name, team }: { readonly name: string; readonly team?: string | undefined }): string =>
  team === undefined ? name : `${team}/${name}`;

export const channelRecords = defineRecordKind({
  name: 'channels',
  schema: ChannelRecord,
  path,
  idOf: (channel) => [channelIdOf(channel)] as const,
  topics: ['hosts'],
});

export const smtpRecord = defineRecordKind({ name: 'settings/smtp', schema: SmtpRecord, topics: ['hosts'] });
export const heartbeatRecord = defineRecordKind({
  name: 'settings/heartbeat',
  schema: HeartbeatRecord,
  topics: ['hosts'],
});

/** One steward decides all channels and sends all notifications. */
export const STEWARD_KEY = 'notifications';
