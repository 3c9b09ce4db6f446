import { ShoalError } from '../../../protocol/errors.ts';
import { isInCluster } from '../../../protocol/foundation/private-cluster.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command, CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { checkNeeds } from './core/check-needs.ts';
import { type Gain, startOf } from './core/gains.ts';
import { grantedClusters } from './core/grants.ts';
import { NAMED_MAX } from './core/teams.ts';
import { TEAMS_STEWARD_KEY } from './records.ts';

interface HostCheckDeps {
  readonly records: CatalogView;
  readonly view: Pick<MeshView, 'host'>;
}

/** Checks that a host can join or leave a private cluster without stranding containers. Global apps leave by themselves. */
export function checkHostIsVacant(
  { records, view }: HostCheckDeps,
  { kind, cluster, hostId }: CommandOf<'cluster.add-host' | 'cluster.remove-host'>,
): void {
  const apps = (view.host(hostId)?.record?.containers ?? [])
    .filter((container) => (container.cluster === cluster) === (kind === 'cluster.remove-host'))
    .filter(({ stack, app }) => records.get(appRecords.key(stack, app))?.mode !== 'global')
    .map(({ stack, app }) => `${stack}/${app}`);
  if (apps.length > 0)
    throw new ShoalError('conflict', msg('teams.host-in-use', { names: [...new Set(apps)].slice(0, NAMED_MAX) }));
}

/** Checks that a team may adopt a Docker volume: it has the grant in a cluster that contains the host. */
export function checkAdoption(
  { records, view }: HostCheckDeps,
  { stack, hostId, adopt }: CommandOf<'volume.create'>,
): void {
  if (adopt === undefined || hostId === undefined) return;
  const team = ownerOf(records, 'stack', stack) ?? '';
  const labels = view.host(hostId)?.labels ?? {};
  const isGranted = grantedClusters(records, team, 'adopt-volumes').some((name) => {
    const cluster = name === 'default' ? { name, selector: [] } : records.get(clusterRecords.key(name));
    return cluster !== undefined && isInCluster(labels, cluster);
  });
  if (!isGranted)
    throw new ShoalError(
      'forbidden',
      msg('teams.grant-required', { team, privilege: 'adopt-volumes', cluster: 'CLUSTER' }),
    );
}

interface StartDeps extends Pick<CatalogServices, 'steward'>, Pick<HostsServices, 'hostsApi'> {
  readonly records: CatalogView;
  readonly clock: Clock;
}

/** Lists the containers that a command starts or restarts. */
function containersStartedBy({ hostsApi }: StartDeps, command: Command): readonly Container[] {
  if (command.kind === 'stack.start' || command.kind === 'stack.restart')
    return hostsApi
      .containers({ stack: command.stack })
      .filter(({ app }) => command.groups.some((group) => group.includes(app)))
      .filter(({ wanted }) => command.kind === 'stack.restart' || wanted === 'stopped');
  if (command.kind !== 'container.power' || (command.action !== 'start' && command.action !== 'restart')) return [];
  const container = hostsApi.container(command.containerId);
  return container?.stack === command.stack && container.app === command.app ? [container] : [];
}

/**
 * Checks the start or restart of a container like a deploy of its version. That writes no record, so the isolation guard does not see it.
 * The containers of a stack are checked before its operation begins, so that a mesh admin can be asked.
 *
 * @throws ShoalError forbidden, approval-required
 */
export async function checkContainerStart(deps: StartDeps, command: Command, actor: Actor): Promise<void> {
  const { records, steward, clock } = deps;
  const gains = containersStartedBy(deps, command)
    .flatMap((container) => startOf(records, container, container))
    .map((gain): Gain => ({ ...gain, isExisting: true }));
  if (gains.length === 0) return;
  const approvals = checkNeeds({ before: records, after: records }, gains, { actor, nowMs: clock.nowMs() });
  if (!Array.isArray(approvals))
    throw new ShoalError(approvals.code, approvals.codedDetail, { fieldErrors: approvals.fieldErrors });
  if (approvals.length > 0) await steward.change(TEAMS_STEWARD_KEY, () => approvals);
}
