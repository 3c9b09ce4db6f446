import type { Command } from 'commander';
import { countReadyReplicas, isPhaseKnown } from '../../../../protocol/container-status.ts';
import { countFinished } from '../../../../protocol/ended-replicas.ts';
import { shownRolesOf } from '../../../../protocol/held-roles.ts';
import { hostProblems } from '../../../../protocol/host-problems.ts';
import type { Container, Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppAddress } from '../../../../protocol/schemas/traffic/network.ts';
import { isAsleep } from '../../../../protocol/sleep.ts';
import { backupProblems } from '../../backup-checks.ts';
import { nextStep } from '../../cli-error.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { FIRST_COMMAND } from '../../help.ts';
import type { Session } from '../../session.ts';
import { ignoreRefusal, storageProblems } from '../../storage-problems.ts';
import { count, formatBytes, printableLine } from '../../view/format.ts';
import { hostStatusText } from '../../view/host-status.ts';
import { operationTitle } from '../../view/operation-frame.ts';
import { PAUSED_WORK, RESUME_HINT } from '../../view/restore-pause.ts';
import { fieldLines } from '../../view/table.ts';
import { volumeProblems } from '../../view/volumes.ts';
import { relatedVolumes } from '../../volume-notes.ts';

/** The kinds of alerts for which the summary has lines of its own. */
const SHOWN_ELSEWHERE = /^(host\.(lost|shut-down|unhealthy)$|app\.degraded$|backup\.|drill\.|floating\.|standby\.)/;

export const statusCommands: CommandModule = { add: addStatus };

function addStatus(program: Command, handle: Handle): void {
  handle(
    program.command('status').description('Show a summary of the mesh, as seen by the connected member'),
    showStatus,
  );
}

