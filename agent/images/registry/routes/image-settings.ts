import { HostImageUsage, ImageSettings } from '../../../../protocol/schemas/images/image.ts';
import { ImageSettingsChange } from '../../../../protocol/schemas/images/image-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';

const tags = ['images'];

export const imageSettingsRoutes: Routes<ImagesPlatform> = (app, { platform }) => {
  app.get(
    '/v1/image-settings',
    {
      config: requires('read', 'mesh'),
      schema: { operationId: 'getImageSettings', tags, response: responses({ 200: ref(ImageSettings) }) },
    },
    () => platform.images.settings(),
  );

  app.patch(
    '/v1/image-settings',
    {
      config: requires('images.set', 'mesh'),
      schema: {
        operationId: 'changeImageSettings',
        description:
          'Sets the per-host bandwidth limits for image transfers. They apply immediately, also to running transfers.',
        tags,
        body: ref(ImageSettingsChange),
        response: responses({ 200: ref(ImageSettings) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'images.set', ...request.body });
      return platform.images.settings();
    },
  );

  app.get(
    '/v1/image-usage',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listImageUsage',
        description: "Lists the disk usage of each host's blob store, as last reported by the host.",
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(HostImageUsage) }),
      },
    },
    (request) => {
      const keyOf = ({ hostName, hostId }: HostImageUsage) => `${hostName}/${hostId}`;
      return pageOfItems(platform.images.usage(), keyOf, request.query);
    },
  );
};
