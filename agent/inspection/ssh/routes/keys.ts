import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import { HexId } from '../../../../protocol/schemas/foundation/user.ts';
import { SshHostKey, SshKey, SshKeyRequest } from '../../../../protocol/schemas/inspection/ssh.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { SshApi } from '../api.ts';
import { readPublicKey } from '../public-key.ts';

/** Routes for users' public keys and the mesh's host key. */
export const sshKeyRoutes = defineRoutes<SshApi & CatalogApi>('shells', (api, { platform }) => {
  api.list('/v1/ssh-keys', {
    id: 'listSshKeys',
    needs: ['read', 'self'],
    summary: 'List SSH keys',
    description: 'Lists your SSH keys. A mesh admin sees all.',
    item: SshKey,
    handle: (request) => platform.sshKeysManagedBy(actorOf(request)),
    keyOf: ({ owner, id }) => `${owner} ${id}`,
  });

  api.post('/v1/ssh-keys', {
    id: 'addSshKey',
    needs: ['ssh-key.add', 'self'],
    summary: 'Add an SSH key',
    description: 'Registers a public key that signs in to containers as you.',
    body: SshKeyRequest,
    example: { name: 'laptop', publicKey: 'ssh-ed25519 PUBLIC_KEY' },
    returns: { 201: SshKey },
    async handle(request, reply) {
      const key = await readPublicKey(request.body.publicKey);
      const { name = key.name } = request.body;
      const { body } = await run(platform, request, reply, { kind: 'ssh-key.add', ...key, name });
      return reply.code(201).send(body as SshKey);
    },
  });

  api.delete('/v1/ssh-keys/:sshKey', {
    id: 'revokeSshKey',
    needs: ['ssh-key.revoke', 'self'],
    summary: 'Revoke an SSH key',
    description: 'Revokes an SSH key and closes its connections.',
    params: Type.Object({ sshKey: HexId }),
    async handle(request, reply) {
      const id = request.params.sshKey;
      if (!platform.sshKeysManagedBy(actorOf(request)).some((key) => key.id === id)) {
        throw new ShoalError('not-found', msg('ssh.key-not-found', { id }));
      }
      await run(platform, request, reply, { kind: 'ssh-key.revoke', id });
    },
  });

  api.get('/v1/ssh-host-key', {
    id: 'getSshHostKey',
    needs: ['read', 'self'],
    summary: 'Get the SSH host key',
    description: 'Returns the public SSH host key, which is the same on all hosts.',
    returns: SshHostKey,
    handle: () => platform.sshHostKey.describe(),
  });

  api.post('/v1/ssh-host-key/rotations', {
    id: 'rotateSshHostKey',
    needs: ['ssh-host-key.set', 'mesh'],
    summary: 'Replace the SSH host key',
    description: 'Replaces the SSH host key. Open connections continue, and clients must update `known_hosts`.',
    body: NoRequest,
    returns: SshHostKey,
    async handle(request, reply) {
      const key = await platform.sshHostKey.generate();
      const { body } = await run(platform, request, reply, { kind: 'ssh-host-key.set', key, isRotation: true });
      return body as SshHostKey;
    },
  });
});
