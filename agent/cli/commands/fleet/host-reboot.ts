import { type Command, Option } from 'commander';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import {
  type RebootPlan,
  type RebootWindow,
  type RebootWindowStatus,
  rebootSkipCodes,
  weekdays,
} from '../../../../protocol/schemas/fleet/reboot.ts';
import { usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { type ConfirmFlags, confirm, isAgreed, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { option } from '../../flags/option.ts';
import { parseDuration } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { count, formatDuration, printableLine } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

interface RunFlags {
  readonly upgradePackages?: boolean;
  readonly moveVolumes?: boolean;
  readonly drainTimeout?: number;
  readonly bootTimeout?: number;
}

interface RebootFlags extends RunFlags, ConfirmFlags, DetachFlag {
  readonly all?: boolean;
  readonly ifNeeded?: boolean;
  readonly skipOffline?: boolean;
  readonly dryRun?: boolean;
}

interface WindowFlags extends RunFlags {
  readonly day: RebootWindow['day'];
  readonly time: string;
  readonly timeZone?: string;
  readonly duration?: number;
}

const WINDOW_MS = 4 * 3_600_000;
const causes = {
  volume: 'until the host is back, because its volume is there (to move it: --move-volumes)',
  'no-host': 'until the host is back, because no other host can run it',
  move: 'while it moves to another host',
};

const withRunFlags = (command: Command): Command =>
  command
    .option('--upgrade-packages', 'Upgrade the packages of each host with apt after it is drained')
    .option('--move-volumes', 'Move volumes to other hosts (default: their replicas wait for their host)')
    .addOption(
      option('--drain-timeout <duration>', 'Time for containers to move and jobs to end (default: 30m)', parseDuration),
    )
    .addOption(
      option(
        '--boot-timeout <duration>',
        'Time for a host to return, and then to be healthy (default: 15m)',
        parseDuration,
      ),
    );

const optionsOf = ({ upgradePackages, moveVolumes, drainTimeout, bootTimeout }: RunFlags) => ({
  upgradePackages,
  moveVolumes,
  drainTimeoutMs: drainTimeout,
  bootTimeoutMs: bootTimeout,
});

/** Adds `host reboot` and `host reboot-window`. */
export function addReboot(host: Command, handle: Handle): void {
  const reboot = host
    .command('reboot')
    .description('Drain, reboot and uncordon a host, or all hosts one at a time')
    .argument('[host]')
    .option('--all', 'Reboot all hosts; stops at the first one that does not return')
    .option('--if-needed', 'Reboot only hosts that have /run/reboot-required or a new kernel')
    .option('--skip-offline', 'Go ahead although some members do not respond')
    .option('--dry-run', 'Only show the order, and the apps that will be down');
  handle(withDetachFlag(withConfirmFlags(withRunFlags(reboot))), rebootHosts);
  const window = host.command('reboot-window').description('Reboot the hosts that need it in a weekly window');
  const set = window
    .command('set')
    .description('Set the window; omitted settings return to their defaults')
    .addOption(new Option('--day <day>', 'Day on which it opens').choices(weekdays).makeOptionMandatory())
    .addOption(option('--time <HH:MM>', 'Time at which it opens', parseTime).makeOptionMandatory())
    .option('--time-zone <time-zone>', 'Time zone, such as Europe/Berlin (default: UTC)')
    .addOption(option('--duration <duration>', 'Start no further host after this time (default: 4h)', parseDuration));
  handle(withRunFlags(set), setWindow);
  handle(window.command('show').description('Show the window, and when it opens'), async (session) =>
    showWindow(session, await (await session.api()).call('getRebootWindow')),
  );
  handle(window.command('rm').description('Remove the window; a run that has started continues'), async (session) => {
    await (await session.api()).call('deleteRebootWindow');
    session.done('reboot window removed');
  });
}

function parseTime(text: string): string {
  if (!/^([01]?\d|2[0-3]):[0-5]\d$/.test(text))
    throw usageError(`invalid time '${text}': expected HH:MM, such as 03:00`);
  return text.padStart(5, '0');
}

const skippedLines = ({ hosts }: RebootPlan): string[] =>
  hosts.flatMap(({ hostName, notRebooted }) =>
    notRebooted ? printableLine(`${hostName} skipped: ${formatMessage(msg(rebootSkipCodes[notRebooted]))}`) : [],
  );

const outageLines = ({ outages }: RebootPlan): string[] =>
  outages.length === 0
    ? ['no app is expected to be down']
    : outages.map(({ app, hostName, cause }) => printableLine(`${app} on ${hostName} will be down ${causes[cause]}`));

async function rebootHosts(session: Session, flags: RebootFlags, [host]: readonly string[]): Promise<void> {
  if ((host === undefined) !== (flags.all === true)) throw usageError('give either a host or --all');
  const api = await session.api();
  const body = { host, ...optionsOf(flags), onlyIfNeeded: flags.ifNeeded, skipOffline: flags.skipOffline };
  const plan = await api.call('planReboot', { body });
  const waiting = plan.hosts.filter(({ notRebooted }) => !notRebooted);
  if (waiting.length === 0) return session.done('no host needs a reboot', plan);
  const order = printableLine(`order: ${waiting.map(({ hostName }) => hostName).join(', ')}`);
  const lines = [order, ...skippedLines(plan), ...outageLines(plan)];
  if (flags.dryRun === true) return session.options.json === true ? session.json(plan) : session.lines(lines);
  for (const line of lines) session.info(line);
  await confirm(
    session,
    flags,
    host ?? 'all',
    `This reboots ${count(waiting.length, 'host')}. The run continues if this terminal closes.`,
  );
  await followOperation(session, flags, await api.send('rebootHosts', { body }), 'no host needs a reboot');
  if (flags.detach !== true && session.options.json !== true) await offerRebalance(session, flags);
}

async function offerRebalance(session: Session, { yes }: ConfirmFlags): Promise<void> {
  const api = await session.api();
  const { moves } = await api.call('planRebalance', { query: {} });
  if (moves.length === 0) return;
  const offer = `a rebalance would move ${count(moves.length, 'container')}`;
  if (yes === true || !(await isAgreed(session, `The hosts are unevenly loaded, and ${offer}. Rebalance now?`)))
    return session.info(`${offer}; to start it: shoal host rebalance`);
  await followOperation(session, {}, await api.send('rebalance', { body: {} }), 'nothing to move');
}

async function setWindow(session: Session, flags: WindowFlags): Promise<void> {
  const api = await session.api();
  const { day, time, timeZone, duration: durationMs = WINDOW_MS } = flags;
  showWindow(
    session,
    await api.call('setRebootWindow', { body: { day, time, timeZone, durationMs, ...optionsOf(flags) } }),
  );
  session.suggest(
    `shoal host reboot --all --dry-run${flags.moveVolumes ? ' --move-volumes' : ''}   (lists the apps that will be down)`,
  );
}

function showWindow(session: Session, status: RebootWindowStatus): void {
  const { window, opensAt, isOpen } = status;
  if (session.options.json === true) session.json(status);
  else if (window === undefined)
    session.info('no reboot window; to set one: shoal host reboot-window set --day sun --time 03:00');
  else {
    const fields = [
      ['window', `${window.day} ${window.time} ${window.timeZone ?? 'UTC'}, for ${formatDuration(window.durationMs)}`],
      [isOpen ? 'open since' : 'opens', opensAt],
      ['packages', window.upgradePackages ? 'upgraded' : 'not upgraded'],
      ['volumes', window.moveVolumes ? 'move' : 'wait for their host'],
    ] as const;
    session.lines(fieldLines(fields, session.paint));
  }
}