async function showStatus(session: Session): Promise<void> {
  const api = await session.api();
  const [mesh, hosts, apps, containers, operations, volumes, routes, appAddresses, storage, backups, alerts = []] =
    await Promise.all([
      api.call('getMesh'),
      api.list('listHosts'),
      api.list('listApps'),
      api.list('listContainers'),
      api.list('listOperations'),
      relatedVolumes(session),
      api.list('listRoutes'),
      api.list('listAppAddresses'),
      storageProblems(api),
      backupProblems(api),
      api.list('listAlerts').catch(ignoreRefusal),
    ]);
  const floating = (await api.call('getFloatingAddresses').catch(ignoreRefusal))?.items ?? [];
  const restore = await api.call('getRestore').catch(ignoreRefusal);
  const awaitedHosts = restore?.state === 'waiting' ? restore.missingHosts : [];
  const floatingProblems = floating.flatMap(({ problems }) => problems.map(({ detail }) => printableLine(detail)));
  const failing = [
    ...routes.flatMap(({ stack, app, problem }) => (problem ? { app: `${stack}/${app}`, detail: problem.detail } : [])),
    ...appAddresses.flatMap(vacantRolesOf),
  ];
  const degraded = new Set(failing.map(({ app }) => app)).size;
  const unhealthy = hosts.flatMap(({ name, networkProblem, proxyProblem }) => {
    const problem = networkProblem ?? proxyProblem;
    return problem ? { host: name, detail: problem.detail } : [];
  });
  const roleConflicts = containers.flatMap(roleConflictsOf);
  const running = operations.filter((operation) => operation.state === 'running');
  const self = hosts.find((host) => host.isSelf);
  const sleeping = apps.filter(isAsleep).length;
  const deployments = apps.filter((app) => !isAsleep(app)).flatMap((app) => app.deployments);
  const wanted = deployments.reduce((sum, { replicas }) => sum + replicas, 0) - countFinished({ deployments });
  if (session.options.json === true) {
    return session.json({
      member: self?.name,
      isolated: mesh.isolated,
      ...(mesh.pausedAt && { pausedAt: mesh.pausedAt }),
      ...(awaitedHosts.length > 0 && { awaitedHosts }),
      hosts: tally(hosts, (host) => host.status),
      apps: apps.length,
      ...(sleeping > 0 && { sleeping }),
      ...(failing.length > 0 && { degraded: failing }),
      ...(unhealthy.length > 0 && { unhealthy }),
      ...(roleConflicts.length > 0 && { roleConflicts }),
      ...(storage.length > 0 && { imageProblems: storage.map(({ what }) => what) }),
      ...(backups.length > 0 && { backupProblems: backups }),
      ...(floatingProblems.length > 0 && { floatingProblems }),
      ...(alerts.length > 0 && { alerts }),
      containers: tally(containers, phaseOf),
      ready: countReadyReplicas(containers),
      wanted,
      volumes: tally(volumes, (volume) => volume.status),
      operations: running.map((operation) => operation.id),
    });
  }
  const alive = hosts.filter((host) => host.status === 'alive');
  const sum = (pick: (host: Host) => number) => alive.reduce((total, host) => total + pick(host), 0);
  const memory = `${formatBytes(sum((host) => host.capacity.promisedBytes))} of ${formatBytes(sum((host) => host.capacity.allocatableBytes))}`;
  const fields = [
    ['connected to', self?.name],
    ['evicted', mesh.evicted ? `this host was evicted; ${nextStep('evicted')}` : undefined],
    ['paused', mesh.pausedAt && `${PAUSED_WORK}, since the restore`],
    ['restoring', awaitedHosts.length > 0 ? `nothing is scheduled until ${awaitedHosts.join(', ')} rejoin` : undefined],
    [
      'isolated',
      mesh.isolated && !mesh.evicted
        ? 'this member lost contact with most hosts; its view may be incomplete'
        : undefined,
    ],
    [
      'hosts',
      `${alive.length} of ${hosts.length} alive${others(
        tally(hosts, hostStatusText),
        'alive',
      )}${unhealthy.length > 0 ? `, ${unhealthy.length} unhealthy` : ''}`,
    ],
    ['memory', `${memory} reserved`],
    ['apps', `${apps.length}${others({ ...(degraded > 0 && { degraded }), ...(sleeping > 0 && { sleeping }) }, '')}`],
    [
      'containers',
      `${countReadyReplicas(containers)} ready, ${wanted} desired${others(tally(containers, phaseOf), 'running')}`,
    ],
    ...alerts.flatMap(({ kind, message }) =>
      SHOWN_ELSEWHERE.test(kind) ? [] : [['alert', printableLine(message)] as const],
    ),
    ...hosts.flatMap(hostProblems).map((problem) => ['unhealthy', problem] as const),
    ...failing.map(({ detail }) => ['degraded', detail] as const),
    ...[...backups, ...floatingProblems].map((problem) => ['unhealthy', problem] as const),
    ...roleConflicts.map((conflict) => ['warning', conflict] as const),
    ...storage.map(({ what }) => ['warning', what] as const),
    ...volumeProblems(volumes).map((problem) => ['warning', problem] as const),
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  session.lines(
    running.map((operation) => `${count(1, 'operation')} running: ${operationTitle(operation)}  ${operation.id}`),
  );
  if (mesh.pausedAt !== undefined) session.suggest(RESUME_HINT);
  if (awaitedHosts.length > 0) session.suggest('shoal backup restore show');
  if (apps.length === 0) session.suggest(FIRST_COMMAND);
}

/** Such an app looks healthy, although the clients of that role reach nothing. */
const vacantRolesOf = ({ stack, app, endpoints, roles = [] }: AppAddress) =>
  roles
    .filter((role) => endpoints.length > 0 && role.endpoints.length === 0)
    .map(({ name }) => ({
      app: `${stack}/${app}`,
      detail: `No replica of ${stack}/${app} has the role ${name}, so ${name}.${app} refuses connections. Check the app with: shoal logs ${stack}/${app}`,
    }));

const roleConflictsOf = (container: Container): string[] =>
  shownRolesOf(container)
    .filter(({ isOutranked }) => isOutranked)
    .map(
      ({ name }) =>
        `${container.name} claims the role ${name}, which another replica of ${container.stack}/${container.app} has. Check the app for a split brain`,
    );

const phaseOf = (container: Container): string => (isPhaseKnown(container) ? container.phase : 'unknown');

function tally<T>(items: readonly T[], stateOf: (item: T) => string): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const item of items) counts[stateOf(item)] = (counts[stateOf(item)] ?? 0) + 1;
  return counts;
}

/** Lists the counts of all states other than `usual`, such as ` (1 dead, 2 suspect)`. */
function others(counts: Readonly<Record<string, number>>, usual: string): string {
  const parts = Object.entries(counts).flatMap(([state, amount]) => (state === usual ? [] : [`${amount} ${state}`]));
  return parts.length === 0 ? '' : ` (${parts.sort().join(', ')})`;
}
