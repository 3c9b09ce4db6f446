import type { FastifyReply, FastifyRequest } from 'fastify';
import Type from 'typebox';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { DrillRequest, DrillScheduleRequest, StackDrills } from '../../../../protocol/schemas/data/drill.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { DrillsApi } from './api.ts';

const tags = ['backups'];
const path = '/v1/stacks/:stack/drills';
const common = { tags, params: Type.Object({ stack: Name }), response: responses({ 200: ref(StackDrills) }) };
const config = requires('stack.fork', 'stack');

type DrillCommand = CommandOf<`drill.${'start' | 'cancel' | 'schedule' | 'unschedule'}`>;

export const drillRoutes: Routes<DrillsApi & CatalogApi> = (app, { platform }) => {
  async function change(request: FastifyRequest, reply: FastifyReply, command: DrillCommand): Promise<StackDrills> {
    await run(platform, request, reply, command);
    reply.removeHeader('etag');
    return platform.drills.of(command.stack);
  }

  app.get(
    '/v1/drills',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listDrills',
        summary: 'List the stacks that have drills',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(StackDrills) }),
      },
    },
    (request) => {
      const items = platform.drills
        .stacks()
        .filter((stack) => request.may('read', { type: 'stack', stack }))
        .map((stack) => platform.drills.of(stack))
        .flatMap((each) => ((each.schedule ?? each.drills[0]) ? { ...each, drills: each.drills.slice(0, 1) } : []));
      return pageOfItems(items, ({ stack }) => stack, request.query);
    },
  );

  app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: { ...common, operationId: 'getDrills', summary: "Get a stack's drills and their schedule" },
    },
    async (request) => platform.drills.of(request.params.stack),
  );

  app.post(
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

  app.post(
    `${path}/cancel`,
    { config, schema: { ...common, operationId: 'cancelDrill', summary: 'Cancel a drill', body: ref(NoRequest) } },
    (request, reply) => change(request, reply, { kind: 'drill.cancel', ...request.params }),
  );

  app.put(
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

  app.delete(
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
};
