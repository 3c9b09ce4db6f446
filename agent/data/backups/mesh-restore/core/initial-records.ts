import { parseRules, writeConstraint } from '../../../../../protocol/foundation/constraints.ts';
import { type HostId, ulid } from '../../../../../protocol/ids.ts';
import { msg, toDetail } from '../../../../../protocol/messages/message.ts';
import { offsiteRestoreLimits } from '../../../../../protocol/schemas/data/backups/mesh-restore.ts';
import type { ActiveCopy } from '../../../../../protocol/schemas/storage/volume.ts';
import type { DnsZoneRecord } from '../../../../../protocol/schemas/traffic/dns-zone.ts';
import type { App } from '../../../../../protocol/schemas/workloads/app.ts';
import type { StackRecord } from '../../../../../protocol/schemas/workloads/stack.ts';
import type { Version } from '../../../../../protocol/schemas/workloads/version.ts';
import { isRemote } from '../../../../../protocol/storage/volume-mounts.ts';
import { memberRecords } from '../../../../foundation/access/records.ts';
import { EMPTY_VIEW } from '../../../../foundation/catalog/core/overlay.ts';
import type { AnyRecordKind } from '../../../../foundation/catalog/core/record-kind.ts';
import {
  assignmentRecords,
  clusterRecords,
  hostIntentRecords,
  outsidePauseRecord,
  restartRecords,
  subnetRecords,
} from '../../../../foundation/hosts/records.ts';
import { parseHistoryKey } from '../../../../foundation/mesh/core/records/keys.ts';
import type { CatalogRecord } from '../../../../foundation/mesh/core/records/record.ts';
import {
  backupRecords,
  fileListRecords,
  meshBackupRecords,
  seedRecords,
  walPieceRecords,
} from '../../../../storage/archives/records.ts';
import { isActive } from '../../../../storage/volumes/core/copies.ts';
import { changeCopies } from '../../../../storage/volumes/core/copy-writes.ts';
import { copyRecords, deletionRecords, volumeRecords } from '../../../../storage/volumes/records.ts';
import { dnsZoneRecords } from '../../../../traffic/dns/records.ts';
import { ingressSettingsRecord } from '../../../../traffic/ingress/records.ts';
import { lanLeaseRecords } from '../../../../traffic/network/records.ts';
import { specHashOf } from '../../../../workloads/apps/core/versions.ts';
import { appRecords, restoreRecord, stackRecords, versionRecords } from '../../../../workloads/apps/records.ts';
import { type AnyBackup, isOffSite, joinData, onlyIn } from '../../core/places.ts';
import { targetRecords } from '../../places/records.ts';
import { meshScheduleRecord } from '../../schedules/records.ts';
import { walArchiveRecords } from '../../wal/records.ts';
import { offsiteRestoreRecord } from '../records.ts';
import { restoredConstraints, withoutPins } from './drop-pins.ts';
import type { RestoreInput } from './restore-input.ts';
import { listed, notesOf } from './restore-notes.ts';
import { restoredLogs } from './restored-logs.ts';
import { newRecords, restoredRecords, valuesOf } from './restored-records.ts';
import { withoutReplicas } from './without-replicas.ts';

/** These describe the hosts of the old mesh, or data that only they had. Subnets would make the tunnel contact those hosts. */
const droppedKinds = [
  walArchiveRecords,
  walPieceRecords,
  fileListRecords,
  assignmentRecords,
  hostIntentRecords,
  restartRecords,
  subnetRecords,
  lanLeaseRecords,
  copyRecords,
  deletionRecords,
  seedRecords,
  restoreRecord,
  outsidePauseRecord,
  offsiteRestoreRecord,
];
/** No Docker volume of this name has the label of a placeholder, so no host takes one for its own copy. */
const PLACEHOLDER_NAME = 'not-restored';

