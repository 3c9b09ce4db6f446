import { ShoalError } from '../../../protocol/errors.ts';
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
    const words = cause.message.replace(/\.$/, '');
    throw new ShoalError(
      isTaken ? 'conflict' : 'invalid-request',
      `Cannot listen on ${at.address}:${at.port}: ${words}. ${setting} names another address.`,
      { cause },
    );
  }
}
