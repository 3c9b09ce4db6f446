import { msg } from '../../../protocol/messages/message.ts';
import { teamRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { accept, refuse } from '../../foundation/catalog/core/verdict.ts';
import { channelDeletion, channelResource, putChannel, smtpView } from './core/channels.ts';
import { channelIdOf, channelRecords, heartbeatRecord, STEWARD_KEY, smtpRecord } from './records.ts';

type OfChannel = { readonly channel: string; readonly team?: string };

const idOf = ({ channel: name, team }: OfChannel) => channelIdOf({ name, team });
const stewardKey = () => STEWARD_KEY;
const onChannel = {
  resource: channelResource,
  stewardKey,
  references: (command: OfChannel) => [
    channelRecords.key(idOf(command)),
    ...(command.team === undefined ? [] : [teamRecords.key(command.team)]),
  ],
};
const onSmtp = { resource: meshResource, stewardKey, references: () => [smtpRecord.key()] };
const onHeartbeat = { resource: meshResource, stewardKey, references: () => [heartbeatRecord.key()] };

export const channelCommands = [
  defineCommand('notification.put', {
    ...onChannel,
    references: (command) => [...onChannel.references(command), ...(command.recipients ? [smtpRecord.key()] : [])],
    action: 'notification.put',
    decide: putChannel,
    event: (command) => ({ kind: 'notification.set', message: msg('notifications.set', { name: idOf(command) }) }),
  }),
  defineCommand('notification.delete', {
    ...onChannel,
    action: 'notification.delete',
    decide(command, view) {
      const name = idOf(command);
      if (view.get(channelRecords.key(name)) === undefined)
        return refuse('not-found', msg('notifications.not-found', { name }));
      return accept({ name }, channelDeletion(name));
    },
    event: (command) => ({
      kind: 'notification.deleted',
      message: msg('notifications.deleted', { name: idOf(command) }),
    }),
  }),
  defineCommand('smtp.set', {
    ...onSmtp,
    action: 'smtp.set',
    decide: ({ kind: _kind, ...value }) => accept(smtpView(value), { key: smtpRecord.key(), value }),
    event: ({ host }) => ({ kind: 'smtp.set', message: msg('channels.smtp-set', { host }) }),
  }),
  defineCommand('smtp.delete', {
    ...onSmtp,
    action: 'smtp.delete',
    decide: (_command, view) =>
      view.get(smtpRecord.key()) === undefined
        ? refuse('not-found', msg('channels.no-smtp'))
        : accept({}, { key: smtpRecord.key(), value: undefined }),
    event: () => ({ kind: 'smtp.deleted', message: msg('channels.smtp-deleted') }),
  }),
  defineCommand('heartbeat.set', {
    ...onHeartbeat,
    action: 'heartbeat.set',
    decide: ({ host, intervalMs, encryptedUrl }) =>
      accept({ host, intervalMs }, { key: heartbeatRecord.key(), value: { host, intervalMs, encryptedUrl } }),
    event: ({ host }) => ({ kind: 'heartbeat.set', message: msg('channels.heartbeat-set', { host }) }),
  }),
  defineCommand('heartbeat.delete', {
    ...onHeartbeat,
    action: 'heartbeat.delete',
    decide: (_command, view) =>
      view.get(heartbeatRecord.key()) === undefined
        ? refuse('not-found', msg('channels.no-heartbeat'))
        : accept({}, { key: heartbeatRecord.key(), value: undefined }),
    event: () => ({ kind: 'heartbeat.deleted', message: msg('channels.heartbeat-deleted') }),
  }),
];
