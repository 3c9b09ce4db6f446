import type { Command } from 'commander';
import type { PathTraffic } from '../../../../protocol/schemas/traffic/traffic.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import type { Handle } from '../../command-module.ts';
import { type RangeFlags, rangeQuery, warnOfLimitations, withRangeFlags } from '../../flags/range.ts';
import { count } from '../../view/format.ts';
import { latency, rate } from '../../view/routes.ts';
import { type Column, tableLines } from '../../view/table.ts';
import { appOrRoute, type FindRoute } from './route-logs.ts';

const HELP = `
Errors are responses with a 5xx status. Latency is the time until the response headers. A time that was not measured has no row.

Examples:
  shoal route usage shop/web --since 7d
  shoal route usage shop.example.com --since 2026-01-27T14:00:00Z --until 2026-01-27T16:00:00Z
`;

const timeOf = (ms: number): string => new Date(ms).toISOString();

/** Adds `shoal route usage`. */
export function addRouteUsage(parent: Command, handle: Handle, findRoute: FindRoute): void {
  const usage = parent
    .command('usage')
    .description('Show up to 30 days of requests, errors and latency, and the slowest and most failing paths')
    .argument('<id|stack/app>', 'An app, a route ID, or a name such as shop.example.com')
    .argument('[route]', 'Only this route of the app');
  handle(withRangeFlags(usage).addHelpText('after', HELP), async (session, flags: RangeFlags, args) => {
    const api = await session.api();
    const { params, route } = await appOrRoute(api, args, findRoute);
    const history = await api.call('getAppRequests', { params, query: { ...rangeQuery(flags), route: route?.id } });
    warnOfLimitations(session, history);
    if (session.options.json === true) return session.json(history);
    const { atMs, total, paths } = history;
    const percentiles = ['p50', 'p95', 'p99'] as const;
    session.table<number>(
      [
        { title: 'TIME', cell: (row) => timeOf(atMs[row] ?? 0) },
        { title: 'REQ/S', cell: (row) => rate(history.requestsPerS[row]), isNumber: true },
        { title: 'ERR/S', cell: (row) => rate(history.errorsPerS[row]), isNumber: true },
        ...percentiles.map((name) => ({
          title: name.toUpperCase(),
          cell: (row: number) => latency(history[`${name}Ms`][row] ?? undefined),
          isNumber: true,
        })),
      ],
      [...atMs.keys()],
      (row) => timeOf(atMs[row] ?? 0),
      'no HTTP requests were measured in that time range',
    );
    if (session.options.quiet === true || total.requests === 0) return;
    const latencies = percentiles.map((name) => `${name} ${latency(total[`${name}Ms`] ?? undefined)}`).join(', ');
    session.lines(['', `${count(total.requests, 'request')}, ${count(total.errors, 'error')}, ${latencies}`]);
    const routes = await api.list('listRoutes', { query: params });
    const names = new Map(routes.map((each) => [each.id, formatRoute(each)]));
    const columns: readonly Column<PathTraffic>[] = [
      { title: 'PATH', cell: ({ path }) => path },
      { title: 'ROUTE', cell: ({ routeId }) => names.get(routeId) ?? `${routeId} (deleted)` },
      { title: 'REQUESTS', cell: ({ requests }) => requests, isNumber: true },
      { title: 'ERRORS', cell: ({ errors }) => errors, isNumber: true },
      { title: 'MEAN', cell: ({ meanMs }) => latency(meanMs), isNumber: true },
      { title: 'MAX', cell: ({ maxMs }) => latency(maxMs), isNumber: true },
    ];
    const range = `from ${timeOf(paths.sinceMs)} to ${timeOf(paths.untilMs)}`;
    for (const [title, rows] of Object.entries({ Slowest: paths.slowest, 'Most failing': paths.failing }))
      if (rows.length > 0) session.lines(['', `${title} paths ${range}:`, ...tableLines(columns, rows, session.paint)]);
  });
}
