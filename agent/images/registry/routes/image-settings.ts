import { HostImageUsage, ImageSettings } from '../../../../protocol/schemas/images/image.ts';
import { ImageSettingsChange } from '../../../../protocol/schemas/images/image-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { ImagesPlatform } from '../api.ts';

export const imageSettingsRoutes = defineRoutes<ImagesPlatform>('images', (api, { platform }) => {
  api.get('/v1/image-settings', {
    id: 'getImageSettings',
    needs: ['read', 'mesh'],
    returns: ImageSettings,
    handle: () => platform.images.settings(),
  });

  api.patch('/v1/image-settings', {
    id: 'changeImageSettings',
    needs: ['images.set', 'mesh'],
    description:
      'Sets the per-host bandwidth limits for image transfers. They apply immediately, also to running transfers.',
    body: ImageSettingsChange,
    example: { uploadBytesPerS: 50 * 1024 ** 2 },
    returns: ImageSettings,
    async handle(request, reply) {
      await run(platform, request, reply, { kind: 'images.set', ...request.body });
      return platform.images.settings();
    },
  });

  api.list('/v1/image-usage', {
    id: 'listImageUsage',
    needs: ['read', 'mesh'],
    description: "Lists the disk usage of each host's blob store, as last reported by the host.",
    item: HostImageUsage,
    handle() {
      return platform.images.usage();
    },
    keyOf: ({ hostName, hostId }: HostImageUsage) => `${hostName}/${hostId}`,
  });
});
