import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { NAME_PATTERN } from '../../../protocol/names.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import {
  AcmeChange,
  AcmeSettings,
  Certificate,
  CertificateUpload,
  ConsoleSettings,
  MeshAuthority,
  ServerName,
} from '../../../protocol/schemas/traffic/certificate.ts';
import { run } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import type { CertificatesPlatform } from './api.ts';
import { parseCaBundle } from './pem.ts';

const tags = ['certificates'];
const uploadName = new RegExp(NAME_PATTERN);
const params = Type.Object({ certificate: ServerName });

/** Registers the routes for certificates. No response contains a private key. */
export const certificateRoutes: Routes<CertificatesPlatform> = (app, { platform }) => {
  const find = (name: string): Certificate => {
    const found = platform.certificates.list().find((certificate) => certificate.name === name);
    if (found === undefined) throw new ShoalError('not-found', msg('certificates.not-found', { name }));
    return found;
  };

  app.get(
    '/v1/certificates',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listCertificates',
        description: "Lists the uploaded certificates, and each name's certificate from ACME or the mesh's CA.",
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Certificate) }),
      },
    },
    (request) => pageOfItems(platform.certificates.list(), ({ name, source }) => `${name} ${source}`, request.query),
  );

  app.get(
    '/v1/certificates/:certificate',
    {
      config: requires('read', 'mesh'),
      schema: { operationId: 'getCertificate', tags, params, response: responses({ 200: ref(Certificate) }) },
    },
    (request) => find(request.params.certificate),
  );

  app.put(
    '/v1/certificates/:certificate',
    {
      config: requires('certificate.put', 'mesh'),
      schema: {
        operationId: 'putCertificate',
        description:
          'Uploads a certificate, or replaces the upload with this name. It takes precedence over automatic certificates until it expires.',
        tags,
        params: Type.Object({ certificate: Name }),
        body: ref(CertificateUpload),
        response: responses({ 200: ref(Certificate), 201: ref(Certificate) }),
      },
    },
    async (request, reply) => {
      const { certificate } = request.params;
      const upload = platform.certificates.prepareUpload(certificate, request.body);
      const { isNew } = await run(platform, request, reply, { kind: 'certificate.put', certificate, ...upload });
      return reply.code(isNew ? 201 : 200).send(find(certificate));
    },
  );

  app.delete(
    '/v1/certificates/:certificate',
    {
      config: requires('certificate.delete', 'mesh'),
      schema: {
        operationId: 'deleteCertificate',
        description: 'Deletes an uploaded certificate. Its names fall back to automatic certificates.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const { certificate } = request.params;
      if (!uploadName.test(certificate)) {
        throw new ShoalError('not-found', msg('certificates.upload-not-found', { name: certificate }));
      }
      await run(platform, request, reply, { kind: 'certificate.delete', certificate });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};

/** Registers the routes for the two issuers: the mesh's CA and ACME. */
export const issuerRoutes: Routes<CertificatesPlatform> = (app, { platform }) => {
  app.get(
    '/v1/ca',
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'getCa',
        summary: "Get the mesh's certificate authority",
        description: "Returns the certificate of the mesh's CA. The CA is created on first use.",
        tags,
        response: responses({ 200: ref(MeshAuthority) }),
      },
    },
    (request) => platform.certificates.authority(request.signal),
  );

  app.post(
    '/v1/ca/replacements',
    {
      config: requires('ca.replace', 'mesh'),
      schema: {
        operationId: 'replaceCa',
        summary: "Replace the mesh's certificate authority",
        description:
          "Replaces the mesh's CA and the ACME account key, and reissues the CA's certificates. Every client must then trust the new CA. " +
          'After an eviction, rotate the mesh key first.',
        tags,
        response: responses({ 200: ref(MeshAuthority) }),
      },
    },
    async (request, reply) => {
      const { certificates } = platform;
      const authority = await certificates.newAuthority();
      await run(platform, request, reply, {
        kind: 'ca.replace',
        ...authority,
        newAccount: certificates.newAcmeAccount(),
      });
      return certificates.authority(request.signal);
    },
  );

  app.get(
    '/v1/acme',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getAcme',
        summary: 'Get the ACME settings',
        tags,
        response: responses({ 200: ref(AcmeSettings) }),
      },
    },
    () => platform.certificates.acme(),
  );

  app.put(
    '/v1/acme',
    {
      config: requires('acme.set', 'mesh'),
      schema: {
        operationId: 'setAcme',
        summary: 'Configure ACME certificates',
        description:
          "Enables or disables ACME. Enabling accepts the provider's terms of service, and retries failed orders without further delay. " +
          'After disabling, existing certificates are served until they expire.',
        tags,
        body: ref(AcmeChange),
        response: responses({ 200: ref(AcmeSettings) }),
      },
    },
    async (request, reply) => {
      const { caPem, ...change } = request.body;
      await run(platform, request, reply, {
        kind: 'acme.set',
        ...change,
        ...(caPem === undefined ? {} : { caPem: parseCaBundle(caPem) }),
        newAccount: platform.certificates.newAcmeAccount(),
      });
      return platform.certificates.acme();
    },
  );
};

/** Registers the routes for the console's name. */
export const consoleNameRoutes: Routes<CertificatesPlatform> = (app, { platform }) => {
  const response = responses({ 200: ref(ConsoleSettings) });
  app.get(
    '/v1/console',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getConsole',
        summary: 'Get the DNS name of the console',
        description: "Returns the console's DNS name, if it has one.",
        tags,
        response,
      },
    },
    () => platform.certificates.console(),
  );

  app.put(
    '/v1/console',
    {
      config: requires('console.set', 'mesh'),
      schema: {
        operationId: 'setConsole',
        summary: 'Set the DNS name of the console',
        description:
          "Sets or removes the console's DNS name. For this name, the API and the registry serve an uploaded or ACME certificate if there is one.",
        tags,
        body: ref(ConsoleSettings),
        response,
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'console.set', ...request.body });
      return platform.certificates.console();
    },
  );
};
