import { constants, readFileSync, type Stats } from 'node:fs';
import { type FileHandle, open, opendir, readFile, readlink } from 'node:fs/promises';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { logSourceLimits } from '../../../../protocol/schemas/inspection/log-sources.ts';
import { type HostMount, parseMounts } from '../../../workloads/runtime/core/granted-files.ts';
import { isPermitted, type ProcessUser, parseProcessUser, READ, SEARCH } from '../core/process-user.ts';
import type { ContainerRoot, LogFile, Refusal } from './container-root.ts';

/** From open(2). Such a descriptor only names a file, so opening a FIFO or a device has no effect. */
const O_PATH = 0o10000000;
/** Bound the work for one path, including the targets of its links, and for all paths until the next refresh. */
const STEPS_PER_PATH = 40;
const STEPS_PER_REFRESH = 2_048;
/** Kernel file systems describe the host. On a network or FUSE file system, a dead server would block one of the agent's threads. */
const LOCAL_FILE_SYSTEMS = /^(overlay|ext[234]|xfs|btrfs|zfs|f2fs|bcachefs|tmpfs|ramfs)$/;
const OWN_OUTPUT = /^\/(dev\/(stdout|stderr|fd\/[12])|proc\/(self|1)\/fd\/[12])$/;

interface Entry {
  readonly handle: FileHandle;
  readonly path: string;
  readonly stats: Stats;
  readonly mount: HostMount;
}

const pathOf = (handle: FileHandle): string => `/proc/self/fd/${handle.fd}`;
const codeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;
const hasExited = (error: unknown): boolean => ['ENOENT', 'ESRCH', 'EINVAL'].includes(codeOf(error) ?? '');

/**
 * Reads a container's files through `/proc/PID/root`.
 *
 * The kernel would resolve a link there against the host's root. So each step opens one name in a directory that is already open,
 * and follows neither links nor `..`. Whatever the container changes in between, a step can only lead down.
 */
export class ProcRoot implements ContainerRoot {
  readonly #process: FileHandle;
  readonly #root: FileHandle;
  #mounts: readonly HostMount[] = [];
  #steps = 0;
  #user: ProcessUser = parseProcessUser('');

  private constructor(process: FileHandle, root: FileHandle) {
    this.#process = process;
    this.#root = root;
  }

  /** @param directory `/proc/PID`. It stays open, so that it never refers to a later process with the same PID. */
  static async open(directory: string): Promise<ContainerRoot | undefined> {
    await using stack = new AsyncDisposableStack();
    try {
      const process = stack.use(await open(directory, O_PATH));
      const root = new ProcRoot(process, stack.use(await open(`${pathOf(process)}/root`, O_PATH)));
      if (!(await root.refresh())) return undefined;
      stack.move();
      return root;
    } catch (error) {
      if (hasExited(error)) return undefined;
      throw error;
    }
  }

  async refresh(): Promise<boolean> {
    this.#steps = 0;
    try {
      const user = parseProcessUser(await readFile(`${pathOf(this.#process)}/status`, 'utf8'));
      this.#mounts = parseMounts(await readFile(`${pathOf(this.#process)}/mountinfo`, 'utf8'));
      this.#user = user;
      return true;
    } catch (error) {
      if (hasExited(error)) return false;
      throw error;
    }
  }

