import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';

/** Returns a path without empty and `.` parts, so the root is empty. Returns undefined if it contains `..`. */
export function plainPath(path: string): string | undefined {
  const parts = path.split('/').filter((part) => part !== '' && part !== '.');
  return parts.includes('..') ? undefined : parts.join('/');
}

/** Returns the rest of a plain path that is in a folder. It is empty for the folder itself. */
export function pathWithin(folder: string, path: string): string | undefined {
  if (folder === '') return path;
  return `${path}/`.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : undefined;
}

export const noFile = (path: string) => new ShoalError('not-found', msg('archives.no-file', { path }));
export const notAFile = (path: string) => new ShoalError('conflict', msg('archives.not-a-file', { path }));

/** Names that are not UTF-8 lose bytes when they are read, so different files could get the same one. @throws ShoalError conflict */
export function requireExactName(path: string): void {
  if (path.includes('\uFFFD')) throw new ShoalError('conflict', msg('archives.bad-name', { path }));
}
