import { msg } from '../../../protocol/messages/message.ts';
import { ACCOUNTS_STEWARD_KEY, sshKeyRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource, type Resource } from '../../foundation/catalog/core/permission.ts';
import { accept } from '../../foundation/catalog/core/verdict.ts';
import { addKey, setHostKey } from './core/keys.ts';
import { hostKeyRecord } from './records.ts';

const onKey = {
  resource: (): Resource => ({ type: 'self' }),
  // The steward of users and robots knows every owner.
  stewardKey: () => ACCOUNTS_STEWARD_KEY,
  references: ({ id }: { readonly id: string }) => [sshKeyRecords.key(id)],
};

export const sshCommands = [
  defineCommand('ssh-key.add', {
    ...onKey,
    decide: addKey,
    event: ({ id, fingerprint }) => ({ kind: 'ssh-key.added', message: msg('ssh.key-added', { id, fingerprint }) }),
  }),
  defineCommand('ssh-key.revoke', {
    ...onKey,
    decide: ({ id }) => accept({}, { key: sshKeyRecords.key(id), value: undefined }),
    event: ({ id }) => ({ kind: 'ssh-key.revoked', message: msg('ssh.key-revoked', { id }) }),
  }),
  defineCommand('ssh-host-key.set', {
    resource: meshResource,
    stewardKey: () => hostKeyRecord.key(),
    references: () => [hostKeyRecord.key()],
    decide: setHostKey,
    event: () => ({ kind: 'ssh-host-key.rotated', message: msg('ssh.host-key-rotated') }),
  }),
];
