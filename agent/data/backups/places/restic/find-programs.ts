import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CreateContainer } from '../../../../foundation/docker/engine.ts';

export const PROGRAM_FOLDERS = ['/usr/local/bin', '/usr/bin', '/bin'];
const PROGRAMS = 'fallocate find grep ionice mkfifo sh sleep socat sync touch'.split(' ');
const CA_BUNDLES = ['/etc/ssl/certs/ca-certificates.crt', '/etc/pki/tls/certs/ca-bundle.crt'];
/** Before version 2.34, glibc loads these to look up users and hosts. */
const NSS_LIBRARIES = ['libnss_files.so.2', 'libnss_dns.so.2', 'libresolv.so.2'];
const PROGRAM_TIMEOUT_MS = 30_000;
/** Where a release has its own restic, seen from the bundle and from its chunks. */
const RELEASE_FOLDERS = ['../restic', '../../restic'].map((path) => join(import.meta.dirname, path));
const TOO_OLD = /^restic 0\.(\d|1[0-3])\./;

export const locate = (program: string, folders: readonly string[]): string | undefined =>
  folders.map((folder) => join(folder, program)).find(existsSync);

/** Returns what a program prints, also if it fails. */
const outputOf = (program: string, args: readonly string[]) =>
  new Promise<string>((resolve) => {
    execFile(program, args, { timeout: PROGRAM_TIMEOUT_MS }, (_error, stdout) => resolve(stdout));
  });

/** Returns the mount of the host's restic if that is 0.14 or later, and otherwise that of the release's folder, which has its own libraries. */
export async function findRestic(folders: readonly string[]): Promise<{ source: string; target: string } | undefined> {
  const own = locate('restic', folders);
  if (own !== undefined && !TOO_OLD.test(await outputOf(own, ['version'])))
    return { source: own, target: '/bin/restic' };
  const included = locate('restic', RELEASE_FOLDERS);
  return included === undefined ? undefined : { source: dirname(included), target: '/restic' };
}

/** Finds the host files that let an empty container run restic: the programs, their libraries and the trusted CAs. */
export async function findPrograms(
  folders: readonly string[],
  hasSsh: boolean,
): Promise<Pick<CreateContainer, 'files' | 'env'>> {
  const programs = [...PROGRAMS, ...(hasSsh ? ['ssh'] : [])].map((program) => {
    const source = locate(program, folders);
    if (source === undefined) throw new ShoalError('not-ready', msg('restic.program-missing', { program }));
    return { source, target: `/bin/${program}` };
  });
  const restic = await findRestic(folders);
  if (restic === undefined)
    throw new ShoalError('not-ready', msg('restic.program-missing', { program: 'restic 0.14+' }));
  programs.push(restic);
  // ldd fails for a static restic or a folder, and still lists the libraries of the others.
  const listed = await outputOf(
    'ldd',
    programs.map(({ source }) => source),
  );
  const linked = listed.match(/\/\S+(?= \(0x)/g) ?? [];
  const libraryFolders = [...new Set(linked.map(dirname))];
  const libraries = new Set([...linked, ...NSS_LIBRARIES.flatMap((name) => locate(name, libraryFolders) ?? [])]);
  const others = [...libraries, ...CA_BUNDLES.filter(existsSync)];
  return {
    files: [...programs, ...others.map((path) => ({ source: path, target: path }))],
    env: { PATH: '/bin', LD_LIBRARY_PATH: libraryFolders.join(':') },
  };
}
