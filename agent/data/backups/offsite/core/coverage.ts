import type { Digest } from '../../../../../protocol/digest.ts';
import { fromAllContainers, imagesOf } from '../../../../../protocol/extra-containers.ts';
import { parseResolvedImage, upstreamOf } from '../../../../../protocol/image-reference.ts';
import type { BackedUpStack, LeftOut } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import type { VolumeCopy, VolumeRecord } from '../../../../../protocol/schemas/storage/volume.ts';
import type { Version } from '../../../../../protocol/schemas/workloads/version.ts';
import { isSystemPath } from '../../../../../protocol/system-paths.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { manifestRecords } from '../../../../images/registry/records.ts';
import { runningOperationOf } from '../../../../stacks/deploys/core/stacks.ts';
import { currentCopy, readVolume } from '../../../../storage/volumes/core/copies.ts';
import { baseName, normalPath, workloadsOf } from '../../../../storage/volumes/core/mounts.ts';
import { volumeRecords } from '../../../../storage/volumes/records.ts';
import { forkOf } from '../../../../workloads/apps/core/stacks.ts';
import { readVersion } from '../../../../workloads/apps/core/versions.ts';
import { appRecords, stackRecords } from '../../../../workloads/apps/records.ts';
import { backupOwnerOf } from './owners.ts';
import { readSchedule } from './schedule.ts';

export interface CoveredVolume {
  readonly volume: VolumeRecord;
  readonly copy: VolumeCopy;
}

/** Splits all volumes into those that a backup must have, and those that it leaves out. One that has never held anything, or is a drill's, is in neither. */
export function volumeCoverage(view: CatalogView): { covered: CoveredVolume[]; leftOut: LeftOut[] } {
  const covered: CoveredVolume[] = [];
  const leftOut: LeftOut[] = [];
  const all = view.list(volumeRecords.prefix()).map(({ value }) => value);
  for (const [stack, volumes] of Map.groupBy(all, (volume) => volume.stack)) {
    if (forkOf(view, stack)?.drill !== undefined) continue;
    const mounts = workloadsOf(view, stack).flatMap((workload) => workload.mounts);
    for (const volume of volumes) {
      const { name, nfs, plugin, image } = volume;
      const base = baseName(name);
      const isWanted =
        volume.backup ??
        readVolume(view, stack, base)?.backup ??
        !mounts.some((mount) => mount.name === base && mount.noBackup);
      const copy = currentCopy(view, stack, name);
      if (nfs ?? plugin) leftOut.push({ reason: nfs ? 'nfs' : 'plugin', stack, name });
      else if (!isWanted) leftOut.push({ reason: 'opted-out', stack, name });
      else if (copy !== undefined && !(copy.isDisposable && image)) covered.push({ volume, copy });
    }
  }
  return { covered, leftOut };
}

/** Lists the stacks that can be restored from the catalog as it is now. */
export const restorableStacks = (view: CatalogView): BackedUpStack[] =>
  view.list(stackRecords.prefix()).flatMap(({ value: { name: stack, deploys, fork } }) => {
    const owner = backupOwnerOf(view, stack);
    const isLeaving = runningOperationOf(view, stack)?.kind === 'stack-remove' || fork?.drill !== undefined;
    return isLeaving || !deploys?.revisions.length ? [] : { stack, ...(owner && { owner }) };
  });

export const deployedVersions = (view: CatalogView): Version[] =>
  view
    .list(appRecords.prefix())
    .flatMap(({ value: app }) =>
      app.deployments
        .flatMap(({ version, rollout }) => (rollout === undefined ? version : [version, rollout.from.version]))
        .flatMap((number) => readVersion(view, app, number) ?? []),
    );

/**
 * Lists the data that backups leave out. A host path counts if an app can write to it.
 *
 * @param hostsOf returns the names of the hosts on which an app has containers. The path must be opted in on each
 */
export function leftOutOf(view: CatalogView, hostsOf: (stack: string, app: string) => readonly string[]): LeftOut[] {
  const optedIn = readSchedule(view)?.hostPaths ?? [];
  const paths = new Map<string, LeftOut>();
  for (const { stack, app, spec } of deployedVersions(view)) {
    for (const bind of fromAllContainers(spec, ({ binds }) => binds)) {
      const [source = '', , options = ''] = bind.split(':');
      const path = normalPath(source);
      if (options.split(',').includes('ro') || isSystemPath(path)) continue;
      const coveredOn = optedIn.filter((each) => `${path}/`.startsWith(`${each.path}/`)).map(({ host }) => host);
      const hosts = hostsOf(stack, app);
      const names =
        hosts.length + coveredOn.length === 0
          ? [path]
          : hosts.filter((host) => !coveredOn.includes(host)).map((host) => `${host}:${path}`);
      for (const name of names) paths.set(`${stack} ${name}`, { reason: 'host-path', stack, name });
    }
  }
  return [...volumeCoverage(view).leftOut, ...paths.values()];
}

/** Returns the sizes of the blobs of the deployed images that were pushed to the mesh, for all platforms. */
export function deployedBlobs(view: CatalogView): Map<Digest, number> {
  const blobs = new Map<Digest, number>();
  for (const { resolvedImage = '' } of deployedVersions(view).flatMap(imagesOf)) {
    const image = parseResolvedImage(resolvedImage);
    if (image === undefined || upstreamOf(image.repository) !== undefined) continue;
    const digests = new Set([image.digest]);
    for (const digest of digests) {
      const manifest = view.get(manifestRecords.key(image.repository, digest));
      if (manifest === undefined) continue;
      for (const child of manifest.manifests) digests.add(child.digest);
      for (const blob of [manifest, manifest.config ?? [], manifest.layers].flat())
        blobs.set(blob.digest, blob.sizeBytes);
    }
  }
  return blobs;
}
