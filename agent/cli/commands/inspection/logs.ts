import type { Command } from 'commander';
import type { ApiQuery } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { isAppName, isName } from '../../../../protocol/foundation/names.ts';
import { AROUND_MS } from '../../../../protocol/inspection/access-log-text.ts';
import { LogPosition, timestampKey } from '../../../../protocol/inspection/log-position.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { LogEntry, LogLine } from '../../../../protocol/schemas/inspection/logs.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { reconnecting } from '../../client/reconnect.ts';
import { APP_OR_CONTAINER, isAppAsleep } from '../../client/resolve-container.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { option } from '../../flags/option.ts';
import { type AppName, parseApp, parseTime, wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { printableLine, printableLog } from '../../view/format.ts';
import { hues } from '../../view/paint.ts';

export interface LogFlags {
  readonly container?: string;
  readonly follow?: boolean;
  readonly since?: string;
  readonly until?: string;
  readonly around?: string;
  readonly tail?: number | 'all';
  readonly grep?: string;
  readonly stream?: NonNullable<Query['stream']>;
  readonly timestamps?: boolean;
  readonly previous?: boolean;
  readonly history?: boolean;
}

type Query = ApiQuery<'readContainerLogs'>;

/** The container or app whose logs are read. */
type Source =
  | { readonly container: string }
  | { readonly app: AppName; readonly replica?: number; readonly containerName?: string };

/** The number of lines per container that are shown without --tail and --since. */
const TAIL_LINES = 100;
/** Limits the memory for ordering the lines of several apps. A line counts for its text, and for its other fields. */
const ORDERED_CHARS_MAX = 128 * 1024 ** 2;
const ENTRY_CHARS = 256;

const HELP = `
A name without a slash is a stack, or else the apps of that name, or else a container.

To read a container that may have been removed, put its app in front of its name. A line of
'shoal route logs' has the name and the time:
  shoal logs shop/web/shop-web-1-7k2q --around 2026-01-31T12:00:07.412Z
`;

export const logsCommands: CommandModule = { add: addLogs };

function addLogs(program: Command, handle: Handle): void {
  const logs = program
    .command('logs')
    .description('Show the logs of a container, or the merged logs of a stack or an app')
    .argument('<stack|app|container>', `STACK, ${APP_OR_CONTAINER}`)
    .addHelpText('after', HELP);
  handle<LogFlags>(withLogFlags(logs), (session, flags, args) => showLogs(session, flags, positionals(args)[0]));
}

/** A name without a slash is a stack, or else the apps of that name, as in `shoal ps`. Any other is a container. */
async function showLogs(session: Session, flags: LogFlags, name: string): Promise<void> {
  if (!isAppName(name)) return printLogs(session, flags, [parseSource(name)]);
  const api = await session.api();
  const { item: stack } = isName(name) ? await api.find('getStack', { params: { stack: name } }) : {};
  if (stack !== undefined) return printStackLogs(session, flags, stack, []);
  const apps = (await api.list('listApps')).filter((app) => app.name === name);
  const sources = apps.map((app) => ({ app: { stack: app.stack, app: name } }));
  return printLogs(session, flags, sources.length > 0 ? sources : [{ container: name }]);
}

/** Prints the logs of the wanted apps of a stack, or of all. */
export async function printStackLogs(
  session: Session,
  flags: LogFlags,
  { name: stack, apps, deploys = [] }: Stack,
  wanted: readonly string[],
): Promise<void> {
  const unknown = wanted.find((each) => !apps.some(({ name }) => name === each));
  // The history also has the apps that were removed from the stack.
  const isPast = flags.previous || (flags.history ?? (flags.since ?? flags.until ?? flags.around) !== undefined);
  if (unknown !== undefined && !isPast)
    throw new CliError(exitCodes.notFound, `stack ${stack} has no app ${unknown}`, {
      next: `shoal stack show ${stack}`,
    });
  const earlier = deploys.flatMap((deploy) => deploy.apps ?? []);
  if (apps.length === 0 && earlier.length > 0 && !isPast)
    session.info(`stack ${stack} has no apps now; to read the logs of its earlier ones: shoal logs ${stack} --history`);
  const all = isPast && !flags.follow ? [...apps, ...earlier] : apps;
  const chosen = [...new Set(wanted.length === 0 ? all.map(({ name }) => name) : wanted)];
  await printLogs(
    session,
    flags,
    chosen.map((app) => ({ app: { stack, app } })),
  );
}

/** Adds the flags that select and format log lines. */
export function withLogFlags(command: Command): Command {
  const tailLines = wholeNumber('number of lines', 0, limits.logTailLines);
  return command
    .option('-c, --container <name>', "Show only one sidecar or init container, or only 'main' (default: all)")
    .option('-f, --follow', 'Follow log output')
    .addOption(
      option('--since <time>', 'Show logs since a timestamp (2026-01-31T12:00:00Z) or a duration ago (10m)', parseTime),
    )
    .addOption(option('--until <time>', 'Show logs until a timestamp or a duration ago', parseTime))
    .addOption(
      option('--around <time>', 'Show the 30 seconds before and after a timestamp, with timestamps', parseTimestamp),
    )
    .addOption(
      option(
        '-n, --tail <lines>',
        `Lines to show per container, or 'all' (default: ${TAIL_LINES}, or all with --since)`,
        (text) => (text === 'all' ? text : tailLines(text)),
      ),
    )
    .option('--grep <text>', 'Show only lines that contain this text')
    .option('--stream <name>', 'Show only stdout or only stderr')
    .option('--history', 'Also search earlier versions and removed containers (default with --since or --until)')
    .option('--no-history', 'Read only what Docker has of the current containers')
    .option('--previous', 'Show the last output of containers removed within the past hour')
    .option('-t, --timestamps', 'Show timestamps');
}

function parseTimestamp(text: string): string {
  if (/^\d{4}-\d\d-\d\dT.*(Z|[+-]\d\d:\d\d)$/.test(text) && !Number.isNaN(Date.parse(text))) return text;
  throw usageError(`invalid time '${text}': expected a timestamp such as 2026-01-31T12:00:00Z`);
}

function withRangeAround({ around, ...flags }: LogFlags): LogFlags {
  if (around === undefined) return flags;
  const other = (['since', 'until', 'follow'] as const).find((name) => flags[name] !== undefined);
  if (other !== undefined) throw usageError(`--around and --${other} cannot be used together`);
  const timeAt = (offsetMs: number) => new Date(Date.parse(around) + offsetMs).toISOString();
  return { ...flags, since: timeAt(-AROUND_MS), until: timeAt(AROUND_MS), timestamps: true };
}

/** Prints the logs of all sources by time, or follows them. */
async function printLogs(session: Session, given: LogFlags, sources: readonly Source[]): Promise<void> {
  const flags = withRangeAround(given);
  const { container, since, until, grep, stream, previous } = flags;
  const tail = flags.tail === 'all' ? undefined : (flags.tail ?? (since === undefined ? TAIL_LINES : undefined));
  const query: Query = { container, since, until, grep, stream, tail, previous, history: flags.history };
  const api = await session.api();
  const show = printer(session, flags.timestamps === true);
  if (flags.follow === true) {
    if (flags.previous === true) throw usageError('--previous and --follow cannot be used together');
    if (until !== undefined) throw usageError('--until and --follow cannot be used together');
    await untilInterrupt(session, async () => {
      await Promise.all(sources.map((source) => follow(session, api, source, query, show)));
    });
    return;
  }
  const read = (source: Source) =>
    'container' in source
      ? api.jsonLines('readContainerLogs', { params: source, query })
      : api.jsonLines('readAppLogs', {
          params: source.app,
          query: { ...query, replica: source.replica, containerName: source.containerName },
        });
  // A host allows a team only a few searches at a time, so the sources are read in turn.
  let held: [key: string, entry: LogEntry][] | undefined = sources.length > 1 ? [] : undefined;
  let heldChars = 0;
  const release = async () => {
    const sorted = held?.sort(([a], [b]) => Number(a > b) - Number(a < b)) ?? [];
    held = undefined;
    for (const [, entry] of sorted) await show(entry);
  };
  const empty = new Set(sources);
  try {
    for (const source of sources)
      for await (const entry of read(source)) {
        empty.delete(source);
        if (held === undefined) await show(entry);
        else held.push([entry.at === undefined ? '' : timestampKey(entry.at), entry]);
        heldChars += ENTRY_CHARS + (entry.type === 'line' ? entry.text.length : 0);
        if (held === undefined || heldChars <= ORDERED_CHARS_MAX) continue;
        await release();
        session.io.err.write('warning: too many lines to order by time, so the rest is shown app by app\n');
      }
  } finally {
    await release();
  }
  if ((since ?? until ?? flags.history ?? previous) !== undefined) return;
  for (const source of empty)
    if ('app' in source && (await isAppAsleep(api, source.app)))
      session.info(`${source.app.stack}/${source.app.app} is sleeping. To read its earlier logs, add --history`);
}

/** Parses `STACK/APP`, `STACK/APP/REPLICA`, `STACK/APP/CONTAINER` or a container name. */
function parseSource(text: string): Source {
  const parts = text.split('/');
  if (parts.length === 1) return { container: text };
  const app = parseApp(parts.slice(0, 2).join('/'));
  if (parts.length === 2) return { app };
  const [, , containerName = ''] = parts;
  if (parts.length === 3 && /[_-]./.test(containerName.slice(1))) return { app, containerName };
  return { app, replica: wholeNumber('replica', 0, limits.replicas)(parts.slice(2).join('/')) };
}

type Show = (entry: LogEntry) => Promise<void>;

/** Follows the logs. If the stream breaks, it resumes on any member without repeating lines. */
async function follow(session: Session, api: Api, source: Source, initial: Query, show: Show): Promise<void> {
  const position = new LogPosition();
  const open = () => {
    const since = position.resume(Date.now());
    const query = { ...initial, ...(since === undefined ? {} : { since, tail: undefined }), follow: true };
    return 'container' in source
      ? api.stream('readContainerLogs', { params: source, query })
      : api.stream('readAppLogs', {
          params: source.app,
          query: { ...query, replica: source.replica, containerName: source.containerName },
        });
  };
  for await (const { event, data: entry } of reconnecting(open, session.signal)) {
    if (event === 'end') return;
    if (entry.type === 'missing' || position.take(entry, Date.now())) await show(entry);
  }
  throw new CliError(exitCodes.unreachable, 'lost the log stream and could not reconnect', { next: 'shoal status' });
}

function printer(session: Session, hasTimes: boolean): Show {
  const { out, err } = session.io;
  const names = new Map<string, string>();
  const nameOf = ({ container }: LogLine): string => {
    const known = names.get(container);
    if (known !== undefined) return known;
    const painted = session.paint(hues[names.size % hues.length] ?? 'plain', printableLine(container));
    names.set(container, painted);
    return painted;
  };
  return async (entry) => {
    if (session.options.json === true) session.jsonLine(entry);
    else if (entry.type === 'missing') {
      const subject = entry.at === undefined ? `${entry.container}: logs unavailable` : entry.container;
      err.write(`${printableLine(`${entry.container === '' ? 'warning' : subject}: ${entry.detail}`)}\n`);
    } else {
      const time = hasTimes ? `${session.paint('dim', entry.at)} ` : '';
      const name = session.options.quiet === true ? '' : `${nameOf(entry)} `;
      const cut = entry.isCut === true ? session.paint('dim', ' [truncated]') : '';
      const source = entry.source === undefined ? '' : `${session.paint('dim', `[${printableLine(entry.source)}]`)} `;
      session.print(`${time}${name}${source}${printableLog(entry.text, session.hasColor)}${cut}`);
    }
    await out.whenWritable?.();
  };
}
