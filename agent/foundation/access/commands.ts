import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../catalog/core/command.ts';
import { meshResource } from '../catalog/core/permission.ts';
import { createCredential, revokeCredential } from './core/credentials.ts';
import { credentialRecords } from './records.ts';

/** All credentials share one steward, so that two concurrent revocations cannot remove the last admin. */
const stewardKey = () => credentialRecords.key('all');

export const accessCommands = [
  defineCommand('credential.create', {
    resource: meshResource,
    stewardKey,
    references: ({ credential }) => [credentialRecords.key(credential)],
    decide: createCredential,
    event: ({ credential, role }) => ({
      kind: 'credential.created',
      message: msg('access.credential-created', { credential, role }),
    }),
  }),
  defineCommand('credential.revoke', {
    resource: meshResource,
    stewardKey,
    references: ({ credential }) => [credentialRecords.key(credential)],
    decide: revokeCredential,
    event: ({ credential }) => ({
      kind: 'credential.revoked',
      message: msg('access.credential-revoked', { credential }),
    }),
  }),
];
