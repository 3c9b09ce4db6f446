import { setTimeout as sleep } from 'node:timers/promises';
import type { FastifyReply } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import { appLogQuery, LogEntry, LogLine, LogMissing, logQuery } from '../../../../protocol/schemas/inspection/logs.ts';
import { parseDuration } from '../../../../protocol/units.ts';
import { selectContainer } from '../../../../protocol/workloads/extra-containers.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { eventText, HEARTBEAT_MS } from '../../../foundation/http/event-stream.ts';
import { resolveTime } from '../../../foundation/http/resolve-time.ts';
import type { RouteContext } from '../../../foundation/http/route-context.ts';
import { containerParams, eventStream, type query, ref } from '../../../foundation/http/schemas.ts';
import { requireContainer } from '../../../workloads/runtime/require-container.ts';
import type { LogsPlatform, LogTarget, StackLogTarget } from '../api.ts';
import type { LogOptions } from '../log-reader.ts';
import type { TimedEntry } from '../merged-logs.ts';

const description =
  'Returns log lines as newline-delimited JSON, oldest first. With `follow=true`, streams the server-sent events `line` and `missing` ' +
  'as new lines are written, and `end` when no more can follow. A slow client slows the stream down and loses no lines.';
export const logResponse = {
  description: 'The log',
  content: {
    'application/x-ndjson': { schema: ref(LogEntry) },
    ...eventStream({ line: ref(LogLine), missing: ref(LogMissing), end: Type.Object({}) }).content,
  },
};

export const logRoutes = defineRoutes<LogsPlatform>('logs', (api, context) => {
  const { platform } = context;

  api.get('/v1/containers/:container/logs', {
    id: 'readContainerLogs',
    needs: ['read', 'container'],
    description,
    params: containerParams,
    query: logQuery,
    returns: logResponse,
    handle(request, reply) {
      if (request.query.previous === 'true') {
        return sendPrevious(context, reply, { container: request.params.container }, request.query);
      }
      const container = platform.container(request.params.container);
      if (container === undefined && isSearch(request.query) && request.query.follow !== 'true')
        return sendPrevious(context, reply, { container: request.params.container }, request.query);
      if (container === undefined)
        throw new ShoalError('not-found', msg('runtime.container-not-found', { container: request.params.container }));
      requireContainer(container, request.query.container);
      return send(context, reply, { container: container.id }, request.query);
    },
  });

  api.get('/v1/stacks/:stack/apps/:app/logs', {
    id: 'readAppLogs',
    needs: ['read', 'app'],
    description: `${description} The logs of all the app's containers are merged by time. Containers on unreachable hosts are reported as missing. The history of a deleted app can be read by mesh admins and the team that owned it, until another app takes its name.`,
    params: Type.Object({ stack: Name, app: AppName }),
    query: { ...logQuery, ...appLogQuery },
    returns: logResponse,
    handle(request, reply) {
      const { stack, app: name } = request.params;
      const { replica, containerName, ...params } = request.query;
      const target = {
        stack,
        app: name,
        ...(replica !== undefined && { replica }),
        ...(containerName && { containerName }),
      };
      if (params.previous === 'true') return sendPrevious(context, reply, target, params);
      if (platform.app(stack, name) === undefined) return sendDeleted(context, reply, target, params);
      // During a rollout, only some replicas may have the container. In the history, only an earlier version may.
      const replicas = isSearch(params) ? [] : platform.containers({ stack, app: name });
      if (replicas[0] !== undefined && !replicas.some((each) => selectContainer(each, params.container)))
        requireContainer(replicas[0], params.container);
      return send(context, reply, target, params);
    },
  });

  const { previous: _previous, container: _container, ...stackLogQuery } = logQuery;
  api.get('/v1/stacks/:stack/logs', {
    id: 'readStackLogs',
    needs: ['read', 'stack'],
    description: `${description} The logs of several apps, such as the apps of a stack, are merged by time.`,
    params: Type.Object({ stack: Name }),
    query: {
      ...stackLogQuery,
      apps: Type.String({
        pattern: `^[^,]{1,64}(,[^,]{1,64}){0,${limits.stackApps - 1}}$`,
        description: 'The names of the apps, separated by commas.',
      }),
    },
    returns: logResponse,
    handle(request, reply) {
      const { stack } = request.params;
      const { apps: names, ...params } = request.query;
      const apps = [...new Set(names.split(','))];
      const unknown = apps.find((name) => platform.app(stack, name) === undefined);
      if (unknown !== undefined)
        throw new ShoalError('not-found', msg('logs.app-not-found', { app: `${stack}/${unknown}` }));
      return send(context, reply, { stack, apps }, params);
    },
  });
});

type LogsQuery = Type.Static<ReturnType<typeof query<typeof logQuery>>>;

const isSearch = ({ history, since, until }: LogsQuery): boolean =>
  history === undefined ? (since ?? until) !== undefined : history === 'true';

function send(
  { platform, streams }: RouteContext<LogsPlatform>,
  reply: FastifyReply,
  target: LogTarget | StackLogTarget,
  params: LogsQuery,
) {
  return sendLogs(streams, reply, params, (options, signal) =>
    isSearch(params) ? platform.searchLogs(target, options, signal) : platform.logs(target, options, signal),
  );
}

