import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { VolumeCopy, VolumeRecord } from '../../../protocol/schemas/storage/volume.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import type { VolumesContext } from './context.ts';
import { decideAssignment, type VolumeAssignment } from './core/assignment.ts';
import { copiesOf, copyKey, copyWrite, readVolume } from './core/copies.ts';
import { mayBeRestored } from './core/deletions.ts';
import { isExpiredCopy } from './core/expired-copies.ts';
import { stewardKeyOf, volumeRecords } from './records.ts';
import { serveWithRecords } from './volume-calls.ts';

export type Observation = Partial<
  Pick<VolumeCopy, 'sizeBytes' | 'isMissing' | 'isDisposable' | 'keptSince' | 'hostId' | 'hostName'>
>;

/** The decisions about a host's copies that need the whole catalog. A worker asks a member for them, which fails while it is cut off. */
export interface CopyRecorder {
  /** Offers an empty copy for a container to the steward. The records show whether it was accepted. */
  offer(assignment: VolumeAssignment, containerId: ContainerId, signal: AbortSignal): Promise<void>;
  /** Records what a host has observed of a copy. It never overrides another host's decision about it. */
  observe(copy: VolumeCopy, change: Observation): Promise<void>;
  /** Decides whether a copy that is not current is deleted now. `undecided`: its deletion may be undone. */
  fateOf(copy: VolumeCopy, isDiskShort: boolean): Promise<'expired' | 'kept' | 'undecided'>;
  /** Deletes the record of a copy whose Docker volume is gone. */
  forget(copy: VolumeCopy): Promise<void>;
}

/** Creates the `CopyRecorder` of a member. */
export function createCopyRecorder(context: VolumesContext): CopyRecorder {
  const { records, write, view, clock, stateOf, hostId } = context;
  const request = Type.Object({ volume: VolumeRecord, copy: VolumeCopy, isJob: Type.Boolean() });
  const assign = serveWithRecords(context, 'volumes.claim', { request, response: Type.Null() }, async (assignment) => {
    if (!context.isReady()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
    await context.steward.change(stewardKeyOf(assignment.volume.stack), () =>
      decideAssignment(records, assignment, stateOf),
    );
    return null;
  });
  return {
    async offer(assignment, _containerId, signal) {
      const { stack, name } = assignment.volume;
      await assign(view.stewardOf(stewardKeyOf(stack)) ?? hostId, { stack, volumes: [name] }, assignment, signal);
    },
    async observe(copy, change) {
      const latest = records.get(copyKey(copy));
      if (latest === undefined) return;
      const observed = { ...latest, ...change };
      await write([{ ...copyWrite(observed), isFollowUp: true }]);
      if (observed.hostId === latest.hostId) return;
      const message = msg('volumes.event-found', { volume: `${copy.stack}/${copy.volume}`, host: observed.hostName });
      context.events.record({ kind: 'volume.found', message, stack: copy.stack, host: observed.hostId });
    },
    async fateOf(copy, isDiskShort) {
      if (mayBeRestored(records, copy)) return 'undecided';
      const facts = { elapsedMs: (start: string | number) => elapsedMs(clock, start), stateOf, isDiskShort };
      return isExpiredCopy(records, copy, facts) ? 'expired' : 'kept';
    },
    async forget(copy) {
      const { stack, volume } = copy;
      const isLast =
        copy.generation > 0 &&
        copiesOf(records, stack, volume).every(({ id, generation }) => id === copy.id || generation === 0);
      const isUnwanted = isLast && readVolume(records, stack, volume)?.isAutomatic === true;
      const keys = [copyKey(copy), ...(isUnwanted ? [volumeRecords.key(stack, volume)] : [])];
      await write(keys.map((key) => ({ key, value: undefined, isFollowUp: true })));
    },
  };
}
