import { posix } from 'node:path';
import { type Message, msg } from '../../messages/message.ts';
import type { LocalMount, StackDocument } from '../../schemas/stacks/stack-document.ts';
import { isRemote, parseNfsShare } from '../../storage/volume-mounts.ts';
import { parseDuration } from '../../units.ts';
import { compact } from './compact.ts';
import { type App, type Context, containersOf, customNameOf } from './context.ts';
import type { Field } from './field.ts';
import { listDirectory, projectPathOf } from './files.ts';
import { checkPathTemplate, templatedVolumeOf } from './mount-templates.ts';
import { appNameOf, hashedName } from './names.ts';

export type Volume = NonNullable<StackDocument['volumes']>[number];

type Source =
  | { readonly kind: 'tmpfs' }
  | {
      readonly kind: 'volume';
      readonly volume: Volume;
      readonly isAnonymous?: boolean;
      readonly isMultiWriter?: boolean;
      /** Whether it stands for an absolute path. */
      readonly isAdopted?: boolean;
    }
  | { readonly kind: 'host' | 'file'; readonly path: string }
  | { readonly kind: 'directory'; readonly path: string; readonly files: readonly string[] };

/** A path in the project. What it becomes depends on all the services that mount it. */
interface LocalPath {
  readonly kind: 'local';
  readonly path: string;
}

/** One item of a service's `volumes`. */
export interface Mount<From = Source> {
  readonly app: App;
  readonly service: Field;
  readonly field: Field;
  readonly target: string;
  readonly isReadOnly: boolean;
  readonly source: From;
  /** The absolute path of a source that is in the project. */
  readonly localPath?: string;
}

export const isBelow = (path: string, directory: string): boolean => path.startsWith(`${directory}/`);

/** Decides where the content of each mount in the stack comes from. */
export function resolveMounts(context: Context, apps: readonly App[]): Mount[] {
  const mounts = apps.flatMap((app) =>
    containersOf(app).flatMap((service) =>
      service
        .get('volumes')
        .items()
        .flatMap((field) => {
          const target = posix.resolve('/', field.get('target').text() ?? '');
          const source = withAdoptedPath(context, field, sourceOf(context, service, field, target));
          return source
            ? { app, service, field, target, source, isReadOnly: field.get('read_only').flag() ?? false }
            : [];
        }),
    ),
  );
  const locals = mounts.flatMap(({ source, ...mount }) => (source.kind === 'local' ? { ...mount, source } : []));
  return mounts.map(({ source, ...mount }) => ({
    ...mount,
    ...(source.kind === 'local' && { localPath: source.path }),
    source: source.kind === 'local' ? localSourceOf(context, { ...mount, source }, locals) : source,
  }));
}

/** Replaces an absolute path with the volume that it became in an adoption. That volume may have moved to another host since. */
function withAdoptedPath(context: Context, field: Field, source: Source | LocalPath | undefined): typeof source {
  if (source?.kind !== 'host' || !context.isVolume?.(source.path)) return source;
  const volume = { name: hashedName(source.path), at: field.at };
  field.note(msg('mapping.adopted-path', { path: source.path, volume: volume.name }));
  return { kind: 'volume', volume, isAdopted: true };
}

function sourceOf(context: Context, service: Field, field: Field, target: string): Source | LocalPath | undefined {
  const type = field.get('type').choice('volume', 'bind', 'tmpfs');
  const source = field.get('source').text() ?? '';
  if (type === 'tmpfs') return { kind: 'tmpfs' };
  if (type === 'bind') {
    if (!source.startsWith('/'))
      return field.error(msg('mapping.expected', { example: './data:/data, /srv/data:/data' }));
    const isRelative = context.project.isRelativeBind(service.key, field.get('target').text() ?? '');
    checkPathTemplate(field, source, isRelative);
    return { kind: isRelative ? 'local' : 'host', path: posix.resolve(source) };
  }
  const found: ReturnType<typeof namedSourceOf> =
    source === ''
      ? { kind: 'volume', isAnonymous: true, volume: { name: hashedName(`${service.key}:${target}`), at: field.at } }
      : withStandby(
          templatedVolumeOf(context, service, source) ?? namedSourceOf(context, context.root.get('volumes', source)),
          context.root.get('volumes', source),
        );
  const noCopy = field.get('volume', 'nocopy');
  if (noCopy.flag() && found?.kind === 'volume' && !isRemote(found.volume)) noCopy.refuse(msg('mapping.why-no-option'));
  const multiWriter = context.root.get('volumes', source, 'x-shoal', 'multiWriter');
  if (!multiWriter.flag() || found === undefined) return found;
  if (found.kind === 'volume') return { ...found, isMultiWriter: true };
  multiWriter.refuse(msg('mapping.why-no-option'));
  return found;
}

function withStandby(found: Source | LocalPath | undefined, definition: Field): Source | LocalPath | undefined {
  const standby = definition.get('x-shoal', 'standby');
  const auto = definition.get('x-shoal', 'autoFailover');
  const delay = definition.get('x-shoal', 'failoverDelay');
  if (found?.kind !== 'volume') {
    for (const field of [standby, auto, delay]) if (field.isSet) field.refuse(msg('mapping.why-no-option'));
    return found;
  }
  const standbyIntervalMs = standby.parse('1m, off', (text) => (/^(off|false)$/i.test(text) ? 0 : parseDuration(text)));
  const settings = { standbyIntervalMs, autoFailover: auto.flag(), failoverDelayMs: delay.parse('2m', parseDuration) };
  return { ...found, volume: { ...found.volume, ...compact(settings) } };
}

