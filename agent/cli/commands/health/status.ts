import type { Command } from 'commander';
import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import type { Container, Host } from '../../../../protocol/schemas/foundation/host.ts';
import { countReadyReplicas, isPhaseKnown } from '../../../../protocol/workloads/container-status.ts';
import { nextStep } from '../../cli-error.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { FIRST_COMMAND } from '../../help.ts';
import type { Session } from '../../session.ts';
import { formatBytes } from '../../view/format.ts';
import { operationTitle } from '../../view/operation-frame.ts';
import { fetchProblems, printProblems } from '../../view/problems.ts';
import { fieldLines } from '../../view/table.ts';
import { relatedVolumes } from '../../volume-notes.ts';

export const statusCommands: CommandModule = { add: addStatus };

function addStatus(program: Command, handle: Handle): void {
  const status = program
    .command('status')
    .description('Show a summary of the mesh, and all of its problems')
    .argument('[stack]', 'Show only the problems of this stack');
  handle(status, (session, _flags, [stack]) =>
    stack === undefined ? showStatus(session) : showProblemsOf(session, stack),
  );
}

async function showProblemsOf(session: Session, stack: string): Promise<void> {
  const api = await session.api();
  const problems = await api.list('listProblems', { query: { stack } });
  // A mistyped name must not look healthy.
  if (problems.length === 0) await api.call('getStack', { params: { stack } });
  printProblems(session, problems);
}

async function showStatus(session: Session): Promise<void> {
  const api = await session.api();
  const [mesh, hosts, apps, containers, operations, volumes, problems] = await Promise.all([
    api.call('getMesh'),
    api.list('listHosts'),
    api.list('listApps'),
    api.list('listContainers'),
    api.list('listOperations'),
    relatedVolumes(session),
    fetchProblems(api),
  ]);
  const running = operations.filter((operation) => operation.state === 'running');
  const self = hosts.find((host) => host.isSelf);
  const awake = apps.filter(({ health, cron }) => (cron ? health === 'healthy' : health !== 'sleeping'));
  const wanted = awake.reduce((sum, app) => sum + app.desiredReplicas, 0);
  if (session.options.json === true) {
    return session.json({
      member: self?.name,
      isolated: mesh.isolated,
      hosts: tally(hosts, ({ health }) => health),
      apps: apps.length,
      appStates: tally(apps, ({ health }) => health),
      problems,
      containers: tally(containers, phaseOf),
      ready: countReadyReplicas(containers),
      wanted,
      volumes: tally(volumes, (volume) => volume.status),
      operations: running.map((operation) => operation.id),
    });
  }
  const alive = hosts.filter((host) => isAlive(host.status));
  const sum = (pick: (host: Host) => number) => alive.reduce((total, host) => total + pick(host), 0);
  const memory = `${formatBytes(sum((host) => host.capacity.promisedBytes))} of ${formatBytes(sum((host) => host.capacity.allocatableBytes))}`;
  const fields = [
    ['connected to', self?.name],
    ['evicted', mesh.evicted ? `this host was evicted; ${nextStep('evicted')}` : undefined],
    [
      'isolated',
      mesh.isolated && !mesh.evicted
        ? 'this member lost contact with most hosts; its view may be incomplete'
        : undefined,
    ],
    ['hosts', healthText(hosts)],
    ['memory', `${memory} reserved`],
    ['apps', healthText(apps)],
    [
      'containers',
      `${countReadyReplicas(containers)} ready, ${wanted} desired${others(tally(containers, phaseOf), 'running')}`,
    ],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  session.lines(running.map((operation) => `running: ${operationTitle(operation)}  ${operation.id}`));
  session.lines(['']);
  printProblems(session, problems);
  if (apps.length === 0) session.suggest(FIRST_COMMAND);
}

/** Returns a text such as `2 of 3 healthy (1 unknown)`. */
function healthText(items: readonly Pick<Host, 'health'>[]): string {
  const counts = tally(items, ({ health }) => health);
  return items.length === 0 ? '0' : `${counts.healthy ?? 0} of ${items.length} healthy${others(counts, 'healthy')}`;
}

const phaseOf = (container: Container): string => (isPhaseKnown(container) ? container.phase : 'unknown');

function tally<T>(items: readonly T[], stateOf: (item: T) => string): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const item of items) counts[stateOf(item)] = (counts[stateOf(item)] ?? 0) + 1;
  return counts;
}

/** Lists the counts of all states other than `usual`, such as ` (1 down, 2 unknown)`. */
function others(counts: Readonly<Record<string, number>>, usual: string): string {
  const parts = Object.entries(counts).flatMap(([state, amount]) => (state === usual ? [] : [`${amount} ${state}`]));
  return parts.length === 0 ? '' : ` (${parts.sort().join(', ')})`;
}
