import type { Command } from 'commander';
import type { ApiQuery } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { accessLogText } from '../../../../protocol/inspection/access-log-text.ts';
import { LogPosition } from '../../../../protocol/inspection/log-position.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { AccessLogEntry } from '../../../../protocol/schemas/inspection/access-log.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { reconnecting } from '../../client/reconnect.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { option } from '../../flags/option.ts';
import { type AppName, parseApp, parseDuration, parseTime, wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { printableLine } from '../../view/format.ts';
import type { Tone } from '../../view/paint.ts';

interface RouteLogFlags {
  readonly follow?: boolean;
  readonly since?: string;
  readonly until?: string;
  readonly status?: string;
  readonly slow?: number;
  readonly requestId?: string;
  readonly tail?: number | 'all';
}

type Query = ApiQuery<'readAccessLog'>;
export type FindRoute = (api: Api, args: readonly string[]) => Promise<Route>;

/** The number of lines that are shown without --tail and --since. */
const TAIL_LINES = 100;

const HELP = `
Each line has the time, client, method, name and path, status, size, duration, the container that answered,
the request ID and, if the proxy got no response, the reason. To see what the container logged at that time:
  shoal logs STACK/APP/CONTAINER --around TIME

Examples:
  shoal route logs shop/web -f
  shoal route logs shop/web --since 1h --status 5xx
  shoal route logs shop.example.com --slow 1s
`;

function parseStatuses(text: string): string {
  if (/^[1-5](\d\d|xx)(,[1-5](\d\d|xx))*$/i.test(text)) return text.toLowerCase();
  throw usageError(`invalid status '${text}': expected a value such as 404, 5xx or 404,5xx`);
}

/** Adds `shoal route logs`. */
export function addRouteLogs(route: Command, handle: Handle, findRoute: FindRoute): void {
  const tailLines = wholeNumber('number of lines', 0, limits.accessLogTailLines);
  const logs = route
    .command('logs')
    .description("Show the access log of an app's HTTP routes, merged from all hosts")
    .argument('<id|stack/app>', 'An app, a route ID, or a name such as shop.example.com')
    .argument('[route]', 'Only this route of the app')
    .option('-f, --follow', 'Follow new requests')
    .addOption(
      option(
        '--since <time>',
        'Show requests since a timestamp (2026-01-31T12:00:00Z) or a duration ago (1h)',
        parseTime,
      ),
    )
    .addOption(option('--until <time>', 'Show requests until a timestamp or a duration ago', parseTime))
    .addOption(option('--status <statuses>', 'Show only these statuses, such as 5xx or 401,403', parseStatuses))
    .addOption(option('--slow <duration>', 'Show only requests that took at least this long', parseDuration))
    .option('--request-id <id>', 'Show only the request with this X-Request-Id')
    .addOption(
      option('-n, --tail <lines>', `Lines to show, or 'all' (default: ${TAIL_LINES}, or all with --since)`, (text) =>
        text === 'all' ? text : tailLines(text),
      ),
    )
    .addHelpText('after', HELP);
  handle<RouteLogFlags>(logs, (session, flags, args) => printRouteLogs(session, flags, args, findRoute));
}

/** Resolves arguments that name an app, or one of its routes. */
export async function appOrRoute(api: Api, args: readonly string[], findRoute: FindRoute) {
  const [target] = positionals(args);
  // The name of a route has a dot before its path, and `tcp/5432` names a port.
  const isApp = args.length === 1 && /^[^./:]+\/[^/:]+$/.test(target) && !/^(tcp|udp)\/\d+$/.test(target);
  const route = isApp ? undefined : await findRoute(api, args);
  return { route, params: route === undefined ? parseApp(target) : { stack: route.stack, app: route.app } };
}

async function printRouteLogs(session: Session, flags: RouteLogFlags, args: readonly string[], findRoute: FindRoute) {
  const { since, until, status, slow: slowMs, requestId } = flags;
  if (flags.follow === true && until !== undefined) throw usageError('--until and --follow cannot be used together');
  const api = await session.api();
  const [target] = positionals(args);
  const { params, route } = await appOrRoute(api, args, findRoute);
  if (route !== undefined && route.protocol !== 'http')
    throw usageError(`only HTTP routes have an access log, and this is a ${route.protocol.toUpperCase()} route`);
  const routes = route === undefined ? await api.list('listRoutes', { query: params }) : [route];
  for (const { id, options } of routes)
    if (options?.accessLog === 'off') session.info(`the access log of route ${id} is turned off`);

  const tail = flags.tail === 'all' ? undefined : (flags.tail ?? (since === undefined ? TAIL_LINES : undefined));
  const query: Query = { route: route?.id, since, until, status, slowMs, requestId, tail };
  const advise = (container: string, at: string) =>
    session.info(
      printableLine(
        `for the container's log around a request: shoal logs ${params.stack}/${params.app}/${container} --around ${at}`,
      ),
    );
  if (flags.follow === true) {
    advise('CONTAINER', 'TIME');
    return untilInterrupt(session, () => follow(session, api, params, query));
  }
  let last: { readonly container: string; readonly at: string } | undefined;
  let isEmpty = true;
  for await (const entry of api.jsonLines('readAccessLog', { params, query })) {
    isEmpty &&= entry.type !== 'line';
    if (entry.type === 'line' && entry.container !== undefined) last = { container: entry.container, at: entry.at };
    await show(session, entry);
  }
  if (last !== undefined) advise(last.container, last.at);
  if (isEmpty)
    session.info(
      routes.some(({ protocol }) => protocol === 'http') ? 'no requests found' : `${target} has no HTTP route`,
    );
}

/** Follows the log. If the stream breaks, it resumes on any member without repeating lines. */
async function follow(session: Session, api: Api, params: AppName, initial: Query): Promise<void> {
  const position = new LogPosition();
  const open = () => {
    const since = position.resume(Date.now());
    const query = { ...initial, ...(since === undefined ? {} : { since, tail: undefined }), follow: true };
    return api.stream('readAccessLog', { params, query });
  };
  for await (const { event, data: entry } of reconnecting(open, session.signal)) {
    if (event === 'end') return;
    const isNew =
      entry.type === 'notice' ||
      position.take({ container: entry.hostName, stream: entry.routeId, at: entry.at }, Date.now());
    if (isNew) await show(session, entry);
  }
  throw new CliError(exitCodes.unreachable, 'lost the log stream and could not reconnect', { next: 'shoal status' });
}

function toneOfStatus(status: number): Tone {
  if (status >= 500) return 'bad';
  return status >= 400 ? 'busy' : 'good';
}

async function show(session: Session, entry: AccessLogEntry): Promise<void> {
  if (session.options.json === true) session.jsonLine(entry);
  else if (entry.type === 'notice') session.io.err.write(`${printableLine(entry.detail)}\n`);
  else {
    const tone = toneOfStatus(entry.status);
    const text = accessLogText(entry, printableLine, (status) => session.paint(tone, status));
    session.print(`${session.paint('dim', printableLine(entry.at))} ${text}`);
  }
  await session.io.out.whenWritable?.();
}
