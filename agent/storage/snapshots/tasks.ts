import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { counted } from '../../foundation/lib/archive-file.ts';
import { dataSinceOf } from '../volumes/core/copies.ts';
import type { PointInTimeCopy } from '../volumes/point-in-time.ts';
import type { TaskContext } from '../volumes/volume-task.ts';
import { dataSinceAfterRestore } from './core/snapshots.ts';
import type { Seeds } from './seeds.ts';
import type { SnapshotStore } from './snapshot-store.ts';

export interface TaskDeps {
  readonly store: SnapshotStore;
  readonly catalog: Catalog;
}

function targetOf({ operation: { stack, volumes, snapshot } }: TaskContext) {
  const [volume] = volumes;
  if (volume === undefined || snapshot === undefined)
    throw new ShoalError('not-found', msg('snapshots.not-found', { stack, id: '' }));
  return { ...snapshot, stack, volume };
}

/** Performs a `volume-snapshot` operation. */
export async function snapshotTask({ store, catalog }: TaskDeps, context: TaskContext): Promise<void> {
  const { volumeFiles, runCommand } = context.host;
  const { operation, signal, report } = context;
  const { id, stack, volume, isScheduled, stop, live, exec } = targetOf(context);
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
  report({ bytes: 0, ...paused });
  const { sizeBytes } = await store.add(
    { ...named, isEmpty, ...paused, ...(dataSince && { dataSince }) },
    async (write) => {
      const read = () => write(counted(volumeFiles.archive(dockerName, signal), (bytes) => report({ bytes })));
      await (stop && copy === undefined ? context.whileStopped(read) : read());
      await temporary.disposeAsync();
      report({ phase: 'finalizing' });
    },
    signal,
  );
  report({ bytes: sizeBytes, totalBytes: sizeBytes });
}

/** Checks whether a point-in-time copy has failed because it does not fit on the disk, or its last pass not in the pause. */
export const isCopyTooLarge = (error: unknown): error is ShoalError =>
  error instanceof ShoalError && (error.code === 'disk-full' || error.codedMessage.code === 'volumes.pause-too-short');

/** Returns undefined if the copy does not fit and the app may be stopped instead, for as long as its volume is read. */
async function takeCopy(context: TaskContext): Promise<PointInTimeCopy | undefined> {
  const { stack, volume: name, stop = false } = targetOf(context);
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

/** Performs a `volume-restore` operation. */
export async function restoreTask({ store, catalog }: TaskDeps, seeds: Seeds, context: TaskContext): Promise<void> {
  const target = targetOf(context);
  const { id, stack, seed } = target;
  if (seed !== undefined && seed.mode !== 'create') {
    await seeds.update(target, seed.mode === 'overwrite', context);
    return seeds.markCurrent(target, seed.digest);
  }
  context.report({ phase: 'copying' });
  const { archive, sizeBytes } = await store.open(stack, id, context.signal);
  context.report({ totalBytes: sizeBytes });
  const reported = counted(archive, (bytes) => context.report({ bytes }));
  const fill = async (dockerName: string) => {
    await context.host.volumeFiles.extract(dockerName, reported, context.signal);
    if (seed !== undefined) await seeds.markCurrent(target, seed.digest);
  };
  await context.replaceCopy(fill, dataSinceAfterRestore(catalogViewOf(catalog), target));
}
