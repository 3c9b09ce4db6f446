import type { FastifyReply, FastifyRequest } from 'fastify';
import Type from 'typebox';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { DrillRequest, DrillScheduleRequest, StackDrills } from '../../../../protocol/schemas/data/drill.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { requires } from '../../../foundation/http/permission.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import type { DrillsApi } from './api.ts';

const path = '/v1/stacks/:stack/drills';
const tags = ['backups'];
const common = { tags, params: Type.Object({ stack: Name }), response: responses({ 200: ref(StackDrills) }) };
const config = requires('stack.fork', 'stack');

type DrillCommand = CommandOf<`drill.${'start' | 'cancel' | 'schedule' | 'unschedule'}`>;

export const drillRoutes = defineRoutes<DrillsApi & CatalogApi>('backups', (api, { platform }) => {
  async function change(request: FastifyRequest, reply: FastifyReply, command: DrillCommand): Promise<StackDrills> {
    await run(platform, request, reply, command);
    reply.removeHeader('etag');
    return platform.drills.of(command.stack);
  }

  api.list('/v1/drills', {
    id: 'listDrills',
    needs: ['read', 'stack'],
    summary: 'List the stacks that have drills',
    item: StackDrills,
    handle(request) {
      const items = platform.drills
        .stacks()
        .filter((stack) => request.may('read', { type: 'stack', stack }))
        .map((stack) => platform.drills.of(stack))
        .flatMap((each) => ((each.schedule ?? each.drills[0]) ? { ...each, drills: each.drills.slice(0, 1) } : []));
      return items;
    },
    keyOf: ({ stack }) => stack,
  });

  api.app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: { ...common, operationId: 'getDrills', summary: "Get a stack's drills and their schedule" },
    },
    async (request) => platform.drills.of(request.params.stack),
  );

  api.app.post(
    path,
    {
      config,
      schema: {
        ...common,
        operationId: 'startDrill',
        summary: "Prove a stack's latest backup",
        description: 'Queues a drill, which restores the backup as a fork, waits for its health checks and removes it.',
        body: ref(DrillRequest),
      },
    },
    (request, reply) => change(request, reply, { kind: 'drill.start', ...request.params, ...request.body }),
  );

  api.app.post(
    `${path}/cancel`,
    { config, schema: { ...common, operationId: 'cancelDrill', summary: 'Cancel a drill', body: ref(NoRequest) } },
    (request, reply) => change(request, reply, { kind: 'drill.cancel', ...request.params }),
  );

  api.app.put(
    `${path}/schedule`,
    {
      config,
      schema: {
        ...common,
        operationId: 'putDrillSchedule',
        summary: 'Schedule drills',
        body: ref(DrillScheduleRequest),
      },
    },
    (request, reply) => change(request, reply, { kind: 'drill.schedule', ...request.params, ...request.body }),
  );

  api.app.delete(
    `${path}/schedule`,
    {
      config,
      schema: {
        ...common,
        operationId: 'deleteDrillSchedule',
        summary: 'Turn drills off',
        description: 'Removes the schedule, and ends the incident of a failed drill.',
      },
    },
    (request, reply) => change(request, reply, { kind: 'drill.unschedule', ...request.params }),
  );
});
