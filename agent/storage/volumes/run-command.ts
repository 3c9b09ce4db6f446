import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Exec, VolumeUser } from '../../foundation/docker/engine.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { VolumesContext } from './context.ts';

const EXEC_MINUTES = 30;
/** How much of a failed command's standard error is reported. */
const ERROR_TAIL_BYTES = 512;

/** Runs a backup's command in a container. @throws ShoalError unless it succeeds */
export async function runCommand(
  { engine, clock }: VolumesContext,
  container: VolumeUser,
  command: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const exec = await engine.exec(container.engineId, { command, tty: false, cols: 80, rows: 24 }, signal);
  exec.endInput();
  const ended = new AbortController();
  const timeout = pause(clock, EXEC_MINUTES * 60_000, AbortSignal.any([signal, ended.signal]));
  const result = await Promise.race([resultOf(exec), timeout]).finally(() => ended.abort());
  if (typeof result === 'boolean') {
    await exec.kill();
    signal.throwIfAborted();
    throw new ShoalError('timeout', msg('volumes.exec-timeout', { minutes: EXEC_MINUTES }));
  }
  if (result.exitCode !== 0)
    throw new ShoalError('conflict', msg('volumes.exec-failed', { container: container.name, ...result }));
}

/** Discards standard output, which may be a dump of the data. */
async function resultOf(exec: Exec): Promise<{ exitCode: number; output: string }> {
  let tail = Buffer.alloc(0);
  for await (const { stream, bytes } of exec.output)
    if (stream === 'stderr') tail = Buffer.concat([tail, bytes]).subarray(-ERROR_TAIL_BYTES);
  return { exitCode: await exec.exitCode(), output: tail.toString().trim() };
}
