import { RebootPlan, RebootRequest } from '../../../protocol/schemas/fleet/reboot.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { flag } from '../../foundation/http/schemas.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { RebootsApi } from './api.ts';

export const rebootRoutes = defineRoutes<RebootsApi & OperationsPlatform>('hosts', (api, { platform }) => {
  api.post('/v1/reboots', {
    id: 'rebootHosts',
    needs: ['reboot.start', 'mesh'],
    description:
      'Drains, upgrades, reboots and uncordons one host at a time. It stops at the first host that does not return. Responds with 200 and the plan if no host needs a reboot.',
    query: { dryRun: flag('Only return the order of the hosts, and the apps that would be down.') },
    body: RebootRequest,
    example: { upgradePackages: true },
    returns: { 200: RebootPlan, 202: Operation },
    async handle(request, reply) {
      const { host: _host, skipOffline: _skipOffline, ...options } = request.body;
      const plan = await platform.planReboot(request.body);
      if (request.query.dryRun === 'true' || plan.hosts.every(({ notRebooted }) => notRebooted))
        return reply.send(plan);
      return runOperation(platform, request, reply, { kind: 'reboot.start', ...options, ...plan });
    },
  });
});
