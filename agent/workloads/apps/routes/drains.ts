import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { ContainerState, Host } from '../../../../protocol/schemas/foundation/host.ts';
import { Move, Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { DrainRequest, RebalanceRequest } from '../../../../protocol/schemas/workloads/move.ts';
import { run } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { RouteContext, Routes } from '../../../foundation/http/route-context.ts';
import { force, query, ref, responses } from '../../../foundation/http/schemas.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { AppsPlatform } from '../api.ts';
import { drainCancellation, drainMoves } from '../core/drains.ts';

const params = Type.Object({
  host: Type.String({
    pattern: '^[a-zA-Z0-9][a-zA-Z0-9-]*$',
    maxLength: 80,
    description: 'The id or name of the host.',
  }),
});
const tags = ['hosts'];
/** The default for `maxMoves`. */
const MOVES = 50;

export const drainRoutes: Routes<AppsPlatform> = (app, context) => {
  const { platform } = context;

  app.post(
    '/v1/hosts/:host/drain',
    {
      config: requires('host.drain', 'host'),
      schema: {
        operationId: 'drainHost',
        description:
          'Cordons a host, replaces its containers on other hosts, and hands over its images. Each container stops once its ' +
          'replacement is ready, or at the deadline. If the host is already being drained, returns that operation.',
        tags,
        params,
        body: ref(DrainRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const { id } = find(context, request.params.host);
      const isGlobal = ({ stack, app: name }: ContainerState) => platform.app(stack, name)?.item.mode === 'global';
      const moves = drainMoves(id, platform.containers({ host: id }), isGlobal);
      return runOperation(platform, request, reply, { kind: 'host.drain', hostId: id, ...request.body, moves });
    },
  );

  app.delete(
    '/v1/hosts/:host/drain',
    {
      config: requires('host.drain', 'host'),
      schema: {
        operationId: 'cancelDrain',
        description:
          'Cancels the drain and restores the earlier cordon state. Containers that have moved do not move back.',
        tags,
        params,
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const { id, name, drainedBy } = find(context, request.params.host);
      if (drainedBy === undefined) throw new ShoalError('conflict', msg('apps.host-not-draining', { host: name }));
      return runOperation(platform, request, reply, drainCancellation(id, drainedBy));
    },
  );

  app.delete(
    '/v1/hosts/:host',
    {
      config: requires('host.remove', 'host'),
      schema: {
        operationId: 'removeHost',
        description:
          'Permanently removes a drained host from the mesh. With `force`, removes any host, and its containers are lost.',
        tags,
        params,
        querystring: query(force),
        response: responses({ 200: Type.Object({ hostId: Type.String() }) }),
      },
    },
    async (request, reply) => {
      const { id } = find(context, request.params.host);
      const isForced = request.query.force === 'true';
      await run(platform, request, reply, { kind: 'host.remove', hostId: id, ...(isForced ? { force: true } : {}) });
      return { hostId: id };
    },
  );

  app.get(
    '/v1/rebalance',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'planRebalance',
        description:
          'Returns the moves that would spread apps and balance the hosts, with the reason for each. Moves nothing.',
        tags,
        querystring: query({ maxMoves: Type.Optional(Type.Integer({ minimum: 1, maximum: limits.moves })) }),
        response: responses({ 200: Type.Object({ moves: Type.Array(ref(Move)) }) }),
      },
    },
    (request) => ({ moves: [...platform.rebalancePlan(request.query.maxMoves ?? MOVES)] }),
  );

  app.post(
    '/v1/rebalance',
    {
      config: requires('rebalance.start', 'mesh'),
      schema: {
        operationId: 'rebalance',
        summary: 'Rebalance containers',
        description:
          "Makes the planned moves at the pace of each app's rollout policy, starting replacements first. If a rebalance is already running, returns that operation.",
        tags,
        body: ref(RebalanceRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const moves = platform.rebalancePlan(request.body.maxMoves ?? MOVES).map(({ codedWhy: _, ...move }) => move);
      return runOperation(platform, request, reply, { kind: 'rebalance.start', moves });
    },
  );
};

function find({ platform }: RouteContext<AppsPlatform>, idOrName: string): Host {
  const host = platform.host(idOrName);
  if (host === undefined) throw new ShoalError('not-found', msg('apps.host-not-found', { host: idOrName }));
  return host;
}
