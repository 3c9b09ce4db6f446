import Type from 'typebox';
import { DriverName, VolumePlugin } from '../../../protocol/schemas/storage/volume-plugin.ts';
import { run } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import type { VolumesPlatform } from './api.ts';

const tags = ['volumes'];
const path = '/v1/volume-plugins/:driver';
const params = Type.Object({ driver: DriverName });

export const pluginRoutes: Routes<VolumesPlatform> = (app, { platform }) => {
  app.get(
    '/v1/volume-plugins',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listVolumePlugins',
        description: 'Lists the Docker volume plugins that volumes may use, with their state on each host.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(VolumePlugin) }),
      },
    },
    (request) => {
      const plugins = platform.volumes.plugins().map(({ driver, hosts }) => ({
        driver,
        hosts: hosts.filter(({ hostId }) => request.may('read', { type: 'host', host: hostId })),
      }));
      return pageOfItems(plugins, ({ driver }) => driver, request.query);
    },
  );

  app.put(
    path,
    {
      config: requires('volume-plugin.allow', 'mesh'),
      schema: {
        operationId: 'allowVolumePlugin',
        description: 'Allows a Docker volume plugin in the mesh. Shoal does not install it.',
        tags,
        params,
        response: responses({ 200: ref(VolumePlugin) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'volume-plugin.allow', ...request.params });
      return platform.volumes.checkedPlugin(request.params.driver);
    },
  );

  app.delete(
    path,
    {
      config: requires('volume-plugin.disallow', 'mesh'),
      schema: {
        operationId: 'disallowVolumePlugin',
        description: 'Disallows a volume plugin. It fails with 409 while a volume uses the plugin.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'volume-plugin.disallow', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
