import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';

/** Returns the errno code of a failed file operation, such as `ENOSPC`, or undefined for any other error. */
export const systemCodeOf = (error: unknown): string | undefined =>
  error instanceof Error && 'syscall' in error && 'code' in error && typeof error.code === 'string'
    ? error.code
    : undefined;

/** Returns whether the error means that the file is missing or unreadable. */
export const isDamage = (error: unknown): boolean => ['ENOENT', 'EIO'].includes(systemCodeOf(error) ?? '');

/** Runs a disk write and converts file system errors to `not-stored`. Other errors pass through. */
export async function writing<T>(action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    throw systemCodeOf(error) === undefined ? error : notStored(error);
  }
}

function notStored(error: unknown): ShoalError {
  const code = systemCodeOf(error);
  const isFull = code === 'ENOSPC' || code === 'EDQUOT';
  const detail = isFull ? msg('registry.disk-full') : msg('registry.disk-write-failed', { reason: reasonOf(error) });
  return new ShoalError('not-stored', detail, { cause: error });
}

/** Returns the reason without the file name: `EIO: i/o error, write` becomes `i/o error`. */
const reasonOf = (error: unknown): string =>
  error instanceof Error ? (error.message.split(': ')[1]?.split(',')[0] ?? error.message) : String(error);
