import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { StackUpdates, UpdatePolicyChange } from '../../../protocol/schemas/data/update.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import { mapReadable } from '../../foundation/catalog/core/reading.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { UpdatesApi } from './api.ts';

export const updateRoutes = defineRoutes<UpdatesApi & CatalogApi>('stacks', (api, { platform }) => {
  function updatesOf(stack: string): StackUpdates {
    const found = platform.updates.of(stack);
    if (found === undefined) throw new ShoalError('not-found', msg('stacks.not-found', { stack }));
    return found;
  }

  api.list('/v1/updates', {
    id: 'listUpdates',
    needs: ['read', 'stack'],
    summary: 'List the images that have updates',
    description:
      'Lists the upstream images of each stack, with the digests that their tags had at the last lookup. With `stack`, it has one item.',
    query: { stack: Type.Optional(Name) },
    item: StackUpdates,
    handle(request) {
      const { stack: wanted } = request.query;
      if (wanted === undefined)
        return mapReadable(
          platform.updates.stacks(),
          (stack) => (request.may('read', { type: 'stack', stack }) && platform.updates.of(stack)) || [],
        );
      request.authorize('read', { type: 'stack', stack: wanted });
      return [updatesOf(wanted)];
    },
    keyOf: ({ stack }) => stack,
  });

  api.put('/v1/stacks/:stack/updates', {
    id: 'setUpdates',
    needs: ['updates.set', 'stack'],
    summary: 'Turn image updates on or off, or change their settings',
    description:
      'These choices win over the Compose files. The `notices` of the response say what a trial will not prove.',
    params: Type.Object({ stack: Name }),
    body: UpdatePolicyChange,
    example: { isEnabled: true, window: 'sun 02:00-05:00' },
    returns: StackUpdates,
    async handle(request, reply) {
      const { stack } = request.params;
      await run(platform, request, reply, { kind: 'updates.set', stack, ...request.body });
      return reply.removeHeader('etag').send(updatesOf(stack));
    },
  });
});
