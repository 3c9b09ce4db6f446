import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { isInCluster } from '../../../protocol/private-cluster.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { grantedClusters } from './core/grants.ts';
import { NAMED_MAX } from './core/teams.ts';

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
