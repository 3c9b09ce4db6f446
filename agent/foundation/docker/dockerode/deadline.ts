import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { type CallKind, translate } from './errors.ts';

/**
 * Runs one engine call with a timeout that does not depend on dockerode. A frozen engine accepts the connection but never
 * responds, and dockerode never calls back for a truncated response.
 *
 * @throws ShoalError `timeout`, `cancelled` if the caller aborted, or Docker's error mapped by {@link translate}
 */
export async function withDeadline<T>(
  { timeoutMs, callKind, signal }: { timeoutMs: number; callKind: CallKind; signal: AbortSignal },
  call: (abortSignal: AbortSignal) => Promise<T>,
): Promise<T> {
  if (signal.aborted) throw cancelled();
  const abort = new AbortController();
  const over = Promise.withResolvers<never>();
  const end = (error: ShoalError) => {
    over.reject(error);
    abort.abort();
  };
  const onAbort = () => end(cancelled());
  const timer = setTimeout(() => end(timedOut(timeoutMs)), timeoutMs);
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await Promise.race([over.promise, call(abort.signal)]);
  } catch (error) {
    throw translate(error, callKind);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', onAbort);
  }
}

export const cancelled = () => new ShoalError('interrupted', msg('docker.call-cancelled'));

const timedOut = (timeoutMs: number) =>
  new ShoalError('timeout', msg('docker.timeout', { seconds: Math.round(timeoutMs / 1_000) }));