  list(directory: string): Promise<readonly string[] | Refusal> {
    return this.#resolve(directory, async ({ handle }) => {
      const names: string[] = [];
      const max = logSourceLimits.directoryEntries;
      for await (const { name } of await opendir(pathOf(handle), { bufferSize: 256 }))
        if (names.push(name) > max) return refuse(msg('log-sources.large-directory', { max }));
      return names;
    });
  }

  open(path: string): Promise<LogFile | Refusal> {
    return this.#resolve(path, async ({ handle, stats, mount }) => {
      if (!stats.isFile()) return refuse(msg('log-sources.not-a-file'));
      // Secrets, configuration files and granted host paths are mounted read-only.
      if (mount.isReadOnly) return refuse(msg('log-sources.read-only'));
      // Without O_NONBLOCK, a lease that the container holds on the file would delay the call.
      const file = await open(pathOf(handle), constants.O_RDONLY | constants.O_NONBLOCK);
      const isKept = mount.path !== '/' && !/^(tmp|ram)fs$/.test(mount.type);
      return {
        inode: String((await file.stat({ bigint: true })).ino),
        ...(isKept && { volume: mount.root }),
        stat: async () => {
          const { size, birthtimeMs, mtimeMs } = await file.stat();
          return { sizeBytes: size, createdAtMs: birthtimeMs, modifiedAtMs: mtimeMs };
        },
        read: async (offset: number, maxBytes: number) => {
          const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(maxBytes), 0, maxBytes, offset);
          return buffer.subarray(0, bytesRead);
        },
        [Symbol.asyncDispose]: () => file.close(),
      };
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#root.close(), this.#process.close()]);
  }

  async #resolve<T>(path: string, use: (entry: Entry) => Promise<T | Refusal>): Promise<T | Refusal> {
    await using opened = new AsyncDisposableStack();
    try {
      const entry = await this.#walk(path, opened);
      if ('reason' in entry) return entry;
      return isPermitted(this.#user, entry.stats, READ) ? await use(entry) : refuse(msg('log-sources.denied'));
    } catch (error) {
      const code = codeOf(error);
      if (code === undefined) throw error;
      return refuse(code === 'ENOENT' ? msg('log-sources.missing') : msg('log-sources.unreadable', { code }));
    }
  }

  async #walk(path: string, opened: AsyncDisposableStack): Promise<Entry | Refusal> {
    const root = await this.#describe(this.#root, '');
    if ('reason' in root) return root;
    const chain: Entry[] = [];
    const namesIn = (text: string) => text.split('/').filter((name) => name !== '' && name !== '.');
    const names = namesIn(path);
    for (let steps = 0; steps < STEPS_PER_PATH && this.#steps < STEPS_PER_REFRESH; steps++, this.#steps++) {
      const parent = chain.at(-1) ?? root;
      const name = names.shift();
      if (name === undefined) return parent;
      if (name === '..') {
        chain.pop();
        continue;
      }
      if (!isPermitted(this.#user, parent.stats, SEARCH)) return refuse(msg('log-sources.denied'));
      const below = `${parent.path}/${name}`;
      if (OWN_OUTPUT.test([below, ...names].join('/'))) return refuse(msg('log-sources.own-output'));
      // Checked before the open too, which may already ask a dead server.
      const mount = this.#mounts.findLast((each) => each.path === below);
      if (mount !== undefined && !isLocal(mount)) return refuseMount(mount);
      const handle = opened.use(await open(`${pathOf(parent.handle)}/${name}`, O_PATH | constants.O_NOFOLLOW));
      const entry = await this.#describe(handle, below);
      if ('reason' in entry) return entry;
      if (entry.stats.isSymbolicLink()) {
        const target = await readlink(`${pathOf(parent.handle)}/${name}`);
        if (target.startsWith('/')) chain.length = 0;
        names.unshift(...namesIn(target));
      } else chain.push(entry);
    }
    return refuse(msg('log-sources.too-many-links'));
  }

  /** Asks the kernel which mount an open file is on. Its path would not tell, because the container can rename directories. */
  async #describe(handle: FileHandle, path: string): Promise<Entry | Refusal> {
    const [, mountId] = /^mnt_id:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${handle.fd}`, 'latin1')) ?? [];
    const mount = this.#mounts.find(({ id }) => id === mountId);
    if (mount === undefined || !isLocal(mount)) return refuseMount(mount);
    return { handle, path, mount, stats: await handle.stat() };
  }
}

const isLocal = ({ type }: HostMount): boolean => LOCAL_FILE_SYSTEMS.test(type);
const refuse = (reason: Message): Refusal => ({ reason });
const refuseMount = (mount: HostMount | undefined): Refusal =>
  refuse(msg('log-sources.not-local', { type: mount?.type ?? '?' }));
