import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import {
  isStackDataOperation,
  isVolumePart,
  type StackDataOperationRecord,
  type VolumePartRecord,
} from '../../../../protocol/schemas/foundation/operation.ts';
import { RecordIndex } from '../../../foundation/catalog/record-index.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { Result } from '../../../foundation/lib/controllers/controller.ts';
import { changeOperation } from '../../../foundation/operations/change-operation.ts';
import { operationIdOf } from '../../../storage/snapshots/core/members.ts';
import { dropSnapshot, isBeingRestored } from '../../../storage/snapshots/core/snapshots.ts';
import { snapshotRecords, stackSnapshotRecords } from '../../../storage/snapshots/records.ts';
import { stewardKeyOf } from '../../../storage/volumes/records.ts';
import { mayPerform } from '../stack-controllers.ts';
import { lostPartWrites, type MeshState, nextWrites, takenVolumeOf } from './core/next-writes.ts';
import { readStackDataOperation } from './core/start-operations.ts';
import type { StackSnapshotsDeps } from './deps.ts';
import { HostWork } from './host-work.ts';
import { type RestoreFiller, restoreParts } from './restore-parts.ts';
import { takeParts } from './take-parts.ts';

/** The steward gives up on a host that has been unreachable for this long. */
const HOST_LOST_MS = 15_000;
/** How long a host waits for the other records of the write that started its part. */
const RECORDS_MS = 30_000;
/** Nothing announces that a host has been down for too long. */
const POLL = { requeueAfterMs: 1_000 };

const stackOfKey = (key: string) => stewardKeyOf(key.split('/')[0] ?? '');
const idOfKey = (key: string) => key.split('/')[1] ?? '';

/** Moves operations through their phases, on the steward of the stack's volumes. The key is `STACK/OPERATION`. */
export function coordinateOperations(deps: StackSnapshotsDeps): void {
  const { controllers, runningOperations, records, view, clock, volumeHost } = deps;
  const keyOf = (operation?: StackDataOperationRecord) => (operation ? [`${operation.stack}/${operation.id}`] : []);
  const meshFor = (operation: StackDataOperationRecord): MeshState => ({
    nowMs: clock.nowMs(),
    nameOf: (hostId) => view.nameOf(hostId),
    stateOf: volumeHost.stateOf,
    isLost: (hostId) => view.isEvicted(hostId) || view.effectiveStatusOf(hostId).hostLostMs >= HOST_LOST_MS,
    mayProceed: mayPerform(deps, operation),
    hasMajority: view.aliveIds().length * 2 > view.memberIds().length,
  });
  const keyOfPart = ({ parentId }: VolumePartRecord) => keyOf(readStackDataOperation(records, parentId));
  // Parts may outlast their operation.
  const keys = () => [
    ...runningOperations.list(isStackDataOperation).flatMap(keyOf),
    ...runningOperations.list(isVolumePart).flatMap(keyOfPart),
  ];
  controllers.define({
    name: 'stack-data-operations',
    watches: [
      runningOperations.watch(isStackDataOperation, (operation) => keyOf(operation)),
      runningOperations.watch(isVolumePart, keyOfPart),
    ],
    keys,
    stewardKey: stackOfKey,
    requires: ['synced', 'connected'],
    debounceMs: 10,
    async reconcile(key) {
      await changeOperation(deps, stackOfKey(key), () => {
        const operation = readStackDataOperation(records, idOfKey(key));
        if (operation === undefined) return [];
        return (operation.state === 'running' ? nextWrites : lostPartWrites)(records, operation, meshFor(operation));
      });
      return keys().includes(key) ? POLL : undefined;
    },
  });
}

