import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';

const COMMAND_TIMEOUT_MS = 600_000;
/** The time of every archived file. GNU tar warns when it unpacks a file with the time 0. */
const FILE_TIME = '2020-01-01T00:00:00Z';

/** Runs a program and returns its output. Throws if it fails. */
export const run = (program: string, args: readonly string[], cwd: string): string =>
  execFileSync(program, args, { cwd, encoding: 'utf8', stdio: 'pipe', timeout: COMMAND_TIMEOUT_MS });

export const copy = (from: string, to: string): void => cpSync(from, to, { recursive: true, dereference: true });

export const writeJson = (path: string, value: unknown): void =>
  writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`);

/** Returns the sorted, relative paths of all files below a directory. */
export const listFiles = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .sort();

/** Returns the checksums of files, in the format of sha256sum. */
export const checksums = (directory: string, files: readonly string[]): string =>
  files.map((file) => `${hash('sha256', readFileSync(join(directory, file)))}  ${file}\n`).join('');

/** Writes a .tar.gz that depends only on the names, contents and executable bits of a directory's files. */
export function archive(directory: string, file: string, gzipLevel: number): void {
  const owner = ['--owner=0', '--group=0', '--numeric-owner', '--mode=u=rwX,go=rX,a-s'];
  const format = ['--format=ustar', '--sort=name', `--mtime=${FILE_TIME}`, '-I', `gzip -n -${gzipLevel}`];
  run('tar', ['-cf', file, ...owner, ...format, basename(directory)], dirname(directory));
}
