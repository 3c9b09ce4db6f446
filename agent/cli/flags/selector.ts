import { type Command, Option } from 'commander';
import { exitCodes } from '../../../protocol/errors.ts';
import type { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import type { BulkAction } from '../../../protocol/schemas/workloads/app-selection.ts';
import {
  type AppResult,
  DEFAULT_PARALLEL,
  plannedResult,
  runBulkAction,
} from '../../../protocol/workloads/bulk-action.ts';
import { CliError, usageError } from '../cli-error.ts';
import { flagName } from '../parse/route.ts';
import { wholeNumber } from '../parse/values.ts';
import type { Session } from '../session.ts';
import { printableLine } from '../view/format.ts';
import { shortImage } from '../view/stacks.ts';
import type { Column } from '../view/table.ts';
import { option, repeatable } from './option.ts';

export interface SelectorFlags {
  readonly selector?: readonly string[];
  readonly stack?: string;
  readonly parallel?: number;
  readonly dryRun?: boolean;
  readonly cluster?: string;
  readonly image?: string;
  readonly tag?: string;
}

/** The flags whose values make sense for one app only, and --detach, which would start all rollouts at once. */
const ONE_APP_FLAGS = ['to', 'version', 'from', 'file', 'route', 'detach'];

/** Adds the flags that make a command act on many apps. The short form is `-l`, as in kubectl, unless that is taken. */
export function withSelectorFlags(command: Command, ...more: Option[]): Command {
  const short = command.options.some((flag) => flag.short === '-l') ? '' : '-l, ';
  const flags = [
    repeatable(
      `${short}--selector <rules>`,
      "Act on all apps with these labels: tier=web, tier!=db, 'env in (a,b)', '!legacy'",
    ).conflicts(ONE_APP_FLAGS),
    new Option('--stack <name>', 'Select only in this stack'),
    ...more,
    option(
      '--parallel <number>',
      `Apps to change at a time (default: ${DEFAULT_PARALLEL})`,
      wholeNumber('number of apps', 1, 32),
    ),
    new Option('--dry-run', 'List the selected apps without changing them'),
  ];
  for (const flag of flags) command.addOption(flag.helpGroup('Many apps at once:'));
  return command;
}

/** Checks that a command names either one app or a selector, and returns true for a selector. */
export function hasSelector(flags: SelectorFlags, args: readonly string[]): boolean {
  if ((flags.selector === undefined) === (args.length === 0))
    throw usageError('give either STACK/APP or --selector', 'for many apps, use for example --selector tier=web');
  if (flags.selector !== undefined) return true;
  const stray = (['dryRun', 'stack', 'parallel', 'tag'] as const).find((name) => flags[name] !== undefined);
  if (stray !== undefined) throw usageError(`${flagName(stray)} needs --selector`);
  return false;
}

const nameOf = ({ stack, app }: AppResult): string => `${stack}/${app}`;

function planColumns(action: BulkAction): Column<AppResult>[] {
  const changeOf = ({ reason, toVersion, toImage }: AppResult) =>
    reason
      ? `skipped: ${reason.detail}`
      : [action, toImage && 'to', toVersion && `v${toVersion}`, toImage && shortImage({ image: toImage })]
          .filter(Boolean)
          .join(' ');
  return [
    { title: 'APP', cell: nameOf },
    { title: 'VERSION', cell: ({ version }) => `v${version}` },
    { title: 'IMAGE', cell: shortImage },
    { title: 'CHANGE', cell: changeOf },
  ];
}

const resultLine = (result: AppResult): string =>
  printableLine(
    [`${nameOf(result)}: ${result.state}`, result.operationId, result.reason?.detail].filter(Boolean).join('  '),
  );

/** Lists the selected apps, acts on them, and prints a result for each. @throws CliError if none matches, or any fails */
export async function actOnSelection(
  session: Session,
  flags: SelectorFlags,
  action: BulkAction,
  start: (app: AppResult) => Promise<Operation>,
): Promise<void> {
  const { stack, cluster, image, tag, parallel = DEFAULT_PARALLEL } = flags;
  const selector = flags.selector?.join(',') ?? '';
  const api = await session.api();
  const apps = await api.list('selectApps', { query: { selector, action, stack, cluster, image, tag } });
  if (apps.length === 0)
    throw new CliError(exitCodes.notFound, `no app matches ${selector}`, {
      next: 'to label an app: shoal upgrade STACK/APP --label KEY=VALUE',
    });
  const isIdle = apps.every(({ skipped }) => skipped);
  if (flags.dryRun || isIdle || !session.options.json)
    session.table(planColumns(action), apps.map(plannedResult), nameOf, '');
  if (isIdle) throw new CliError(exitCodes.conflict, 'all matching apps are skipped; nothing was changed');
  if (flags.dryRun) return;
  const release = session.io.onInterrupt(() => session.end());
  const results = await runBulkAction(apps, {
    parallel,
    signal: session.signal,
    start,
    read: (operation) => api.call('getOperation', { params: { operation } }),
    reasonOf: (error) =>
      error instanceof CliError ? (error.problem ?? { detail: error.message }) : { detail: String(error) },
    onChange(result) {
      if (!session.options.json && !session.options.quiet) session.print(resultLine(result));
    },
  }).finally(release);
  report(session, results);
}

function report(session: Session, results: readonly AppResult[]): void {
  const summary = [...Map.groupBy(results, ({ state }) => state)]
    .map(([state, all]) => `${all.length} ${state}`)
    .join(', ');
  const isDone = ({ state }: AppResult) => state === 'succeeded' || state === 'holding';
  const lines = results.filter((each) => !isDone(each) && each.state !== 'skipped').map(resultLine);
  if (session.options.json) session.json(results);
  if (lines.length > 0 && session.signal.aborted) {
    const exitCode = session.isTimedOut ? exitCodes.timedOut : exitCodes.interrupted;
    throw new CliError(exitCode, `stopped with ${summary}; running operations continue`, {
      lines,
      next: 'shoal op ls',
    });
  }
  if (lines.length > 0)
    throw new CliError(results.some(isDone) ? exitCodes.partial : exitCodes.failed, summary, { lines });
  session.info(summary);
  if (results.some(({ state }) => state === 'holding')) session.suggest('shoal rollout continue STACK/APP');
}
