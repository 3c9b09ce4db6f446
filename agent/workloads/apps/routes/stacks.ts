import { StackDefaults, StackDefaultsChange } from '../../../../protocol/schemas/workloads/stack.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { AppsPlatform } from '../api.ts';

export const stackRecordRoutes = defineRoutes<AppsPlatform>('stacks', (api, { platform }) => {
  api.get('/v1/stack-defaults', {
    id: 'getStackDefaults',
    needs: ['read', 'self'],
    returns: StackDefaults,
    handle: () => platform.stackDefaults(),
  });

  api.patch('/v1/stack-defaults', {
    id: 'changeStackDefaults',
    needs: ['stack-defaults.set', 'mesh'],
    description: 'Changes the mesh-wide defaults for stacks that set none. Existing versions are not affected.',
    body: StackDefaultsChange,
    example: { memoryReservationBytes: 128 * 1024 ** 2 },
    returns: StackDefaults,
    handle: async (request, reply) =>
      (await run(platform, request, reply, { kind: 'stack-defaults.set', ...request.body })).body,
  });
});
