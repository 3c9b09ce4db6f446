import Type from 'typebox';
import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import { Name } from '../../protocol/schemas/common.ts';
import { NotificationChannel, NotificationChannelChange } from '../../protocol/schemas/notification.ts';
import type { CatalogApi } from '../catalog/api.ts';
import { run } from '../http/command.ts';
import { pageOfItems } from '../http/pages.ts';
import { requires } from '../http/permission.ts';
import type { Routes } from '../http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../http/schemas.ts';
import type { NotificationsApi } from './api.ts';

const params = Type.Object({ channel: Name });
const tags = ['events'];

/** Registers the routes that manage notification channels. */
export const notificationRoutes: Routes<NotificationsApi & Pick<CatalogApi, 'run'>> = (app, { platform }) => {
  app.get(
    '/v1/notification-channels',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listNotificationChannels',
        summary: 'List notification channels',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(NotificationChannel) }),
      },
    },
    async (request) => pageOfItems(platform.notifications.list(), ({ name }) => name, request.query),
  );

  app.put(
    '/v1/notification-channels/:channel',
    {
      config: requires('notification.put', 'mesh'),
      schema: {
        operationId: 'putNotificationChannel',
        summary: 'Create or replace a notification channel',
        tags,
        params,
        body: ref(NotificationChannelChange),
        response: responses({ 200: ref(NotificationChannel), 201: ref(NotificationChannel) }),
      },
    },
    async (request, reply) => {
      const { channel } = request.params;
      const { url, format } = request.body;
      const host = /^https?:\/\/[!-~]+$/.test(url) ? URL.parse(url)?.host : undefined;
      if (host === undefined) throw new ShoalError('invalid-request', msg('notifications.invalid-url'));
      const encryptedUrl = platform.notifications.encrypt(channel, url);
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'notification.put',
        channel,
        format,
        host,
        encryptedUrl,
      });
      return reply.code(isNew ? 201 : 200).send(body);
    },
  );

  app.delete(
    '/v1/notification-channels/:channel',
    {
      config: requires('notification.delete', 'mesh'),
      schema: {
        operationId: 'deleteNotificationChannel',
        summary: 'Delete a notification channel',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'notification.delete', channel: request.params.channel });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    '/v1/notification-channels/:channel/test',
    {
      config: requires('notification.put', 'mesh'),
      schema: {
        operationId: 'testNotificationChannel',
        summary: 'Send a test notification',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await platform.notifications.test(request.params.channel);
      return reply.code(204).send();
    },
  );
};
