import { Alert } from '../../../../protocol/schemas/health/alert.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, responses } from '../../../foundation/http/schemas.ts';
import type { NotificationsApi } from '../api.ts';

/** Registers the route that lists the current alerts. */
export const alertRoutes: Routes<NotificationsApi> = (app, { platform }) => {
  app.get(
    '/v1/alerts',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'listAlerts',
        summary: 'List the current alerts',
        description: "Members of a team get only the alerts of their teams' stacks. Single failures are events.",
        tags: ['events'],
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Alert) }),
      },
    },
    async (request) => {
      const visible = platform
        .alerts()
        .filter(({ stack }) => request.may('read', stack === undefined ? { type: 'mesh' } : { type: 'stack', stack }));
      return pageOfItems(visible, ({ kind, id }) => `${kind} ${id}`, request.query);
    },
  );
};
