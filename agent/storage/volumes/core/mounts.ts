import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version, VersionSpec, VolumeSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { isRemote } from '../../../../protocol/storage/volume-mounts.ts';
import { extrasOf, fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { isActive, isJob } from '../../../../protocol/workloads/run-state.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { mountPointsOf, pathParts } from '../../../workloads/apps/core/file-paths.ts';
import { runsOf } from '../../../workloads/apps/core/runs.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { volumeRecords } from '../records.ts';
import { readVolume } from './copies.ts';

/** A mount from a spec, or one for a path that the image declares as `VOLUME`. */
export interface Mount extends VolumeSpec {
  readonly isFromImage?: boolean;
}

type AppId = Pick<App, 'stack' | 'name'>;

/** Returns the name of a volume without its replica suffix. */
export const baseName = (name: string): string => name.replace(/@.*$/, '');

/**
 * Returns the volume that a replica mounts. The first replica has no suffix, so that an app keeps its data when it declares a
 * volume as per-replica in order to scale.
 *
 * @param replica its number, or the name of its host for a global app
 */
export function volumeNameOf({ name, sharing }: Mount, cluster: string, replica: number | string): string {
  if (sharing !== 'per-replica') return name;
  if (cluster !== 'default') return `${name}@${cluster}.${replica}`;
  return replica === 0 ? name : `${name}@${replica}`;
}

/** Names the volume for an image's `VOLUME`, such as `db_var-lib-mysql`. A hash keeps ambiguous and long names distinct. */
function imageVolumeName(app: string, extra: string | undefined, path: string): string {
  const name = `${extra === undefined ? app : `${app}_${extra}`}_${path.slice(1).replaceAll(/[^A-Za-z0-9]/g, '-')}`;
  const isPlain = extra === undefined && name.length <= 63 && /^(\/[A-Za-z0-9]+)+$/.test(path);
  return isPlain ? name : `${name.slice(0, 54)}-${hashHex(`${app} ${extra ?? ''} ${path}`).slice(0, 8)}`;
}

export const normalPath = (path: string): string => `/${pathParts(path).join('/')}`;

/**
 * Lists the mounts of one container. A volume for an image's `VOLUME` stays mounted while it exists, even if a later image drops
 * the declaration, until the spec mounts something else at its path.
 *
 * @param extra the name of the sidecar or init container
 * @param imagePaths the paths that the image declares, which only a host that has the image knows
 */
export function containerMounts(
  view: CatalogView,
  app: AppId,
  spec: VersionSpec,
  extra: string | undefined,
  imagePaths: readonly string[] = [],
): Mount[] {
  const known = view
    .list(volumeRecords.prefix(app.stack))
    .flatMap(({ value: { name, image } }) =>
      image?.app === app.name && baseName(name) === imageVolumeName(app.name, extra, image.path) ? image.path : [],
    );
  const covered = new Set(mountPointsOf(spec).map(({ path }) => normalPath(path)));
  const fromImage = [...new Set([...known, ...imagePaths])]
    .filter((target) => !covered.has(target))
    .map(
      (target): Mount => ({
        name: imageVolumeName(app.name, extra, target),
        target,
        sharing: 'per-replica',
        isFromImage: true,
      }),
    );
  return [...(spec.volumes ?? []), ...fromImage];
}

/** Lists the mounts of all containers of a replica. */
export const replicaMounts = (view: CatalogView, app: AppId, spec: VersionSpec): Mount[] => [
  ...containerMounts(view, app, spec, undefined),
  ...extrasOf(spec).flatMap((extra) => containerMounts(view, app, extra, extra.name)),
];

export const isWritableBind = (bind: string): boolean => !/:[^:]+:(.*,)?ro(,|$)/.test(bind);

/** Checks whether a replica mounts a local volume, including one that its image declares, or writes to a path of its host. */
export const hasLocalData = (view: CatalogView, app: AppId, spec: VersionSpec): boolean =>
  replicaMounts(view, app, spec).some(({ name }) => !isRemote(readVolume(view, app.stack, name))) ||
  fromAllContainers(spec, ({ binds }) => binds).some(isWritableBind);

/** Lists the volume plugins that the containers of a replica need. */
export function pluginsOf(view: CatalogView, { stack }: AppId, { spec }: Pick<Version, 'spec'>): string[] {
  const mounts = fromAllContainers(spec, ({ volumes }) => volumes);
  return [...new Set(mounts.flatMap(({ name }) => readVolume(view, stack, name)?.plugin?.driver ?? []))];
}

/** Checks whether a replica must stop before its replacement may start. */
export const isExclusive = (view: CatalogView, stack: string, mount: Mount): boolean =>
  mount.readOnly !== true && mount.multiWriter !== true && readVolume(view, stack, mount.name)?.multiWriter !== true;

/** Checks whether a mount writes without allowing for other writers. A plugin may provide a block device, so `shared` is not enough there. */
export const isSoleWriter = (view: CatalogView, stack: string, mount: Mount): boolean =>
  isExclusive(view, stack, mount) &&
  (mount.sharing !== 'shared' || readVolume(view, stack, mount.name)?.plugin !== undefined);

/** Checks whether a mount could disturb another mesh that uses the same storage. A plugin may detach a block device even for a reader. */
export function changesRemote(view: CatalogView, stack: string, mount: Mount): boolean {
  const { nfs, plugin } = readVolume(view, stack, mount.name) ?? {};
  return plugin !== undefined || (nfs !== undefined && mount.readOnly !== true);
}

/** A version with mounts, from which an app may start containers. */
export interface Workload {
  readonly app: App;
  readonly cluster: string;
  readonly version: Version;
  readonly replicas: number;
  readonly mounts: readonly Mount[];
}

export function workloadsOf(view: CatalogView, stack: string): Workload[] {
  return view.list(appRecords.prefix(stack)).flatMap(({ value: app }) => {
    // The deployment of a one-off job only remembers its last version. Its containers come from its runs.
    const deployed = (app.mode === 'job' ? [] : app.deployments).flatMap((deployment) =>
      deployment.rollout === undefined ? deployment : [deployment, { ...deployment, ...deployment.rollout.from }],
    );
    const runs = isJob(app)
      ? runsOf(view, app)
          .filter(isActive)
          .map((run) => ({ ...run, replicas: 0 }))
      : [];
    return [...deployed, ...runs].flatMap(({ cluster, version: number, replicas }) => {
      const version = readVersion(view, app, number);
      const mounts = version === undefined ? [] : replicaMounts(view, app, version.spec);
      return version === undefined || mounts.length === 0 ? [] : { app, cluster, version, replicas, mounts };
    });
  });
}

/** One mount of a volume, with the numbers of the replicas that have it. Jobs and apps without replicas count as replica 0. */
export interface Use extends Workload {
  readonly mount: Mount;
  readonly numbers: readonly number[];
}

export function usesOf(workloads: readonly Workload[], name: string): Use[] {
  const base = baseName(name);
  return workloads.flatMap((workload) =>
    workload.mounts.flatMap((mount) => {
      if (mount.name !== base) return [];
      if (workload.app.mode === 'global') return { ...workload, mount, numbers: [] };
      const numbers = [...Array(Math.max(1, workload.replicas)).keys()].filter(
        (replica) => volumeNameOf(mount, workload.cluster, replica) === name,
      );
      return numbers.length === 0 ? [] : { ...workload, mount, numbers };
    }),
  );
}

/** Returns a volume's name, followed by those of the local volumes that must be on the same host because replicas mount them together. */
export function linkedVolumes(view: CatalogView, stack: string, name: string): string[] {
  const workloads = workloadsOf(view, stack);
  const linked = new Set([name]);
  for (const next of linked) {
    for (const { mounts, numbers, cluster } of usesOf(workloads, next)) {
      const local = mounts.filter((mount) => !isRemote(readVolume(view, stack, mount.name)));
      for (const mount of local) for (const replica of numbers) linked.add(volumeNameOf(mount, cluster, replica));
    }
  }
  return [...linked];
}

/** Lists the uses of several volumes of a stack. */
export function usesOfAll(view: CatalogView, stack: string, names: readonly string[]): Use[] {
  const workloads = workloadsOf(view, stack);
  return names.flatMap((name) => usesOf(workloads, name));
}

/** Checks whether a container belongs to one of the replicas of a use. */
export const isContainerOf = (
  { app, cluster, numbers }: Use,
  container: { readonly appUid: string; readonly cluster: string; readonly replica: number },
): boolean => container.appUid === app.uid && container.cluster === cluster && numbers.includes(container.replica);
