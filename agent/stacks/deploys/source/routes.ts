import Type from 'typebox';
import { limits } from '../../../../protocol/limits.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { StackExport, StackSettings } from '../../../../protocol/schemas/stacks/stack-source.ts';
import { checkRestrictedFields } from '../../../foundation/access/core/access.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import type { StacksPlatform } from '../api.ts';

const path = '/v1/stacks/:stack';
const shared = {
  tags: ['stacks'],
  params: Type.Object({ stack: Name }),
  response: responses({ 200: ref(StackExport) }),
};

export const sourceRoutes: Routes<StacksPlatform> = (app, { platform }) => {
  app.get(
    `${path}/source`,
    {
      config: requires('read', 'stack'),
      schema: {
        ...shared,
        operationId: 'getStackSource',
        description:
          "Returns a stack's files, its options and the names of its variables. A Compose file can contain values, so a guest gets only the names of the files.",
      },
    },
    (request) => {
      const { stack } = request.params;
      return platform.stacks.source(stack, request.may('config.read', { type: 'stack', stack }) ? 'files' : 'names');
    },
  );

  app.get(
    `${path}/source/values`,
    {
      config: requires('config.read', 'stack'),
      schema: {
        ...shared,
        operationId: 'getStackValues',
        description:
          'Like `getStackSource`, with env files and the values of variables, but no secrets. The request is audited.',
      },
    },
    ({ params }) => platform.stacks.source(params.stack, 'values'),
  );

  app.put(
    `${path}/settings`,
    {
      config: requires('stack.deploy', 'stack'),
      bodyLimit: limits.apiSpecBodyBytes,
      schema: {
        ...shared,
        operationId: 'saveStackSettings',
        description:
          'Saves variables and options for the next deploy. Creates the stack if needed. To apply them at once, send them as `compose` to `deployStack` instead.',
        body: ref(StackSettings),
        response: responses({ 200: Type.Object({}) }),
      },
    },
    async (request, reply) => {
      // Saved settings would reach the next deploy of a user without a plan of their own.
      checkRestrictedFields(actorOf(request), request.body, []);
      await run(platform, request, reply, await platform.stacks.settingsCommand(request.params.stack, request.body));
      return {};
    },
  );
};
