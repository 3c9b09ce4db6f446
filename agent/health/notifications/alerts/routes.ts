import { Alert } from '../../../../protocol/schemas/health/alert.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { NotificationsApi } from '../api.ts';

/** Registers the route that lists the current alerts. */
export const alertRoutes = defineRoutes<NotificationsApi>('events', (api, { platform }) => {
  api.list('/v1/alerts', {
    id: 'listAlerts',
    needs: ['read', 'app'],
    summary: 'List the current alerts',
    description: "Members of a team get only the alerts of their teams' stacks. Single failures are events.",
    item: Alert,
    async handle(request) {
      const visible = platform
        .alerts()
        .filter(({ stack }) => request.may('read', stack === undefined ? { type: 'mesh' } : { type: 'stack', stack }));
      return visible;
    },
    keyOf: ({ kind, id }) => `${kind} ${id}`,
  });
});
