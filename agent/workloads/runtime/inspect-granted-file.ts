import { type ExecFileException, execFile } from 'node:child_process';
import { readFile, realpath } from 'node:fs/promises';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { PROTECTED_PATHS } from '../../../protocol/tenancy/host-grants.ts';
import { type NamedPrivilege, pathOfPrivilege } from '../../../protocol/tenancy/team-values.ts';
import {
  type HostFile,
  parseMounts,
  problemOfChain,
  problemOfDevice,
  problemOfPlace,
  problemOfSandbox,
} from './core/granted-files.ts';

const FIND_MS = 60_000;

/** Returns why a container must not get a granted path or device, or undefined if it may. */
export async function inspectGrantedFile(
  grant: NamedPrivilege,
  dataPaths: readonly string[],
  signal: AbortSignal,
): Promise<Message | undefined> {
  const path = pathOfPrivilege(grant);
  try {
    if (grant.startsWith('path:')) return await inspectPath(path, dataPaths, signal);
    const [device] = await find([await realpath(path)], ['-maxdepth', '0'], signal);
    return device === undefined ? msg('grants.not-a-device', { path }) : problemOfDevice(device);
  } catch (error) {
    const { killed, message } = error as ExecFileException;
    return killed
      ? msg('grants.too-slow', { seconds: FIND_MS / 1_000 })
      : msg('grants.unreadable', { reason: message });
  }
}

const mountsOf = async (pid: number | 'self') => parseMounts(await readFile(`/proc/${pid}/mountinfo`, 'utf8'));

async function inspectPath(path: string, dataPaths: readonly string[], signal: AbortSignal) {
  const ancestors = path.split('/').map((_, at, parts) => parts.slice(0, at + 1).join('/') || '/');
  const protectedPaths = await Promise.all(
    [...PROTECTED_PATHS, ...dataPaths].map((each) => realpath(each).catch(() => each)),
  );
  const [hostMounts, ownMounts] = await Promise.all([mountsOf(1), mountsOf('self')]);
  const problem =
    problemOfSandbox(ancestors, hostMounts, ownMounts) ??
    problemOfChain(await find(ancestors, ['-maxdepth', '0'], signal)) ??
    problemOfPlace(path, protectedPaths, hostMounts);
  if (problem !== undefined) return problem;
  // A read-only mount does not stop writes to a socket or a pipe.
  const [special] = await find([path], ['-ignore_readdir_race', '-type', 's,p,b,c'], signal, ['-quit']);
  return special && msg('grants.has-socket', { path: special.path });
}

/** Runs `find`, because a dead NFS server would block one of the agent's own threads forever. */
function find(paths: readonly string[], tests: readonly string[], signal: AbortSignal, then: readonly string[] = []) {
  const args = [...paths, ...tests, '-printf', '%y %U %m %p\\0', ...then];
  return new Promise<HostFile[]>((resolve, reject) => {
    execFile('find', args, { signal, timeout: FIND_MS, killSignal: 'SIGKILL' }, (error, out, errors) => {
      if (error === null) return resolve(out.split('\0').slice(0, -1).map(parseFile));
      const [reason] = errors.split('\n');
      reject(reason ? new Error(reason) : error);
    });
  });
}

function parseFile(line: string): HostFile {
  const [type = '', uid, mode = '', ...path] = line.split(' ');
  return { type, uid: Number(uid), mode: Number.parseInt(mode, 8), path: path.join(' ') };
}
