import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { stackRecords } from '../apps/records.ts';
import { deleteSecret, setSecret } from './core/secrets.ts';
import { secretRecords, stewardKeyOf } from './records.ts';

interface OnSecret {
  readonly stack: string;
  readonly secret: string;
}

const onSecret = {
  resource: ({ stack }: OnSecret): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: OnSecret) => stewardKeyOf(stack),
  references: ({ stack, secret }: OnSecret) => [stackRecords.key(stack), secretRecords.key(stack, secret)],
};

export const secretCommands = [
  defineCommand('secret.set', {
    ...onSecret,
    decide: setSecret,
    event: ({ stack, secret: name, fromVersion: version }) => {
      const secret = `${stack}/${name}`;
      const message =
        version === undefined
          ? msg('secrets.event-set', { secret })
          : msg('secrets.event-reverted', { secret, version });
      return { kind: 'secret.set', message, stack };
    },
  }),
  defineCommand('secret.delete', {
    ...onSecret,
    route: {
      id: 'deleteSecret',
      at: 'DELETE /v1/stacks/:stack/secrets/:secret',
      on: 'stack',
      tag: 'secrets',
      description: 'Deletes a secret with all its versions. It fails with 409 while an app uses the secret.',
    },
    decide: deleteSecret,
    event: ({ stack, secret }) => ({
      kind: 'secret.deleted',
      message: msg('secrets.event-deleted', { secret: `${stack}/${secret}` }),
      stack,
    }),
  }),
];
