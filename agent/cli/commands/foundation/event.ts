import { type Command, Option } from 'commander';
import type { ApiQuery } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { Event, EventSeverity } from '../../../../protocol/schemas/foundation/event.ts';
import { CliError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { reconnecting } from '../../client/reconnect.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { option } from '../../flags/option.ts';
import { inSeconds, parseApp, parseDuration, wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { printableLine } from '../../view/format.ts';

interface EventFlags {
  readonly follow?: boolean;
  readonly stack?: string;
  readonly app?: string;
  readonly host?: string;
  readonly kind?: string;
  readonly severity?: EventSeverity;
  readonly container?: string;
  readonly operation?: string;
  readonly actor?: string;
  readonly since?: number;
  readonly until?: number;
  readonly grep?: string;
  readonly limit: number;
}

type Filter = ApiQuery<'watchEvents'>;

/** The length of the longest event kind, `container.removed-externally`. */
const KIND_WIDTH = 28;

export const eventCommands: CommandModule = { add: addEvent };

function addEvent(program: Command, handle: Handle): void {
  const event = program.command('event').description("View the mesh's events");
  handle(
    event
      .command('ls')
      .description('List events, oldest first')
      .option('-f, --follow', 'Stream new events')
      .option('--stack <name>', 'Filter by stack')
      .option('--app <stack/app>', 'Filter by app')
      .option('--host <host>', 'Filter by host; use the ID for a removed host')
      .option('--kind <kind>', "Filter by kind, or by a prefix such as 'host.*'")
      .addOption(
        new Option('--severity <level>', 'Show events of this severity or higher').choices([
          'info',
          'warning',
          'error',
        ]),
      )
      .option('--container <container>', 'Filter by container; use the ID for a removed container')
      .option('--operation <operation>', 'Filter by operation')
      .option('--actor <name>', 'Filter by the user who caused the event')
      .addOption(option('--since <duration>', 'Show events newer than a duration, such as 1h', parseDuration))
      .addOption(option('--until <duration>', 'Show events older than a duration, such as 10m', parseDuration))
      .option('--grep <text>', 'Show events whose message contains this text')
      .addOption(
        option(
          '-n, --limit <number>',
          'Number of recent events to show',
          wholeNumber('number of events', 1, 500),
        ).default(50),
      ),
    listEvents,
  );
}

const HOST_ID = /^12D3KooW\w{44}$/;
const CONTAINER_ID = /^ct_\w{26}$/;

/** Resolves a name to an id. An id is not looked up, because events outlive their host or container. */
async function idOf(
  text: string | undefined,
  id: RegExp,
  find: (name: string) => Promise<{ readonly id: string }>,
): Promise<string | undefined> {
  return text === undefined || id.test(text) ? text : (await find(text)).id;
}

async function listEvents(session: Session, flags: EventFlags): Promise<void> {
  const api = await session.api();
  const app = flags.app === undefined ? undefined : parseApp(flags.app);
  const host = await idOf(flags.host, HOST_ID, (host) => api.call('getHost', { params: { host } }));
  const container = await idOf(flags.container, CONTAINER_ID, (container) =>
    api.call('getContainer', { params: { container } }),
  );
  // Send durations rather than timestamps, because the local clock may be wrong.
  const ago = (ms: number | undefined) => (ms === undefined ? undefined : inSeconds(ms));
  const filter: Filter = {
    stack: app?.stack ?? flags.stack,
    app: app?.app,
    host,
    container,
    kind: flags.kind,
    operation: flags.operation,
    actor: flags.actor,
    text: flags.grep,
    severity: flags.severity,
    since: ago(flags.since),
    until: ago(flags.until),
  };
  const isFollowing = flags.follow === true;
  const { items } = await api.call('listEvents', { query: { ...filter, limit: flags.limit } });
  const recent = items.slice(-flags.limit);
  if (!isFollowing && session.options.json === true) return session.json(recent);
  for (const event of recent) show(session, event);
  if (!isFollowing && recent.length === 0) session.info('no events');
  if (isFollowing) await follow(session, api, filter, recent.at(-1)?.id);
}

function show(session: Session, event: Event): void {
  const { json, quiet } = session.options;
  if (json === true) session.jsonLine(event);
  else if (quiet === true) session.print(event.id);
  else session.print(printableLine(eventLine(event)));
}

function eventLine(event: Event): string {
  const who = event.actor === undefined ? '' : `  by ${event.actor}`;
  return `${event.at}  ${(event.severity ?? '').padEnd('warning'.length)}  ${event.kind.padEnd(KIND_WIDTH)}  ${event.message}${who}`;
}

/** Streams events until Ctrl-C. If the stream breaks, it resumes after the last event, on any member. */
function follow(session: Session, api: Api, filter: Filter, after: string | undefined): Promise<void> {
  let last = after;
  const open = () => api.stream('watchEvents', { query: { ...filter, after: last }, lastEventId: last });
  return untilInterrupt(session, async () => {
    for await (const message of reconnecting(open, session.signal)) {
      if (message.event !== 'event') continue;
      last = message.data.id;
      show(session, message.data);
    }
    throw new CliError(exitCodes.unreachable, 'lost the event stream and could not reconnect', {
      next: 'shoal status',
    });
  });
}
