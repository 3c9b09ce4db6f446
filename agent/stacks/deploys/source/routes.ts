import Type from 'typebox';
import { limits } from '../../../../protocol/limits.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { StackExport, StackSettings } from '../../../../protocol/schemas/stacks/stack-source.ts';
import { stackFields } from '../../../../protocol/schemas/workloads/stack.ts';
import { checkRestrictedFields } from '../../../foundation/access/core/access.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { StacksPlatform } from '../api.ts';

const path = '/v1/stacks/:stack';
const params = Type.Object({ stack: Name });

export const sourceRoutes = defineRoutes<StacksPlatform>('stacks', (api, { platform }) => {
  api.get(`${path}/source`, {
    id: 'getStackSource',
    needs: ['read', 'stack'],
    description:
      "Returns a stack's files, its options and the names of its variables. A Compose file can contain values, so a guest gets only the names of the files.",
    params,
    returns: StackExport,
    handle(request) {
      const { stack } = request.params;
      return platform.stacks.source(stack, request.may('config.read', { type: 'stack', stack }) ? 'files' : 'names');
    },
  });

  api.get(`${path}/source/values`, {
    id: 'getStackValues',
    needs: ['config.read', 'stack'],
    description:
      'Like `getStackSource`, with env files and the values of variables, but no secrets. The request is audited.',
    params,
    returns: StackExport,
    handle: (request) => platform.stacks.source(request.params.stack, 'values'),
  });

  api.get(`${path}/id`, {
    id: 'getStackId',
    needs: ['stack.deploy', 'stack'],
    summary: 'Get the ID that a stack has, or will get',
    description: 'The Compose project and the namespace of its images derive from it. A rename does not change it.',
    params,
    returns: Type.Object({ id: stackFields.id }),
    handle: (request) => ({ id: platform.stacks.idOf(request.params.stack) }),
  });

  api.put(`${path}/settings`, {
    id: 'saveStackSettings',
    needs: ['stack.deploy', 'stack'],
    bodyLimit: limits.apiSpecBodyBytes,
    description:
      'Saves variables and options for the next deploy. Creates the stack if needed. To apply them at once, send them as `compose` to `deployStack` instead.',
    params,
    body: StackSettings,
    example: { set: { LOG_LEVEL: 'debug' } },
    returns: Type.Object({}),
    async handle(request, reply) {
      // Saved settings would reach the next deploy of a user without a plan of their own.
      checkRestrictedFields(actorOf(request), request.body, []);
      await run(platform, request, reply, await platform.stacks.settingsCommand(request.params.stack, request.body));
      return {};
    },
  });
});
