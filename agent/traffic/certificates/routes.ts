import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import {
  Certificate,
  CertificateUpload,
  MeshAuthority,
  ServerName,
} from '../../../protocol/schemas/traffic/certificate.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { CertificatesPlatform } from './api.ts';

const params = Type.Object({ certificate: ServerName });

/** Registers the routes for certificates. No response contains a private key. */
export const certificateRoutes = defineRoutes<CertificatesPlatform>('certificates', (api, { platform }) => {
  const find = (name: string): Certificate => {
    const found = platform.certificates.list().find((certificate) => certificate.name === name);
    if (found === undefined) throw new ShoalError('not-found', msg('certificates.not-found', { name }));
    return found;
  };

  api.list('/v1/certificates', {
    id: 'listCertificates',
    needs: ['read', 'mesh'],
    description: "Lists the uploaded certificates, and each name's certificate from ACME or the mesh's CA.",
    item: Certificate,
    handle: () => platform.certificates.list(),
    keyOf: ({ name, source }) => `${name} ${source}`,
  });

  api.put('/v1/certificates/:certificate', {
    id: 'putCertificate',
    needs: ['certificate.put', 'mesh'],
    description:
      'Uploads a certificate, or replaces the upload with this name. It takes precedence over automatic certificates until it expires.',
    params: Type.Object({ certificate: Name }),
    body: CertificateUpload,
    example: { certPem: 'CERTIFICATE_CHAIN', keyPem: 'PRIVATE_KEY' },
    returns: { 200: Certificate, 201: Certificate },
    async handle(request, reply) {
      const { certificate } = request.params;
      const upload = platform.certificates.prepareUpload(certificate, request.body);
      const { isNew } = await run(platform, request, reply, { kind: 'certificate.put', certificate, ...upload });
      return reply.code(isNew ? 201 : 200).send(find(certificate));
    },
  });

  api.delete('/v1/certificates/:certificate', {
    id: 'deleteCertificate',
    needs: ['certificate.delete', 'mesh'],
    description:
      'Deletes an uploaded certificate, or an ACME certificate while ACME is off. Its names fall back to automatic certificates.',
    params,
    async handle(request, reply) {
      const { certificate } = request.params;
      await run(platform, request, reply, { kind: 'certificate.delete', certificate });
    },
  });
});

/** Registers the routes for the mesh's CA. */
export const issuerRoutes = defineRoutes<CertificatesPlatform>('certificates', (api, { platform }) => {
  api.get('/v1/ca', {
    id: 'getCa',
    needs: ['read', 'self'],
    summary: "Get the mesh's certificate authority",
    description: "Returns the certificate of the mesh's CA. The CA is created on first use.",
    returns: MeshAuthority,
    handle: (request) => platform.certificates.authority(request.signal),
  });

  api.post('/v1/ca/replacements', {
    id: 'replaceCa',
    needs: ['ca.replace', 'mesh'],
    summary: "Replace the mesh's certificate authority",
    description:
      "Replaces the mesh's CA and the ACME account key, and reissues the CA's certificates. Every client must then trust the new CA. " +
      'After an eviction, rotate the mesh key first.',
    returns: MeshAuthority,
    async handle(request, reply) {
      const { certificates } = platform;
      const authority = await certificates.newAuthority();
      await run(platform, request, reply, {
        kind: 'ca.replace',
        ...authority,
        newAccount: certificates.newAcmeAccount(),
      });
      return certificates.authority(request.signal);
    },
  });
});