/** Searches the history of an app that does not exist. If no host has a line of it, the name is probably a mistake. */
async function sendDeleted(
  context: RouteContext<LogsPlatform>,
  reply: FastifyReply,
  target: Extract<LogTarget, { app: string }>,
  params: LogsQuery,
) {
  const { stack, app } = target;
  if (isSearch(params) && params.follow !== 'true') {
    const done = new AbortController();
    try {
      for await (const entries of context.platform.searchLogs({ stack, app }, optionsOf({}, reply), done.signal))
        if (entries.length > 0) return send(context, reply, target, params);
    } finally {
      done.abort();
    }
  }
  throw new ShoalError('not-found', msg('logs.app-not-found', { app: `${stack}/${app}` }));
}

/** Responds with the log that `open` reads, in the format that the query asks for. */
export function sendLogs(
  streams: RouteContext<unknown>['streams'],
  reply: FastifyReply,
  params: LogsQuery,
  open: (options: LogOptions, signal: AbortSignal) => AsyncIterable<readonly LogEntry[]>,
) {
  const options = optionsOf(params, reply);
  return sendEntries(streams, reply, options.follow, (signal) => open(options, signal));
}

/** Responds with server-sent events if the log is followed, and otherwise with JSON lines. */
export function sendEntries(
  streams: RouteContext<unknown>['streams'],
  reply: FastifyReply,
  isFollowed: boolean,
  read: (signal: AbortSignal) => AsyncIterable<readonly TimedEntry[]>,
) {
  return isFollowed
    ? streams.sendText(reply, 'text/event-stream', (signal) => asEvents(read(signal), signal))
    : streams.sendText(reply, 'application/x-ndjson', (signal) => asLines(read(signal)));
}

/** Queries the hosts before the response starts, so that a problem document can be returned if none has the logs. */
async function sendPrevious(
  { platform, streams }: RouteContext<LogsPlatform>,
  reply: FastifyReply,
  target: LogTarget,
  params: LogsQuery,
) {
  if (params.follow === 'true') {
    throw new ShoalError('invalid-request', msg('logs.follow-with-previous'), {
      fieldErrors: [{ pointer: '/follow', detail: msg('logs.field-not-with-previous') }],
    });
  }
  if (params.history === 'true' && params.previous === 'true')
    throw new ShoalError('invalid-request', msg('logs.history-with-previous'));
  const disconnected = new AbortController();
  const entries = await platform.previousLogs(target, optionsOf(params, reply), disconnected.signal);
  return streams.sendText(reply, 'application/x-ndjson', (signal) => {
    signal.addEventListener('abort', () => disconnected.abort(), { once: true });
    return asLines(entries);
  });
}

function optionsOf(
  { follow, previous: _, history: _history, since, until, ...rest }: LogsQuery,
  { request }: FastifyReply,
): LogOptions {
  // Hosts search the text before it is masked, so a search could spell out a secret.
  if (request.actor?.restriction && rest.grep !== undefined)
    throw new ShoalError('forbidden', msg('access.restricted', { what: 'grep' }));
  const nowMs = Date.now();
  const agoMs = parseDuration(since ?? '');
  const untilAgoMs = parseDuration(until ?? '');
  for (const [field, text = '0s'] of Object.entries({ since, until }))
    if (Number.isNaN(parseDuration(text) ?? Date.parse(text)))
      throw new ShoalError('invalid-request', msg('access-logs.invalid-time', { field, text }));
  return {
    ...rest,
    ...(request.actor?.role === 'admin' ? {} : { isGuest: true }),
    tenant: request.tenant(),
    ...(agoMs === undefined ? {} : { agoMs }),
    ...(untilAgoMs === undefined ? {} : { untilAgoMs }),
    follow: follow === 'true',
    ...(since === undefined ? {} : { since: resolveTime(since, nowMs) }),
    ...(until === undefined ? {} : { until: resolveTime(until, nowMs) }),
  };
}

async function* asLines(batches: AsyncIterable<readonly TimedEntry[]>): AsyncGenerator<string> {
  for await (const entries of batches) {
    if (entries.length > 0) yield entries.map((entry) => `${JSON.stringify(entry)}\n`).join('');
  }
}

/** Formats entries as server-sent events. Heartbeat comments keep the client and proxies from closing an idle stream. */
async function* asEvents(batches: AsyncIterable<readonly TimedEntry[]>, signal: AbortSignal): AsyncGenerator<string> {
  const iterator = batches[Symbol.asyncIterator]();
  yield ': begin\n\n';
  let next = iterator.next();
  while (!signal.aborted) {
    const waiting = new AbortController();
    const idle = sleep(HEARTBEAT_MS, undefined, { signal: AbortSignal.any([signal, waiting.signal]) }).catch(() => {});
    const result = await Promise.race([next, idle]);
    waiting.abort();
    if (result === undefined) {
      yield ': still here\n\n';
      continue;
    }
    if (result.done === true) break;
    yield result.value.map(eventOf).join('');
    next = iterator.next();
  }
  yield 'event: end\ndata: {}\n\n';
}

const eventOf = (entry: TimedEntry): string =>
  eventText({ ...(entry.at === undefined ? {} : { id: entry.at }), event: entry.type ?? 'line', data: entry });
