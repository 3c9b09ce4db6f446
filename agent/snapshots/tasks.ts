import { ShoalError } from '../../protocol/errors.ts';
import { POINT_IN_TIME } from '../../protocol/features.ts';
import { msg } from '../../protocol/messages/message.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import type { Engine, Exec } from '../docker/engine.ts';
import { isFeatureUsable } from '../hosts/core/usable-feature.ts';
import { counted } from '../lib/archive-file.ts';
import type { Clock } from '../lib/clock.ts';
import { pause } from '../lib/pause.ts';
import { dataSinceOf } from '../volumes/core/copies.ts';
import type { PointInTime, PointInTimeCopy } from '../volumes/point-in-time.ts';
import type { VolumeFiles } from '../volumes/volume-files.ts';
import type { TaskContext } from '../volumes/volume-task.ts';
import { dataSinceAfterRestore } from './core/snapshots.ts';
import type { Seeds } from './seeds.ts';
import type { SnapshotStore } from './snapshot-store.ts';

const EXEC_MINUTES = 30;
/** How much of a failed command's standard error is reported. */
const ERROR_TAIL_BYTES = 512;

export interface TaskDeps {
  readonly store: SnapshotStore;
  readonly volumeFiles: VolumeFiles;
  readonly engine: Pick<Engine, 'exec'>;
  readonly clock: Clock;
  readonly catalog: Catalog;
  readonly pointInTime: PointInTime;
}

function targetOf({ operation: { group, volumes, snapshot } }: TaskContext) {
  const [volume] = volumes;
  if (volume === undefined || snapshot === undefined)
    throw new ShoalError('not-found', msg('snapshots.not-found', { group, id: '' }));
  return { ...snapshot, group, volume };
}

/** Performs a `volume-snapshot` operation. */
export async function snapshotTask(deps: TaskDeps, context: TaskContext): Promise<void> {
  const { store, volumeFiles, catalog } = deps;
  const { operation, signal, report } = context;
  const { id, group, volume, isScheduled, stop, live, exec } = targetOf(context);
  const records = catalogViewOf(catalog);
  const current = await context.currentCopy();
  const origin = isScheduled ? 'scheduled' : 'manual';
  const named = { id, group, volume, origin, createdAt: operation.createdAt, createdBy: operation.actor } as const;
  const dataSince = dataSinceOf(records, group, volume);
  // Members of release 0.2.0 cannot read the newer fields.
  const ifReadable = <T>(fields: T) => (isFeatureUsable(records, POINT_IN_TIME) ? fields : {});
  store.checkQuota({ ...named, ...ifReadable(dataSince && { dataSince }) }, 1);
  if (exec !== undefined) await runCommand(deps, context, exec);
  const usage = await volumeFiles.measure(current, signal);
  report({ totalBytes: usage.sizeBytes });
  await using temporary = new AsyncDisposableStack();
  const copy = temporary.use(live ? undefined : await takeCopy(deps, context));
  const { dockerName = current, isEmpty = usage.isEmpty } = copy?.volumes[0] ?? {};
  const paused = copy && { pausedMs: copy.pausedMs };
  report({ bytes: 0, ...ifReadable(paused) });
  const { sizeBytes } = await store.add(
    { ...named, ...ifReadable({ isEmpty, ...paused, ...(dataSince && { dataSince }) }) },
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
async function takeCopy({ pointInTime }: TaskDeps, context: TaskContext): Promise<PointInTimeCopy | undefined> {
  const { group, volume: name, stop = false } = targetOf(context);
  const onProgress = (bytes: number) => context.report({ bytes });
  try {
    return await pointInTime.take([{ group, name }], { stop, onProgress }, context.signal);
  } catch (cause) {
    if (!isCopyTooLarge(cause)) throw cause;
    const { code, codedMessage: reason } = cause;
    if (code === 'disk-full' && stop) return undefined;
    throw new ShoalError(code, msg('snapshots.use-stop-or-live', { reason }), { cause });
  }
}

/** Performs a `volume-restore` operation. */
export async function restoreTask(
  { store, volumeFiles, catalog }: TaskDeps,
  seeds: Seeds,
  context: TaskContext,
): Promise<void> {
  const target = targetOf(context);
  const { id, group, seed } = target;
  if (seed !== undefined && seed.mode !== 'create') {
    await seeds.update(target, seed.mode === 'overwrite', context);
    return seeds.markCurrent(target, seed.digest);
  }
  context.report({ phase: 'copying' });
  const { archive, sizeBytes } = await store.open(group, id, context.signal);
  context.report({ totalBytes: sizeBytes });
  const reported = counted(archive, (bytes) => context.report({ bytes }));
  const fill = async (dockerName: string) => {
    await volumeFiles.extract(dockerName, reported, context.signal);
    if (seed !== undefined) await seeds.markCurrent(target, seed.digest);
  };
  await context.replaceCopy(fill, dataSinceAfterRestore(catalogViewOf(catalog), target));
}

/** Runs a snapshot's command in the first of the running users. @throws ShoalError unless it succeeds */
export async function runCommand(
  { engine, clock }: Pick<TaskDeps, 'engine' | 'clock'>,
  context: Pick<TaskContext, 'runningUsers' | 'signal'>,
  command: readonly string[],
): Promise<void> {
  const [container] = await context.runningUsers();
  if (container === undefined) throw new ShoalError('conflict', msg('snapshots.exec-no-container'));
  const exec = await engine.exec(container.engineId, { command, tty: false, cols: 80, rows: 24 }, context.signal);
  exec.endInput();
  const ended = new AbortController();
  const timeout = pause(clock, EXEC_MINUTES * 60_000, AbortSignal.any([context.signal, ended.signal]));
  const result = await Promise.race([resultOf(exec), timeout]).finally(() => ended.abort());
  if (typeof result === 'boolean') {
    await exec.kill();
    context.signal.throwIfAborted();
    throw new ShoalError('timeout', msg('snapshots.exec-timeout', { minutes: EXEC_MINUTES }));
  }
  if (result.exitCode !== 0)
    throw new ShoalError('conflict', msg('snapshots.exec-failed', { container: container.name, ...result }));
}

/** Discards standard output, which may be a dump of the data. */
async function resultOf(exec: Exec): Promise<{ exitCode: number; output: string }> {
  let tail = Buffer.alloc(0);
  for await (const { stream, bytes } of exec.output)
    if (stream === 'stderr') tail = Buffer.concat([tail, bytes]).subarray(-ERROR_TAIL_BYTES);
  return { exitCode: await exec.exitCode(), output: tail.toString().trim() };
}
