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
        description: "Members of a team get only the alerts of their teams' groups. Single failures are events.",
        tags: ['events'],
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Alert) }),
      },
    },
    async (request) => {
      const visible = platform
        .alerts()
        .filter(({ group }) => request.may('read', group === undefined ? { type: 'mesh' } : { type: 'group', group }));
      return pageOfItems(visible, ({ kind, id }) => `${kind} ${id}`, request.query);
    },
  );
};
