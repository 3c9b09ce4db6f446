import { readFileSync, writeFileSync } from 'node:fs';
import { lstat, rename, rm, writeFile } from 'node:fs/promises';
import { getSystemErrorMessage } from 'node:util';
import { exitCodes } from '../../protocol/errors.ts';
import { CliError } from './cli-error.ts';
import { type Io, readInput, tooLong } from './io.ts';

/** Returns the operating system's description of a file error, such as `permission denied`. */
export function systemReason(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return 'errno' in error && typeof error.errno === 'number' ? getSystemErrorMessage(error.errno) : error.message;
}

/** Reads a local file. Throws a `CliError` if it is unreadable or larger than `maxBytes`. */
export function readLocal(path: string, maxBytes: number): Buffer {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (cause) {
    throw new CliError(exitCodes.usage, `cannot read ${path}: ${systemReason(cause)}`, { cause });
  }
  if (bytes.length > maxBytes) throw tooLong(path, maxBytes);
  return bytes;
}

/** Reads a local file as text, or standard input if `path` is `-`. Throws like `readLocal`. */
export async function readText(input: Io['in'], path: string, maxBytes: number): Promise<string> {
  return path === '-' ? readInput(input, maxBytes) : readLocal(path, maxBytes).toString('utf8');
}

/** Writes a local file. Throws a `CliError` if that fails. */
export function writeLocal(path: string, content: Buffer | string): void {
  try {
    writeFileSync(path, content);
  } catch (error) {
    throw new CliError(exitCodes.failed, `cannot write ${path}: ${systemReason(error)}`, { cause: error });
  }
}

/** Writes under a temporary name, so that a failed download never replaces an earlier file. */
export async function saveFile(
  content: AsyncIterable<Uint8Array>,
  path: string,
  finalPath = () => path,
): Promise<void> {
  if ((await lstat(path).catch(() => undefined))?.isFile() === false) throw new Error('not a regular file');
  const partial = `${path}.${process.pid}.partial`;
  try {
    await writeFile(partial, content, { flag: 'wx', mode: 0o600, flush: true });
    await rename(partial, finalPath());
  } finally {
    await rm(partial, { force: true });
  }
}
