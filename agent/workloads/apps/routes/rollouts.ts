import Type from 'typebox';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import {
  RestartRequest,
  RollbackRequest,
  RolloutAction,
  RolloutRequest,
  TrafficRequest,
} from '../../../../protocol/schemas/workloads/app.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { AppsPlatform } from '../api.ts';

const params = Type.Object({ stack: Name, app: AppName });
const tags = ['rollouts'];

export const rolloutRoutes: Routes<AppsPlatform> = (app, { platform }) => {
  app.post(
    '/v1/stacks/:stack/apps/:app/rollbacks',
    {
      config: requires('app.rollback', 'app'),
      schema: {
        operationId: 'rollBack',
        summary: 'Roll back an app',
        description:
          'Rolls out an earlier version. The default for `to` is the version that a running rollout started from, or else the ' +
          'previous successfully deployed version. A rollback that fails pauses, because it has no further fallback.',
        tags,
        params,
        body: ref(RollbackRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const { cluster = 'default', ...wanted } = request.body;
      return runOperation(platform, request, reply, { kind: 'app.rollback', ...request.params, cluster, ...wanted });
    },
  );

  app.post(
    '/v1/stacks/:stack/apps/:app/restarts',
    {
      config: requires('app.restart', 'app'),
      schema: {
        operationId: 'restartApp',
        description:
          'Replaces all containers in batches, by rolling out a copy of the deployed version with the same image digest. Fails ' +
          'with 409 while another operation on the app is in progress in this cluster.',
        tags,
        params,
        body: ref(RestartRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const { cluster = 'default', ...wanted } = request.body;
      return runOperation(platform, request, reply, { kind: 'app.restart', ...request.params, cluster, ...wanted });
    },
  );

  app.post(
    '/v1/stacks/:stack/apps/:app/rollout/:action',
    {
      config: requires('app.rollout', 'app'),
      schema: {
        operationId: 'actOnRollout',
        summary: 'Continue, pause, resume or abort a rollout',
        description:
          '`continue` proceeds after the canaries, or removes the old containers of a blue-green rollout. `pause` starts no more ' +
          'batches until `resume`. `abort` restores the previous version.',
        tags,
        params: Type.Object({ ...params.properties, action: RolloutAction }),
        body: ref(RolloutRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const { cluster = 'default', ...which } = request.body;
      return runOperation(platform, request, reply, { kind: 'app.rollout', ...request.params, cluster, ...which });
    },
  );

  app.put(
    '/v1/stacks/:stack/apps/:app/rollout/traffic',
    {
      config: requires('app.rollout', 'app'),
      schema: {
        operationId: 'setRolloutTraffic',
        description:
          'Sets the traffic that the new version gets while a rollout waits for `continue`. The setting ends when the rollout ' +
          'is continued or reverted.',
        tags,
        params,
        body: ref(TrafficRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const { cluster = 'default', ...wanted } = request.body;
      return runOperation(platform, request, reply, { kind: 'app.traffic', ...request.params, cluster, ...wanted });
    },
  );
};
