import Type from 'typebox';
import { Namespace, NamespaceName } from '../../../../protocol/schemas/images/image.ts';
import { NamespaceChange } from '../../../../protocol/schemas/images/image-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { RouteContext } from '../../../foundation/http/route-context.ts';
import type { ImagesPlatform } from '../api.ts';

const params = Type.Object({ namespace: NamespaceName });

export const namespaceRoutes = defineRoutes<ImagesPlatform>('images', (api, context) => {
  const { platform } = context;

  api.list('/v1/namespaces', {
    id: 'listNamespaces',
    needs: ['read', 'namespace'],
    description: 'Lists namespaces. A namespace is the first path component of the name of a pushed repository.',
    item: Namespace,
    handle(request) {
      const isVisible = ({ name }: Namespace) => request.may('read', { type: 'namespace', namespace: name });
      return platform.images.namespaces().filter(isVisible);
    },
    keyOf: ({ name }) => name,
  });

  api.put('/v1/namespaces/:namespace', {
    id: 'putNamespace',
    needs: ['namespace.put', 'namespace'],
    description: 'Makes a namespace public or private, or sets its quota. Only mesh admins can set the quota.',
    params,
    body: NamespaceChange,
    example: { quotaBytes: 20 * 1024 ** 3 },
    returns: { 200: Namespace, 201: Namespace },
    async handle(request, reply) {
      const { namespace } = request.params;
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'namespace.put',
        namespace,
        ...request.body,
      });
      return reply.code(isNew ? 201 : 200).send(find(context, namespace) ?? body);
    },
  });
});

const find = ({ platform }: RouteContext<ImagesPlatform>, wanted: string) =>
  platform.images.namespaces().find(({ name }) => name === wanted);
