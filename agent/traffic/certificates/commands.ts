import { msg } from '../../../protocol/messages/message.ts';
import { acme, consoleDomain } from '../../../protocol/schemas/traffic/certificate.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { serveResource } from '../../foundation/resources/serve-resource.ts';
import {
  createAuthority,
  deletableKeyOf,
  deleteCertificate,
  putUpload,
  replaceAuthority,
  retryOrders,
} from './core/decisions.ts';
import { parseCaBundle } from './pem.ts';
import { AUTHORITY_STEWARD_KEY, acmeAccountRecord, acmeRecord } from './records.ts';

const onCertificate = {
  resource: meshResource,
  stewardKey: ({ certificate }: { readonly certificate: string }) => deletableKeyOf(certificate),
  references: ({ certificate }: { readonly certificate: string }) => [deletableKeyOf(certificate)],
};

export const certificateCommands = [
  defineCommand('certificate.put', {
    ...onCertificate,
    decide: putUpload,
    event: ({ certificate: name }) => ({
      kind: 'certificate.uploaded',
      message: msg('certificates.uploaded', { name }),
    }),
  }),
  defineCommand('certificate.delete', {
    ...onCertificate,
    decide: deleteCertificate,
    event: ({ certificate: name }) => ({ kind: 'certificate.deleted', message: msg('certificates.deleted', { name }) }),
  }),
  defineCommand('acme.retry', {
    action: 'acme.put',
    route: {
      id: 'retryAcmeOrders',
      at: 'POST /v1/acme-retries',
      on: 'mesh',
      tag: 'certificates',
      description: 'Retries the failed ACME orders without further delay.',
    },
    resource: meshResource,
    stewardKey: () => acmeRecord.key(),
    references: () => [acmeRecord.key()],
    decide: retryOrders,
    event: () => ({ kind: 'acme.retried', message: msg('certificates.acme-retried') }),
  }),
  defineCommand('ca.replace', {
    resource: meshResource,
    stewardKey: () => AUTHORITY_STEWARD_KEY,
    references: () => [acmeAccountRecord.key()],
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

export const certificateResources = [
  serveResource(acme, {
    topics: ['apps'],
    prepare({ caPem, ...values }, { before, request }) {
      // The CA of one server must not be trusted for the next.
      const isKept = caPem !== undefined && (values.directory === before?.directory || 'caPem' in Object(request.body));
      const provider = URL.parse(values.directory)?.host ?? values.directory;
      return { ...values, ...(isKept && { caPem: parseCaBundle(caPem) }), provider };
    },
  }),
  serveResource(consoleDomain, { topics: ['apps'], prepare: ({ domain }) => ({ domain: domain.toLowerCase() }) }),
];
