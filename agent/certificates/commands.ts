import { msg } from '../../protocol/messages/message.ts';
import { defineCommand } from '../catalog/core/command.ts';
import { meshResource } from '../catalog/core/permission.ts';
import { createAuthority, deleteUpload, putUpload, setAcme } from './core/decisions.ts';
import { AUTHORITY_STEWARD_KEY, acmeRecord, uploadRecords } from './records.ts';

const onUpload = {
  resource: meshResource,
  stewardKey: ({ certificate }: { readonly certificate: string }) => uploadRecords.key(certificate),
  references: ({ certificate }: { readonly certificate: string }) => [uploadRecords.key(certificate)],
};

export const certificateCommands = [
  defineCommand('certificate.put', {
    ...onUpload,
    action: 'certificate.put',
    decide: putUpload,
    event: ({ certificate: name }) => ({
      kind: 'certificate.uploaded',
      message: msg('certificates.uploaded', { name }),
    }),
  }),
  defineCommand('certificate.delete', {
    ...onUpload,
    action: 'certificate.delete',
    decide: deleteUpload,
    event: ({ certificate: name }) => ({ kind: 'certificate.deleted', message: msg('certificates.deleted', { name }) }),
  }),
  defineCommand('acme.set', {
    action: 'acme.set',
    resource: meshResource,
    stewardKey: () => acmeRecord.key(),
    references: () => [acmeRecord.key()],
    decide: setAcme,
    event: ({ isEnabled }) =>
      isEnabled
        ? { kind: 'acme.enabled', message: msg('certificates.acme-enabled') }
        : { kind: 'acme.disabled', message: msg('certificates.acme-disabled') },
  }),
  defineCommand('ca.create', {
    action: 'ca.create',
    resource: meshResource,
    stewardKey: () => AUTHORITY_STEWARD_KEY,
    references: () => [],
    decide: createAuthority,
    event: () => ({ kind: 'ca.created', message: msg('certificates.authority-created') }),
  }),
];
