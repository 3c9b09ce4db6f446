import { setTimeout as sleep } from 'node:timers/promises';
import { type Command, Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { parseCredentials } from '../../../../protocol/pool-credentials.ts';
import type { MachinePool } from '../../../../protocol/schemas/fleet/machine-pool.ts';
import { CliError, forFlag, usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { option, repeatable } from '../../flags/option.ts';
import { readText } from '../../local-file.ts';
import {
  type Limit,
  limitOrNull,
  parseCpu,
  parseDuration,
  parseMemory,
  parsePair,
  parsePrice,
  wholeNumber,
} from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { count, formatAge, formatBytes, formatCpu, formatDuration, printableLine } from '../../view/format.ts';
import { type Column, fieldLines, tableLines } from '../../view/table.ts';

interface WaitFlags {
  readonly wait?: boolean;
}

interface SetFlags
  extends WaitFlags,
    Partial<Pick<MachinePool, 'driver' | 'min' | 'max' | 'arch' | 'zone' | 'cluster'>> {
  readonly setting?: readonly string[];
  readonly label?: readonly string[];
  readonly credentialsFile?: string;
  readonly size?: number;
  readonly memory?: number;
  readonly cpu?: number;
  readonly price?: Limit;
  readonly idle?: number;
  readonly joinTimeout?: number;
}

const parseSize = wholeNumber('number of machines', 0, 300);
const WAIT = 'Show the progress until the pool has its size, or has a problem';

/** Adds `pool` and `price` to `shoal host`. */
export function addHostPool(host: Command, handle: Handle): void {
  const pool = host
    .command('pool')
    .description('Manage pools that create and delete cloud machines (mesh admins only)');
  handle(pool.command('ls').description('List pools'), list);
  handle(pool.command('show').description('Show a pool, its machines and its problems').argument('<pool>'), show);
  const set = pool
    .command('set')
    .description("Create a pool, or change the given values. 'none' removes a zone, cluster or price")
    .argument('<pool>')
    .option('--driver <driver>', 'aws, hcloud, openstack, or a file in /etc/shoal/pool-drivers')
    .addOption(repeatable('--setting <key=value>', 'Setting of the driver, such as image=debian-12; KEY- removes it'))
    .option('--credentials-file <file>', "The driver's environment as NAME=VALUE lines, or - for standard input")
    .addOption(option('--size <number>', 'Fixed number of machines', parseSize).conflicts(['min', 'max']))
    .addOption(option('--min <number>', 'Smallest number of machines (default: 0)', parseSize))
    .addOption(option('--max <number>', 'Largest number of machines', parseSize))
    .addOption(option('--memory <size>', 'Memory of one machine, as its kernel reports it', parseMemory))
    .addOption(option('--cpu <cores>', 'Cores of one machine', parseCpu))
    .addOption(new Option('--arch <arch>', 'Architecture of the machines (default: amd64)').choices(['amd64', 'arm64']))
    .addOption(repeatable('--label <key=value>', 'Label of new machines; KEY- removes it'))
    .option('--zone <zone>', 'Zone of new machines')
    .option('--cluster <cluster>', 'Cluster of new machines')
    .addOption(option('--price <price>', 'Price of one machine for an hour', parsePrice))
    .addOption(option('--idle <duration>', 'Time until an unneeded machine is drained (default: 10m)', parseDuration))
    .addOption(option('--join-timeout <duration>', 'Time for a new machine to join (default: 10m)', parseDuration))
    .option('--wait', WAIT);
  handle(set, setPool);
  const rm = pool.command('rm').description("Drain and delete a pool's machines, and then the pool").argument('<pool>');
  handle(withConfirmFlags(rm).option('--wait', WAIT), remove);
  const price = host.command('price').description("Set a host's price for the usage report").argument('<host>');
  handle(price.argument('<price>', "Price for an hour, or 'none'"), async (session, _flags, [name = '', text = '']) => {
    const body = { pricePerHour: limitOrNull(parsePrice(text)) };
    const changed = await (await session.api()).call('changeHost', { params: { host: name }, body });
    session.done(`price of ${changed.name} updated`, changed);
  });
}

const allPools = async (session: Session) => (await (await session.api()).call('listMachinePools')).items;
const findPool = async (session: Session, name: string) => (await allPools(session)).find((pool) => pool.name === name);
const sizeOf = ({ min, max }: MachinePool) => (min === max ? String(max) : `${min}-${max}`);
const machineOf = (pool: MachinePool) => `${formatBytes(pool.memoryCapacityBytes)}, ${formatCpu(pool.cpuMilli)} CPU`;
const stateOf = ({ problems, isDeleting }: MachinePool) =>
  problems.length > 0 ? 'unhealthy' : isDeleting ? 'deleting' : 'ready';
const pairsText = (pairs: Readonly<Record<string, string>> = {}) =>
  Object.entries(pairs)
    .map((pair) => pair.join('='))
    .join(' ') || undefined;

async function requirePool(session: Session, name: string): Promise<MachinePool> {
  const pool = await findPool(session, name);
  if (pool === undefined)
    throw new CliError(exitCodes.notFound, `pool ${name} not found`, { next: 'shoal host pool ls' });
  return pool;
}

async function list(session: Session): Promise<void> {
  const columns: readonly Column<MachinePool>[] = [
    { title: 'POOL', cell: ({ name }) => name },
    { title: 'STATE', cell: stateOf, isState: true },
    { title: 'DRIVER', cell: ({ driver }) => driver },
    { title: 'MACHINES', cell: ({ machines }) => machines.length, isNumber: true },
    { title: 'SIZE', cell: sizeOf, isNumber: true },
    { title: 'MACHINE', cell: machineOf },
    { title: 'PRICE', cell: ({ pricePerHour }) => pricePerHour, isNumber: true },
  ];
  session.table(columns, await allPools(session), ({ name }) => name, 'no pools');
}

async function show(session: Session, _flags: object, [name = '']: readonly string[]): Promise<void> {
  const pool = await requirePool(session, name);
  if (session.options.json === true) return session.json(pool);
  const fields = [
    ['pool', name],
    ['state', stateOf(pool)],
    ...pool.problems.map(({ detail }) => ['problem', printableLine(detail)] as const),
    ['driver', pool.driver],
    ['settings', pairsText(pool.settings)],
    ['size', sizeOf(pool)],
    ['machine', `${machineOf(pool)}, ${pool.arch ?? 'amd64'}`],
    ['labels', pairsText(pool.labels)],
    ['zone', pool.zone],
    ['cluster', pool.cluster],
    ['price per hour', pool.pricePerHour?.toString()],
    ['idle', pool.idleMs ? formatDuration(pool.idleMs) : undefined],
    ['join timeout', pool.joinTimeoutMs ? formatDuration(pool.joinTimeoutMs) : undefined],
  ] as const;
  const columns: readonly Column<MachinePool['machines'][number]>[] = [
    { title: 'MACHINE', cell: (machine) => machine.name },
    { title: 'PHASE', cell: ({ phase }) => phase, isState: true },
    { title: 'SINCE', cell: ({ since }) => formatAge(since, Date.now()), isNumber: true },
    { title: 'ID', cell: ({ providerId }) => providerId },
    { title: 'KEPT FOR', cell: ({ keptFor }) => keptFor?.detail },
  ];
  session.lines(fieldLines(fields, session.paint));
  if (pool.machines.length > 0) session.lines(['', ...tableLines(columns, pool.machines, session.paint)]);
}

/** Applies `KEY=VALUE` and `KEY-` to a map. */
function merged(before: Readonly<Record<string, string>> = {}, changes: readonly string[] = [], what: string) {
  const pairs = new Map(Object.entries(before));
  for (const change of changes) {
    if (change.includes('=') || !change.endsWith('-'))
      pairs.set(...forFlag(`--${what}`, (text) => parsePair(text, what))(change));
    else if (!pairs.delete(change.slice(0, -1))) throw usageError(`the pool has no ${what} ${change.slice(0, -1)}`);
  }
  return Object.fromEntries(pairs);
}

async function readCredentials(session: Session, file: string): Promise<Record<string, string>> {
  const credentials = parseCredentials(await readText(session.io.in, file, 64 * 1024));
  if (typeof credentials === 'number') throw usageError(`--credentials-file: line ${credentials} is not NAME=VALUE`);
  return credentials;
}

async function setPool(session: Session, flags: SetFlags, [name = '']: readonly string[]): Promise<void> {
  const before = await findPool(session, name);
  const required = <T>(flag: string, value: T | undefined): T => {
    if (value === undefined) throw usageError(`${flag} is required for a new pool`);
    return value;
  };
  const removable = <T>(value: T | 'none' | undefined, kept: T | undefined) =>
    value === 'none' ? undefined : (value ?? kept);
  const body = {
    driver: required('--driver', flags.driver ?? before?.driver),
    settings: merged(before?.settings, flags.setting, 'setting'),
    min: flags.size ?? flags.min ?? before?.min ?? 0,
    max: required('--size or --max', flags.size ?? flags.max ?? (before?.isDeleting ? undefined : before?.max)),
    memoryCapacityBytes: required('--memory', flags.memory ?? before?.memoryCapacityBytes),
    cpuMilli: required('--cpu', flags.cpu ?? before?.cpuMilli),
    arch: flags.arch ?? before?.arch,
    labels: merged(before?.labels, flags.label, 'label'),
    zone: removable(flags.zone, before?.zone),
    cluster: removable(flags.cluster, before?.cluster),
    pricePerHour: removable(flags.price, before?.pricePerHour),
    idleMs: flags.idle ?? before?.idleMs,
    joinTimeoutMs: flags.joinTimeout ?? before?.joinTimeoutMs,
    credentials:
      flags.credentialsFile === undefined ? undefined : await readCredentials(session, flags.credentialsFile),
  };
  const pool = await (await session.api()).call('putMachinePool', { params: { pool: name }, body });
  session.done(
    `pool ${name} set to ${sizeOf(pool)} ${pool.max === 1 ? 'machine' : 'machines'}`,
    (flags.wait && (await follow(session, name))) || pool,
  );
  if (!flags.wait) session.suggest(`shoal host pool show ${name}`);
}

async function remove(
  session: Session,
  flags: ConfirmFlags & WaitFlags,
  [name = '']: readonly string[],
): Promise<void> {
  const { length } = (await requirePool(session, name)).machines;
  if (length > 0) await confirm(session, flags, name, `This drains and deletes ${count(length, 'machine')}.`);
  await (await session.api()).call('deleteMachinePool', { params: { pool: name } });
  if (flags.wait) await follow(session, name);
  session.done(
    flags.wait || length === 0 ? `pool ${name} deleted` : `deleting pool ${name}: its machines are drained first`,
  );
}

/** Prints each machine's phases until the pool has its size or is gone. */
async function follow(session: Session, name: string): Promise<MachinePool | undefined> {
  session.clearDeadline();
  for (let printed: string[] = []; ; await sleep(1_000, undefined, { signal: session.signal })) {
    const pool = await findPool(session, name);
    if (pool === undefined) return undefined;
    const { machines, problems, min, max } = pool;
    const lines = machines.map((machine) => `${machine.name} ${machine.phase}`);
    for (const line of lines) if (!printed.includes(line)) session.info(line);
    printed = lines;
    if (problems[0])
      throw new CliError(exitCodes.failed, printableLine(problems[0].detail), { next: `shoal host pool show ${name}` });
    const active = machines.filter(({ phase }) => phase !== 'deleting');
    if (
      !pool.isDeleting &&
      active.length >= min &&
      active.length <= max &&
      active.every(({ phase }) => phase === 'joined')
    )
      return pool;
  }
}
