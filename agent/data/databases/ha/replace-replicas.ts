import { ShoalError } from '../../../../protocol/errors.ts';
import { isDown } from '../../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import { isStillResponding } from '../../../../protocol/workloads/container-status.ts';
import { intentOf } from '../../../foundation/hosts/core/hosts.ts';
import type { CheckedState, Finding } from '../../../foundation/hosts/extension-points.ts';
import { causeAmong } from '../../../foundation/hosts/problems.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import { currentCopy, runningOperationOf } from '../../../storage/volumes/core/copies.ts';
import {
  databaseOperationOf,
  HA_REPLICAS,
  readDatabase,
  replicaVolumesOf,
} from '../../../storage/volumes/core/database-owners.ts';
import { stewardKeyOf } from '../../../storage/volumes/records.ts';
import { isStackStopped } from '../../../workloads/apps/core/stopped-stacks.ts';
import { isAppInMaintenance } from '../../../workloads/apps/problems.ts';
import { deployedVersionOf, fullNameOf } from '../core/databases.ts';
import type { DatabasesDeps } from '../deps.ts';
import { watchDatabases } from '../watch-databases.ts';
import { holderOf } from './core/replicas.ts';
import { haDatabasesOf } from './core/single-servers.ts';

/** Longer than a reboot, because a replacement copies the whole database. */
const REPLACE_AFTER_MS = 600_000;
const CHECK_MS = 10_000;

const shouldServe = ({ records }: DatabasesDeps, record: DatabaseRecord): boolean =>
  record.ha !== undefined &&
  deployedVersionOf(records, record)?.deployment.replicas === HA_REPLICAS &&
  databaseOperationOf(records, record) === undefined &&
  !isStackStopped(records, record.stack);

/** Gives a replica whose data is lost empty volumes on a spare host. It then joins etcd and clones the primary by itself. */
export function replaceLostReplicas(deps: DatabasesDeps): void {
  const { controllers, catalog, records } = deps;
  controllers.define({
    name: 'database-replicas',
    watches: [watchDatabases(catalog)],
    keys: () => haDatabasesOf(records).map(fullNameOf),
    stewardKey: (key) => stewardKeyOf(key.split('/')[0] ?? ''),
    requires: ['synced', 'host-records', 'majority'],
    async reconcile(key, signal) {
      const [stack = '', name = ''] = key.split('/');
      const record = readDatabase(records, stack, name);
      if (record?.ha === undefined) return;
      if (shouldServe(deps, record)) await replaceThird(deps, record, signal);
      return { requeueAfterMs: CHECK_MS };
    },
  });
}

function isLost({ view, clock, records }: DatabasesDeps, { hostId, isMissing }: VolumeCopy): boolean {
  const host = view.host(hostId);
  if (host === undefined || isMissing) return true;
  const isLost = isDown(host.status) && !isStillResponding(view.faultOf(hostId));
  return isLost && !intentOf(records, hostId).reboot && elapsedMs(clock, host.sinceMs) >= REPLACE_AFTER_MS;
}

/** The primary and a synchronous standby have every commit, so only the third replica is ever replaced. */
async function replaceThird(deps: DatabasesDeps, record: DatabaseRecord, signal: AbortSignal): Promise<void> {
  const { records, runner, platform, hostsApi } = deps;
  const { stack } = record;
  const containers = hostsApi.containers({ stack, app: record.name });
  const needed = [holderOf(containers, 'primary')?.replica, holderOf(containers, 'sync')?.replica];
  const [third, another] = replicaVolumesOf(record).filter((_, replica) => !needed.includes(replica));
  if (!third || another || Object.values(third).some((name) => runningOperationOf(records, { stack, name }))) return;
  const data = currentCopy(records, stack, third.data);
  const etcd = currentCopy(records, stack, third.etcd);
  if (data === undefined || etcd === undefined) return;
  const reset = (volume: string, toHostId: HostId) =>
    runner.run({ kind: 'volume.reset', stack, volume, toHostId }, { actor: { id: 'shoal', role: 'admin' }, signal });
  try {
    if (isLost(deps, data))
      await reset(third.data, await platform.volumes.chooseHost(stack, third.data, undefined, signal));
    else if (etcd.isMissing || etcd.hostId !== data.hostId) await reset(third.etcd, data.hostId);
  } catch (error) {
    // `findReplicaProblems` asks for a spare host.
    if (!(error instanceof ShoalError && error.code === 'unplaceable')) throw error;
  }
}

/** Finds the highly available databases that take no writes, or would not after the loss of another host. */
export function* findReplicaProblems(deps: DatabasesDeps, state: CheckedState): Generator<Finding> {
  const { records, view } = state;
  for (const record of haDatabasesOf(records)) {
    if (!shouldServe(deps, record)) continue;
    const app = { stack: record.stack, app: record.name };
    const database = fullNameOf(record);
    // A replica outlives the agent of its host.
    const isUp = (hostId: HostId) => [undefined, 'agent-down'].includes(view.faultOf(hostId));
    const serving = deps.hostsApi
      .containers(app)
      .filter(({ roles, hostId }) => roles?.some(({ name }) => name === 'primary' || name === 'sync') && isUp(hostId));
    const { size } = new Set(serving.map(({ replica }) => replica));
    if (size >= HA_REPLICAS) continue;
    const hostIds = replicaVolumesOf(record).map(({ data }) => currentCopy(records, record.stack, data)?.hostId);
    const { hostId } = causeAmong(view, hostIds);
    const common = { ...app, hostId, isPlanned: isAppInMaintenance(record.stack, record.name, state) };
    yield size < 2
      ? { kind: 'database.writes-wait', ...common, message: msg('ha.writes-wait', { database }) }
      : { kind: 'database.replica-missing', ...common, message: msg('ha.replica-missing', { database }) };
  }
}
