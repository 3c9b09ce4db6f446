import { ulid } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { VolumeCopy, VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { copyRecords, volumeRecords } from '../records.ts';
import { copiesOf, copyKey, currentCopy, generationOf, readVolume, volumeWrite } from './copies.ts';
import { changeCopies } from './copy-writes.ts';
import { linkedVolumes } from './mounts.ts';
import { isOldCopy, isSecondHistory } from './old-copies.ts';
import { volumeSwitch } from './operations.ts';
import { refuseBusy, refuseUnknown, startOperation } from './start-operation.ts';

function findOldCopy(
  view: CatalogView,
  { stack, volume: name, copy: id }: Omit<CommandOf<'volume-copy.delete'>, 'kind'>,
): { readonly ok: true; readonly volume: VolumeRecord; readonly copy: VolumeCopy } | Refused {
  const volume = readVolume(view, stack, name);
  if (volume === undefined) return refuseUnknown(stack, name);
  const copy = view.get(copyRecords.key(stack, name, id));
  if (copy === undefined || !isOldCopy(view, copy))
    return refuse('not-found', msg('volumes.no-old-copy', { volume: `${stack}/${name}`, id }));
  return refuseBusy(view, volume) ?? { ok: true, volume, copy };
}

/** Deletes an old copy. Its record stays until its host has removed it, which keeps its containers out of routing. */
export function deleteOldCopy(
  command: CommandOf<'volume-copy.delete'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const found = findOldCopy(view, command);
  if (!found.ok) return found;
  const { copy } = found;
  const historyAt = isSecondHistory(view, copy) ? timestamp(context) : undefined;
  return {
    ok: true,
    writes: changeCopies(view, { do: 'delete', copy, historyAt }),
    body: {},
    primaryKey: copyKey(copy),
  };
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
  const volume = volumeWrite({ stack, name, sharing: 'shared', createdAt: timestamp(context) });
  const as = { volume: name, id: ulid(context.nowMs, context.rng) };
  const writes = [volume, ...changeCopies(view, { do: 'reuse', copy: found.copy, as })];
  return { ok: true, writes, body: {}, primaryKey: volume.key };
}

/**
 * Starts making an old copy current. The volumes that replicas mount with it must be on the same host, so each of them that is
 * elsewhere switches to its latest old copy there.
 */
export function switchToOldCopy(
  command: CommandOf<'volume.switch'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const found = findOldCopy(view, command);
  if (!found.ok) return found;
  const { stack, volume: name, hostId, hostName: host } = found.copy;
  const volumes: [VolumeRecord, ...VolumeRecord[]] = [found.volume];
  const copyIds = [found.copy.id];
  for (const other of linkedVolumes(view, stack, name).slice(1)) {
    const volume = readVolume(view, stack, other);
    const current = currentCopy(view, stack, other);
    if (volume === undefined || current === undefined || current.hostId === hostId) continue;
    if (current.isDisposable && volume.image) continue;
    const copy = latestOldCopyOn(view, current, hostId);
    if (copy === undefined) {
      const names = { volume: `${stack}/${name}`, other: `${stack}/${other}`, host };
      return refuse('conflict', msg('volumes.switch-would-split', names));
    }
    volumes.push(volume);
    copyIds.push(copy.id);
  }
  if (volumes.length > limits.volumesPerMove)
    return refuse('conflict', msg('volumes.too-many-linked', { max: limits.volumesPerMove }));
  const title = msg('operation-kinds.volume-switch', { volume: volumes.map((each) => `${stack}/${each.name}`), host });
  return startOperation(volumeSwitch, { volumes, hostId, title, input: { copyIds } }, view, context);
}

const latestOldCopyOn = (view: CatalogView, { stack, volume }: VolumeCopy, hostId: string): VolumeCopy | undefined =>
  copiesOf(view, stack, volume)
    .filter((copy) => copy.hostId === hostId && isOldCopy(view, copy))
    .sort(
      (a, b) =>
        Number(isSecondHistory(view, b)) - Number(isSecondHistory(view, a)) || generationOf(b) - generationOf(a),
    )[0];
