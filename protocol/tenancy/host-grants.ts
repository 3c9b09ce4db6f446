import type { VersionSpec } from '../schemas/workloads/version.ts';
import { type NamedPrivilege, type Privilege, pathOfPrivilege } from './team-values.ts';

/** A granted path must not be, contain or lie in one of these. Each host adds its real data directories. */
export const PROTECTED_PATHS: readonly string[] = [
  '/boot',
  '/dev',
  '/etc',
  '/proc',
  '/root',
  '/run',
  '/sys',
  '/var/run',
  '/var/lib/containerd',
  '/var/lib/docker',
  '/var/lib/shoal',
];

/** The usual names of devices that give control of a host. The host also refuses block devices with other names. */
const PROTECTED_DEVICES = [
  // Disks, and the character devices that send commands to them.
  /^((s|h|v|xv)d[a-z]+\d*|root|btrfs-control|zfs)$/,
  /^(nvme|mmcblk|loop|dm-|mtd|(md|nbd|rbd|sr|sg|ng|zd|z?ram|pmem|dax)\d)/,
  /^(block|bsg|disk|mapper|md|raw|zvol)(\/|$)/,
  // Memory, firmware and power.
  /^(k?mem|port|core|kmsg|nvram|snapshot|cuse|watchdog\d*|ipmi\d*|cpu\/.*)$/,
  // The terminals of the host's users.
  /^(console|tty\d+|vcs.*|uinput|uhid|pts\/.*)$/,
  // Names that any user can create, or that depend on who opens them.
  /^(shm|mqueue|hugepages|fd|std(in|out|err))(\/|$)/,
];

/** Checks whether a normalized path is another one, or lies in it. */
export const isWithin = (path: string, parent: string): boolean =>
  parent === '/' || `${path}/`.startsWith(`${parent}/`);

/** Checks whether two normalized paths are equal, or one contains the other. */
export const pathsOverlap = (a: string, b: string): boolean => isWithin(a, b) || isWithin(b, a);

/** Checks that a path is absolute and normalized, and has no colon, template or control character. */
export const isPlainPath = (path: string): boolean => /^(\/(?!\.\.?(\/|$))[^/:{}\p{C}]+)+$/u.test(path);

/** Checks what the name of a path or device alone reveals. Only a host can check the file itself. */
export function isGrantable(privilege: NamedPrivilege): boolean {
  const path = pathOfPrivilege(privilege);
  if (!isPlainPath(path)) return false;
  if (privilege.startsWith('path:')) return !PROTECTED_PATHS.some((each) => pathsOverlap(path, each));
  return path.startsWith('/dev/') && !PROTECTED_DEVICES.some((pattern) => pattern.test(path.slice('/dev/'.length)));
}

/** Removes the slash that shell completion leaves after a directory. */
export const withoutTrailingSlash = <Text extends string>(text: Text) => text.replace(/(?<=[^:])\/$/, '') as Text;

const orHostAccess = (privilege: NamedPrivilege): Privilege => (isGrantable(privilege) ? privilege : 'host-access');

/** Returns the narrowest privilege that allows a bind mount. Relabelling changes the host's files, and propagation adds mounts later. */
export function privilegeOfBind(bind: string): Privilege {
  const [source = '', , mode = ''] = bind.split(':');
  const options = mode.split(',').filter((option) => option !== 'private' && option !== 'rprivate');
  return options.join() === 'ro' ? orHostAccess(`path:${withoutTrailingSlash(source)}`) : 'host-access';
}

/** Returns the narrowest privilege that allows an entry of `devices`. */
export const privilegeOfDevice = (device: string): Privilege => orHostAccess(`device:${device.split(':')[0]}`);

/** Where NVIDIA's runtime is Docker's default, this variable alone gives a container GPUs. */
export const GPU_VARIABLE = 'NVIDIA_VISIBLE_DEVICES';

export const hasGpuVariable = ({ env }: Pick<VersionSpec, 'env'>): boolean =>
  !['', 'void', 'none'].includes(env?.[GPU_VARIABLE] ?? '');