/** Returns the first catalog of a mesh that is restored from an off-site backup. It is paused, and names no old host. */
export function initialRecords(saved: RestoreInput, kinds: readonly AnyRecordKind[]): CatalogRecord[] {
  const input = withoutReplicas(saved);
  const { records, meshes, member, target } = input;
  const [{ id: backupId, takenAt: backedUpAt }] = meshes;
  const hostId = member.hostId as HostId;
  const restoredAt = member.joinedAt;
  const unpinned = new Set<string>();
  const globals = new Set(valuesOf(records, appRecords).flatMap(({ mode, uid }) => (mode === 'global' ? uid : [])));
  const kept = restoredRecords({ records, backedUpAt }, member, kinds).flatMap((record) => {
    const key = parseHistoryKey(record.key)?.of ?? record.key;
    if (targetRecords.key(target) === key || droppedKinds.some((kind) => kind.owns(key))) return [];
    if (!record.deleted && (backupRecords.owns(key) || meshBackupRecords.owns(key))) return onlyOffsite(record);
    const changes = record.deleted ? undefined : changesOf(key, record.value, { ...input, globals, unpinned });
    return changes === undefined
      ? record
      : { ...record, value: JSON.stringify({ ...JSON.parse(record.value), ...changes }) };
  });
  const { placeholders, ...logs } = restoredLogs(input, placeholdersOf(input));
  const pins = unpinned.size === 0 ? [] : [msg('offsite-restore.note-pins', listed([...unpinned]))];
  const notes = [...input.notes, ...pins, ...logs.notes, ...notesOf(input, placeholders)];
  const shown = notes.slice(0, offsiteRestoreLimits.notes - 1);
  if (shown.length < notes.length) shown.push(msg('offsite-restore.note-more', { count: notes.length - shown.length }));
  const writes = [
    { key: outsidePauseRecord.key(), value: { hostId, hostName: member.name, pausedAt: restoredAt } },
    { key: targetRecords.key(target), value: target },
    {
      key: offsiteRestoreRecord.key(),
      value: {
        backupId,
        backedUpAt,
        volumeCount: placeholders.filter(({ awaited }) => awaited?.source).length,
        notes: shown.map((note) => toDetail(note, offsiteRestoreLimits.detailLength)),
      },
    },
    ...logs.writes,
    ...placeholders.flatMap((copy) =>
      changeCopies(EMPTY_VIEW, { do: 'activate', copy, with: { awaited: copy.awaited } }),
    ),
  ];
  return [...kept, ...newRecords(writes, member)];
}

/** What a backup had in the mesh is gone with the old hosts. */
function onlyOffsite(record: CatalogRecord): CatalogRecord[] {
  const backup: AnyBackup = JSON.parse(record.value);
  const places = backup.places.filter(isOffSite);
  return places.length === 0 ? [] : [{ ...record, value: JSON.stringify(onlyIn(backup, places)) }];
}

interface Unpinning extends Pick<RestoreInput, 'hash' | 'member'> {
  /** The uids of the global apps. */
  readonly globals: ReadonlySet<string>;
  /** Receives the names of what had a pin. */
  readonly unpinned: Set<string>;
}

