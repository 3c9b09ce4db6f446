import Type from 'typebox';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { Adoption, AdoptionPlan, AdoptionRequest } from '../../../protocol/schemas/fleet/adoption.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { actorOf } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';

/** What routes use of the adoption module. */
export interface AdoptionApi {
  readonly adoptions: {
    list(): readonly Adoption[];
    /** Plans an adoption, and changes nothing. `command` throws the plan's errors. @throws ShoalError conflict */
    prepare(
      stack: string,
      request: AdoptionRequest,
      context: PlanContext,
    ): Promise<{ plan: AdoptionPlan; command(): Promise<CommandOf<'adoption.start'>> }>;
  };
}

const example: AdoptionRequest = {
  hostId: '12D3KooWDpJ7As7BWAwRMfu1VU2WCqNjvq387JEYKDBj4kx6nXTN' as HostId,
  project: 'web',
  containers: [{ id: '4f1c', name: 'web', isRunning: true, restartPolicy: 'always', stopGraceMs: 10_000, ports: [] }],
  sharedNetworks: [],
  compose: { files: { 'compose.yaml': 'services: {web: {image: nginx}}' } },
  mounts: [],
  images: [],
};

const adoption = {
  needs: ['adoption.start', 'mesh'],
  bodyLimit: limits.apiSpecBodyBytes,
  params: Type.Object({ stack: Name }),
  body: AdoptionRequest,
  example,
} as const;

export const adoptionRoutes = defineRoutes<AdoptionApi & OperationsPlatform>('stacks', (api, { platform }) => {
  api.list('/v1/adoptions', {
    id: 'listAdoptions',
    needs: ['adoption.start', 'mesh'],
    summary: 'List the adopted projects whose old containers are kept',
    item: Adoption,
    handle: () => platform.adoptions.list(),
    keyOf: ({ stack }) => stack,
  });

  api.post('/v1/adoptions/:stack/plan', {
    ...adoption,
    id: 'planAdoption',
    config: { isNoCommand: true },
    summary: 'Plan the adoption of a project',
    description: 'A dry run of `adoptProject`.',
    returns: AdoptionPlan,
    async handle(request) {
      const context = { actor: actorOf(request), signal: request.signal };
      return (await platform.adoptions.prepare(request.params.stack, request.body, context)).plan;
    },
  });

  // A PUT, like `deployStack`, because its body contains secrets.
  api.put('/v1/adoptions/:stack', {
    ...adoption,
    id: 'adoptProject',
    summary: 'Replace containers that run outside Shoal with a stack',
    description: 'Stops them, and deploys a new stack on their data. If that fails, they run again.',
    returns: { 202: Operation },
    async handle(request, reply) {
      const context = { actor: actorOf(request), signal: request.signal };
      const { command } = await platform.adoptions.prepare(request.params.stack, request.body, context);
      return runOperation(platform, request, reply, await command());
    },
  });
});
