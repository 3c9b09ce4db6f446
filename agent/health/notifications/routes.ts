import Type from 'typebox';
import { detectFormat } from '../../../protocol/channel-formats.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { NotificationChannel, NotificationChannelChange } from '../../../protocol/schemas/health/notification.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import { run } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import type { NotificationsApi } from './api.ts';
import { channelResource } from './core/channels.ts';
import { checkChannel } from './core/check-settings.ts';
import { channelIdOf } from './records.ts';

const params = Type.Object({ channel: Name });
const querystring = query({
  team: Type.Optional(
    Type.String({ ...Name, description: 'The team that owns the channel. Default: the mesh admins.' }),
  ),
});
const tags = ['events'];

/** Registers the routes that manage notification channels. */
export const notificationRoutes: Routes<NotificationsApi & Pick<CatalogApi, 'run'>> = (app, { platform }) => {
  app.get(
    '/v1/notification-channels',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'listNotificationChannels',
        summary: 'List notification channels',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(NotificationChannel) }),
      },
    },
    async (request) => {
      const visible = platform.notifications.list().filter((each) => request.may('read', channelResource(each)));
      return pageOfItems(visible, channelIdOf, request.query);
    },
  );

  app.put(
    '/v1/notification-channels/:channel',
    {
      config: requires('notification.put', 'team'),
      schema: {
        operationId: 'putNotificationChannel',
        summary: 'Create or replace a notification channel',
        tags,
        params,
        querystring,
        body: ref(NotificationChannelChange),
        response: responses({ 200: ref(NotificationChannel), 201: ref(NotificationChannel) }),
      },
    },
    async (request, reply) => {
      const { channel } = request.params;
      request.authorize('notification.put', channelResource(request.query));
      const { format = detectFormat(request.body), url: _url, secret, ...options } = request.body;
      const { url, host } = checkChannel(format, request.body);
      const id = channelIdOf({ name: channel, ...request.query });
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'notification.put',
        channel,
        ...request.query,
        ...options,
        format,
        host,
        encryptedUrl: platform.notifications.encrypt(id, url),
        ...(secret !== undefined && { encryptedSecret: platform.notifications.encrypt(id, secret) }),
      });
      return reply.code(isNew ? 201 : 200).send(body);
    },
  );

  app.delete(
    '/v1/notification-channels/:channel',
    {
      config: requires('notification.delete', 'team'),
      schema: {
        operationId: 'deleteNotificationChannel',
        summary: 'Delete a notification channel',
        tags,
        params,
        querystring,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'notification.delete', ...request.params, ...request.query });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    '/v1/notification-channels/:channel/test',
    {
      config: requires('notification.put', 'team'),
      schema: {
        operationId: 'testNotificationChannel',
        summary: 'Send a test notification',
        tags,
        params,
        querystring,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      request.authorize('notification.put', channelResource(request.query));
      await platform.notifications.test(channelIdOf({ name: request.params.channel, ...request.query }));
      return reply.code(204).send();
    },
  );
};
