import Type from 'typebox';
import { RebootPlan, RebootRequest, RebootWindow, RebootWindowStatus } from '../../../protocol/schemas/fleet/reboot.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { run } from '../../foundation/http/command.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { ref, responses } from '../../foundation/http/schemas.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { RebootsApi } from './api.ts';

const tags = ['hosts'];

export const rebootRoutes: Routes<RebootsApi & OperationsPlatform> = (app, { platform }) => {
  app.post(
    '/v1/reboots/plan',
    {
      config: { ...requires('reboot.start', 'mesh'), isNoCommand: true },
      schema: {
        operationId: 'planReboot',
        description:
          'Returns the order in which hosts would be rebooted, and the apps that would be down. Changes nothing.',
        tags,
        body: ref(RebootRequest),
        response: responses({ 200: ref(RebootPlan) }),
      },
    },
    (request) => platform.planReboot(request.body),
  );

  app.post(
    '/v1/reboots',
    {
      config: requires('reboot.start', 'mesh'),
      schema: {
        operationId: 'rebootHosts',
        description:
          'Drains, upgrades, reboots and uncordons one host at a time. It stops at the first host that does not return. Responds with 200 if no host needs a reboot.',
        tags,
        body: ref(RebootRequest),
        response: responses({ 200: ref(RebootPlan), 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      const { host: _host, skipOffline: _skipOffline, ...options } = request.body;
      const plan = await platform.planReboot(request.body);
      if (plan.hosts.every(({ notRebooted }) => notRebooted)) return reply.send(plan);
      return runOperation(platform, request, reply, { kind: 'reboot.start', ...options, ...plan });
    },
  );

  app.get(
    '/v1/reboot-window',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getRebootWindow',
        description: 'Returns the weekly reboot window, and when it opens.',
        tags,
        response: responses({ 200: ref(RebootWindowStatus) }),
      },
    },
    () => platform.rebootWindow(),
  );

  app.put(
    '/v1/reboot-window',
    {
      config: requires('reboot-window.set', 'mesh'),
      schema: {
        operationId: 'setRebootWindow',
        description: 'Sets the weekly window in which Shoal reboots the hosts that need it.',
        tags,
        body: ref(RebootWindow),
        response: responses({ 200: ref(RebootWindowStatus) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'reboot-window.set', ...request.body });
      return platform.rebootWindow(request.body);
    },
  );

  app.delete(
    '/v1/reboot-window',
    {
      config: requires('reboot-window.delete', 'mesh'),
      schema: {
        operationId: 'deleteRebootWindow',
        description: 'Removes the weekly reboot window. A run that has started continues.',
        tags,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'reboot-window.delete' });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
