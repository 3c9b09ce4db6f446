import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { MoveOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { DrainVolumes } from '../../../workloads/apps/core/deploy/version-volumes.ts';
import { copyRecords } from '../records.ts';
import { hasTakenEffect, isActive, isCurrent, readVolume } from './copies.ts';
import { isContainerOf, usesOfAll } from './mounts.ts';
import type { VolumeMove } from './operations.ts';

const ATTEMPTS_MAX = 3;

/** The next volume to move, with its earlier attempts. */
interface NextMove {
  readonly copy: VolumeCopy;
  readonly attempts: readonly VolumeMove[];
}

/**
 * Decides what a drain does with the volumes of its host. They move one at a time. Even without `moveVolumes`, a volume for an
 * image's `VOLUME` moves if it was empty when the drain began: Redis, for example, first writes its data when it is stopped.
 *
 * @param hasTarget checks whether any other host may hold a volume
 * @param primaries the host's containers that are primaries. Their volumes move last
 */
export function planDrain(
  view: CatalogView,
  drain: MoveOperationRecord,
  moves: readonly VolumeMove[],
  hasTarget: (copy: VolumeCopy) => boolean,
  primaries: readonly ContainerState[] = [],
): DrainVolumes & { readonly next?: NextMove } {
  if (moves.some(({ state }) => state === 'running')) return { state: 'moving' };
  const isFromImage = ({ stack, volume }: VolumeCopy) => readVolume(view, stack, volume)?.image !== undefined;
  const copies = view
    .list(copyRecords.prefix())
    .map(({ value }) => value)
    .filter(isActive)
    .filter((copy) => copy.hostId === drain.hostId && copy.isMissing !== true && isCurrent(view, copy))
    .filter(({ stack, volume }) => usesOfAll(view, stack, [volume]).every(({ app }) => app.mode !== 'global'));
  const { empty = [], kept = [] } = Object.groupBy(copies, (copy) =>
    copy.isDisposable && isFromImage(copy) ? 'empty' : 'kept',
  );
  const isOfPrimary = ({ stack, volume }: VolumeCopy) =>
    primaries.some((c) => c.stack === stack && usesOfAll(view, stack, [volume]).some((use) => isContainerOf(use, c)));
  const left = kept
    .filter((copy) => drain.moveVolumes === true || (isFromImage(copy) && (copy.keptSince ?? '') >= drain.createdAt))
    .map((copy) => ({
      copy,
      attempts: moves.filter(({ stack, input }) => stack === copy.stack && input.volumes.includes(copy.volume)),
    }))
    // A failed move is tried again after the others. For example, an app that must run with a database can only follow it.
    .sort((a, b) => Number(isOfPrimary(a.copy)) - Number(isOfPrimary(b.copy)) || a.attempts.length - b.attempts.length);
  const next = left.find(
    ({ copy, attempts }) => hasTarget(copy) && attempts.length < ATTEMPTS_MAX && attempts.at(-1)?.state !== 'cancelled',
  );
  if (next !== undefined) return { state: 'moving', next };
  const { stack, volume } = left.find(({ copy }) => !hasTarget(copy))?.copy ?? {};
  if (volume !== undefined)
    return { state: 'failed', reason: msg('volumes.drain-no-target', { volume: `${stack}/${volume}` }) };
  const failed =
    left[0]?.attempts.at(-1) ?? moves.find((move) => move.state === 'failed' && hasTakenEffect(view, move));
  if (failed === undefined) return { state: empty.length > 0 ? 'settling' : 'done' };
  const reason = fromDetail(failed.problem ?? { detail: '' });
  return {
    state: 'failed',
    reason: msg('volumes.drain-failed', { volume: `${failed.stack}/${failed.input.volumes[0]}`, reason }),
  };
}
