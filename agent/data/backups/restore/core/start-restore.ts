import { limits } from '../../../../../protocol/limits.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { RestoreTarget } from '../../../../../protocol/schemas/data/backups/restore-operation.ts';
import { isRestore, RestoreInput } from '../../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { VolumeRecord } from '../../../../../protocol/schemas/storage/volume.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { overlay } from '../../../../foundation/catalog/core/overlay.ts';
import type { CatalogView, DecideContext, Refused, Verdict } from '../../../../foundation/catalog/core/verdict.ts';
import { refuse, timestamp } from '../../../../foundation/catalog/core/verdict.ts';
import { mayUseHost } from '../../../../foundation/hosts/core/hosts.ts';
import { lockNameIn, runningOperationsOf } from '../../../../foundation/operations/core/locks.ts';
import { operationType } from '../../../../foundation/operations/core/operation-type.ts';
import { fullNameOf } from '../../../../stacks/deploys/core/stack-data.ts';
import { splitContent } from '../../../../stacks/deploys/core/stacks.ts';
import { currentCopy, ensureVolumeWrite, readVolume } from '../../../../storage/volumes/core/copies.ts';
import { databaseLock, haDatabaseOn } from '../../../../storage/volumes/core/database-owners.ts';
import { volumeLockOf } from '../../../../storage/volumes/core/operations.ts';
import { hostNameOf, refuseWork } from '../../../../storage/volumes/core/start-operation.ts';
import { mayHold } from '../../../../storage/volumes/core/worker-volumes.ts';
import { volumeRecords } from '../../../../storage/volumes/records.ts';
import { putStack, readStack } from '../../../../workloads/apps/core/stacks.ts';
import { isInBin, refuseStopped } from '../../../../workloads/apps/core/stopped-stacks.ts';
import { restoreChunkRecords } from '../records.ts';

export const restoreOperation = operationType('restore', RestoreInput);

export const isSameTeam = (view: CatalogView, stack: string, other: string): boolean =>
  ownerOf(view, 'stack', stack) === ownerOf(view, 'stack', other);

/** Returns the record of a target's volume, which may be new. */
export const volumeOfTarget = (
  view: CatalogView,
  { stack, volume: name, settings }: RestoreTarget,
  createdAt: string,
): VolumeRecord =>
  readVolume(view, stack, name) ?? {
    sharing: name.includes('@') ? 'per-replica' : 'shared',
    ...settings,
    stack,
    name,
    createdAt,
  };

/** Refuses a target outside the team of the restored stack, or on a host that must not get it. */
export function refuseTarget(view: CatalogView, restored: string, target: RestoreTarget): Refused | undefined {
  const { stack, volume: name, hostId, replaces } = target;
  const volume = fullNameOf(target);
  const current = currentCopy(view, stack, name);
  if (!isSameTeam(view, restored, stack)) return refuse('conflict', msg('restores.transferred', { stack }));
  const { volume: own = name } = haDatabaseOn(view, stack, name) ?? {};
  if (own !== name) return refuse('conflict', msg('ha.replica-volume', { volume: `${stack}/${own}` }));
  if (!mayUseHost(view, ownerOf(view, 'stack', stack), hostId)) return refuse('conflict', msg('teams.host-reserved'));
  if (current?.hostId !== hostId && !mayHold(view, hostId, stack, name, true))
    return refuse('conflict', msg('worker-data.not-allowed', { host: hostNameOf(view, hostId), volume }));
  if (replaces !== undefined && current?.id !== replaces)
    return refuse('conflict', msg('restores.changed', { name: volume }));
  return stack === restored && isInBin(view, stack) ? undefined : refuseStopped(view, stack);
}

/** A restore in place backs up the current data without waiting for a slot on the hosts, so each team gets only a few at once. */
function refuseBusyTeam(view: CatalogView, stack: string): Refused | undefined {
  const ids = runningOperationsOf(view)
    .filter((other) => isRestore(other) && other.input.inPlace && isSameTeam(view, stack, other.stack))
    .map(({ id }) => id);
  const max = limits.stackDataOperationsPerTeam;
  return ids.length < max ? undefined : refuse('in-progress', msg('restores.too-many', { max, ids }));
}

/** Starts the operation that replaces the data of all targets, or of none. Creates the stacks and volumes that do not exist. */
export function startRestore(
  { kind: _, stack, content = '', ...input }: CommandOf<'backup.restore'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { volumes: targets, inPlace } = input;
  const volumes = targets.map((target) => volumeOfTarget(view, target, timestamp(context)));
  const [refused = refuseWork(view, volumes)] = targets.flatMap((target) => refuseTarget(view, stack, target) ?? []);
  if (refused !== undefined) return refused;
  const busy = inPlace && refuseBusyTeam(view, stack);
  if (busy !== undefined) return busy;
  const repeated = targets.map(fullNameOf).find((name, index, all) => all.indexOf(name) < index);
  if (repeated !== undefined) return refuse('conflict', msg('restores.repeated', { volume: repeated }));
  const writes = volumes.map(ensureVolumeWrite);
  for (const each of new Set([stack, ...targets.map((target) => target.stack)])) {
    const created = readStack(view, each) ? undefined : putStack({ kind: 'stack.put', stack: each }, view, context);
    if (created?.ok === false) return created;
    writes.push(...(created?.writes ?? []));
    if (overlay(view, writes).list(volumeRecords.prefix(each)).length > limits.volumesPerStack)
      return refuse('conflict', msg('volumes.too-many', { max: limits.volumesPerStack }));
  }
  const locks = [
    ...volumes.map((each) => lockNameIn(stack, { stack: each.stack, name: volumeLockOf(each.name) })),
    ...(inPlace?.databases ?? []).map((each) => lockNameIn(stack, { ...each, name: databaseLock(each.name) })),
    ...(inPlace ? ['restore'] : []),
  ];
  const title = msg('operation-kinds.restore', { stack });
  const started = restoreOperation.start(
    { stack, subject: { type: 'stack' }, title, locks, input },
    view,
    context,
    ...writes,
  );
  if (!started.ok) return started;
  const chunks = splitContent(content).map((value, index) => ({
    key: restoreChunkRecords.key(stack, started.operation.id, index),
    value,
  }));
  return { ...started, writes: [...chunks, ...started.writes] };
}
