import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import {
  AccessLogEntry,
  AccessLogLine,
  AccessLogNotice,
  accessLogQuery,
} from '../../../../protocol/schemas/inspection/access-log.ts';
import { parseDuration } from '../../../../protocol/units.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { eventStream, ref } from '../../../foundation/http/schemas.ts';
import type { IngressApi } from '../../../traffic/ingress/api.ts';
import type { LogsPlatform } from '../api.ts';
import { sendEntries } from './logs.ts';

/** Registers the route that reads an app's access log. */
export const accessLogRoutes = defineRoutes<LogsPlatform & IngressApi>('logs', (api, { platform, streams }) => {
  api.get('/v1/stacks/:stack/apps/:app/access-log', {
    id: 'readAccessLog',
    needs: ['read', 'app'],
    description:
      "Returns the requests to the app's HTTP routes on all hosts as newline-delimited JSON, oldest first. With `follow=true`, " +
      'streams the server-sent events `line` and `notice`, and `end` when the app is deleted. A notice says which lines are missing.',
    params: Type.Object({ stack: Name, app: AppName }),
    query: accessLogQuery,
    returns: {
      description: 'The access log',
      content: {
        'application/x-ndjson': { schema: ref(AccessLogEntry) },
        ...eventStream({ line: ref(AccessLogLine), notice: ref(AccessLogNotice), end: Type.Object({}) }).content,
      },
    },
    handle(request, reply) {
      const { params } = request;
      const { follow, since, until, ...filters } = request.query;
      const name = `${params.stack}/${params.app}`;
      const { route } = filters;
      const appUid = platform.app(params.stack, params.app)?.item.uid;
      if (appUid === undefined) throw new ShoalError('not-found', msg('logs.app-not-found', { app: name }));
      if (route !== undefined && !platform.ingress.routes(params).some(({ id }) => id === route))
        throw new ShoalError('not-found', msg('ingress.route-not-found', { route, app: name }));
      if (follow === 'true' && until !== undefined)
        throw new ShoalError('invalid-request', msg('access-logs.follow-with-until'));
      const options = {
        ...filters,
        ...params,
        appUid,
        ...(since !== undefined && { sinceMs: timeOf('since', since) }),
        ...(until !== undefined && { untilMs: timeOf('until', until) }),
        follow: follow === 'true',
        tenant: request.tenant(),
      };
      return sendEntries(streams, reply, options.follow, (signal) => platform.accessLog(options, signal));
    },
  });
});

/** Converts a time parameter to milliseconds since the epoch, or to a negative number if it is relative to now. */
function timeOf(field: string, text: string): number {
  const agoMs = parseDuration(text);
  const timeMs = agoMs === undefined ? Math.max(0, Date.parse(text)) : -Math.max(1, agoMs);
  if (Number.isNaN(timeMs)) throw new ShoalError('invalid-request', msg('access-logs.invalid-time', { field, text }));
  return timeMs;
}
