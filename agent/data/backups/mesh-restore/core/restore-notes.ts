import { upstreamOf } from '../../../../../protocol/images/image-reference.ts';
import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import { IN_MESH } from '../../../../../protocol/schemas/data/backups/stored-data.ts';
import type { ActiveCopy } from '../../../../../protocol/schemas/storage/volume.ts';
import type { VersionSpec } from '../../../../../protocol/schemas/workloads/version.ts';
import { bucketObjectRecords, tagRecords } from '../../../../images/registry/records.ts';
import { keyOfVolume } from '../../../../stacks/deploys/core/stack-data.ts';
import { backupRecords } from '../../../../storage/archives/records.ts';
import { appRecords, versionRecords } from '../../../../workloads/apps/records.ts';
import { lastWithData } from '../../core/last-with-data.ts';
import { pathsLabelOf, restoredConstraints } from './drop-pins.ts';
import type { RestoreInput } from './restore-input.ts';
import { valuesOf } from './restored-records.ts';

const NAMES_MAX = 12;
/** An older loss of data was probably intended. */
const RECENT_MS = 30 * 86_400_000;

/** Returns the parameters of a message that counts names and shows the first ones. */
export const listed = (names: readonly string[]) => ({
  count: names.length,
  names: [...names.toSorted().slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? ['...'] : [])],
});

/** Names the volumes for which an earlier backup has data that the restored one may lack. */
function lossNotes({ meshes: [{ id, takenAt }], stacks }: RestoreInput): Message[] {
  const points = stacks
    .filter((each) => Date.parse(takenAt) - Date.parse(each.takenAt) < RECENT_MS)
    .flatMap((each) => each.volumes.map((volume) => ({ ...volume, id: each.id, createdAt: each.takenAt })));
  const losses = [...Map.groupBy(points, keyOfVolume).values()]
    .filter(([newest]) => newest?.id === id)
    .flatMap((ofVolume) => [...lastWithData(ofVolume.reverse()).keys()].slice(-1));
  return [...Map.groupBy(losses, (each) => each.id)].map(([backup, lost]) =>
    msg('offsite-restore.note-losses', { backup, ...listed(lost.map(keyOfVolume)) }),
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

/** Names the pool machines in a backup, which no restored mesh manages. */
export function machineNotes(records: RestoreInput['records']): Message[] {
  // Their module comes later, so its record kind cannot be imported.
  const machines = records.flatMap(({ key, deleted }) => (deleted ? [] : (/^machines\/(.+)/.exec(key)?.[1] ?? [])));
  return machines.length === 0 ? [] : [msg('offsite-restore.note-machines', listed(machines))];
}

/** Says what the chosen backup lacks, and how to get the host paths that it has. */
export function notesOf(input: RestoreInput, placeholders: readonly ActiveCopy[]): Message[] {
  const { records, meshes, stacks, target, blobs } = input;
  const byBackup = Map.groupBy(placeholders, ({ awaited }) => awaited?.source?.backup ?? meshes[0].id);
  byBackup.delete(meshes[0].id);
  const inBucket = new Set<string>(valuesOf(records, bucketObjectRecords).map(({ digest }) => digest));
  const tags = valuesOf(records, tagRecords)
    .filter(
      ({ repository, digest }) => upstreamOf(repository) === undefined && !blobs.has(digest) && !inBucket.has(digest),
    )
    .map(({ repository, tag }) => `${repository}:${tag}`);
  const gone = valuesOf(records, backupRecords).filter(({ places }) => places.every((place) => place === IN_MESH));
  const withPaths = globalsWithPaths(records);
  const isFailed = (name: string) => meshes[0].failed.some((each) => each.kind === 'host-path' && each.name === name);
  const hostPaths = meshes.flatMap(({ hostPaths: all, takenAt: at }, index) =>
    all.flatMap(({ hostName: host, path, refs: [ref] }) =>
      ref && 'snapshotId' in ref && (index === 0 || isFailed(`${host}:${path}`))
        ? { host, path, at, address: target.address, snapshot: ref.snapshotId.slice(0, 8), stored: ref.path }
        : [],
    ),
  );
  return [
    ...[...byBackup].map(([backup, copies]) =>
      msg('offsite-restore.note-older', {
        backup,
        at: stacks.find(({ id }) => id === backup)?.takenAt ?? '',
        ...listed(copies.map(({ stack, volume }) => `${stack}/${volume}`)),
      }),
    ),
    ...lossNotes(input),
    ...machineNotes(records),
    ...(withPaths.length === 0 ? [] : [msg('offsite-restore.note-global-paths', listed(withPaths))]),
    ...(tags.length === 0 ? [] : [msg('offsite-restore.note-images', listed(tags))]),
    ...(gone.length === 0 ? [] : [msg('offsite-restore.note-in-mesh', { count: gone.length })]),
    ...hostPaths
      .filter((each) => each === hostPaths.find(({ stored }) => stored === each.stored))
      .map((each) => msg('offsite-restore.note-host-path', each)),
  ];
}
