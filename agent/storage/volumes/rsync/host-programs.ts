import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CreateContainer } from '../../../foundation/docker/engine.ts';

/** The programs that `helper.sh` runs. */
const PROGRAMS =
  'cat comm cp cut find grep ionice join ln mkdir mv rm rmdir rsync sh sleep socat sort sync tail tar timeout uniq xargs'.split(
    ' ',
  );
const PROGRAM_FOLDERS = ['/usr/bin', '/bin', '/usr/local/bin'];
/** Where the installation's root may be, seen from the bundle, its chunks and this source file. */
const ROOTS = ['..', '../..', '../../../..'].map((up) => join(import.meta.dirname, up));
const LDD_TIMEOUT_MS = 30_000;

export type HostPrograms = Required<Pick<CreateContainer, 'entrypoint' | 'files' | 'env'>>;

/** Finds the host files that let an empty container run `helper.sh`: the script, its programs and their libraries. */
export async function findHostPrograms(): Promise<HostPrograms> {
  const script = { source: locate('agent/storage/volumes/rsync/helper.sh', ROOTS), target: '/bin/helper' };
  const { files, env } = await findPrograms(PROGRAMS);
  return { entrypoint: [script.target], files: [script, ...files], env };
}

/** Finds the host files that let an empty container run these programs from `/bin`. */
export async function findPrograms(names: readonly string[]): Promise<Omit<HostPrograms, 'entrypoint'>> {
  const programs = names.map((name) => ({ source: locate(name, PROGRAM_FOLDERS), target: `/bin/${name}` }));
  const { stdout } = await promisify(execFile)(
    'ldd',
    programs.map(({ source }) => source),
    { timeout: LDD_TIMEOUT_MS },
  );
  const libraries = [...new Set(stdout.match(/\/\S+(?= \(0x)/g))];
  return {
    files: [...programs, ...libraries.map((path) => ({ source: path, target: path }))],
    env: { PATH: '/bin', LD_LIBRARY_PATH: [...new Set(libraries.map(dirname))].join(':') },
  };
}

function locate(program: string, folders: readonly string[]): string {
  const path = folders.map((folder) => join(folder, program)).find(existsSync);
  if (path === undefined) throw new ShoalError('not-ready', msg('volume-files.program-missing', { program }));
  return path;
}
