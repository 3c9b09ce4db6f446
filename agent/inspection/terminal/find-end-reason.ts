import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { pause } from '../../foundation/lib/pause.ts';

/** A container stops shortly after its processes end, so its state is polled this many times. */
const POLLS_MAX = 10;
const POLL_MS = 100;

/**
 * Returns the external reason that a shell's process ended, such as a stopped or removed container, or undefined if there is none.
 *
 * @param code the exit code of the process, or undefined if Docker could not report it
 */
export async function findEndReason(
  { engine, clock }: { readonly engine: Pick<Engine, 'inspect'>; readonly clock: Clock },
  { engineId = '', name }: ContainerState,
  code: number | undefined,
  signal: AbortSignal,
): Promise<ShoalError | undefined> {
  // When a container stops, Docker kills its processes with a signal. Any other exit code comes from the process itself.
  const isBySignal = code === undefined || code >= 128;
  for (let poll = 0; poll < POLLS_MAX && isBySignal && !signal.aborted; poll++) {
    const container = await engine.inspect(engineId, signal).catch(() => 'unknown' as const);
    if (container === 'unknown')
      return new ShoalError('engine-unavailable', msg('terminal.engine-unavailable', { container: name }));
    if (container === undefined)
      return new ShoalError('container-exited', msg('terminal.container-removed', { container: name }));
    if (container.state !== 'running') {
      return new ShoalError(
        'container-exited',
        msg('terminal.container-exited', { container: name, exitCode: container.exitCode }),
      );
    }
    await pause(clock, POLL_MS, signal);
  }
  return undefined;
}
