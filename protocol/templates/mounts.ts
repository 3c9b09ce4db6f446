import { posix } from 'node:path';
import { hasDefaultName } from '../compose/loader/discover-project.ts';
import {
  child,
  entriesOf,
  isMapping,
  itemsOf,
  mapChildren,
  type Node,
  textOf,
  update,
  withFields,
} from '../compose/loader/tree.ts';
import { hashedName } from '../compose/mapping/names.ts';

const PATH_LENGTH_MAX = 256;
/** Few templates say which of their files are scripts. */
const DEFAULT_MODE = 0o755;

export interface InlineFile {
  readonly text: string;
  readonly mode: number;
}

/** Checks whether a path is in the project, and has no meaning to the loader. */
const isPlainPath = (path: string): boolean =>
  path.length <= PATH_LENGTH_MAX &&
  path.split('/').every((name) => /^[\w.@+-]+$/.test(name) && !/^\.\.?$/.test(name)) &&
  path !== '.env' &&
  !hasDefaultName(path);

/** Coolify keeps `~` in the directory of the service, and allows slashes in the name of a volume. */
const withPlainSource = (text: string): string =>
  text.replace(/^~(?=[/:]|$)/, '.').replace(/^\w[\w./-]*(?=:)/, (name) => name.replace(/\/$/, '').replaceAll('/', '-'));

/** Moves the inline `content` of a service's mounts to `files`. No such file is ever written to a host's path, whatever its `source`. */
export function withoutContent(service: Node, files: Map<string, InlineFile>): Node {
  const convert = (mount: Node): Node => {
    if (!isMapping(mount))
      return typeof mount.value === 'string' ? { ...mount, value: withPlainSource(mount.value) } : mount;
    const written = withPlainSource(textOf(child(mount, 'source')));
    const content = child(mount, 'content');
    const plain = withFields(mount, { content: undefined, is_directory: undefined, isDirectory: undefined });
    if (content === undefined || content.value === null) return withFields(plain, { source: written || undefined });
    const wanted = posix.normalize(written);
    const text = textOf(content);
    const isFree = isPlainPath(wanted) && (files.get(wanted)?.text ?? text) === text;
    const path = isFree ? wanted : `files/${hashedName(`${mount.at.key.slice(0, PATH_LENGTH_MAX)} ${written}`)}`;
    const mode = child(mount, 'mode')?.value ?? DEFAULT_MODE;
    const bits = typeof mode === 'number' ? mode : Number.parseInt(String(mode), 8);
    files.set(path, { text, mode: bits >= 0 && bits <= 0o777 ? Math.trunc(bits) : DEFAULT_MODE });
    return withFields(plain, { type: 'bind', source: `./${path}`, mode: undefined });
  };
  return update(service, 'volumes', (mounts) => mapChildren(mounts, convert));
}

function volumeNameOf(mount: Node): string | undefined {
  if (!isMapping(mount)) return /^(\w[\w.-]*):/.exec(textOf(mount))?.[1];
  const source = textOf(child(mount, 'source'));
  return textOf(child(mount, 'type')) === 'volume' && /^\w[\w.-]*$/.test(source) ? source : undefined;
}

/** Declares the named volumes that the services use. */
export function withVolumes(root: Node): Node {
  const volumes = new Map(entriesOf(child(root, 'volumes')));
  for (const [, service] of entriesOf(child(root, 'services')))
    for (const mount of itemsOf(child(service, 'volumes'))) {
      const name = volumeNameOf(mount);
      if (name !== undefined && !volumes.has(name)) volumes.set(name, { at: mount.at, value: new Map() });
    }
  return volumes.size === 0 ? root : withFields(root, { volumes: { at: root.at, value: volumes } });
}
