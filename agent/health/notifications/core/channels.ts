import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import {
  type ChannelRecord,
  channelLimits,
  type NotificationChannel,
  notificationLimits,
} from '../../../../protocol/schemas/health/notification.ts';
import type { SmtpRecord, SmtpSettings } from '../../../../protocol/schemas/health/notification-settings.ts';
import { teamRecords } from '../../../foundation/access/records.ts';
import type { Resource } from '../../../foundation/catalog/core/permission.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { channelIdOf, channelRecords, smtpRecord } from '../records.ts';

/** Returns what an actor must administer to manage a channel. */
export const channelResource = ({ team }: { readonly team?: string | undefined }): Resource =>
  team === undefined ? { type: 'mesh' } : { type: 'team', team };

/** Checks whether the team of a channel has been deleted. */
export const isOrphan = (view: Pick<CatalogView, 'get'>, { team, teamCreatedAt }: ChannelRecord): boolean =>
  team !== undefined && view.get(teamRecords.key(team))?.createdAt !== teamCreatedAt;

/** Returns a channel without its secrets. */
export function channelView(record: ChannelRecord): NotificationChannel {
  const { encryptedUrl: _url, encryptedSecret: _secret, teamCreatedAt: _team, ...channel } = record;
  return channel;
}

/** Returns an SMTP server without its password. */
export const smtpView = ({ encryptedPassword: _password, ...settings }: SmtpRecord): SmtpSettings => settings;

export const channelDeletion = (channelId: string): Write => ({ key: channelRecords.key(channelId), value: undefined });

export function putChannel(
  { kind: _kind, channel: name, ...settings }: CommandOf<'notification.put'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { team, format } = settings;
  const owner = team === undefined ? undefined : view.get(teamRecords.key(team));
  if (team !== undefined && owner === undefined)
    return refuse('not-found', msg('access.not-found', { kind: 'team', name: team }));
  if (format === 'email' && view.get(smtpRecord.key()) === undefined)
    return refuse('conflict', msg('channels.no-smtp'));
  const siblings = view
    .list(team === undefined ? channelRecords.prefix() : channelRecords.prefix(team))
    .flatMap(({ value }) => (value.team === team && !isOrphan(view, value) ? value : []));
  const before = siblings.find((each) => each.name === name);
  const max = team === undefined ? notificationLimits.channels : channelLimits.channelsPerTeam;
  if (before === undefined && siblings.length >= max)
    return refuse(
      'conflict',
      team === undefined ? msg('notifications.too-many', { max }) : msg('channels.too-many-in-team', { max }),
    );
  const createdAt = before?.createdAt ?? timestamp(context);
  const value = { name, ...settings, createdAt, ...(owner && { teamCreatedAt: owner.createdAt }) };
  return accept(channelView(value), { key: channelRecords.key(channelIdOf(value)), value });
}
