import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { CopyFacts, VolumeRecord } from '../../../protocol/schemas/storage/volume.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import type { VolumesContext } from './context.ts';
import { decideAssignment, type VolumeAssignment } from './core/assignment.ts';
import { type CopyRef, copiesOf, copyKey, generationOf, isSwitching, isUsable, readVolume } from './core/copies.ts';
import { changeCopies, type Observation } from './core/copy-writes.ts';
import { type CopyFate, fateOfCopy } from './core/expired-copies.ts';
import { retirementOf } from './core/old-copies.ts';
import { stewardKeyOf, volumeRecords } from './records.ts';
import { serveWithRecords } from './volume-calls.ts';

/** The decisions about a host's copies that need the whole catalog. A worker asks a member for them, which fails while it is cut off. */
export interface CopyRecorder {
  /** Offers an empty copy for a container to the steward. The records show whether it was accepted. */
  offer(assignment: VolumeAssignment, containerId: ContainerId, signal: AbortSignal): Promise<void>;
  /** Records what a host has observed of a copy. It never overrides another host's decision about it. */
  observe(copy: CopyRef, observed: Observation): Promise<void>;
  /** Takes back a confirmed switch, before a container starts. Returns false if the copy is being replaced, or has been. */
  resume(copy: CopyRef): Promise<boolean>;
  /** Retires a copy, if the switch that its host has confirmed is complete. */
  retire(copy: CopyRef): Promise<void>;
  /** Undoes the deletion of a second history. */
  keepHistory(copy: CopyRef): Promise<void>;
  fateOf(copy: CopyRef, isDiskShort: boolean): Promise<CopyFate>;
  /** Deletes the record of a copy whose Docker volume is gone, or belongs to another copy. */
  forget(copy: CopyRef): Promise<void>;
}

/** A record that this host cannot store is still in its memory, and reaches the other members. */
export function ignoreFullDisk(error: unknown): void {
  if (!(error instanceof ShoalError && error.code === 'not-stored')) throw error;
}

/** Creates the `CopyRecorder` of a member. */
export function createCopyRecorder(context: VolumesContext): CopyRecorder {
  const { records, write, view, clock, stateOf, hostId } = context;
  const request = Type.Object({ volume: VolumeRecord, copy: CopyFacts, isJob: Type.Boolean() });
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
    async observe(copy, observed) {
      const before = records.get(copyKey(copy));
      if (before === undefined) return;
      await write(changeCopies(records, { do: 'observe', copy, observed }));
      const { hostId: host = before.hostId, hostName = before.hostName } = observed;
      if (host === before.hostId) return;
      const message = msg('volumes.event-found', { volume: `${copy.stack}/${copy.volume}`, host: hostName });
      context.events.record({ kind: 'volume.found', message, stack: copy.stack, host });
    },
    async resume(ref) {
      const copy = records.get(copyKey(ref));
      if (copy === undefined || !isUsable(records, copy) || isSwitching(records, copy)) return false;
      await write(changeCopies(records, { do: 'resume', copy })).catch(ignoreFullDisk);
      return true;
    },
    async retire(ref) {
      const copy = records.get(copyKey(ref));
      const retirement = copy && retirementOf(records, copy);
      if (retirement) await write(changeCopies(records, { do: 'retire', copy, ...retirement }));
    },
    async keepHistory(ref) {
      const copy = records.get(copyKey(ref));
      const writes = changeCopies(records, { do: 'keep-history', copy: ref });
      if (copy === undefined || writes.length === 0) return;
      const { stack, id, hostId: host, hostName } = copy;
      const message = msg('volumes.event-copy-kept', { volume: `${stack}/${copy.volume}`, id, host: hostName });
      await write([context.events.writeOf({ kind: 'volume.copy-kept', message, stack, host }), ...writes]);
    },
    async fateOf(ref, isDiskShort) {
      const facts = { elapsedMs: (start: string | number) => elapsedMs(clock, start), stateOf, isDiskShort };
      const read = () => records.get(copyKey(ref));
      const decide = (copy = read()) => (copy ? fateOfCopy(records, copy, facts) : 'kept');
      if (decide() !== 'expired' || read()?.state !== 'retired') return decide();
      // Behind a partition, a user may have switched back to this copy.
      return (await context.hasSeenAllWrites(context.stopped)) ? decide() : 'kept';
    },
    async forget(copy) {
      const { stack, volume } = copy;
      const withData = copiesOf(records, stack, volume).filter((each) => generationOf(each) > 0);
      const isLast = withData.length === 1 && withData[0]?.id === copy.id;
      const isUnwanted = isLast && readVolume(records, stack, volume)?.isAutomatic === true;
      const removal = { key: volumeRecords.key(stack, volume), value: undefined, isFollowUp: true };
      await write([...changeCopies(records, { do: 'forget', copy }), ...(isUnwanted ? [removal] : [])]);
    },
  };
}
