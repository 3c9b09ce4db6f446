import Type from 'typebox';
import { limits } from '../../../protocol/limits.ts';
import { Deployment, DeployRequest, ScaleRequest } from '../../../protocol/schemas/app.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { Name } from '../../../protocol/schemas/common.ts';
import { Operation } from '../../../protocol/schemas/operation.ts';
import { DeploymentPlan } from '../../../protocol/schemas/plan.ts';
import { actorOf, noSuch } from '../../http/command.ts';
import { pageOfItems } from '../../http/pages.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { flag, pageOf, pageQuery, query, ref, responses } from '../../http/schemas.ts';
import { deadlineAfter } from '../../lib/deadline-after.ts';
import { runOperation } from '../../operations/run-operation.ts';
import type { AppsPlatform } from '../api.ts';
import { resolveSpec } from './resolve-image.ts';

const params = Type.Object({ group: Name, app: Name });
const inCluster = Type.Object({ ...params.properties, cluster: Name });
const tags = ['deployments'];
const path = '/v1/groups/:group/apps/:app/deployments';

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
      const { group, app: name } = request.params;
      const found = platform.app(group, name);
      if (found === undefined) throw noSuch(`app "${group}/${name}"`);
      return pageOfItems(found.item.deployments, ({ cluster }) => cluster, request.query);
    },
  );

  app.post(
    path,
    {
      config: requires('app.deploy', 'app'),
      schema: {
        operationId: 'deploy',
        description:
          'Makes the app too when it does not exist and a spec is given. A running operation of the app in this ' +
          'cluster is joined when it wants the same, and superseded when it wants something else. Over running replicas of ' +
          'another version it is a rollout: in batches, each once the one before works. All hosts run what the image of a ' +
          'spec stands for now.',
        tags,
        params,
        body: ref(DeployRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      const command = await commandOf(platform, request.params, request.body, request.signal);
      return runOperation(platform, request, reply, command);
    },
  );

  app.post(
    `${path}/plan`,
    {
      config: { ...requires('app.deploy', 'app'), isNoCommand: true },
      schema: {
        operationId: 'planDeployment',
        description:
          'What `deploy` would do now with the same body, and the same problems: where each missing replica would go, which ' +
          'hosts refuse and why, by the word of the hosts themselves, or how it would roll out. Nothing is changed or reserved.',
        tags,
        params,
        querystring: query({
          withGroup: flag('as if the group had been made first, when there is none'),
        }),
        body: ref(DeployRequest),
        response: responses({ 200: ref(DeploymentPlan) }),
      },
    },
    async (request) => {
      const signal = AbortSignal.any([request.signal, deadlineAfter(limits.apiCommandMs)]);
      const command = await commandOf(platform, request.params, request.body, signal);
      return platform.plan(command, { actor: actorOf(request), signal, withGroup: request.query.withGroup === 'true' });
    },
  );

  app.patch(
    `${path}/:cluster`,
    {
      config: requires('app.scale', 'app'),
      schema: {
        operationId: 'scale',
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
      schema: { operationId: 'undeploy', tags, params: inCluster, response: responses({ 202: ref(Operation) }) },
    },
    (request, reply) => runOperation(platform, request, reply, { kind: 'app.undeploy', ...request.params }),
  );
};

/** What is asked for, with what its image stands for now. */
async function commandOf(
  platform: AppsPlatform,
  app: Type.Static<typeof params>,
  { cluster = 'default', ...wanted }: Type.Static<typeof DeployRequest>,
  signal: AbortSignal,
): Promise<CommandOf<'app.deploy'>> {
  const resolved = await resolveSpec(platform, wanted, signal);
  return { kind: 'app.deploy', ...app, cluster, ...wanted, ...resolved };
}
