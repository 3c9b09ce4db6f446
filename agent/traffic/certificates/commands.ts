import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { createAuthority, deleteUpload, putUpload, replaceAuthority, setAcme, setConsole } from './core/decisions.ts';
import { AUTHORITY_STEWARD_KEY, acmeRecord, consoleRecord, uploadRecords } from './records.ts';

const onUpload = {
  resource: meshResource,
  stewardKey: ({ certificate }: { readonly certificate: string }) => uploadRecords.key(certificate),
  references: ({ certificate }: { readonly certificate: string }) => [uploadRecords.key(certificate)],
};

export const certificateCommands = [
  defineCommand('certificate.put', {
    ...onUpload,
    decide: putUpload,
    event: ({ certificate: name }) => ({
      kind: 'certificate.uploaded',
      message: msg('certificates.uploaded', { name }),
    }),
  }),
  defineCommand('certificate.delete', {
    ...onUpload,
    decide: deleteUpload,
    event: ({ certificate: name }) => ({ kind: 'certificate.deleted', message: msg('certificates.deleted', { name }) }),
  }),
  defineCommand('acme.set', {
    resource: meshResource,
    stewardKey: () => acmeRecord.key(),
    references: () => [acmeRecord.key()],
    decide: setAcme,
    event: ({ isEnabled }) =>
      isEnabled
        ? { kind: 'acme.enabled', message: msg('certificates.acme-enabled') }
        : { kind: 'acme.disabled', message: msg('certificates.acme-disabled') },
  }),
  defineCommand('console.set', {
    resource: meshResource,
    stewardKey: () => consoleRecord.key(),
    references: () => [consoleRecord.key()],
    decide: setConsole,
    event: ({ name }) => ({
      kind: 'console.changed',
      message: name === undefined ? msg('trust.console-name-removed') : msg('trust.console-name-set', { name }),
    }),
  }),
  defineCommand('ca.replace', {
    resource: meshResource,
    stewardKey: () => AUTHORITY_STEWARD_KEY,
    references: () => [acmeRecord.key()],
    decide: replaceAuthority,
    event: () => ({ kind: 'ca.replaced', message: msg('trust.ca-replaced') }),
  }),
  defineCommand('ca.create', {
    resource: meshResource,
    stewardKey: () => AUTHORITY_STEWARD_KEY,
    references: () => [],
    decide: createAuthority,
    event: () => ({ kind: 'ca.created', message: msg('certificates.authority-created') }),
  }),
];
