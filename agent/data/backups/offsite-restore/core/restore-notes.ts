import { upstreamOf } from '../../../../../protocol/image-reference.ts';
import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { BackedUpPath } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import type { VolumeCopy } from '../../../../../protocol/schemas/storage/volume.ts';
import type { VersionSpec } from '../../../../../protocol/schemas/workloads/version.ts';
import { overlay } from '../../../../foundation/catalog/core/overlay.ts';
import { bucketObjectRecords, tagRecords } from '../../../../images/registry/records.ts';
import { snapshotRecords } from '../../../../storage/snapshots/records.ts';
import { appRecords, versionRecords } from '../../../../workloads/apps/records.ts';
import { valuesOf } from '../../core/restored-records.ts';
import { paths } from '../../offsite/core/layout.ts';
import { keyOfVolume } from '../../offsite/core/tasks.ts';
import { backupRecords, pageRecords } from '../../offsite/records.ts';
import { offsiteRestoreRecord } from '../records.ts';
import { pathsLabelOf, restoredConstraints } from './drop-pins.ts';
import { recentLosses } from './recent-losses.ts';
import type { RestoreInput } from './restore-input.ts';

const NAMES_MAX = 12;

/** Returns the parameters of a message that counts names and shows the first ones. */
export const listed = (names: readonly string[]) => ({
  count: names.length,
  names: [...names.toSorted().slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? ['...'] : [])],
});

/** Names the volumes for which an earlier backup has data that the restored one may lack. */
function lossNotes(records: RestoreInput['records'], [{ meshId, volumes }]: RestoreInput['manifests']): Message[] {
  const index = records.flatMap(({ key, value, deleted }) =>
    !deleted && (backupRecords.owns(key) || pageRecords.owns(key)) ? { key, value: JSON.parse(value) } : [],
  );
  const meshIds = [meshId, ...(valuesOf(records, offsiteRestoreRecord)[0]?.meshIds ?? [])];
  const lossBefore = recentLosses(overlay({ get: () => undefined, list: () => [] }, index), meshIds);
  return [...Map.groupBy(volumes, lossBefore)].flatMap(([backup, lost]) =>
    backup === undefined ? [] : msg('offsite-restore.note-losses', { backup, ...listed(lost.map(keyOfVolume)) }),
  );
}

/** Lists the global apps that have host paths, and do not wait for them. */
function globalsWithPaths(records: RestoreInput['records']): string[] {
  const versions = Map.groupBy(valuesOf(records, versionRecords), ({ appUid }) => appUid);
  return valuesOf(records, appRecords).flatMap(({ stack, name, uid, mode, deployments }) => {
    const deployed = versions.get(uid)?.filter(({ number }) => deployments.some(({ version }) => version === number));
    const waits = (spec: VersionSpec, isGlobal: boolean) =>
      restoredConstraints(stack, name, spec, isGlobal).some(({ label }) => label === pathsLabelOf(stack, name));
    const lacksPaths = mode === 'global' && deployed?.some(({ spec }) => waits(spec, false) && !waits(spec, true));
    return lacksPaths ? `${stack}/${name}` : [];
  });
}

/** Says what the chosen backup lacks, and how to get the host paths that it has. */
export function notesOf(
  { records, manifests, target, blobs }: RestoreInput,
  placeholders: readonly VolumeCopy[],
): Message[] {
  const older = placeholders
    .flatMap(({ awaited }) => awaited?.source ?? [])
    .filter(({ backupId }) => backupId !== manifests[0].id);
  const inBucket = new Set<string>(valuesOf(records, bucketObjectRecords).map(({ digest }) => digest));
  const tags = valuesOf(records, tagRecords)
    .filter(
      ({ repository, digest }) => upstreamOf(repository) === undefined && !blobs.has(digest) && !inBucket.has(digest),
    )
    .map(({ repository, tag }) => `${repository}:${tag}`);
  const snapshots = valuesOf(records, snapshotRecords).filter(({ seeded }) => !seeded);
  const withPaths = globalsWithPaths(records);
  const failedPaths = manifests[0].failed.filter(({ kind }) => kind === 'host-path').map(({ name }) => name);
  const hostPaths = new Map<string, BackedUpPath>();
  for (const [index, manifest] of manifests.entries())
    for (const each of manifest.hostPaths) {
      const key = paths.hostPath(each.hostName, each.path);
      if (!hostPaths.has(key) && (index === 0 || failedPaths.includes(`${each.hostName}:${each.path}`)))
        hostPaths.set(key, each);
    }
  return [
    ...[...Map.groupBy(older, ({ backupId }) => backupId)].map(([backup, sources]) =>
      msg('offsite-restore.note-older', {
        backup,
        at: sources[0]?.takenAt ?? '',
        ...listed(sources.map(({ stack, volume }) => `${stack}/${volume}`)),
      }),
    ),
    ...lossNotes(records, manifests),
    ...(withPaths.length === 0 ? [] : [msg('offsite-restore.note-global-paths', listed(withPaths))]),
    ...(tags.length === 0 ? [] : [msg('offsite-restore.note-images', listed(tags))]),
    ...(snapshots.length === 0 ? [] : [msg('offsite-restore.note-snapshots', { count: snapshots.length })]),
    ...[...hostPaths].map(([stored, { path, hostName: host, snapshotId, takenAt: at }]) =>
      msg('offsite-restore.note-host-path', {
        path,
        host,
        at,
        address: target.address,
        snapshot: snapshotId.slice(0, 8),
        stored,
      }),
    ),
  ];
}
