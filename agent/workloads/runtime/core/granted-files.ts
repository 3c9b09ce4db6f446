import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { isGrantable, isWithin, pathsOverlap } from '../../../../protocol/tenancy/host-grants.ts';

/** A file on the host. A link is not followed. */
export interface HostFile {
  readonly path: string;
  /** As in `find -type`: `d`, `f`, `l`, `s`, `p`, `b` or `c`. */
  readonly type: string;
  readonly uid: number;
  readonly mode: number;
}

/** Something mounted on the host: the directory `root` of a file system appears at `path`. */
export interface HostMount {
  readonly id: string;
  readonly isReadOnly: boolean;
  readonly device: string;
  readonly root: string;
  readonly path: string;
  readonly type: string;
}

const KERNEL_FILE_SYSTEMS =
  /^(proc|sysfs|devtmpfs|devpts|cgroup2?|debugfs|tracefs|securityfs|configfs|efivarfs|bpf|nsfs|mqueue)$/;
const WRITABLE_BY_OTHERS = 0o022;
const STICKY = 0o1000;

/** Parses the format of proc_pid_mountinfo(5). */
export function parseMounts(table: string): HostMount[] {
  const decode = (text: string) =>
    text.replace(/\\([0-7]{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)));
  return table.split('\n').flatMap((line) => {
    const [id = '', , device = '', root = '', path, ...rest] = line.split(' ');
    const isReadOnly = rest[0]?.startsWith('ro') === true;
    return path === undefined
      ? []
      : { id, isReadOnly, device, root: decode(root), path: decode(path), type: rest[rest.indexOf('-') + 1] ?? '' };
  });
}

/**
 * Checks the files from `/` down to a granted path. Docker resolves the path again after this check, so only root may be able
 * to replace any of them.
 */
export function problemOfChain(chain: readonly HostFile[]): Message | undefined {
  for (const [at, { path, type, uid, mode }] of chain.entries()) {
    if (type === 'l') return msg('grants.is-link', { path });
    const child = chain[at + 1];
    if (child === undefined) break;
    const isProtected = (mode & WRITABLE_BY_OTHERS) === 0 || ((mode & STICKY) !== 0 && child.uid === 0);
    if (uid !== 0 || !isProtected) return msg('grants.is-replaceable', { path });
  }
  return undefined;
}

/** Finds where a path is within its file system. That is the same through every bind mount. */
function locate(path: string, mounts: readonly HostMount[]): HostMount | undefined {
  const mount = mounts
    .filter((each) => isWithin(path, each.path))
    .sort((a, b) => a.path.length - b.path.length)
    .at(-1);
  const parts = `${mount?.root}/${path.slice(mount?.path.length)}`.split('/').filter(Boolean);
  return mount && { ...mount, root: `/${parts.join('/')}` };
}

/** Checks that the agent sees the same files at these paths as Docker does. Its sandbox has its own /home, /tmp and /var/tmp. */
export function problemOfSandbox(
  paths: readonly string[],
  hostMounts: readonly HostMount[],
  ownMounts: readonly HostMount[],
): Message | undefined {
  const path = paths.find((each) => {
    const real = locate(each, hostMounts);
    const seen = locate(each, ownMounts);
    return real?.device !== seen?.device || real?.root !== seen?.root;
  });
  return path === undefined ? undefined : msg('grants.is-hidden', { path });
}

/** Checks that a granted path shares no files with a protected one, and has no mounts below it. No path may contain a link. */
export function problemOfPlace(
  path: string,
  protectedPaths: readonly string[],
  mounts: readonly HostMount[],
): Message | undefined {
  const place = locate(path, mounts);
  if (place && KERNEL_FILE_SYSTEMS.test(place.type)) return msg('grants.overlaps', { path: place.type });
  // A part such as Docker's `volumes` may be mounted from another disk. Deeper mounts belong to containers.
  const parts = mounts.map((each) => each.path).filter((each) => protectedPaths.includes(each.replace(/\/[^/]*$/, '')));
  const exposed = [...protectedPaths, ...parts].find((each) => {
    const other = locate(each, mounts);
    return (
      pathsOverlap(path, each) || (place && other?.device === place.device && pathsOverlap(place.root, other.root))
    );
  });
  if (exposed !== undefined) return msg('grants.overlaps', { path: exposed });
  const below = mounts.find((each) => each.path !== path && isWithin(each.path, path));
  return below && msg('grants.has-mount', { path: below.path });
}

/** Checks the file to which a granted device's name leads. For a directory, Docker would add every device in it. */
export function problemOfDevice({ path, type }: HostFile): Message | undefined {
  if (type === 'b' || !isGrantable(`device:${path}`)) return msg('grants.protected-device', { path });
  return type === 'c' ? undefined : msg('grants.not-a-device', { path });
}
