import { setTimeout as sleep } from 'node:timers/promises';
import { Argument, type Command } from 'commander';
import type { ApiQuery } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { OnOff, Recording } from '../../../../protocol/schemas/inspection/recording.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { option } from '../../flags/option.ts';
import { parseApp, parseDuration, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { formatAge, formatBytes, formatDuration, printableLine } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

interface ListFlags {
  readonly app?: string;
  readonly stack?: string;
  readonly container?: string;
  readonly host?: string;
}

interface PlayFlags {
  readonly speed: number;
  readonly idleLimit?: number;
  readonly wait: boolean;
}

interface Missing {
  readonly hostName: string;
  readonly code: string;
}

export const recordingCommands: CommandModule = {
  parent: 'audit',
  add: addRecording,
  listings: [{ command: 'audit recording ls', collections: ['recordings'], completes: ['recording'] }],
};

function addRecording(parent: Command, handle: Handle): void {
  const recording = parent.command('recording').description('Manage recordings of shell sessions');
  handle(
    recording
      .command('ls')
      .description('List recordings, oldest first')
      .option('--app <stack/app>', 'Filter by app')
      .option('--stack <name>', 'Filter by stack')
      .option('--container <container>', 'Filter by container name or ID')
      .option('--host <host>', 'Filter by host'),
    listRecordings,
  );
  handle(recording.command('show').description("Show a recording's details").argument('<recording>'), showRecording);
  handle(
    recording
      .command('play')
      .description('Replay a recording in this terminal, or print it as asciicast v2 with --json')
      .argument('<recording>')
      .addOption(option('--speed <factor>', 'Playback speed', parseSpeed).default(1))
      .addOption(option('--idle-limit <duration>', 'Shorten pauses to at most this time', parseDuration))
      .option('--no-wait', 'Print all output without pauses'),
    play,
  );
  handle(
    withConfirmFlags(recording.command('rm').description('Remove a recording').argument('<recording>')),
    removeRecording,
  );
  const policy = recording
    .command('policy')
    .description('Show or set whether shell sessions are recorded')
    .addArgument(
      new Argument('[policy]', "New policy; 'default' makes a stack use the mesh's setting").choices([
        'on',
        'off',
        'default',
      ]),
    )
    .option('--stack <name>', "Apply to this stack instead of the mesh; a stack's policy overrides the mesh's");
  handle(policy, setPolicy);
}

function parseSpeed(text: string): number {
  const speed = Number(text);
  if (Number.isFinite(speed) && speed > 0 && speed <= 1_000) return speed;
  throw usageError(`invalid speed '${text}': expected a number greater than 0 and at most 1000`);
}

/** Lists the matching recordings, and the hosts that did not respond. */
async function find(api: Api, query: ApiQuery<'listRecordings'>) {
  const { missing } = await api.call('listRecordings', { query: { ...query, limit: 1 } });
  return { items: await api.list('listRecordings', { query }), missing };
}

async function listRecordings(session: Session, flags: ListFlags): Promise<void> {
  const api = await session.api();
  const app = flags.app === undefined ? undefined : parseApp(flags.app);
  const { stack = flags.stack, app: name } = app ?? {};
  const { container, host } = flags;
  const { items, missing } = await find(api, { stack, app: name, container, host });
  const nowMs = Date.now();
  session.table(
    [
      { title: 'RECORDING', cell: ({ id }) => id },
      { title: 'CONTAINER', cell: ({ container: of }) => of },
      { title: 'HOST', cell: ({ hostName }) => hostName },
      { title: 'OPENED BY', cell: ({ openedBy }) => openedBy },
      { title: 'AGE', cell: ({ openedAt }) => formatAge(openedAt, nowMs), isNumber: true },
      { title: 'DURATION', cell: durationOf, isNumber: true },
      { title: 'EXIT', cell: ({ exitCode }) => exitCode, isNumber: true },
      { title: 'SIZE', cell: ({ sizeBytes }) => formatBytes(sizeBytes), isNumber: true },
      { title: 'STATE', cell: ({ state }) => state, isState: true },
    ],
    items,
    ({ id }) => id,
    'no recordings; to enable recording: shoal audit recording policy on',
  );
  reportUnreachableHosts(session, missing);
}

const durationOf = ({ openedAt, endedAt }: Recording): string =>
  endedAt === undefined ? '' : formatDuration(Date.parse(endedAt) - Date.parse(openedAt));

function reportUnreachableHosts(session: Session, missing: readonly Missing[]): void {
  for (const { hostName, code } of missing)
    session.info(`${hostName}: no response (${code}); its recordings are not shown`);
}

async function showRecording(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [id] = positionals(args);
  const { items, missing } = await find(await session.api(), { id });
  const [found] = items;
  if (found === undefined) {
    reportUnreachableHosts(session, missing);
    throw new CliError(exitCodes.notFound, `recording ${id} not found`, { next: 'shoal audit recording ls' });
  }
  if (session.options.json === true) return session.json(found);
  const fields = [
    ['recording', found.id],
    ['container', `${found.container} (${found.containerId})`],
    ['host', found.hostName],
    ['command', found.command.join(' ')],
    ['user', found.user],
    ['terminal', found.tty ? 'yes' : 'no'],
    ['opened by', found.openedBy],
    ['opened', found.openedAt],
    ['ended', found.endedAt],
    ['exit code', found.exitCode],
    ['state', found.state],
    ['size', formatBytes(found.sizeBytes) + (found.isCut === true ? ' (truncated)' : '')],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  session.suggest(`shoal audit recording play ${found.id}`);
}

async function play(session: Session, flags: PlayFlags, args: readonly string[]): Promise<void> {
  const [id] = positionals(args);
  const { out } = session.io;
  const api = await session.api();
  await untilInterrupt(session, async () => {
    let shownMs = 0;
    for await (const line of api.lines('readRecording', 'application/x-asciicast', { params: { recording: id } })) {
      if (session.options.json === true) {
        session.print(line);
        continue;
      }
      const event = eventOf(line);
      if (event === undefined) continue;
      const waitMs = Math.min(event.atMs - shownMs, flags.idleLimit ?? Number.POSITIVE_INFINITY) / flags.speed;
      shownMs = event.atMs;
      if (flags.wait && waitMs >= 1) await sleep(waitMs, undefined, { signal: session.signal });
      // The output is deliberately not sanitized: a replay must show what the live shell showed.
      if (event.code === 'o') out.write(event.data);
      else if (event.code === 'm') session.info(printableLine(`[${event.data}]`));
      await out.whenWritable?.();
    }
  });
}

/** Parses an asciicast event. Returns `undefined` for the header and for invalid lines. */
function eventOf(line: string): { readonly atMs: number; readonly code: string; readonly data: string } | undefined {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    return undefined;
  }
  if (!Array.isArray(value)) return undefined;
  const [at, code, data]: readonly unknown[] = value;
  return typeof at === 'number' && typeof code === 'string' && typeof data === 'string'
    ? { atMs: at * 1_000, code, data }
    : undefined;
}

async function removeRecording(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [id] = positionals(args);
  await confirm(session, flags, id, `This permanently removes the recording ${id}.`);
  const api = await session.api();
  await api.call('deleteRecording', { params: { recording: id } });
  session.done(`recording ${id} removed`);
}

async function setPolicy(session: Session, flags: { readonly stack?: string }, args: readonly string[]): Promise<void> {
  // Commander has checked the value against the argument's choices.
  const policy = positionals(args)[0] as OnOff | 'default' | '';
  const api = await session.api();
  if (flags.stack === undefined) {
    if (policy === 'default') throw usageError("the policy 'default' requires --stack");
    const { recordShells } =
      policy === ''
        ? await api.call('getShellSettings')
        : await api.call('changeShellSettings', { body: { recordShells: policy } });
    if (session.options.json === true) return session.json({ recordShells });
    return session.print(`shell recording is ${recordShells}, unless a stack overrides it`);
  }
  const name = parseName(flags.stack, 'stack');
  // Read the stack first, because a PUT would create it if its name is mistyped.
  let stack = await api.call('getStackRecord', { params: { stack: name } });
  if (policy !== '') {
    const recordShells = policy === 'default' ? null : policy;
    stack = await api.call('putStack', { params: { stack: name }, body: { recordShells } });
  }
  if (session.options.json === true) return session.json(stack);
  session.print(`shell recording for stack ${name} is ${stack.recordShells ?? "the mesh's default"}`);
}
