import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Command } from '../../../protocol/schemas/commands.ts';
import { run } from '../http/command.ts';
import type { OperationsPlatform } from './api.ts';

/** Runs a command that may start an operation. If it does, responds with 202, the operation and its `Location`. */
export async function runOperation(
  platform: OperationsPlatform,
  request: FastifyRequest,
  reply: FastifyReply,
  command: Command,
): Promise<FastifyReply> {
  const { operationId, body } = await run(platform, request, reply, command);
  if (operationId === undefined) return reply.send(body);
  return reply
    .code(202)
    .header('location', `/v1/operations/${operationId}`)
    .send(platform.operation(operationId) ?? body);
}
