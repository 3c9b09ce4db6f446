import type { FastifyReply, FastifyRequest } from 'fastify';
import Type from 'typebox';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { DrillRequest, DrillScheduleRequest, StackDrills } from '../../../../protocol/schemas/data/drill.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { DrillsApi } from './api.ts';

const path = '/v1/stacks/:stack/drills';
const params = Type.Object({ stack: Name });

export const drillRoutes = defineRoutes<DrillsApi & CatalogApi>('backups', (api, { platform }) => {
  async function change(
    request: FastifyRequest,
    reply: FastifyReply,
    command: CommandOf<`drill.${'start' | 'schedule'}`>,
  ) {
    await run(platform, request, reply, command);
    return reply.removeHeader('etag').send(platform.drills.of(command.stack));
  }

  api.list('/v1/drills', {
    id: 'listDrills',
    needs: ['read', 'stack'],
    summary: 'List the drills of stacks',
    description:
      'Lists the stacks that have drills, each with its last one. With `stack`, it has all drills of that stack.',
    query: { stack: Type.Optional(Name) },
    item: StackDrills,
    handle(request) {
      const { stack: wanted } = request.query;
      if (wanted !== undefined) {
        request.authorize('read', { type: 'stack', stack: wanted });
        return [platform.drills.of(wanted)];
      }
      return platform.drills
        .stacks()
        .filter((stack) => request.may('read', { type: 'stack', stack }))
        .map((stack) => platform.drills.of(stack))
        .flatMap((each) => ((each.schedule ?? each.drills[0]) ? { ...each, drills: each.drills.slice(0, 1) } : []));
    },
    keyOf: ({ stack }) => stack,
  });

  api.post(path, {
    id: 'startDrill',
    needs: ['stack.fork', 'stack'],
    summary: "Prove a stack's latest backup",
    description: 'Queues a drill, which restores the backup as a fork, waits for its health checks and removes it.',
    params,
    body: DrillRequest,
    example: { secrets: ['APP_KEY'] },
    returns: StackDrills,
    handle: (request, reply) => change(request, reply, { kind: 'drill.start', ...request.params, ...request.body }),
  });

  api.put(`${path}/schedule`, {
    id: 'putDrillSchedule',
    needs: ['stack.fork', 'stack'],
    summary: 'Schedule drills',
    params,
    body: DrillScheduleRequest,
    example: { schedule: { expression: '@weekly' } },
    returns: StackDrills,
    handle: (request, reply) => change(request, reply, { kind: 'drill.schedule', ...request.params, ...request.body }),
  });
});
