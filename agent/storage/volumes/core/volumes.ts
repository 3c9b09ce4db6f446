import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import { isRemote } from '../../../../protocol/storage/volume-mounts.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { hasPrimary, replicasLock } from '../../../workloads/apps/core/planned-stops.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { databaseRecords, deletionRecords, volumeRecords } from '../records.ts';
import { copiesOf, currentCopy, readVolume, volumeWrite } from './copies.ts';
import { type CopyChange, changeCopies } from './copy-writes.ts';
import { isLeftBehind, isOnDrainedHost } from './left-behind.ts';
import { baseName, linkedVolumes, usesOfAll } from './mounts.ts';
import { isAllowedOption } from './nfs.ts';
import { volumeCreation, volumeMove, volumeReset } from './operations.ts';
import { whyNotAllowed } from './plugins.ts';
import { refuseStandby } from './standby-copies.ts';
import { hostNameOf, refuseBusy, refuseRemote, refuseUnknown, startOperation } from './start-operation.ts';

const invalid = (pointer: string, detail: Message): Refused => refuse('invalid-request', detail, [{ pointer, detail }]);

function stored(volume: VolumeRecord): Verdict {
  const write = volumeWrite(volume);
  return { ok: true, writes: [write], body: {}, primaryKey: write.key };
}

export function createVolume(command: CommandOf<'volume.create'>, view: CatalogView, context: DecideContext): Verdict {
  const { kind: _kind, stack, volume: name, hostId, adopt, ...settings } = command;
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
  if (readStack(view, stack) === undefined)
    return { ...invalid('/stack', msg('volumes.no-stack', { stack })), code: 'not-found' };
  if (readVolume(view, stack, name) !== undefined)
    return refuse('already-exists', msg('volumes.exists', { volume: `${stack}/${name}` }));
  if (view.list(volumeRecords.prefix(stack)).length >= limits.volumesPerStack)
    return refuse('conflict', msg('volumes.too-many', { max: limits.volumesPerStack }));
  const volume: VolumeRecord = {
    stack,
    name,
    sharing: isOfReplica ? 'per-replica' : 'shared',
    ...settings,
    createdAt: timestamp(context),
  };
  const refused = refuseStandby(view, volume, settings);
  if (refused !== undefined) return refused;
  if (hostId === undefined) return stored(volume);
  const title = msg('operation-kinds.volume-create', { volume: `${stack}/${name}` });
  const { plannedHostId: _planned, ...chosen } = settings;
  const input = { ...(adopt && { adopt }), settings: chosen };
  return startOperation(volumeCreation, { volumes: [volume], hostId, title, input }, view, context);
}

export function updateVolume(
  { kind: _kind, stack, volume: name, ...settings }: CommandOf<'volume.update'>,
  view: CatalogView,
): Verdict {
  const volume = readVolume(view, stack, name);
  if (volume === undefined) return refuseUnknown(stack, name);
  if (!isRemote(volume) && settings.failover === true) return invalid('/failover', msg('volumes.failover-needs-nfs'));
  const turnedOff = settings.standbyIntervalMs === 0 && { autoFailover: false };
  const updated = { ...volume, ...turnedOff, ...settings, isAutomatic: false };
  return refuseStandby(view, updated, settings) ?? stored(updated);
}

/** Deletes a volume. The hosts of its copies remove them when they learn of it. */
export function deleteVolume({ stack, volume: name }: CommandOf<'volume.delete'>, view: CatalogView): Verdict {
  const volume = readVolume(view, stack, name);
  if (volume === undefined) return refuseUnknown(stack, name);
  const uses = usesOfAll(view, stack, [name]);
  const apps = [...new Set(uses.map(({ app }) => app.name))];
  if (apps.length > 0 && !isLeftBehind(view, stack, name) && !isOnDrainedHost(view, stack, name))
    return refuse('conflict', msg('volumes.in-use', { volume: `${stack}/${name}`, apps }));
  const primaryKey = volumeRecords.key(stack, name);
  const current = currentCopy(view, stack, name);
  const database = view.list(databaseRecords.prefix(stack)).find(({ value }) => value.volume === name)?.value;
  const deletion = {
    key: deletionRecords.key(stack, name),
    value: {
      volume,
      ...(current && { copy: current }),
      ...(database && { database }),
      seenBy: [...new Set(uses.map(({ app }) => app.uid))],
    },
  };
  const deleted = changeCopies(
    view,
    ...copiesOf(view, stack, name).map(
      (copy): CopyChange => ({ do: 'delete', copy, wasCurrent: copy.id === current?.id }),
    ),
  );
  return (
    refuseBusy(view, volume) ?? {
      ok: true,
      writes: [{ key: primaryKey, value: undefined }, deletion, ...deleted],
      body: {},
      primaryKey,
    }
  );
}

/** Starts moving a volume, together with the volumes on its host that replicas mount with it. */
export function moveVolume(
  { stack, volume: name, toHostId, drainId }: CommandOf<'volume.move'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const record = readVolume(view, stack, name);
  if (record === undefined) return refuseUnknown(stack, name);
  const volume = `${stack}/${name}`;
  const copy = currentCopy(view, stack, name);
  if (copy === undefined) return refuseRemote(record) ?? refuse('conflict', msg('volumes.unplaced', { volume }));
  const { hostId } = copy;
  if (hostId === toHostId) return refuse('conflict', msg('volumes.already-there', { volume, host: copy.hostName }));
  if (usesOfAll(view, stack, [name]).some(({ app }) => app.mode === 'global'))
    return refuse('conflict', msg('volumes.global-stays', { volume }));
  const others = linkedVolumes(view, stack, name)
    .filter((other) => other !== name && currentCopy(view, stack, other)?.hostId === hostId)
    .flatMap((other) => readVolume(view, stack, other) ?? []);
  if (others.length >= limits.volumesPerMove)
    return refuse('conflict', msg('volumes.too-many-linked', { max: limits.volumesPerMove }));
  const volumes = [record, ...others] as const;
  const input = { toHostId, toHostName: hostNameOf(view, toHostId), ...(drainId && { drainId }) };
  const title = msg('operation-kinds.volume-move', {
    volume: volumes.map((each) => `${stack}/${each.name}`),
    from: copy.hostName,
    to: input.toHostName,
  });
  const uses = usesOfAll(view, stack, linkedVolumes(view, stack, name)).filter(({ version }) =>
    hasPrimary(version.spec),
  );
  const locks = [...new Set(uses.map(({ app }) => replicasLock(app.name)))];
  return startOperation(volumeMove, { volumes, hostId, title, input, locks }, view, context);
}

export function resetVolume(
  { stack, volume: name, toHostId }: CommandOf<'volume.reset'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const volume = readVolume(view, stack, name);
  if (volume === undefined) return refuseUnknown(stack, name);
  const title = msg('operation-kinds.volume-reset', { volume: `${stack}/${name}` });
  return startOperation(volumeReset, { volumes: [volume], hostId: toHostId, title, input: {} }, view, context);
}
