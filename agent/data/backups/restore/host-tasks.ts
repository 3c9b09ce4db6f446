import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import {
  isRestore,
  type RestoreRecord,
  type RestoreTarget,
} from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import { HostIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import { CatalogRecords } from '../../../foundation/catalog/record-body.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import type { CatalogRecord } from '../../../foundation/mesh/core/records/record.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { defineHostTask, type TaskContext } from '../../../foundation/operations/host-tasks.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { fullNameOf } from '../../../stacks/deploys/core/stack-data.ts';
import { copiesOf, copyKey, isCurrent } from '../../../storage/volumes/core/copies.ts';
import { type CopyChange, changeCopies } from '../../../storage/volumes/core/copy-writes.ts';
import type { DataHost } from '../../../storage/volumes/data-host.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { sumOf } from '../core/places.ts';
import { requireDiskSpace } from '../places/deps.ts';
import { failsOverFrom, HOST_WAIT_MS, withoutWaitIfReplaceable } from './core/retries.ts';
import type { RestoreDeps } from './deps.ts';

const input = Type.Object({ hostId: HostIdSchema, known: CatalogRecords });
const result = Type.Object({ copyIds: Type.Array(Type.String()), known: CatalogRecords });

const fillTask = defineHostTask('restores.fill', { input, result, hostLostMs: HOST_WAIT_MS });
const confirmStopTask = defineHostTask('restores.confirm-stop', { input, result });
const discardTask = defineHostTask('restores.discard', { input, result });

/** One host's share of a restore. A member does it for a worker. */
interface Share extends Omit<TaskContext, 'operationId'> {
  readonly restore: RestoreRecord;
  readonly host: DataHost;
}

const targetsOn = ({ input }: RestoreRecord, hostId: HostId) => input.volumes.filter((each) => each.hostId === hostId);

const copiesOfTargets = ({ records }: RestoreDeps, { input }: RestoreRecord): VolumeCopy[] =>
  input.volumes.flatMap(({ stack, volume }) => copiesOf(records, stack, volume));

/** The request and the result of a task carry these, so that neither side has to wait for gossip. */
function recordsOfRestore(deps: RestoreDeps, restore: RestoreRecord): CatalogRecord[] {
  const volumes = restore.input.volumes.map(({ stack, volume }) => volumeRecords.key(stack, volume));
  const keys = [operationRecords.key(restore.id), ...volumes, ...copiesOfTargets(deps, restore).map(copyKey)];
  return keys.flatMap((key) => deps.catalog.record(key) ?? []);
}

/** Lists the copies that the restore has begun to fill on a host. */
const stagedCopies = (deps: RestoreDeps, { restore, host }: Share): VolumeCopy[] =>
  copiesOfTargets(deps, restore).filter((copy) => copy.operationId === restore.id && copy.hostId === host.hostId);

/** Deletes the copies that the restore has filled on a host, except those in `kept`, unless they may become current. */
async function discard(deps: RestoreDeps, share: Share, kept: readonly string[] = []): Promise<undefined> {
  const changes = stagedCopies(deps, share)
    .filter(({ id }) => !kept.includes(id))
    .map((copy): CopyChange => ({ do: 'discard', copy }));
  const writes = share.restore.isCommitted ? [] : changeCopies(deps.records, ...changes);
  if (writes.length > 0) await deps.volumeHost.write(writes);
}

/** Finds the copies that an earlier attempt or agent process has finished. Returns their ids by `STACK/VOLUME`. */
async function finishedCopies(deps: RestoreDeps, share: Share): Promise<Map<string, string>> {
  const finished = new Map<string, string>();
  for (const copy of stagedCopies(deps, share))
    if (copy.state === 'filling' && copy.isFilled && (await share.host.localCopies.exists(copy, share.signal)))
      finished.set(fullNameOf(copy), copy.id);
  return finished;
}

/** Fills the new copies that are not finished yet, and returns the ids of all. @throws ShoalError disk-full, and the errors of places */
async function fill(deps: RestoreDeps, share: Share): Promise<string[]> {
  const { restore, host, signal, progress } = share;
  const sizeOf = (targets: readonly RestoreTarget[]) => sumOf(targets, ({ data }) => data.sizeBytes);
  const targets = targetsOn(restore, host.hostId);
  const finished = await finishedCopies(deps, share);
  const copyIds = [...finished.values()];
  await discard(deps, share, copyIds);
  const left = targets.filter((target) => !finished.has(fullNameOf(target)));
  let doneBytes = sizeOf(targets) - sizeOf(left);
  progress({ bytes: doneBytes, totalBytes: sizeOf(targets) });
  using _slot = await deps.volumeTasks.takeSlot(restore.stack, signal);
  if (host.hostId === deps.hostId) await requireDiskSpace(deps, sizeOf(left) + (restore.input.spareBytes ?? 0));
  for (const target of left) {
    const { sizeBytes } = target.data;
    const onProgress = (bytes: number) => progress({ bytes: doneBytes + Math.min(bytes, sizeBytes) });
    copyIds.push(await fillCopy(deps, share, target, onProgress));
    doneBytes += sizeBytes;
  }
  return copyIds;
}

/** Fills one new copy, replays its log, and only then marks it as finished. Returns its id. */
async function fillCopy(
  deps: RestoreDeps,
  { restore, host, signal }: Share,
  { stack, volume, data }: RestoreTarget,
  onProgress: (bytes: number) => void,
): Promise<string> {
  const filled = await deps.places.firstOf(data, async (place, ref) => {
    const copy = await host.localCopies.stage(stack, volume, restore.id, signal);
    try {
      await place.fill(ref, { host, dockerName: copy.dockerName }, { signal, onProgress });
    } catch (error) {
      // The next place needs an empty copy.
      await deps.volumeHost.write(changeCopies(deps.records, { do: 'discard', copy }));
      throw error;
    }
    return copy;
  });
  if (data.replay) await deps.wal.replay(data.replay, filled, signal);
  signal.throwIfAborted();
  await deps.volumeHost.write(changeCopies(deps.records, { do: 'mark-filled', copy: filled }));
  return filled.id;
}

/** Asks Docker that nothing uses the current copies, and confirms their switch. The host's start guard keeps it so, because it now has the operation's record. */
async function confirmStop(deps: RestoreDeps, { restore, host, signal }: Share): Promise<undefined> {
  const current = copiesOfTargets(deps, restore).filter(
    (copy) => copy.hostId === host.hostId && isCurrent(deps.records, copy),
  );
  for (const copy of current) await host.localCopies.confirmSwitch(copy, restore.id, signal);
}

/** Serves the work of restores on this host, and returns the functions with which a step has it done on any host. */
export function serveRestoreTasks(deps: RestoreDeps) {
  const { hostTasks, steward, records, dataHosts } = deps;
  const read = (id: string): RestoreRecord => {
    const operation = readOperation(records, id);
    if (!isRestore(operation)) throw new ShoalError('not-found', msg('operations.not-found', { id }));
    return operation;
  };
  const serve = (task: typeof fillTask, work: (deps: RestoreDeps, share: Share) => Promise<string[] | undefined>) => {
    hostTasks.serve(task, async ({ hostId, known }, { operationId, ...context }) => {
      await steward.merge(known);
      const restore = read(operationId);
      const copyIds = (await work(deps, { ...context, restore, host: dataHosts.of(hostId) })) ?? [];
      return { copyIds, known: recordsOfRestore(deps, restore) };
    });
    return async (step: StepScope, hostId: HostId): Promise<string[]> => {
      const restore = read(step.record.id);
      const request = { hostId, known: recordsOfRestore(deps, restore) };
      const performer = dataHosts.performerOf(hostId);
      const isReplaceable = performer !== hostId || failsOverFrom(records, hostId, restore.input.volumes);
      const { copyIds, known } = await step.onHost(performer, withoutWaitIfReplaceable(task, isReplaceable), request);
      await steward.merge(known);
      return copyIds;
    };
  };
  return {
    fill: serve(fillTask, fill),
    confirmStop: serve(confirmStopTask, confirmStop),
    discard: serve(discardTask, discard),
  };
}

export type RestoreTasks = ReturnType<typeof serveRestoreTasks>;