function namedSourceOf(context: Context, definition: Field): Source | LocalPath | undefined {
  const customName = customNameOf(context, definition);
  const volume = { name: appNameOf(customName ?? definition.key), at: definition.at };
  if (definition.get('external').flag()) return { kind: 'volume', volume: { ...volume, external: true } };
  const driver = definition.get('driver').text() || 'local';
  const field = definition.get('driver_opts');
  if (driver !== 'local' || field.entries().every((option) => !option.text())) {
    if (customName !== undefined) definition.get('name').note(msg('mapping.volume-name', { volume: volume.name }));
    const plugin = driver !== 'local' && { plugin: { driver, ...compact({ options: field.record() }) } };
    return { kind: 'volume', volume: { ...volume, ...plugin } };
  }
  const { type, o = '', device = '', ...others } = field.record();
  const options = o
    .split(',')
    .map((option) => option.trim())
    .filter(Boolean);
  if (Object.keys(others).length > 0) return field.refuse(msg('mapping.why-volume-driver'));
  if (device !== '' && /^r?bind$/.test(options.filter((option) => option !== 'rw').join()))
    return { kind: device.startsWith('/') ? 'host' : 'local', path: posix.resolve(context.project.directory, device) };
  const address = options.find((option) => option.startsWith('addr='));
  const share = parseNfsShare(
    address ? `${address.slice('addr='.length)}:${device.slice(device.indexOf('/'))}` : device,
  );
  if ((type !== 'nfs' && type !== 'nfs4') || share === undefined) return field.refuse(msg('mapping.why-volume-driver'));
  return {
    kind: 'volume',
    volume: { ...volume, nfs: { ...share, ...compact({ options: options.filter((option) => option !== address) }) } },
  };
}

const isGlobal = ({ app }: Mount<LocalPath>): boolean => app.mode === 'global';

/** Checks whether a service can write to a path, or to a folder in it. A file does not count, because it needs no volume. */
const hasWriter = (
  { files }: Context,
  { source: { path }, app }: Mount<LocalPath>,
  all: readonly Mount<LocalPath>[],
): boolean =>
  all.some(
    (other) =>
      !other.isReadOnly &&
      (other.source.path === path ||
        (isBelow(other.source.path, path) &&
          app.mode !== 'global' &&
          !isGlobal(other) &&
          files.stat(other.source.path)?.kind !== 'file')),
  );

/** Lists the directories above a path that are in the project or are mounted, nearest first. */
export function parentsOf(context: Context, source: string, all: readonly Mount[]): LocalMount['parents'] {
  const parents: LocalMount['parents'] = [];
  for (let parent = posix.dirname(source); parent !== '/'; parent = posix.dirname(parent)) {
    const path = projectPathOf(context, parent);
    if (path.startsWith('./') || all.some(({ localPath }) => localPath === parent))
      parents.push({ path, volume: hashedName(path), subpath: posix.relative(parent, source) });
  }
  return parents;
}

function localSourceOf(context: Context, mount: Mount<LocalPath>, all: readonly Mount<LocalPath>[]): Source {
  const {
    field,
    source: { path: source },
  } = mount;
  const path = projectPathOf(context, source);
  const { kind, isPartial } = context.files.stat(source) ?? {};
  const isWritten = hasWriter(context, mount, all);
  const parents = all.filter((other) => isBelow(source, other.source.path));
  // The plan decides which volume holds such a path, and says so.
  const isNested = !isGlobal(mount) && parents.some((other) => !isGlobal(other) && hasWriter(context, other, all));
  const note = (message: Message) => isNested || field.note(message);
  const parent = parents.find((other) => isWritten || !other.isReadOnly);
  if (parent && !isNested)
    field.warn(msg('mapping.nested-path', { path, parent: projectPathOf(context, parent.source.path) }));
  if (kind === 'file' || kind === 'other') {
    if (mount.isReadOnly) note(msg('mapping.shipped-file', { path }));
    else if (!isNested && all.filter((other) => other.source.path === source).length > 1)
      field.warn(msg('mapping.separate-files', { path }));
    else note(msg('mapping.shipped-writable', { path }));
    return { kind: 'file', path: source };
  }
  const volume = { name: hashedName(path), ...(!isGlobal(mount) && { source: { path } }), at: field.at };
  const names = { path, volume: volume.name };
  if (kind === undefined) {
    if (field.get('bind', 'create_host_path').flag() === false) field.error(msg('mapping.file-unreadable', { path }));
    else if (isWritten && posix.extname(source) === '') note(msg('mapping.missing-path', names));
    else field.warn(msg('mapping.missing-path', names));
    return { kind: 'volume', volume };
  }
  if (!isPartial && context.files.list(source).length === 0) {
    note(msg('mapping.seeded', names));
    return { kind: 'volume', volume };
  }
  const files = isWritten ? undefined : listDirectory(context, source);
  if (files !== undefined && files.length > 0) {
    // A stored source needs the whole directory, including the files that another mount hides.
    for (const file of files) context.files.read(file);
    note(msg('mapping.shipped-directory', { path, count: files.length }));
    return { kind: 'directory', path: source, files };
  }
  if (mount.app.mode === 'global') field.refuse(msg('mapping.why-global-seed'));
  else if (isWritten) note(msg('mapping.seeded', names));
  else field.warn(msg('mapping.seeded-read-only', names));
  return { kind: 'volume', volume: { ...volume, seed: { directory: path } } };
}
