import type { HostId } from '../../../../../protocol/ids.ts';
import { isRestore } from '../../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { SequentialRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { VolumeRecord } from '../../../../../protocol/schemas/storage/volume.ts';
import { runningBackups } from '../../../../data/backups/core/operations.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { allowListRecords } from '../../../../foundation/access/records.ts';
import { stackIdOf } from '../../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../../foundation/catalog/records.ts';
import { fullMembersOf } from '../../../../foundation/hosts/core/worker-rules.ts';
import { evictionRecords, memberRecords, outsidePauseRecord } from '../../../../foundation/hosts/records.ts';
import { type StandbySet, standbySetsOf } from '../../../../storage/standbys/core/sets.ts';
import {
  copiesOf,
  copyKey,
  generationOf,
  readVolume,
  runningOperationOf,
} from '../../../../storage/volumes/core/copies.ts';
import type { VolumeWork } from '../../../../storage/volumes/core/operations.ts';
import { volumeMove } from '../../../../storage/volumes/core/operations.ts';
import { optionsPurposeOf } from '../../../../storage/volumes/core/plugins.ts';
import { assignedMounts, mayReclaim } from '../../../../storage/volumes/core/worker-volumes.ts';
import { copyRecords, pluginRecords, volumeRecords } from '../../../../storage/volumes/records.ts';
import { linkRecords } from '../../../../traffic/network/records.ts';
import { hasStoppedApps } from '../../../../workloads/apps/core/restore-holds.ts';
import { recordsAt, type ViewPart, type ViewRecord } from '../view-part.ts';

/**
 * Gives a worker the volumes that its replicas mount, and those of which it has a copy. A volume comes with all of its copies, so
 * that the worker knows which one is current. The worker writes none of these: see `volumes/workers/worker-calls.ts`.
 */
export const volumesPart: ViewPart = {
  records({ catalog, hostId, assignments }) {
    const mounted = assignments.flatMap((assignment) =>
      assignedMounts(catalog, assignment).flatMap(({ name, volume }) => [
        // The volume without a replica's suffix has the settings.
        ...settingsOf(catalog, readVolume(catalog, assignment.stack, name)),
        ...settingsOf(catalog, readVolume(catalog, assignment.stack, volume)),
        ...stateOf(catalog, assignment.stack, volume),
      ]),
    );
    const copies = catalog
      .listReadable(copyRecords.prefix())
      .filter(({ value }) => value.hostId === hostId || mayReclaim(catalog, hostId, value));
    const standbys = [...new Set(copies.map(({ value }) => value.stack))]
      .flatMap((stack) => [...new Set(standbySetsOf(catalog, stack).values())])
      .flatMap((set) => (set.hostId === hostId ? leaseRecordsOf(catalog, set) : []));
    const held = copies.flatMap(({ key, value: copy }): ViewRecord[] => {
      const volume = readVolume(catalog, copy.stack, copy.volume);
      // The name of a deleted volume may belong to a new one by now.
      if (copy.state === 'deleted' || volume === undefined || (volume.nfs ?? volume.plugin))
        return [{ key, value: copy }];
      return [...settingsOf(catalog, volume), ...stateOf(catalog, copy.stack, copy.volume)];
    });
    const backedUpWith = hostsPausingWith(
      catalog,
      copies.flatMap(({ value }) => (generationOf(value) > 0 ? value.stack : [])),
    );
    return [
      ...hostsOf(catalog, backedUpWith),
      ...recordsAt(catalog, [outsidePauseRecord.key()]),
      ...catalog
        .listReadable(pluginRecords.prefix())
        .map(({ key, value }) => ({ key, value: { ...value, updatedBy: '' } })),
      ...standbys,
      ...mounted,
      ...held,
    ];
  },
};

/** While stacks are backed up, returns the hosts with their volumes, and with those of the stacks that database links join to them. */
function hostsPausingWith(catalog: CatalogView, own: readonly string[]): HostId[] {
  const backups = own.length > 0 ? runningBackups(catalog) : [];
  if (backups.length === 0) return [];
  const links = catalog.listReadable(linkRecords.prefix()).map(({ value }) => [value.stack, value.database.stack]);
  const stacks = new Set(own);
  for (const stack of stacks)
    for (const other of links.filter((link) => link.includes(stack)).flat()) stacks.add(other);
  if (!backups.some(({ stack }) => stack === undefined || stacks.has(stack))) return [];
  return [...stacks].flatMap((stack) => catalog.list(copyRecords.prefix(stack))).map(({ value }) => value.hostId);
}

function settingsOf(catalog: CatalogView, volume: VolumeRecord | undefined): ViewRecord[] {
  if (volume === undefined) return [];
  const { stack, name, nfs, plugin } = volume;
  const record: ViewRecord = { key: volumeRecords.key(stack, name), value: volume };
  const team = nfs && ownerOf(catalog, 'stack', stack);
  if (team !== undefined) return [record, ...recordsAt(catalog, [allowListRecords.key('team', team)])];
  const options = plugin?.encryptedOptions;
  if (options === undefined) return [record];
  const seal: ViewRecord['seal'] = (reencrypt) => ({
    ...volume,
    plugin: { ...plugin, encryptedOptions: reencrypt(options, optionsPurposeOf(stackIdOf(catalog, stack), name)) },
  });
  return [{ ...record, seal }];
}

/** Each volume gets the settings of its whole set, because the worker may not see the apps that join them. */
function leaseRecordsOf(catalog: CatalogView, set: StandbySet): ViewRecord[] {
  const policy = { standbyIntervalMs: set.intervalMs, autoFailover: set.wantsAutoFailover };
  const volumes = set.names.flatMap((name) => readVolume(catalog, set.stack, name) ?? []);
  return [
    ...volumes.flatMap((volume) => settingsOf(catalog, { ...volume, ...policy })),
    ...hostsOf(
      catalog,
      fullMembersOf(catalog).map(({ hostId }) => hostId as HostId),
    ),
  ];
}

/** A worker accepts transfers, and waits for copies, only from hosts that it knows. */
const hostsOf = (catalog: CatalogView, hostIds: readonly HostId[]): ViewRecord[] =>
  recordsAt(
    catalog,
    hostIds.flatMap((hostId) => [memberRecords.key(hostId), evictionRecords.key(hostId)]),
  );

function stateOf(catalog: CatalogView, stack: string, name: string): ViewRecord[] {
  const operation = runningOperationOf(catalog, readVolume(catalog, stack, name));
  const copies = copiesOf(catalog, stack, name);
  return [
    ...hostsOf(
      catalog,
      copies.map(({ hostId }) => hostId),
    ),
    ...copies.map((copy) => ({ key: copyKey(copy), value: copy })),
    ...(operation ? [{ key: operationRecords.key(operation.id), value: redacted(operation) }] : []),
  ];
}

/** A worker needs only to know which operation runs, on which volumes and hosts, and how far the restore of a stack is. */
function redacted(operation: VolumeWork): SequentialRecord {
  const { updatedAt: _updatedAt, problem: _problem, facts: _facts, ...rest } = operation;
  if (isRestore(operation)) {
    const facts = { hasStoppedApps: hasStoppedApps(operation) };
    return { ...rest, actor: '', input: { volumes: [] }, steps: [], facts, notes: [] };
  }
  const { volumes, hostName } = operation.input;
  const input = volumeMove.is(operation) ? operation.input : { volumes, hostName };
  return { ...rest, actor: '', input, steps: [], notes: [] };
}
