import Type from 'typebox';
import { DriverName, VolumePlugin } from '../../../protocol/schemas/storage/volume-plugin.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { VolumesPlatform } from './api.ts';

const path = '/v1/volume-plugins/:driver';
const params = Type.Object({ driver: DriverName });

export const pluginRoutes = defineRoutes<VolumesPlatform>('volumes', (api, { platform }) => {
  api.list('/v1/volume-plugins', {
    id: 'listVolumePlugins',
    needs: ['read', 'stack'],
    description: 'Lists the Docker volume plugins that volumes may use, with their state on each host.',
    item: VolumePlugin,
    handle(request) {
      const plugins = platform.volumes.plugins().map(({ driver, hosts }) => ({
        driver,
        hosts: hosts.filter(({ hostId }) => request.may('read', { type: 'host', host: hostId })),
      }));
      return plugins;
    },
    keyOf: ({ driver }) => driver,
  });

  api.put(path, {
    id: 'allowVolumePlugin',
    needs: ['volume-plugin.allow', 'mesh'],
    description: 'Allows a Docker volume plugin in the mesh. Shoal does not install it.',
    params,
    returns: VolumePlugin,
    async handle(request, reply) {
      await run(platform, request, reply, { kind: 'volume-plugin.allow', ...request.params });
      return platform.volumes.checkedPlugin(request.params.driver);
    },
  });

  api.delete(path, {
    id: 'disallowVolumePlugin',
    needs: ['volume-plugin.disallow', 'mesh'],
    description: 'Disallows a volume plugin. It fails with 409 while a volume uses the plugin.',
    params,
    handle: (request, reply) => run(platform, request, reply, { kind: 'volume-plugin.disallow', ...request.params }),
  });
});
