import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { hasLeft } from '../../../../protocol/foundation/host-status.ts';
import type { Container, ExtraState } from '../../../../protocol/schemas/foundation/host.ts';
import { versionText } from '../../../../protocol/stacks/deploy-history.ts';
import { isPhaseKnown, staleReason } from '../../../../protocol/workloads/container-status.ts';
import { cpuLimitOf } from '../../../../protocol/workloads/cpu.ts';
import { shownRolesOf } from '../../../../protocol/workloads/held-roles.ts';
import { portRuns } from '../../../../protocol/workloads/port-mapping.ts';
import { CliError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { resolveContainerId } from '../../client/resolve-container.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { shortImage } from '../../parse/image.ts';
import { parseApp } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { byName } from '../../view/by-name.ts';
import { formatAge, formatCpu, formatMemory, printable } from '../../view/format.ts';
import { formatAttachments } from '../../view/format-attachments.ts';
import { hostStatusText } from '../../view/host-status.ts';
import { amount, sources } from '../../view/progress.ts';
import { replicaNotes } from '../../view/replica-notes.ts';
import { type Column, fieldLines } from '../../view/table.ts';
import { volumeProblems } from '../../view/volumes.ts';
import { relatedVolumes } from '../../volume-notes.ts';
import { addCommit } from '../inspection/container-commit.ts';

interface FilterFlags {
  readonly stack?: string;
  readonly app?: string;
  readonly host?: string;
}

const withFilterFlags = (command: Command): Command =>
  command
    .argument('[stack|stack/app]', 'A name without a slash is a stack, or else the apps of that name')
    .option('--stack <name>', 'Filter by stack')
    .option('--app <stack/app>', 'Filter by app')
    .option('--host <host>', 'Filter by host');

export const containerCommands: CommandModule = {
  add: addContainer,
  listings: [
    { command: 'ps', collections: ['containers'], completes: ['container', 'app-or-container', 'stack|app|container'] },
  ],
};

function addContainer(program: Command, handle: Handle): void {
  handle(
    withFilterFlags(program.command('ps').description("List containers (same as 'container ls')")),
    listContainers,
  );
  const container = program
    .command('container')
    .description('Manage containers, identified by name, ID, unique ID prefix or STACK/APP/REPLICA');
  handle(withFilterFlags(container.command('ls').description('List containers')), listContainers);
  handle(container.command('show').description('Show a container').argument('<container>'), showContainer);
  addCommit(container, handle);
  const subcommand = (name: string, description: string) =>
    container.command(name).description(description).argument('<container...>');
  handle(subcommand('start', 'Start stopped containers'), lifecycleHandler('start'));
  handle(subcommand('stop', 'Stop containers until they are started again'), lifecycleHandler('stop'));
  handle(subcommand('restart', 'Restart containers'), lifecycleHandler('restart'));
  const kill = subcommand('kill', 'Send a signal to containers; the restart policy applies if they exit');
  handle(kill.option('-s, --signal <signal>', 'Signal to send', 'SIGKILL'), lifecycleHandler('kill'));
  handle(
    withConfirmFlags(subcommand('rm', 'Remove containers; their apps create replacements as needed')),
    removeContainers,
  );
}

const ports = (container: Container): string =>
  portRuns(container.ports)
    .map((port) => `${port.prefix}${port.host}:${port.container}/${port.protocol}`)
    .join(' ');

function networksOf({ networkMode, networks, address }: Container): string | undefined {
  if (networks !== undefined) return formatAttachments(networks);
  return networkMode ?? (address === undefined ? undefined : 'default');
}

/** Returns the health of a running container that has a health check, and otherwise its phase. */
function stateOf(container: Container): string {
  if (!isPhaseKnown(container)) return 'unknown';
  if (container.phase === 'completed' && container.reason !== undefined) return 'failed';
  return container.phase === 'running' && container.health !== 'none' ? container.health : container.phase;
}

function describeExtra({ name, phase, exitCode, restarts }: ExtraState): string {
  const details = [exitCode && `exit code ${exitCode}`, restarts && `restarts: ${restarts}`].filter(Boolean);
  return `${name} ${phase}${details.length === 0 ? '' : ` (${details.join(', ')})`}`;
}

function noteOf(container: Container): string {
  if (hasLeft(container.hostStatus)) return 'host has shut down';
  const why = staleReason(container);
  if (why !== undefined)
    return why === 'host-lost' ? "the host's agent is not responding" : 'Docker engine is not responding';
  if (container.phase === 'pulling' && container.pull !== undefined) {
    return amount(container.pull) + sources(container.pull);
  }
  const extras = (container.extras ?? []).filter(({ phase }) => phase !== 'completed');
  if (container.reason === undefined) return extras.map(describeExtra).join(', ');
  const { code, detail } = container.reason;
  // A refused start names its cause last.
  return `${code}: ${detail.slice(0, code === 'create-failed' ? 240 : 80)}`;
}

const rolesText = (container: Container): string =>
  shownRolesOf(container)
    .map(({ name, isOutranked }) => (isOutranked ? `${name} (conflict)` : name))
    .join(', ');

/** Prints a table of containers. `shoal app show` and `shoal host show` use it too. */
export function containerTable(session: Session, containers: readonly Container[], empty: string): void {
  const nowMs = Date.now();
  const columns: Column<Container>[] = [
    { title: 'NAME', cell: (container) => container.name },
    { title: 'HOST', cell: (container) => container.hostName },
    { title: 'STATE', cell: stateOf, isState: true },
    ...(containers.some(rolesText) ? [{ title: 'ROLE', cell: rolesText }] : []),
    { title: 'VERSION', cell: (container) => versionText(container.version, container.deploy) },
    { title: 'PORTS', cell: ports },
    { title: 'ADDRESS', cell: (container) => container.lanAddress ?? container.address },
    { title: 'MEMORY', cell: (container) => formatMemory(container), isNumber: true },
    {
      title: 'UP',
      cell: (container) => (container.phase === 'running' ? formatAge(container.startedAt, nowMs) : ''),
      isNumber: true,
    },
    { title: 'RESTARTS', cell: (container) => container.restarts || '', isNumber: true },
    { title: 'IMAGE', cell: (container) => shortImage(container.image) },
    { title: 'NOTE', cell: noteOf },
  ];
  const sorted = containers.toSorted(byName);
  session.table(columns, sorted, (container) => container.id, empty);
}

/** Resolves a name without a slash: to the stack of that name, or else to the apps of that name. */
async function scopeOf(api: Api, name: string): Promise<Pick<FilterFlags, 'stack' | 'app'>> {
  if ((await api.list('listStacks')).some((stack) => stack.name === name)) return { stack: name };
  if ((await api.list('listApps')).some((app) => app.name === name)) return { app: name };
  throw new CliError(exitCodes.notFound, `no app or stack is named '${name}'`, { next: 'shoal ls' });
}

async function listContainers(session: Session, flags: FilterFlags, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const name = args[0] ?? flags.app;
  const app = name?.includes('/') ? parseApp(name) : undefined;
  const scope = app ?? (name === undefined ? {} : await scopeOf(api, name));
  const filter = { stack: flags.stack, ...scope, host: flags.host };
  const containers = await api.list('listContainers', { query: filter });
  // Check that the host and app exist, so that a typo gives an error instead of an empty list.
  if (containers.length === 0 && session.options.json !== true) {
    if (flags.host !== undefined) await api.call('getHost', { params: { host: flags.host } });
    if (app !== undefined) await api.call('getApp', { params: app });
  }
  containerTable(session, containers, 'no containers');
  if (session.options.json === true || session.options.quiet === true) return;
  if (flags.host === undefined) await noteReplicas(session, filter);
  const used = (await relatedVolumes(session, filter)).filter(({ users }) => users.length > 0);
  for (const problem of volumeProblems(used)) session.info(`warning: ${problem}`);
}

/** Says what the wanted replicas wait for, because they may have no container to list. `shoal stack ps` uses it too. */
export async function noteReplicas(
  session: Session,
  { stack, app }: { readonly stack: string | undefined; readonly app?: string },
): Promise<void> {
  if (session.options.json === true || session.options.quiet === true) return;
  const apps = await (await session.api()).list('listApps', { query: { stack, withReplicas: true } });
  const selected = apps.filter(({ name }) => app === undefined || name === app);
  for (const note of replicaNotes(selected, Date.now())) session.info(note);
}

async function showContainer(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const id = await resolveContainerId(api, positionals(args)[0]);
  const container = await api.call('getContainer', { params: { container: id } });
  if (session.options.json === true) return session.json(container);
  const { reason } = container;
  const fields = [
    ['container', container.name],
    ['id', container.id],
    ['engine id', container.engineId],
    ['app', `${container.stack}/${container.app}`],
    ['version', `${container.version} (spec ${container.specHash})`],
    ['replica', container.replica],
    ['cluster', container.cluster],
    ['host', `${container.hostName} (${hostStatusText({ status: container.hostStatus })})`],
    ['image', container.image],
    ['phase', container.phase],
    ['desired state', container.wanted],
    ['health', container.health],
    ['roles', rolesText(container) || undefined],
    ['ready', container.ready ? 'yes' : 'no'],
    ['restarts', container.restarts],
    ['exit code', container.exitCode],
    ['reason', reason === undefined ? undefined : `${reason.code}: ${reason.detail}`],
    ['memory', formatMemory(container)],
    ['cpu', cpuLimitOf(container) === 0 ? undefined : formatCpu(cpuLimitOf(container))],
    ['cpu reservation', container.cpuLimitMilli === undefined ? undefined : formatCpu(container.cpuMilli)],
    ...(container.extras ?? []).map(
      (extra) => [extra.isInit ? 'init container' : 'sidecar', describeExtra(extra)] as const,
    ),
    ['address', container.address],
    ['lan address', container.lanAddress],
    ['hostname', container.hostname],
    ['networks', networksOf(container)],
    ['ports', ports(container)],
    ['created', container.createdAt],
    ['started', container.startedAt],
    ['operation', container.operationId],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
}

function lifecycleHandler(action: 'start' | 'stop' | 'restart' | 'kill' | 'remove') {
  return (session: Session, flags: { readonly signal?: string }, names: readonly string[]) =>
    forEach(session, names, action, async (name) => {
      const api = await session.api();
      const params = { container: await resolveContainerId(api, name), verb: action };
      return api.call('actOnContainer', { params, body: { signal: flags.signal?.toUpperCase() } });
    });
}

async function removeContainers(session: Session, flags: ConfirmFlags, names: readonly string[]): Promise<void> {
  const [first] = positionals(names);
  const confirmation = names.length === 1 ? first : String(names.length);
  await confirm(session, flags, confirmation, `This removes ${names.join(', ')}.`);
  await lifecycleHandler('remove')(session, {}, names);
}

/** Applies an action to each container and continues after failures. A partial failure has exit code 8. */
async function forEach(
  session: Session,
  names: readonly string[],
  verb: string,
  act: (name: string) => Promise<unknown>,
): Promise<void> {
  const failures: CliError[] = [];
  for (const name of names) {
    try {
      const body = await act(name);
      if (session.options.json === true) session.jsonLine(body ?? { name });
      else session.print(name);
    } catch (error) {
      if (!(error instanceof CliError) || names.length === 1) throw error;
      failures.push(error);
      session.info(`${name}: ${printable(error.message)}`);
    }
  }
  const [first] = failures;
  if (first === undefined) return;
  const exitCode = failures.length === names.length ? first.exitCode : exitCodes.partial;
  throw new CliError(exitCode, `${verb} failed for ${failures.length} of ${names.length} containers`, {
    next: first.next,
  });
}
