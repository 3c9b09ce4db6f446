import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import { isRemote } from '../../../../protocol/volume-mounts.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { requestCancel } from '../../../foundation/operations/core/lifecycle.ts';
import { readGroup } from '../../../workloads/apps/core/groups.ts';
import { deletionRecords, volumeRecords } from '../records.ts';
import { copiesOf, copyWrite, currentCopy, readVolume, readVolumeOperation, volumeWrite } from './copies.ts';
import { isLeftBehind } from './left-behind.ts';
import { baseName, linkedVolumes, usesOfAll } from './mounts.ts';
import { isAllowedOption } from './nfs.ts';
import { whyNotAllowed } from './plugins.ts';
import { refuseStandby } from './standby-copies.ts';
import { refuseBusy, refuseRemote, refuseUnknown, startOperation } from './start-operation.ts';

const invalid = (pointer: string, detail: Message): Refused => refuse('invalid-request', detail, [{ pointer, detail }]);

function stored(volume: VolumeRecord): Verdict {
  const write = volumeWrite(volume);
  return { ok: true, writes: [write], body: {}, primaryKey: write.key };
}

export function createVolume(command: CommandOf<'volume.create'>, view: CatalogView, context: DecideContext): Verdict {
  const { kind: _kind, group, volume: name, hostId, adopt, ...settings } = command;
  const { nfs, plugin, failover } = settings;
  const isOfReplica = baseName(name) !== name;
  const option = nfs?.options?.find((each) => !isAllowedOption(each));
  if (option !== undefined) return invalid('/nfs/options', msg('volumes.nfs-option', { option }));
  if (nfs !== undefined && hostId !== undefined) return invalid('/host', msg('volumes.nfs-has-no-host'));
  if (nfs !== undefined && isOfReplica) return invalid('/name', msg('volumes.nfs-per-replica', { name }));
  if (plugin && (nfs ?? hostId ?? adopt)) return invalid('/plugin', msg('volumes.plugin-alone'));
  if (plugin && isOfReplica) return invalid('/name', msg('volumes.plugin-per-replica', { name }));
  const notAllowed = plugin && whyNotAllowed(view, plugin.driver);
  if (notAllowed !== undefined) return invalid('/plugin/driver', notAllowed);
  if (!isRemote(settings) && failover === true) return invalid('/failover', msg('volumes.failover-needs-nfs'));
  if (adopt !== undefined && hostId === undefined) return invalid('/host', msg('volumes.adopt-needs-host'));
  if (readGroup(view, group) === undefined)
    return { ...invalid('/group', msg('volumes.no-group', { group })), code: 'not-found' };
  if (readVolume(view, group, name) !== undefined)
    return refuse('already-exists', msg('volumes.exists', { volume: `${group}/${name}` }));
  if (view.list(volumeRecords.prefix(group)).length >= limits.volumesPerGroup)
    return refuse('conflict', msg('volumes.too-many', { max: limits.volumesPerGroup }));
  const volume: VolumeRecord = {
    group,
    name,
    sharing: isOfReplica ? 'per-replica' : 'shared',
    ...settings,
    createdAt: timestamp(context),
  };
  const refused = refuseStandby(view, volume, settings);
  if (refused !== undefined) return refused;
  if (hostId === undefined) return stored(volume);
  return startOperation([volume], { kind: 'volume-create', hostId, ...(adopt && { adopt }) }, view, context);
}

export function updateVolume(
  { kind: _kind, group, volume: name, ...settings }: CommandOf<'volume.update'>,
  view: CatalogView,
): Verdict {
  const volume = readVolume(view, group, name);
  if (volume === undefined) return refuseUnknown(group, name);
  if (!isRemote(volume) && settings.failover === true) return invalid('/failover', msg('volumes.failover-needs-nfs'));
  const turnedOff = settings.standbyIntervalMs === 0 && { autoFailover: false };
  const updated = { ...volume, ...turnedOff, ...settings, isAutomatic: false };
  return refuseStandby(view, updated, settings) ?? stored(updated);
}

/** Deletes a volume. Its copies expire at once, and their hosts delete them when they learn of it. */
export function deleteVolume(
  { group, volume: name }: CommandOf<'volume.delete'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const volume = readVolume(view, group, name);
  if (volume === undefined) return refuseUnknown(group, name);
  const uses = usesOfAll(view, group, [name]);
  const apps = [...new Set(uses.map(({ app }) => app.name))];
  if (apps.length > 0 && !isLeftBehind(view, group, name))
    return refuse('conflict', msg('volumes.in-use', { volume: `${group}/${name}`, apps }));
  const primaryKey = volumeRecords.key(group, name);
  const current = currentCopy(view, group, name);
  const deletion = {
    key: deletionRecords.key(group, name),
    value: { volume, ...(current && { copy: current }), seenBy: [...new Set(uses.map(({ app }) => app.uid))] },
  };
  const expired = copiesOf(view, group, name).map((copy) =>
    copyWrite({ ...copy, generation: 0, expiresAt: timestamp(context), wasCurrent: copy.id === current?.id }),
  );
  return (
    refuseBusy(view, volume) ?? {
      ok: true,
      writes: [{ key: primaryKey, value: undefined }, deletion, ...expired],
      body: {},
      primaryKey,
    }
  );
}

/** Starts moving a volume, together with the volumes on its host that replicas mount with it. */
export function moveVolume(
  { group, volume: name, toHostId, drainId }: CommandOf<'volume.move'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const record = readVolume(view, group, name);
  if (record === undefined) return refuseUnknown(group, name);
  const volume = `${group}/${name}`;
  const copy = currentCopy(view, group, name);
  if (copy === undefined) return refuseRemote(record) ?? refuse('conflict', msg('volumes.unplaced', { volume }));
  const { hostId } = copy;
  if (hostId === toHostId) return refuse('conflict', msg('volumes.already-there', { volume, host: copy.hostName }));
  if (usesOfAll(view, group, [name]).some(({ app }) => app.mode === 'global'))
    return refuse('conflict', msg('volumes.global-stays', { volume }));
  const others = linkedVolumes(view, group, name)
    .filter((other) => other !== name && currentCopy(view, group, other)?.hostId === hostId)
    .flatMap((other) => readVolume(view, group, other) ?? []);
  if (others.length >= limits.volumesPerMove)
    return refuse('conflict', msg('volumes.too-many-linked', { max: limits.volumesPerMove }));
  return startOperation(
    [record, ...others],
    { kind: 'volume-move', hostId, toHostId, ...(drainId && { drainId }) },
    view,
    context,
  );
}

export function resetVolume(
  { group, volume: name, toHostId }: CommandOf<'volume.reset'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const volume = readVolume(view, group, name);
  if (volume === undefined) return refuseUnknown(group, name);
  return startOperation([volume], { kind: 'volume-reset', hostId: toHostId }, view, context);
}

export function cancelOperation(
  { group, operationId: id }: CommandOf<'volume-operation.cancel'>,
  view: CatalogView,
): Verdict {
  const before = readVolumeOperation(view, id);
  if (before?.group !== group) return refuse('not-found', msg('operations.not-found', { id }));
  if (before.parentId) return refuse('conflict', msg('stack-snapshots.is-part', { id, parent: before.parentId }));
  return requestCancel(before);
}
