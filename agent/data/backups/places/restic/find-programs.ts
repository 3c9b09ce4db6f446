import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CreateContainer } from '../../../../foundation/docker/engine.ts';

export const PROGRAM_FOLDERS = ['/usr/local/bin', '/usr/bin', '/bin'];
const PROGRAMS = 'restic fallocate find grep mkfifo sh sleep socat sync touch'.split(' ');
const CA_BUNDLES = ['/etc/ssl/certs/ca-certificates.crt', '/etc/pki/tls/certs/ca-bundle.crt'];
/** Before version 2.34, glibc loads these to look up users and hosts. */
const NSS_LIBRARIES = ['libnss_files.so.2', 'libnss_dns.so.2', 'libresolv.so.2'];
const LDD_TIMEOUT_MS = 30_000;

export const locate = (program: string, folders: readonly string[]): string | undefined =>
  folders.map((folder) => join(folder, program)).find(existsSync);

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
  // ldd fails for a static restic, and still lists the libraries of the others.
  const listed = await new Promise<string>((resolve) => {
    execFile(
      'ldd',
      programs.map(({ source }) => source),
      { timeout: LDD_TIMEOUT_MS },
      (_error, stdout) => resolve(stdout),
    );
  });
  const linked = listed.match(/\/\S+(?= \(0x)/g) ?? [];
  const libraryFolders = [...new Set(linked.map(dirname))];
  const libraries = new Set([...linked, ...NSS_LIBRARIES.flatMap((name) => locate(name, libraryFolders) ?? [])]);
  const others = [...libraries, ...CA_BUNDLES.filter(existsSync)];
  return {
    files: [...programs, ...others.map((path) => ({ source: path, target: path }))],
    env: { PATH: '/bin', LD_LIBRARY_PATH: libraryFolders.join(':') },
  };
}
