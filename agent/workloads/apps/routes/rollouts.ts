import Type from 'typebox';
import { msg } from '../../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import {
  RestartRequest,
  RollbackRequest,
  RolloutAction,
  RolloutRequest,
} from '../../../../protocol/schemas/workloads/app.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { invalidInput } from '../../../foundation/http/validation-error.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { AppsPlatform } from '../api.ts';

const params = Type.Object({ stack: Name, app: AppName });

export const rolloutRoutes = defineRoutes<AppsPlatform>('rollouts', (api, { platform }) => {
  api.post('/v1/stacks/:stack/apps/:app/rollbacks', {
    id: 'rollBack',
    needs: ['app.rollback', 'app'],
    summary: 'Roll back an app',
    description:
      'Rolls out an earlier version. The default for `to` is the version that a running rollout started from, or else the ' +
      'previous successfully deployed version. A rollback that fails pauses, because it has no further fallback.',
    params,
    body: RollbackRequest,
    example: { to: 2 },
    returns: { 202: Operation },
    handle(request, reply) {
      const { cluster = 'default', ...wanted } = request.body;
      return runOperation(platform, request, reply, { kind: 'app.rollback', ...request.params, cluster, ...wanted });
    },
  });

  api.post('/v1/stacks/:stack/apps/:app/restarts', {
    id: 'restartApp',
    needs: ['app.restart', 'app'],
    description:
      'Replaces all containers in batches, by rolling out a copy of the deployed version with the same image digest. Fails ' +
      'with 409 while another operation on the app is in progress in this cluster.',
    params,
    body: RestartRequest,
    example: { rollout: { batch: 1 } },
    returns: { 202: Operation },
    handle(request, reply) {
      const { cluster = 'default', ...wanted } = request.body;
      return runOperation(platform, request, reply, { kind: 'app.restart', ...request.params, cluster, ...wanted });
    },
  });

  api.post('/v1/stacks/:stack/apps/:app/rollout/:action', {
    id: 'actOnRollout',
    needs: ['app.rollout', 'app'],
    summary: 'Continue, pause, resume or abort a rollout, or shift its traffic',
    description:
      '`continue` proceeds after the canaries, or removes the old containers of a blue-green rollout. `pause` starts no more ' +
      'batches until `resume`. `abort` restores the previous version. `traffic` sets what the new version gets while the rollout waits for `continue`.',
    params: Type.Object({
      ...params.properties,
      action: Type.Union([...RolloutAction.anyOf, Type.Literal('traffic')]),
    }),
    body: RolloutRequest,
    example: { cluster: 'default' },
    returns: { 202: Operation },
    handle(request, reply) {
      const { action, ...app } = request.params;
      const { cluster = 'default', traffic, ...which } = request.body;
      const rollout = { ...app, cluster, ...which };
      if (action === 'traffic')
        return runOperation(platform, request, reply, { kind: 'app.traffic', ...rollout, traffic: traffic ?? {} });
      if (traffic !== undefined)
        throw invalidInput('body', [{ pointer: '/traffic', detail: msg('http.field-unknown') }]);
      return runOperation(platform, request, reply, { kind: 'app.rollout', ...rollout, action });
    },
  });
});
