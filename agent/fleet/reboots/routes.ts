import { RebootPlan, RebootRequest, RebootWindow, RebootWindowStatus } from '../../../protocol/schemas/fleet/reboot.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { RebootsApi } from './api.ts';

export const rebootRoutes = defineRoutes<RebootsApi & OperationsPlatform>('hosts', (api, { platform }) => {
  api.post('/v1/reboots/plan', {
    id: 'planReboot',
    needs: ['reboot.start', 'mesh'],
    config: { isNoCommand: true },
    description:
      'Returns the order in which hosts would be rebooted, and the apps that would be down. Changes nothing.',
    body: RebootRequest,
    example: { upgradePackages: true },
    returns: RebootPlan,
    handle: (request) => platform.planReboot(request.body),
  });

  api.post('/v1/reboots', {
    id: 'rebootHosts',
    needs: ['reboot.start', 'mesh'],
    description:
      'Drains, upgrades, reboots and uncordons one host at a time. It stops at the first host that does not return. Responds with 200 if no host needs a reboot.',
    body: RebootRequest,
    example: { upgradePackages: true },
    returns: { 200: RebootPlan, 202: Operation },
    async handle(request, reply) {
      const { host: _host, skipOffline: _skipOffline, ...options } = request.body;
      const plan = await platform.planReboot(request.body);
      if (plan.hosts.every(({ notRebooted }) => notRebooted)) return reply.send(plan);
      return runOperation(platform, request, reply, { kind: 'reboot.start', ...options, ...plan });
    },
  });

  api.get('/v1/reboot-window', {
    id: 'getRebootWindow',
    needs: ['read', 'mesh'],
    description: 'Returns the weekly reboot window, and when it opens.',
    returns: RebootWindowStatus,
    handle: () => platform.rebootWindow(),
  });

  api.put('/v1/reboot-window', {
    id: 'setRebootWindow',
    needs: ['reboot-window.set', 'mesh'],
    description: 'Sets the weekly window in which Shoal reboots the hosts that need it.',
    body: RebootWindow,
    example: { day: 'sun', time: '03:00', timeZone: 'Europe/Berlin', durationMs: 14_400_000 },
    returns: RebootWindowStatus,
    async handle(request, reply) {
      await run(platform, request, reply, { kind: 'reboot-window.set', ...request.body });
      return platform.rebootWindow(request.body);
    },
  });

  api.delete('/v1/reboot-window', {
    id: 'deleteRebootWindow',
    needs: ['reboot-window.delete', 'mesh'],
    description: 'Removes the weekly reboot window. A run that has started continues.',
    handle: (request, reply) => run(platform, request, reply, { kind: 'reboot-window.delete' }),
  });
});
