import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { Deployment, DeployRequest, ScaleRequest } from '../../../../protocol/schemas/workloads/app.ts';
import { DeploymentPlan } from '../../../../protocol/schemas/workloads/plan.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { flag, pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { AppsPlatform } from '../api.ts';
import { keepImageQuery, resolveSpec, versionToKeep } from './resolve-image.ts';

const params = Type.Object({ stack: Name, app: AppName });
const inCluster = Type.Object({ ...params.properties, cluster: Name });
const tags = ['deployments'];
const path = '/v1/stacks/:stack/apps/:app/deployments';

export const deploymentRoutes: Routes<AppsPlatform> = (app, { platform }) => {
  app.get(
    path,
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'listDeployments',
        tags,
        params,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Deployment) }),
      },
    },
    (request) => {
      const { stack, app: name } = request.params;
      const found = platform.app(stack, name);
      if (found === undefined) throw new ShoalError('not-found', msg('apps.app-not-found', { stack, app: name }));
      return pageOfItems(found.item.deployments, ({ cluster }) => cluster, request.query);
    },
  );

  app.post(
    path,
    {
      config: requires('app.deploy', 'app'),
      bodyLimit: limits.apiSpecBodyBytes,
      schema: {
        operationId: 'deploy',
        summary: 'Deploy an app',
        description:
          'Deploys an app, and creates it and its stack if they do not exist and a spec is given. A running operation of the app in this ' +
          'cluster is joined if it has the same goal, and superseded otherwise. If replicas of another version are running, they are ' +
          'replaced in batches, each after the previous batch is ready. The image is resolved to a digest, which all hosts run.',
        tags,
        params,
        querystring: query(keepImageQuery),
        body: ref(DeployRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      const command = await commandOf(platform, request, actorOf(request), request.signal);
      return runOperation(platform, request, reply, command);
    },
  );

  app.post(
    `${path}/plan`,
    {
      config: { ...requires('app.deploy', 'app'), isNoCommand: true },
      bodyLimit: limits.apiSpecBodyBytes,
      schema: {
        operationId: 'planDeployment',
        description:
          'A dry run of `deploy`, with the same body and the same errors. Returns the host for each missing replica, the reasons ' +
          'given by hosts that refuse, and the batches of the rollout. Changes and reserves nothing.',
        tags,
        params,
        querystring: query({
          ...keepImageQuery,
          withStack: flag('Deprecated and ignored: a deploy creates its stack.'),
        }),
        body: ref(DeployRequest),
        response: responses({ 200: ref(DeploymentPlan) }),
      },
    },
    async (request) => {
      const signal = AbortSignal.any([request.signal, deadlineAfter(limits.apiCommandMs)]);
      const command = await commandOf(platform, request, actorOf(request), signal);
      return platform.plan(command, { actor: actorOf(request), signal });
    },
  );

  app.patch(
    `${path}/:cluster`,
    {
      config: requires('app.scale', 'app'),
      schema: {
        operationId: 'scale',
        summary: 'Scale an app',
        tags,
        params: inCluster,
        body: ref(ScaleRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) =>
      runOperation(platform, request, reply, { kind: 'app.scale', ...request.params, ...request.body }),
  );

  app.delete(
    `${path}/:cluster`,
    {
      config: requires('app.undeploy', 'app'),
      schema: {
        operationId: 'undeploy',
        summary: 'Remove an app from a cluster',
        tags,
        params: inCluster,
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => runOperation(platform, request, reply, { kind: 'app.undeploy', ...request.params }),
  );
};

/** Builds the deploy command, with the image resolved to its current digest. */
async function commandOf(
  platform: AppsPlatform,
  request: {
    readonly params: Type.Static<typeof params>;
    readonly query: { readonly keepImageOf?: string };
    readonly body: Type.Static<typeof DeployRequest>;
  },
  actor: Actor,
  signal: AbortSignal,
): Promise<CommandOf<'app.deploy'>> {
  const app = request.params;
  const { cluster = 'default', ...wanted } = request.body;
  const kept = versionToKeep(platform, app, request.query.keepImageOf);
  const resolved = await resolveSpec(platform, wanted, { actor, stack: app.stack, signal }, kept);
  return { kind: 'app.deploy', ...app, cluster, ...wanted, ...resolved };
}
