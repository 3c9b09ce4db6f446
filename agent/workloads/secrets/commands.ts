import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { groupRecords } from '../apps/records.ts';
import { deleteSecret, setSecret } from './core/secrets.ts';
import { secretRecords, stewardKeyOf } from './records.ts';

interface OnSecret {
  readonly group: string;
  readonly secret: string;
}

const onSecret = {
  resource: ({ group }: OnSecret): Resource => ({ type: 'group', group }),
  stewardKey: ({ group }: OnSecret) => stewardKeyOf(group),
  references: ({ group, secret }: OnSecret) => [groupRecords.key(group), secretRecords.key(group, secret)],
};

export const secretCommands = [
  defineCommand('secret.set', {
    ...onSecret,
    action: 'secret.set',
    decide: setSecret,
    event: ({ group, secret: name, fromVersion: version }) => {
      const secret = `${group}/${name}`;
      const message =
        version === undefined
          ? msg('secrets.event-set', { secret })
          : msg('secrets.event-reverted', { secret, version });
      return { kind: 'secret.set', message, group };
    },
  }),
  defineCommand('secret.delete', {
    ...onSecret,
    action: 'secret.delete',
    decide: deleteSecret,
    event: ({ group, secret }) => ({
      kind: 'secret.deleted',
      message: msg('secrets.event-deleted', { secret: `${group}/${secret}` }),
      group,
    }),
  }),
];