/** Performs the parts of this host, and of the workers that it acts for. The key is `PARENT/HOST`. */
export function performParts(deps: StackSnapshotsDeps, fill: RestoreFiller): void {
  const { controllers, runningOperations, dataHosts } = deps;
  const keyOf = (part: VolumePartRecord) =>
    dataHosts.performsFor(part.hostId) && part.state === 'running' ? [`${part.parentId}/${part.hostId}`] : [];
  const keys = () => runningOperations.list(isVolumePart).flatMap(keyOf);
  controllers.define({
    name: 'stack-data-parts',
    watches: [runningOperations.watch(isVolumePart, keyOf), ...dataHosts.watches],
    keys,
    requires: ['synced'],
    // A part waits for other hosts, which must not hold up the parts that they wait for.
    concurrency: limits.stacks,
    debounceMs: 10,
    reconcile(key, signal) {
      const [id, hostId] = key.split('/') as [OperationId, HostId];
      return keys().includes(key) ? perform(deps, id, hostId, fill, signal) : undefined;
    },
  });
}

async function perform(
  deps: StackSnapshotsDeps,
  id: OperationId,
  hostId: HostId,
  fill: RestoreFiller,
  agentSignal: AbortSignal,
): Promise<Result> {
  const { records, catalog, dataHosts, volumeHost } = deps;
  const parent = readStackDataOperation(records, id);
  if (parent === undefined) return POLL;
  const ended = new AbortController();
  const work = new HostWork(deps, dataHosts.of(hostId), parent, AbortSignal.any([ended.signal, agentSignal]));
  if (work.parts.length < parent.parts.filter((part) => part.hostId === hostId).length) return POLL;
  using claim = await work.host.claim(id, agentSignal).catch((error: unknown) => {
    if (!(error instanceof ShoalError)) throw error;
    return undefined;
  });
  // Another member is performing the worker's parts, or the worker does not respond.
  if (claim === undefined)
    return parent.state === 'running' ? POLL : work.end(new ShoalError('cancelled', msg('apps.cancelled')));
  claim.lost.addEventListener('abort', () => ended.abort(claim.lost.reason));
  const checkEnd = () => {
    if (work.parent.state !== 'running') ended.abort(new ShoalError('cancelled', msg('apps.cancelled')));
  };
  const unwatch = catalog.onChange((keys) => keys.includes(operationRecords.key(id)) && checkEnd());
  checkEnd();
  try {
    if (work.parts.every(({ phase }) => phase === 'pending')) {
      await volumeHost.waitUntil(() => takenVolumeOf(records, work.parts) === undefined, RECORDS_MS, work.signal);
      const volume = takenVolumeOf(records, work.parts);
      if (volume !== undefined) throw new ShoalError('in-progress', msg('stack-snapshots.volume-taken', { volume }));
    }
    await (parent.draft ? takeParts(work, parent.draft) : restoreParts(work, fill, agentSignal));
  } catch (error) {
    agentSignal.throwIfAborted();
    return await work.end(ended.signal.reason ?? error);
  } finally {
    unwatch();
  }
  await work.end();
}

/** Deletes the members of a stack snapshot that was never finished, even those that arrive late. The key is `STACK/SNAPSHOT`. */
export function deleteUnfinished(deps: StackSnapshotsDeps): void {
  const { controllers, runningOperations, catalog, records, steward } = deps;
  const keyOf = (set?: { readonly stack: string; readonly id: string }) => (set ? [`${set.stack}/${set.id}`] : []);
  const members = new RecordIndex(catalog, snapshotRecords.prefix(), ({ partOf }) => keyOf(partOf));
  const isAbandoned = (key: string) => {
    const [stack = '', id = ''] = key.split('/');
    const hasFailed = readStackDataOperation(records, operationIdOf(id))?.problem !== undefined;
    return hasFailed && records.get(stackSnapshotRecords.key(stack, id)) === undefined;
  };
  controllers.define({
    name: 'unfinished-stack-snapshots',
    watches: [
      runningOperations.watch(isStackDataOperation, ({ draft, problem }) => (problem ? keyOf(draft) : [])),
      watchRecords(catalog, [snapshotRecords], (key) =>
        keyOf(snapshotRecords.owns(key) ? records.get(key)?.partOf : undefined),
      ),
    ],
    keys: () => members.terms().filter(isAbandoned),
    stewardKey: stackOfKey,
    requires: ['synced', 'connected'],
    reconcile: (key) =>
      steward.change(stackOfKey(key), () =>
        isAbandoned(key)
          ? members.get(key).flatMap(({ value }) => (isBeingRestored(records, value) ? [] : dropSnapshot(value)))
          : [],
      ),
  });
}
