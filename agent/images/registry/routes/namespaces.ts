import Type from 'typebox';
import { Namespace, NamespaceName } from '../../../../protocol/schemas/images/image.ts';
import { NamespaceChange } from '../../../../protocol/schemas/images/image-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { RouteContext, Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';

const params = Type.Object({ namespace: NamespaceName });
const tags = ['images'];

export const namespaceRoutes: Routes<ImagesPlatform> = (app, context) => {
  const { platform } = context;

  app.get(
    '/v1/namespaces',
    {
      config: requires('read', 'namespace'),
      schema: {
        operationId: 'listNamespaces',
        description: 'Lists namespaces. A namespace is the first path component of the name of a pushed repository.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Namespace) }),
      },
    },
    (request) => {
      const isVisible = ({ name }: Namespace) => request.may('read', { type: 'namespace', namespace: name });
      return pageOfItems(platform.images.namespaces().filter(isVisible), ({ name }) => name, request.query);
    },
  );

  app.put(
    '/v1/namespaces/:namespace',
    {
      config: requires('namespace.put', 'namespace'),
      schema: {
        operationId: 'putNamespace',
        description: 'Makes a namespace public or private, or sets its quota. Only mesh admins can set the quota.',
        tags,
        params,
        body: ref(NamespaceChange),
        response: responses({ 200: ref(Namespace), 201: ref(Namespace) }),
      },
    },
    async (request, reply) => {
      const { namespace } = request.params;
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'namespace.put',
        namespace,
        ...request.body,
      });
      return reply.code(isNew ? 201 : 200).send(find(context, namespace) ?? body);
    },
  );
};

const find = ({ platform }: RouteContext<ImagesPlatform>, wanted: string) =>
  platform.images.namespaces().find(({ name }) => name === wanted);
