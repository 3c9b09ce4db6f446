import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { VolumeCopy, VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { copyKey, copyWrite, readVolume, volumeWrite } from '../../volumes/core/copies.ts';
import { type HostStates, problemOfCopy } from '../../volumes/core/locations.ts';
import { volumeFailover } from '../../volumes/core/operations.ts';
import { isOldCopy } from '../../volumes/core/standby-copies.ts';
import { refuseBusy, refuseUnknown, startOperation } from '../../volumes/core/start-operation.ts';
import { copyRecords, volumeRecords } from '../../volumes/records.ts';
import { type Standby, type StandbySet, standbyOf, standbySetsOf } from './sets.ts';

/** Returns the standby that a user's failover would promote, or why there must be none. */
export function planFailover(
  view: CatalogView,
  { stack, volume: name }: { readonly stack: string; readonly volume: string },
  stateOf: HostStates,
): { readonly set: StandbySet; readonly standby: Standby } | { readonly reason: Message } {
  const volume = `${stack}/${name}`;
  const set = standbySetsOf(view, stack).get(name);
  const standby = set && standbyOf(view, set, name);
  if (set === undefined || standby === undefined) return { reason: msg('standbys.none', { volume }) };
  if (set.sources.every((copy) => problemOfCopy(copy, stateOf) === undefined))
    return {
      reason: msg('standbys.source-is-up', { volume, host: set.sources[0].hostName, standby: standby.hostName }),
    };
  if (standby.hasReplacedData) return { reason: msg('standbys.replaced-data', { volume, stack }) };
  if (stateOf(standby.hostId) !== 'up')
    return { reason: msg('standbys.host-down', { volume, host: standby.hostName }) };
  return { set, standby };
}

/** Starts a failover on the standby's host, which checks again that the volume is unavailable. */
export function failOver(command: CommandOf<'volume.failover'>, view: CatalogView, context: DecideContext): Verdict {
  const { stack, volume: name } = command;
  const record = readVolume(view, stack, name);
  if (record === undefined) return refuseUnknown(stack, name);
  const set = standbySetsOf(view, stack).get(name);
  const standby = set && standbyOf(view, set, name);
  if (set === undefined || standby === undefined)
    return refuse('conflict', msg('standbys.none', { volume: `${stack}/${name}` }));
  const others = standby.copies.flatMap(({ volume }) =>
    volume === name ? [] : (readVolume(view, stack, volume) ?? []),
  );
  const volumes = [record, ...others] as const;
  const title = msg('operation-kinds.volume-failover', { volume: volumes.map((each) => `${stack}/${each.name}`) });
  const input = { isPartial: volumes.length < set.names.length };
  return startOperation(volumeFailover, { volumes, hostId: standby.hostId, title, input }, view, context);
}

function findOldCopy(
  view: CatalogView,
  { stack, volume: name, copy: id }: Omit<CommandOf<'volume-copy.delete'>, 'kind'>,
): { readonly ok: true; readonly copy: VolumeCopy } | Refused {
  const volume = readVolume(view, stack, name);
  if (volume === undefined) return refuseUnknown(stack, name);
  const copy = view.get(copyRecords.key(stack, name, id));
  if (copy === undefined || !isOldCopy(view, copy))
    return refuse('not-found', msg('standbys.no-old-copy', { volume: `${stack}/${name}`, id }));
  return refuseBusy(view, volume) ?? { ok: true, copy };
}

/** Lets an old copy expire. Its record stays until its host has deleted it, which keeps its containers out of routing. */
export function deleteOldCopy(
  command: CommandOf<'volume-copy.delete'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const found = findOldCopy(view, command);
  return found.ok ? accept({}, copyWrite({ ...found.copy, generation: 0, expiresAt: timestamp(context) })) : found;
}

/** Makes an old copy the data of a new volume. No file is copied. */
export function convertOldCopy(
  command: CommandOf<'volume-copy.convert'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack, name } = command;
  const found = findOldCopy(view, command);
  if (!found.ok) return found;
  if (readVolume(view, stack, name) !== undefined)
    return refuseField('already-exists', '/name', msg('volumes.exists', { volume: `${stack}/${name}` }));
  if (view.list(volumeRecords.prefix(stack)).length >= limits.volumesPerStack)
    return refuse('conflict', msg('volumes.too-many', { max: limits.volumesPerStack }));
  const { id, hostId, hostName, dockerName, sizeBytes = 0, isAdopted, isFromHost, directory } = found.copy;
  const origin = {
    ...(isAdopted && { isAdopted }),
    ...(isFromHost && { isFromHost }),
    ...(directory && { directory }),
  };
  const volume: VolumeRecord = { stack, name, sharing: 'shared', createdAt: timestamp(context) };
  const copy = { stack, volume: name, id, hostId, hostName, dockerName, sizeBytes, ...origin };
  return accept({}, volumeWrite(volume), copyWrite({ ...copy, generation: 1 }), {
    key: copyKey(found.copy),
    value: undefined,
  });
}
