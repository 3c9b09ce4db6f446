import assert from 'node:assert/strict';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { counted } from '../../foundation/lib/archive-file.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { dataSinceOf } from '../volumes/core/copies.ts';
import type { RestoreInput, SnapshotInput } from '../volumes/core/operations.ts';
import { volumeRestore, volumeSnapshot } from '../volumes/core/operations.ts';
import type { VolumesServices } from '../volumes/index.ts';
import type { PointInTimeCopy } from '../volumes/point-in-time.ts';
import type { TaskContext } from '../volumes/volume-task.ts';
import { defineVolumeTask } from '../volumes/volume-task.ts';
import { dataSinceAfterRestore } from './core/snapshots.ts';
import { snapshotRecords } from './records.ts';
import type { Seeds } from './seeds.ts';
import type { SnapshotStore } from './snapshot-store.ts';

export interface TaskDeps extends Pick<VolumesServices, 'volumeTasks' | 'defineVolumeOperation'> {
  readonly store: SnapshotStore;
  readonly catalog: Catalog;
}

const snapshotTask = defineVolumeTask('snapshots.take', volumeSnapshot);
const restoreTask = defineVolumeTask('snapshots.restore', volumeRestore, ({ stack, input: { snapshot } }) =>
  snapshot ? [snapshotRecords.key(stack, snapshot.id)] : [],
);
/** The module that reads off-site backups serves it. */
export const backupRestoreTask = defineVolumeTask('snapshots.restore-backup', volumeRestore);

const snapshotStepOf = ({ volumes, snapshot }: SnapshotInput): StepName =>
  snapshot.stop ? `stop-and-snapshot ${volumes[0]}` : `take-snapshot ${volumes[0]}`;

/** Defines the operation that takes a snapshot of a volume. */
export function snapshotVolume(deps: TaskDeps): OperationKind {
  deps.volumeTasks.serve(snapshotTask, (context) => takeSnapshot(deps, context));
  return deps.defineVolumeOperation(volumeSnapshot, {
    plan: (input) => [snapshotStepOf(input)],
    retry({ input }, volume) {
      const { id: _id, isScheduled: _scheduled, seed: _seed, ...preparation } = input.snapshot;
      return { kind: 'snapshot.create', ...volume, ...preparation };
    },
    run: ({ op, onHost }) => onHost(snapshotStepOf(op.input), snapshotTask),
  });
}

/** Defines the operation that fills a volume from a snapshot or an off-site backup. */
export function restoreVolume(deps: TaskDeps, seeds: Seeds): OperationKind {
  deps.volumeTasks.serve(restoreTask, (context) => restoreSnapshot(deps, seeds, context));
  return deps.defineVolumeOperation(volumeRestore, {
    plan: ({ volumes }) => [`restore-volume ${volumes[0]}`],
    run: ({ op: { input }, onHost }) =>
      onHost(`restore-volume ${input.volumes[0]}`, input.backup ? backupRestoreTask : restoreTask),
  });
}

async function takeSnapshot({ store, catalog }: TaskDeps, context: TaskContext<SnapshotInput>): Promise<void> {
  const { volumeFiles, runCommand } = context.host;
  const { operation, volume, signal, report } = context;
  const { stack } = operation;
  const { id, isScheduled, stop, live, exec } = operation.input.snapshot;
  const records = catalogViewOf(catalog);
  const current = await context.currentCopy();
  const origin = isScheduled ? 'scheduled' : 'manual';
  const named = { id, stack, volume, origin, createdAt: operation.createdAt, createdBy: operation.actor } as const;
  const dataSince = dataSinceOf(records, stack, volume);
  store.checkQuota({ ...named, ...(dataSince && { dataSince }) }, 1);
  if (exec !== undefined && !(await runCommand(current, exec, signal)))
    throw new ShoalError('conflict', msg('snapshots.exec-no-container'));
  const usage = await volumeFiles.measure(current, signal);
  report({ totalBytes: usage.sizeBytes });
  await using temporary = new AsyncDisposableStack();
  const copy = temporary.use(live ? undefined : await takeCopy(context));
  const { dockerName = current, isEmpty = usage.isEmpty } = copy?.volumes[0] ?? {};
  const paused = copy && { pausedMs: copy.pausedMs };
  const seconds = ((copy?.pausedMs ?? 0) / 1_000).toFixed(2);
  const summary = msg(stop ? 'snapshots.stopped-for' : 'snapshots.paused-for', { seconds });
  report({ bytes: 0, ...(copy?.pausedMs && { summary }) });
  const { sizeBytes } = await store.add(
    { ...named, isEmpty, ...paused, ...(dataSince && { dataSince }) },
    async (write) => {
      const read = () => write(counted(volumeFiles.archive(dockerName, signal), (bytes) => report({ bytes })));
      await (stop && copy === undefined ? context.whileStopped(read) : read());
      await temporary.disposeAsync();
      report({ status: msg('snapshots.status-replicating') });
    },
    signal,
  );
  report({ bytes: sizeBytes, totalBytes: sizeBytes });
}

/** Checks whether a point-in-time copy has failed because it does not fit on the disk, or its last pass not in the pause. */
export const isCopyTooLarge = (error: unknown): error is ShoalError =>
  error instanceof ShoalError && (error.code === 'disk-full' || error.codedMessage.code === 'volumes.pause-too-short');

/** Returns undefined if the copy does not fit and the app may be stopped instead, for as long as its volume is read. */
async function takeCopy(context: TaskContext<SnapshotInput>): Promise<PointInTimeCopy | undefined> {
  const {
    operation: { stack, input },
    volume: name,
  } = context;
  const { stop = false } = input.snapshot;
  const onProgress = (bytes: number) => context.report({ bytes });
  try {
    return await context.host.pointInTime.take([{ stack, name }], { stop, onProgress }, context.signal);
  } catch (cause) {
    if (!isCopyTooLarge(cause)) throw cause;
    const { code, codedMessage: reason } = cause;
    if (code === 'disk-full' && stop) return undefined;
    throw new ShoalError(code, msg('snapshots.use-stop-or-live', { reason }), { cause });
  }
}

async function restoreSnapshot(
  { store, catalog }: TaskDeps,
  seeds: Seeds,
  context: TaskContext<RestoreInput>,
): Promise<void> {
  const { operation, volume } = context;
  assert(operation.input.snapshot !== undefined);
  const target = { ...operation.input.snapshot, stack: operation.stack, volume };
  const { id, stack, seed } = target;
  if (seed !== undefined && seed.mode !== 'create') {
    await seeds.update(target, seed.mode === 'overwrite', context);
    return seeds.markCurrent(target, seed.digest);
  }
  const { archive, sizeBytes } = await store.open(stack, id, context.signal);
  context.report({ totalBytes: sizeBytes });
  const reported = counted(archive, (bytes) => context.report({ bytes }));
  const fill = async (dockerName: string) => {
    await context.host.volumeFiles.extract(dockerName, reported, context.signal);
    if (seed !== undefined) await seeds.markCurrent(target, seed.digest);
  };
  await context.replaceCopy(fill, dataSinceAfterRestore(catalogViewOf(catalog), target));
}
