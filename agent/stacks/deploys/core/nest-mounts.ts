import { msg } from '../../../../protocol/messages/message.ts';
import type { LocalMount } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { VersionSpec, VolumeSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import { workloadsOf } from '../../../storage/volumes/core/mounts.ts';
import type { PinnedApp, PinnedDocument } from './change-set.ts';
import type { Draft } from './draft.ts';
import type { WrittenFiles } from './written-files.ts';

type Mounts = Pick<VersionSpec, 'files' | 'volumes'>;
type Mount = LocalMount & { readonly isWritten: boolean };
type Parent = LocalMount['parents'][number];

interface Nesting {
  readonly draft: Draft;
  readonly stack: string;
  readonly document: PinnedDocument;
  readonly outdated: ReadonlySet<string>;
  readonly deployed: readonly VolumeSpec[];
}

export const contains = (folder: string, path: string): boolean => `${path}/`.startsWith(`${folder}/`);
const mountsOf = ({ spec }: PinnedApp) => fromAllContainers(spec, ({ volumes }) => volumes);

function mapContainers(app: PinnedApp, change: <T extends Mounts>(container: T, sidecar?: string) => T): PinnedApp {
  const sidecars = app.spec.sidecars?.map((sidecar) => change(sidecar, sidecar.name));
  return { ...app, spec: { ...change(app.spec), ...(sidecars && { sidecars }) } };
}

/**
 * Mounts each relative path that is inside another from the volume of that one. Data never changes its volume.
 *
 * @param outdated the volumes that do not get the user's current files
 */
export function nestMounts(
  draft: Draft,
  stack: string,
  document: PinnedDocument,
  outdated: ReadonlySet<string>,
  written: WrittenFiles,
): PinnedDocument {
  const deployed = workloadsOf(draft.view, stack).flatMap(({ mounts }) => mounts);
  const nesting = { draft, stack, document, outdated, deployed };
  const isWritten = (name: string, { sidecar, target, isFile, isReadOnly }: LocalMount) =>
    isFile &&
    !isReadOnly &&
    written.some(({ app, extra, file }) => app === name && extra === sidecar && file.path === target);
  const nested = document.apps.map(({ localMounts = [], ...app }) =>
    mapContainers(app, (container, sidecar) =>
      localMounts
        .filter((mount) => mount.sidecar === sidecar)
        .reduce((spec, mount) => nest(nesting, spec, { ...mount, isWritten: isWritten(app.name, mount) }), container),
    ),
  );
  const mounts = nested.flatMap(mountsOf);
  const shared = new Set(mounts.flatMap(({ name, subpath, sharing }) => (subpath && sharing === 'shared' ? name : [])));
  const share = (mount: VolumeSpec): VolumeSpec => (shared.has(mount.name) ? { sharing: 'shared', ...mount } : mount);
  const volumes = document.volumes?.filter(
    ({ name, source }) => !source || mounts.some((mount) => mount.name === name),
  );
  return {
    ...document,
    ...(volumes && { volumes }),
    apps: nested.map((app) =>
      mapContainers(app, (spec) => (spec.volumes ? { ...spec, volumes: spec.volumes.map(share) } : spec)),
    ),
  };
}

function nest<T extends Mounts>(nesting: Nesting, spec: T, mount: Mount): T {
  const { target, isFile, isReadOnly } = mount;
  const own = spec.volumes?.find((volume) => volume.target === target);
  const home = homeOf(nesting, mount, own?.name);
  if (home === undefined) return spec;
  const volume: VolumeSpec = {
    name: home.volume,
    target,
    sharing: 'shared',
    subpath: { path: home.subpath, isFile },
    ...(isReadOnly && { readOnly: true }),
  };
  return {
    ...spec,
    ...(spec.files && { files: spec.files.filter(({ path }) => !mount.files.includes(path)) }),
    volumes: own ? spec.volumes?.map((each) => (each === own ? volume : each)) : [...(spec.volumes ?? []), volume],
  };
}

/** Returns the directory from whose volume a path is mounted, and reports why. `own` is absent if the path would be shipped. */
function homeOf(
  { draft, stack, document, outdated, deployed }: Nesting,
  { path, parents, at, isWritten }: Mount,
  own?: string,
): Parent | undefined {
  const exists = (volume: string) => currentCopy(draft.view, stack, volume) !== undefined;
  const sourceOf = ({ volume }: Parent) => document.volumes?.find(({ name }) => name === volume)?.source;
  const declared = parents.filter(sourceOf);
  const current = (own === undefined && declared.length === 0 ? [] : parents).find((parent) =>
    deployed.some(({ name, subpath }) => name === parent.volume && subpath && contains(subpath.path, parent.subpath)),
  );
  const home = current ?? declared.find(({ volume }) => exists(volume)) ?? declared.at(-1);
  if (own !== undefined && exists(own)) {
    if (home) draft.report('warning', msg('stacks.nested-own-volume', { path, parent: home.path, volume: own }), at);
    return undefined;
  }
  if (home === undefined) {
    const old = own && parents.find(({ volume }) => exists(volume));
    if (old)
      draft.report('warning', msg('stacks.nested-left-behind', { path, parent: old.path, volume: old.volume }), at);
    return undefined;
  }
  const names = { path, parent: home.path };
  if (isWritten) {
    draft.report('warning', msg('stacks.nested-written', names), at);
    return undefined;
  }
  const source = sourceOf(home);
  const isLink = source?.listing?.entries.some(
    (entry) => entry.kind === 'symlink' && contains(entry.path, home.subpath),
  );
  if (current === undefined && (isLink || (own === undefined && outdated.has(home.volume)))) {
    draft.report('warning', msg('mapping.nested-path', names), at);
    return undefined;
  }
  draft.report(source ? 'note' : 'warning', msg(source ? 'stacks.nested' : 'stacks.nested-orphan', names), at);
  return home;
}
