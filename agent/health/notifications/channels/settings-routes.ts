import Type from 'typebox';
import {
  HeartbeatRequest,
  HeartbeatSettings,
  NotificationSettings,
  SmtpRequest,
  SmtpSettings,
  TestMailRequest,
} from '../../../../protocol/schemas/health/notification-settings.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { run } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import { parseCaBundle } from '../../../traffic/certificates/pem.ts';
import type { NotificationsApi } from '../api.ts';
import { checkSmtp, parseUrl } from '../core/check-settings.ts';

const HEARTBEAT_MS = 60_000;
const tags = ['events'];
const response = responses({ 204: Type.Null() });

/** Registers the routes of the mesh's SMTP server and heartbeat. */
export const notificationSettingsRoutes: Routes<NotificationsApi & Pick<CatalogApi, 'run'>> = (app, { platform }) => {
  app.get(
    '/v1/notification-settings',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getNotificationSettings',
        summary: 'Get the SMTP server and the heartbeat',
        tags,
        response: responses({ 200: ref(NotificationSettings) }),
      },
    },
    async () => platform.notificationSettings.get(),
  );

  app.put(
    '/v1/notification-settings/smtp',
    {
      config: requires('smtp.set', 'mesh'),
      schema: {
        operationId: 'setSmtp',
        summary: 'Set or replace the SMTP server that sends notifications and invitations',
        tags,
        body: ref(SmtpRequest),
        response: responses({ 200: ref(SmtpSettings) }),
      },
    },
    async (request, reply) => {
      const { password, caPem } = request.body;
      const { body } = await run(platform, request, reply, {
        kind: 'smtp.set',
        ...checkSmtp(request.body),
        ...(caPem !== undefined && { caPem: parseCaBundle(caPem) }),
        ...(password !== undefined && { encryptedPassword: platform.notificationSettings.encrypt('smtp', password) }),
      });
      return body;
    },
  );

  app.delete(
    '/v1/notification-settings/smtp',
    {
      config: requires('smtp.delete', 'mesh'),
      schema: { operationId: 'deleteSmtp', summary: 'Remove the SMTP server', tags, response },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'smtp.delete' });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    '/v1/notification-settings/smtp/test',
    {
      config: { ...requires('smtp.set', 'mesh'), isNoCommand: true },
      schema: { operationId: 'testSmtp', summary: 'Send a test e-mail', tags, body: ref(TestMailRequest), response },
    },
    async (request, reply) => {
      await platform.notificationSettings.testMail(request.body.to);
      return reply.code(204).send();
    },
  );

  app.put(
    '/v1/notification-settings/heartbeat',
    {
      config: requires('heartbeat.set', 'mesh'),
      schema: {
        operationId: 'setHeartbeat',
        summary: 'Set the URL of an outside monitor, which the mesh requests at each interval',
        tags,
        body: ref(HeartbeatRequest),
        response: responses({ 200: ref(HeartbeatSettings) }),
      },
    },
    async (request, reply) => {
      const { url, intervalMs = HEARTBEAT_MS } = request.body;
      const { host } = parseUrl(url);
      const encryptedUrl = platform.notificationSettings.encrypt('heartbeat', url);
      return (await run(platform, request, reply, { kind: 'heartbeat.set', host, intervalMs, encryptedUrl })).body;
    },
  );

  app.delete(
    '/v1/notification-settings/heartbeat',
    {
      config: requires('heartbeat.delete', 'mesh'),
      schema: { operationId: 'deleteHeartbeat', summary: 'Stop the heartbeat', tags, response },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'heartbeat.delete' });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    '/v1/notification-settings/heartbeat/test',
    {
      config: { ...requires('heartbeat.set', 'mesh'), isNoCommand: true },
      schema: { operationId: 'testHeartbeat', summary: 'Send one heartbeat now', tags, response },
    },
    async (_request, reply) => {
      await platform.notificationSettings.testHeartbeat();
      return reply.code(204).send();
    },
  );
};