/** Returns the fields that free a record from the old hosts. */
function changesOf(key: string, json: string, { hash, member, globals, unpinned }: Unpinning): object | undefined {
  if (volumeRecords.owns(key)) return { plannedHostId: undefined };
  if (meshScheduleRecord.owns(key)) return { hostPaths: undefined };
  if (stackRecords.owns(key)) {
    const { deploys }: StackRecord = JSON.parse(json);
    return deploys && { deploys: { ...deploys, inventory: { ...deploys.inventory, pins: {} } } };
  }
  if (dnsZoneRecords.owns(key)) {
    const { provider, chosenNameServers }: DnsZoneRecord = JSON.parse(json);
    if (provider !== 'mesh') return undefined;
    // The other name servers count as removed, which raises an alert until the user has replaced them.
    const [first, ...others] = chosenNameServers;
    const chosen = [{ ...first, hostId: member.hostId, hostName: member.name }, ...others];
    return { chosenNameServers: chosen, nameServerHosts: undefined, updatedAt: member.joinedAt };
  }
  if (appRecords.owns(key)) {
    const { deployments }: App = JSON.parse(json);
    // A probation would take the replicas that wait for their data for a failed version, and roll it back.
    return {
      deployments: deployments.map(({ homes: _homes, skipped: _skipped, probation: _probation, ...rest }) => rest),
    };
  }
  if (clusterRecords.owns(key)) {
    const { selector, name } = JSON.parse(json);
    if (withoutPins(selector).length < selector.length) unpinned.add(`cluster/${name}`);
    return { selector: withoutPins(selector) };
  }
  if (ingressSettingsRecord.owns(key)) {
    const selector = parseRules(JSON.parse(json).selector);
    if (withoutPins(selector).length === selector.length) return undefined;
    unpinned.add('ingress');
    return { selector: withoutPins(selector).map(writeConstraint) };
  }
  if (!versionRecords.owns(key)) return undefined;
  const version: Version = JSON.parse(json);
  const [, stack = '', app = ''] = key.split('/');
  const { constraints: before = [], ...rest } = version.spec;
  const constraints = restoredConstraints(stack, app, version.spec, globals.has(version.appUid));
  if (JSON.stringify(constraints) === JSON.stringify(before)) return undefined;
  if (withoutPins(before).length < before.length) unpinned.add(`${stack}/${app}`);
  const spec = { ...rest, ...(constraints.length > 0 && { constraints }) };
  return { spec, specHash: specHashOf({ ...version, spec }, hash) };
}

/** Returns a placeholder for each volume that had data, whether or not a backup has that data. */
function placeholdersOf({ records, meshes, stacks, member }: RestoreInput): ActiveCopy[] {
  const nameOf = ({ stack, name }: { readonly stack?: string; readonly name: string }) => `${stack}/${name}`;
  const filled = valuesOf(records, copyRecords)
    .filter(isActive)
    .filter(({ isDisposable }) => !isDisposable);
  const copies = new Map(
    filled.toSorted((a, b) => a.generation - b.generation).map((copy) => [`${copy.stack}/${copy.volume}`, copy]),
  );
  const chosen = stacks.filter(({ id }) => id === meshes[0].id);
  const failed = new Set(chosen.flatMap((each) => each.failed.filter(({ kind }) => kind === 'volume').map(nameOf)));
  const leftOut = new Set(chosen.flatMap((each) => each.leftOut.map(nameOf)));
  const stored = Map.groupBy(
    stacks.flatMap(({ id, volumes }) => volumes.map((each) => ({ ...each, id }))),
    nameOf,
  );
  const [oldHost] = valuesOf(records, memberRecords);
  return valuesOf(records, volumeRecords).flatMap((volume, index): ActiveCopy | [] => {
    const name = nameOf(volume);
    const copy = copies.get(nameOf(volume));
    // An earlier backup may have a deleted volume of the same name.
    const newest = stored.get(name)?.find(({ settings }) => settings.createdAt === volume.createdAt);
    const isLacking = failed.has(name) || (copy !== undefined && !leftOut.has(name));
    const found =
      newest && (newest.id === meshes[0].id || isLacking) ? { backup: newest.id, data: joinData([newest]) } : undefined;
    const place = copy ?? (oldHost && { hostId: oldHost.hostId as HostId, hostName: oldHost.name });
    if (isRemote(volume) || place === undefined || (copy === undefined && !found && !failed.has(name))) return [];
    // The old mesh may itself have been waiting for this data.
    const source = found ?? copy?.awaited?.source;
    // An earlier backup may be from before an upgrade.
    const database = (found && newest?.database) || copy?.database;
    return {
      stack: volume.stack,
      volume: volume.name,
      id: ulid(Date.parse(member.joinedAt) - index, () => 0),
      hostId: place.hostId,
      hostName: place.hostName,
      dockerName: PLACEHOLDER_NAME,
      state: 'active',
      generation: 1,
      ...(database && { database }),
      isMissing: true,
      awaited: source === undefined ? {} : { source },
    };
  });
}
