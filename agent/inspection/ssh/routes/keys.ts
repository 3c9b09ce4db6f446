import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import { HexId } from '../../../../protocol/schemas/foundation/user.ts';
import { SshHostKey, SshKey, SshKeyRequest } from '../../../../protocol/schemas/inspection/ssh.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { SshApi } from '../api.ts';
import { readPublicKey } from '../public-key.ts';

const tags = ['shells'];

/** Routes for users' public keys and the mesh's host key. */
export const sshKeyRoutes: Routes<SshApi & CatalogApi> = (app, { platform }) => {
  app.get(
    '/v1/ssh-keys',
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'listSshKeys',
        summary: 'List SSH keys',
        description: 'Lists your SSH keys. A mesh admin sees all.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(SshKey) }),
      },
    },
    (request) =>
      pageOfItems(platform.sshKeysManagedBy(actorOf(request)), ({ owner, id }) => `${owner} ${id}`, request.query),
  );

  app.post(
    '/v1/ssh-keys',
    {
      config: requires('ssh-key.add', 'self'),
      schema: {
        operationId: 'addSshKey',
        summary: 'Add an SSH key',
        description: 'Registers a public key that signs in to containers as you.',
        tags,
        body: ref(SshKeyRequest),
        response: responses({ 201: ref(SshKey) }),
      },
    },
    async (request, reply) => {
      const key = await readPublicKey(request.body.publicKey);
      const { name = key.name } = request.body;
      const { body } = await run(platform, request, reply, { kind: 'ssh-key.add', ...key, name });
      return reply.code(201).send(body as SshKey);
    },
  );

  app.delete(
    '/v1/ssh-keys/:sshKey',
    {
      config: requires('ssh-key.revoke', 'self'),
      schema: {
        operationId: 'revokeSshKey',
        summary: 'Revoke an SSH key',
        description: 'Revokes an SSH key and closes its connections.',
        tags,
        params: Type.Object({ sshKey: HexId }),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const id = request.params.sshKey;
      if (!platform.sshKeysManagedBy(actorOf(request)).some((key) => key.id === id)) {
        throw new ShoalError('not-found', msg('ssh.key-not-found', { id }));
      }
      await run(platform, request, reply, { kind: 'ssh-key.revoke', id });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.get(
    '/v1/ssh-host-key',
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'getSshHostKey',
        summary: 'Get the SSH host key',
        description: 'Returns the public SSH host key, which is the same on all hosts.',
        tags,
        response: responses({ 200: ref(SshHostKey) }),
      },
    },
    () => platform.sshHostKey.describe(),
  );

  app.post(
    '/v1/ssh-host-key/rotations',
    {
      config: requires('ssh-host-key.set', 'mesh'),
      schema: {
        operationId: 'rotateSshHostKey',
        summary: 'Replace the SSH host key',
        description: 'Replaces the SSH host key. Open connections continue, and clients must update `known_hosts`.',
        tags,
        body: ref(NoRequest),
        response: responses({ 200: ref(SshHostKey) }),
      },
    },
    async (request, reply) => {
      const key = await platform.sshHostKey.generate();
      const { body } = await run(platform, request, reply, { kind: 'ssh-host-key.set', key, isRotation: true });
      return body as SshHostKey;
    },
  );
};
