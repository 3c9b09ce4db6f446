import { StackDefaults, StackDefaultsChange } from '../../../../protocol/schemas/workloads/stack.ts';
import { run } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import type { AppsPlatform } from '../api.ts';

const tags = ['stacks'];

export const stackRecordRoutes: Routes<AppsPlatform> = (app, { platform }) => {
  app.get(
    '/v1/stack-defaults',
    {
      config: requires('read', 'self'),
      schema: { operationId: 'getStackDefaults', tags, response: responses({ 200: ref(StackDefaults) }) },
    },
    () => platform.stackDefaults(),
  );

  app.patch(
    '/v1/stack-defaults',
    {
      config: requires('stack-defaults.set', 'mesh'),
      schema: {
        operationId: 'changeStackDefaults',
        description: 'Changes the mesh-wide defaults for stacks that set none. Existing versions are not affected.',
        tags,
        body: ref(StackDefaultsChange),
        response: responses({ 200: ref(StackDefaults) }),
      },
    },
    async (request, reply) =>
      (await run(platform, request, reply, { kind: 'stack-defaults.set', ...request.body })).body,
  );
};
