import type { VolumeSpec } from '../schemas/workloads/version.ts';

const OPTIONS: ReadonlyMap<string, Partial<VolumeSpec>> = new Map<string, Partial<VolumeSpec>>([
  ['rw', {}],
  ['ro', { readOnly: true }],
  ['shared', { sharing: 'shared' }],
  ['per-replica', { sharing: 'per-replica' }],
  ['multi-writer', { multiWriter: true }],
]);
const CONFLICTS = [
  ['ro', 'rw'],
  ['shared', 'per-replica'],
];

/** Parses `NAME:/PATH[:OPTION,...]`, or returns undefined. The caller validates the name. */
export function parseVolumeMount(text: string): VolumeSpec | undefined {
  const [name = '', target = '', list = 'rw', ...rest] = text.split(':');
  const options = list.split(',');
  if (!target.startsWith('/') || rest.length > 0 || !options.every((option) => OPTIONS.has(option))) return undefined;
  if (CONFLICTS.some((pair) => pair.every((option) => options.includes(option)))) return undefined;
  return Object.assign({ name, target }, ...options.map((option) => OPTIONS.get(option)));
}

/** Parses `[NAME:]/PATH[:ro]`, or returns undefined. The caller validates the name. */
export function parseScratchMount(text: string): Pick<VolumeSpec, 'name' | 'target' | 'readOnly'> | undefined {
  const mount = parseVolumeMount(text.startsWith('/') ? `:${text}` : text);
  if (mount === undefined || (mount.sharing ?? mount.multiWriter) !== undefined) return undefined;
  return { ...mount, name: mount.name || scratchNameOf(mount.target) };
}

/** Names a scratch directory after its path. Equal names share a directory, so a hash (FNV-1a) separates `/a/b` from `/a-b`. */
export function scratchNameOf(path: string): string {
  if (/^(\/[A-Za-z0-9]+)+$/.test(path) && path.length <= 64) return path.slice(1).replaceAll('/', '-');
  const hash = new TextEncoder().encode(path).reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), 0x811c9dc5);
  const words = path.match(/[A-Za-z0-9]+/g) ?? ['scratch'];
  return `${words.join('-').slice(0, 48)}_${(hash >>> 0).toString(36)}`;
}

/** Parses `SERVER:/PATH`, where an IPv6 address may be in brackets, or returns undefined. */
export function parseNfsShare(text: string): { server: string; path: string } | undefined {
  const at = text.indexOf(':/');
  return at < 1 ? undefined : { server: text.slice(0, at).replace(/^\[(.*)\]$/, '$1'), path: text.slice(at + 1) };
}

/** Formats an NFS share as `SERVER:/PATH`. */
export const formatNfsShare = ({ server, path }: { readonly server: string; readonly path: string }): string =>
  `${server.includes(':') ? `[${server}]` : server}:${path}`;

/** Checks whether a volume's data is on an NFS server or behind a plugin, so that no host holds a copy of it. */
export const isRemote = (volume: { readonly nfs?: unknown; readonly plugin?: unknown } | undefined): boolean =>
  (volume?.nfs ?? volume?.plugin) !== undefined;

/** Parses one driver option per text, as `KEY=VALUE`. If one is invalid or repeated, it returns its index, because it may hold a password. */
export function parseDriverOptions(texts: readonly string[]): Record<string, string> | number {
  const options = new Map<string, string>();
  for (const [index, text] of texts.entries()) {
    if (/^\s*(#|$)/.test(text)) continue;
    const [, key, value = ''] = /^\s*([^\s=]+)=(.*)$/s.exec(text) ?? [];
    if (key === undefined || options.has(key)) return index;
    options.set(key, value);
  }
  return Object.fromEntries(options);
}
