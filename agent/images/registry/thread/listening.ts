import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { ListenAt } from './image-thread-contract.ts';

/**
 * Calls `listen`, and adds the name of the setting to any error.
 *
 * @throws ShoalError conflict if the address is in use, invalid-request if it cannot be used
 */
export async function listeningAs<T>(setting: string, at: ListenAt, listen: (at: ListenAt) => Promise<T>): Promise<T> {
  try {
    return await listen(at);
  } catch (cause) {
    const isSystemError = cause instanceof Error && 'syscall' in cause && 'code' in cause;
    if (!(cause instanceof ShoalError) && !isSystemError) throw cause;
    const isTaken = cause instanceof ShoalError ? cause.code === 'conflict' : cause.code === 'EADDRINUSE';
    const problem =
      cause instanceof ShoalError
        ? cause.codedMessage
        : msg('registry.listen-failed', { address: at.address, port: at.port, reason: cause.message });
    const message = msg('registry.check-listen-setting', { problem, setting });
    throw new ShoalError(isTaken ? 'conflict' : 'invalid-request', message, { cause });
  }
}
