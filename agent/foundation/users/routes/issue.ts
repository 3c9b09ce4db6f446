import type { FastifyReply } from 'fastify';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { run } from '../../http/command.ts';
import type { UsersApi } from '../api.ts';

/** Generates a secret and runs the command that stores its hash. A replay could not return the secret, so `Idempotency-Key` is ignored. */
export async function issue<T extends object>(
  platform: UsersApi & CatalogApi,
  reply: FastifyReply,
  commandFor: (secretHash: string) => Command,
): Promise<{ readonly item: T; readonly secret: string }> {
  const { token, secretHash } = platform.users.newSecret();
  delete reply.request.headers['idempotency-key'];
  const { body } = await run(platform, reply.request, reply, commandFor(secretHash));
  reply.code(201).header('cache-control', 'no-store');
  return { item: body as T, secret: token };
}
