import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { Engine, Exec } from '../docker/engine.ts';
import { counted } from '../lib/archive-file.ts';
import type { Clock } from '../lib/clock.ts';
import { pause } from '../lib/pause.ts';
import type { VolumeFiles } from '../volumes/volume-files.ts';
import type { TaskContext } from '../volumes/volume-task.ts';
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
}

function targetOf({ operation: { group, volumes, snapshot } }: TaskContext) {
  const [volume] = volumes;
  if (volume === undefined || snapshot === undefined)
    throw new ShoalError('not-found', msg('snapshots.not-found', { group, id: '' }));
  return { ...snapshot, group, volume };
}

/** Performs a `volume-snapshot` operation. */
export async function snapshotTask(deps: TaskDeps, context: TaskContext): Promise<void> {
  const { store, volumeFiles } = deps;
  const { operation, signal } = context;
  const { id, group, volume, isScheduled, stop, exec } = targetOf(context);
  const dockerName = await context.currentCopy();
  if (exec !== undefined) await runCommand(deps, context, exec);
  context.report({ totalBytes: (await volumeFiles.measure(dockerName, signal)).sizeBytes });
  const origin = isScheduled ? 'scheduled' : 'manual';
  const { sizeBytes } = await store.add(
    { id, group, volume, origin, createdAt: operation.createdAt, createdBy: operation.actor },
    async (write) => {
      const copy = () => {
        context.report({ phase: 'copying' });
        return write(counted(volumeFiles.archive(dockerName, signal), (bytes) => context.report({ bytes })));
      };
      await (stop ? context.whileStopped(copy) : copy());
      context.report({ phase: 'finalizing' });
    },
    signal,
  );
  context.report({ bytes: sizeBytes, totalBytes: sizeBytes });
}

/** Performs a `volume-restore` operation. */
export async function restoreTask({ store, volumeFiles }: TaskDeps, seeds: Seeds, context: TaskContext): Promise<void> {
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
  await context.replaceCopy(async (dockerName) => {
    await volumeFiles.extract(dockerName, reported, context.signal);
    if (seed !== undefined) await seeds.markCurrent(target, seed.digest);
  });
}

async function runCommand(
  { engine, clock }: TaskDeps,
  context: TaskContext,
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
