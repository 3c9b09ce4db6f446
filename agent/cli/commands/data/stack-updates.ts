import { type Command, Option } from 'commander';
import { ALWAYS, isUpdateWindow, shortDigestOf, WINDOW_EXAMPLES } from '../../../../protocol/data/update-window.ts';
import type { ImageUpdate, StackUpdates, UpdatePolicyChange } from '../../../../protocol/schemas/data/update.ts';
import { MAIN } from '../../../../protocol/workloads/extra-containers.ts';
import { usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { option, repeatable } from '../../flags/option.ts';
import { parseAppName, parseDuration, parseName, parsePair } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { withExamples } from '../../short-help.ts';
import { formatAge, formatDuration, printable } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';
import { watchOperation } from '../../watch.ts';

interface SetFlags {
  readonly on?: boolean;
  readonly off?: boolean;
  readonly app?: string[];
  readonly interval?: number;
  readonly minAge?: number;
  readonly window?: string;
  readonly timeZone?: string;
  readonly healthyFor?: number;
  readonly check?: string[];
  readonly secret?: string[];
  readonly allowMissing?: boolean;
  readonly reset?: boolean;
}

interface RunFlags extends DetachFlag {
  readonly app?: string[];
  readonly digest?: string;
  readonly force?: boolean;
}

function parseWindow(text: string): string {
  if (!isUpdateWindow(text)) throw usageError(`'${text}' is not a window`, `write it like ${WINDOW_EXAMPLES}`);
  return text;
}

/** Adds `shoal stack updates`. */
export function addUpdateCommands(stack: Command, handle: Handle): void {
  const updates = stack.command('updates').description('Follow the upstream images of a stack, after a trial');
  const ls = updates
    .command('ls')
    .description('Show which images have a new digest under their tag')
    .argument('[stack]', 'Default: list the new digests of all stacks')
    .option('--refresh', 'Look up the tags of the stack first');
  handle(ls, list);

  const set = updates
    .command('set')
    .description('Turn automatic updates on or off, or change their settings')
    .argument('<stack>')
    .addOption(new Option('--on', 'Update all apps and databases, or those of --app').conflicts('off'))
    .option('--off', 'Update nothing, whatever pull_policy says')
    .addOption(repeatable('--app <name>', "Update only this app; '' means all"))
    .addOption(option('--min-age <duration>', 'Wait until a digest is this old (default: 3d)', parseDuration))
    .addOption(option('--window <window>', "When to update, such as 'sun 02:00-05:00' (default: always)", parseWindow))
    .option('--time-zone <time-zone>', 'Time zone of the window (default: UTC)')
    .addOption(repeatable('--check <app=command>', "Shell command that must pass in the trial; '' means none"))
    .addOption(option('--healthy-for <duration>', 'How long a trial must stay healthy (default: 1m)', parseDuration))
    .addOption(option('--interval <duration>', 'How often to look up the tags (default: 1d)', parseDuration))
    .addOption(repeatable('--secret <name>', "Give the trial this secret, instead of a random value; '' means none"))
    .option('--allow-missing', 'In the trial, replace NFS volumes, plugin volumes and host paths with empty volumes')
    .option('--no-allow-missing', 'Run no trial without that data')
    .option('--reset', 'Remove all these choices, so that the Compose files decide');
  withExamples(set, [
    'shoal stack updates set shop --on',
    "shoal stack updates set shop --min-age 7d --window 'sun 02:00-05:00' --time-zone Europe/Berlin",
    "shoal stack updates set shop --check 'web=wget -qO- http://localhost/orders'",
  ]);
  handle(set, change);

  const run = updates
    .command('run')
    .description('Try the new images of a stack now, and deploy them if they pass')
    .argument('<stack>')
    .addOption(repeatable('--app <name>', 'Update only this app'))
    .option('--digest <digest>', 'Update only the image with this new digest, even if it was rolled back')
    .option('--force', 'Deploy without a trial, after a backup');
  withExamples(run, ['shoal stack updates run shop', 'shoal stack updates run shop --digest 3f1c9a0b7d2e --force']);
  handle(withDetachFlag(run), start);
}

const nameOf = ({ app, container }: ImageUpdate): string => (container === MAIN ? app : `${app}/${container}`);

function printImages(session: Session, rows: readonly (ImageUpdate & { stack: string })[], empty: string): void {
  session.table(
    [
      { title: 'APP', cell: (row) => `${row.stack}/${nameOf(row)}` },
      { title: 'IMAGE', cell: ({ image }) => image.replace(/@.*/, '') },
      { title: 'RUNS', cell: ({ digest }) => shortDigestOf(digest) },
      { title: 'NEW', cell: ({ newDigest }) => newDigest && shortDigestOf(newDigest) },
      { title: 'SEEN', cell: ({ firstSeenAt }) => firstSeenAt && formatAge(firstSeenAt, Date.now()) },
      { title: 'AUTOMATIC', cell: ({ isFollowed }) => (isFollowed ? 'yes' : 'no') },
      { title: 'STATE', cell: ({ state }) => state },
    ],
    rows,
    (row) => `${row.stack}/${nameOf(row)}`,
    empty,
  );
}

function printStack(session: Session, found: StackUpdates): void {
  if (session.options.json) {
    session.json(found);
    return;
  }
  const { stack, isEnabled, chosen, settings, images, notices } = found;
  const { minAgeMs, window, timeZone, checks, secrets } = settings;
  const origin = chosen.isEnabled === undefined ? ', by pull_policy' : '';
  const fields = [
    ['automatic updates', isEnabled ? `on${origin}` : 'off'],
    ['minimum age', formatDuration(minAgeMs)],
    ['window', window === ALWAYS ? window : `${window} (${timeZone})`],
    ['trial', `healthy for ${formatDuration(settings.healthyForMs)}`],
    ...checks.map(({ app, command }) => ['check', `${app}: ${command.join(' ')}`] as const),
    ['secrets', secrets.join(', ') || undefined],
    ['last lookup', found.checkedAt ?? 'none yet'],
    ['next update', found.nextUpdateAt],
    ['running', found.operationId],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  const rows = images.map((image) => ({ ...image, stack }));
  printImages(session, rows, 'no app runs an image of an upstream registry');
  for (const image of images) if (image.why) session.info(printable(`${nameOf(image)}: ${image.why.detail}`));
  for (const { detail } of notices) session.warn(detail);
}

async function list(session: Session, { refresh }: { readonly refresh?: boolean }, [name]: readonly string[]) {
  const stack = name === undefined ? undefined : parseName(name, 'stack');
  if (refresh && stack === undefined)
    throw usageError('--refresh needs a stack', 'shoal stack updates ls STACK --refresh');
  const api = await session.api();
  if (refresh && stack !== undefined) {
    const { operationId = '' } = await api.send('startUpdate', { params: { stack }, body: { action: 'look-up' } });
    await watchOperation(session, operationId, { isSilent: true });
  }
  const all = await api.list('listUpdates', { query: { stack } });
  if (stack !== undefined && all[0] !== undefined) return printStack(session, all[0]);
  const rows = all.flatMap((each) => each.images.map((image) => ({ ...image, stack: each.stack })));
  const changed = rows.filter(({ newDigest, why }) => newDigest ?? why);
  printImages(session, changed, 'no tag had a new digest at its last lookup');
}

function parseCheck(text: string) {
  const [app, command] = parsePair(text, 'check');
  return { app: parseAppName(app, 'app'), command: ['/bin/sh', '-c', command] };
}

async function change(session: Session, flags: SetFlags, [name = '']: readonly string[]): Promise<void> {
  const stack = parseName(name, 'stack');
  if (Object.keys(flags).length === 0) throw usageError('nothing to change', `shoal stack updates set ${stack} --on`);
  const apps = flags.app?.filter(Boolean).map((app) => parseAppName(app, 'app'));
  const body: { [Field in keyof UpdatePolicyChange]: UpdatePolicyChange[Field] | undefined } = {
    isEnabled: flags.off ? false : flags.on,
    apps: apps?.length === 0 ? null : apps,
    intervalMs: flags.interval,
    minAgeMs: flags.minAge,
    window: flags.window,
    timeZone: flags.timeZone,
    healthyForMs: flags.healthyFor,
    checks: flags.check?.filter(Boolean).map(parseCheck),
    secrets: flags.secret?.filter(Boolean),
    allowMissing: flags.allowMissing,
    reset: flags.reset,
  };
  printStack(session, await (await session.api()).call('setUpdates', { params: { stack }, body }));
}

async function start(session: Session, flags: RunFlags, [name = '']: readonly string[]): Promise<void> {
  const stack = parseName(name, 'stack');
  const apps = flags.app?.map((app) => parseAppName(app, 'app'));
  const body = { action: flags.force ? 'force' : 'update', apps, digest: flags.digest } as const;
  const response = await (await session.api()).send('startUpdate', { params: { stack }, body });
  await followOperation(session, flags, response, `${stack} updated`);
}
