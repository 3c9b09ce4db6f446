import { upstreamOf } from '../../../../protocol/image-reference.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { BackedUpPath } from '../../../../protocol/schemas/backup-manifest.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/volume.ts';
import { bucketObjectRecords, tagRecords } from '../../../images/records.ts';
import { snapshotRecords } from '../../../snapshots/records.ts';
import { valuesOf } from '../../core/restored-records.ts';
import { paths } from '../../offsite/core/layout.ts';
import type { Recovery } from './recovery.ts';

const NAMES_MAX = 12;

/** Returns the parameters of a message that counts names and shows the first ones. */
export const listed = (names: readonly string[]) => ({
  count: names.length,
  names: [...names.toSorted().slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? ['...'] : [])],
});

/** Says what the chosen backup lacks, and how to get the host paths that it has. */
export function notesOf(
  { records, manifests, target, blobs }: Recovery,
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
      msg('recovery.note-older', {
        backup,
        at: sources[0]?.takenAt ?? '',
        ...listed(sources.map(({ group, volume }) => `${group}/${volume}`)),
      }),
    ),
    ...(tags.length === 0 ? [] : [msg('recovery.note-images', listed(tags))]),
    ...(snapshots.length === 0 ? [] : [msg('recovery.note-snapshots', { count: snapshots.length })]),
    ...[...hostPaths].map(([stored, { path, hostName: host, snapshotId, takenAt: at }]) =>
      msg('recovery.note-host-path', {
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
