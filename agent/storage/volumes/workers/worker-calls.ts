import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { ContainerIdSchema, OperationIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import { CopyFacts } from '../../../../protocol/schemas/storage/volume.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { diskCapacityOf } from '../../../foundation/hosts/core/trusted-record.ts';
import { assignmentRecords } from '../../../foundation/hosts/records.ts';
import { defineCall, type RequestOf } from '../../../foundation/mesh/define-call.ts';
import type { VolumesContext } from '../context.ts';
import type { CopyRecorder } from '../copy-recorder.ts';
import { type CopyRef, copyKey, isDisposable } from '../core/copies.ts';
import { copyFates } from '../core/expired-copies.ts';
import { readVolumeMove } from '../core/operations.ts';
import { mayReclaim, trustedOffer } from '../core/worker-volumes.ts';
import { type MoveTarget, takeOver } from '../move-target.ts';
import { copyRecords } from '../records.ts';
import type { Arrivals } from '../start-guard.ts';

const CALL_MS = 15_000;
/** A worker must not fill the catalog with changes. */
const WRITES_PER_MINUTE_MAX = 600;

const { stack, volume, id, dockerName, sizeBytes, writtenAt, isMissing } = CopyFacts.properties;
const flag = Type.Optional(Type.Boolean());
const imagePath = Type.Optional(Type.String({ pattern: '^(/[^/\\u0000]+)+$', maxLength: 1_024 }));
const done = { response: Type.Null(), timeoutMs: CALL_MS };

export const offerCall = defineCall('volumes.offer', {
  request: Type.Object({ containerId: ContainerIdSchema, volume, id, dockerName, imagePath }),
  ...done,
});
export const reportCall = defineCall('volumes.report', {
  request: Type.Object({
    stack,
    volume,
    id,
    sizeBytes,
    writtenAt,
    isMissing,
    hadWriter: flag,
    isKept: flag,
    isFound: flag,
    isReplaced: flag,
    isWrittenSinceDeletion: flag,
    isDeleted: flag,
  }),
  ...done,
});
const fateCall = defineCall('volumes.fate', {
  request: Type.Object({ stack, volume, id, isDiskShort: Type.Boolean() }),
  response: Type.Enum(copyFates),
  timeoutMs: CALL_MS,
});
const resumeCall = defineCall('volumes.resume', {
  request: Type.Object({ stack, volume, id }),
  response: Type.Boolean(),
  timeoutMs: CALL_MS,
});
const takeOverCall = defineCall('volumes.take-over', { request: OperationIdSchema, ...done });

/** Returns the member that a worker asks. @throws ShoalError host-unreachable while it is cut off */
function uplinkOf({ view, name }: VolumesContext): HostId {
  const uplink = view.stewardOf('');
  if (uplink === undefined) throw new ShoalError('host-unreachable', msg('volumes.host-cut-off', { host: name }));
  return uplink;
}

/** Creates the `CopyRecorder` of a worker. */
export function createWorkerCopyRecorder(context: VolumesContext): CopyRecorder {
  const { calls, stopped: signal } = context;
  const refOf = (copy: CopyRef) => ({ stack: copy.stack, volume: copy.volume, id: copy.id });
  const report = async (request: RequestOf<typeof reportCall>) =>
    void (await calls.call(uplinkOf(context), reportCall, request, { signal }));
  return {
    async offer({ volume: { image }, copy }, containerId, aborted) {
      const request = { ...copy, containerId, ...(image && { imagePath: image.path }) };
      await calls.call(uplinkOf(context), offerCall, request, { signal: aborted });
    },
    observe: (copy, { isDisposable, hostId, sizeBytes, writtenAt, isMissing, hadWriter }) =>
      report({
        ...refOf(copy),
        ...withoutUndefined({ sizeBytes, writtenAt, isMissing, hadWriter }),
        isKept: isDisposable === false,
        isFound: hostId !== undefined,
      }),
    async resume(copy) {
      const uplink = context.view.stewardOf('');
      return uplink !== undefined && (await calls.tryCall(uplink, resumeCall, refOf(copy), { signal })) === true;
    },
    keepHistory: (copy) => report({ ...refOf(copy), isWrittenSinceDeletion: true }),
    retire: (copy) => report({ ...refOf(copy), isReplaced: true }),
    fateOf: async (copy, isDiskShort) =>
      calls.call(uplinkOf(context), fateCall, { ...refOf(copy), isDiskShort }, { signal }),
    forget: (copy) => report({ ...refOf(copy), isDeleted: true }),
  };
}

/** Creates the `Arrivals` of a worker. Its view shows the result of a switch. */
export const createWorkerArrivals = (context: VolumesContext): Arrivals => ({
  takeOver: (copies, signal) =>
    takeOver(context, copies, signal, (move) =>
      context.calls.call(uplinkOf(context), takeOverCall, move.id, { signal }).then(() => false),
    ),
  start: (_copies, start) => start(),
});

/** Makes the decisions about workers' copies, and writes their records. A worker can change neither a generation nor another host's copy. */
export function serveWorkerCalls(context: VolumesContext, copyRecorder: CopyRecorder, target: MoveTarget): void {
  const { calls, catalog, records, view, clock } = context;
  const now = () => timestamp({ nowMs: clock.nowMs() });
  const read = (ref: CopyRef) => records.get(copyRecords.key(ref.stack, ref.volume, ref.id));
  const isOwn = (ref: CopyRef, from: HostId) => (read(ref)?.hostId ?? from) === from;
  let window = { minute: 0, counts: new Map<HostId, number>() };
  const countWrite = (from: HostId) => {
    const minute = Math.floor(clock.monotonicMs() / 60_000);
    if (minute !== window.minute) window = { minute, counts: new Map() };
    const count = window.counts.get(from) ?? 0;
    if (count >= WRITES_PER_MINUTE_MAX)
      throw new ShoalError('rate-limited', msg('worker-data.too-many-changes', { host: view.nameOf(from) }));
    window.counts.set(from, count + 1);
  };

  const offerOf = (request: RequestOf<typeof offerCall>, from: HostId) => {
    const assignment = records.get(assignmentRecords.key(from, request.containerId));
    return assignment && trustedOffer(records, assignment, request, now());
  };
  calls.serve(
    offerCall,
    async (request, { from, signal }) => {
      countWrite(from);
      const offer = offerOf(request, from);
      // An id that was used before belongs to a repeated offer, or to a copy that must not become current again.
      if (offer && !catalog.record(copyKey(offer.copy))) await copyRecorder.offer(offer, request.containerId, signal);
      return null;
    },
    { allowWorker: (request, from) => offerOf(request, from) !== undefined },
  );

  calls.serve(
    reportCall,
    async (report, { from }) => {
      const copy = read(report);
      if (copy === undefined) return null;
      countWrite(from);
      const mayForget = async () =>
        isDisposable(copy) || ['expired', 'taken-over'].includes(await copyRecorder.fateOf(copy, true));
      if (report.isDeleted && (await mayForget())) await copyRecorder.forget(copy);
      else if (report.isWrittenSinceDeletion) await copyRecorder.keepHistory(copy);
      else if (report.isReplaced) await copyRecorder.retire(copy);
      else {
        const { writtenAt, isMissing, hadWriter } = report;
        const sizeBytes = report.sizeBytes && Math.min(report.sizeBytes, diskCapacityOf(view.recordOf(from)));
        await copyRecorder.observe(copy, {
          hostId: from,
          ...withoutUndefined({ sizeBytes, writtenAt, isMissing, hadWriter }),
          ...(report.isDeleted && { isMissing: true }),
          ...(report.isKept && isDisposable(copy) && { isDisposable: false, keptSince: now() }),
        });
      }
      return null;
    },
    {
      allowWorker(report, from) {
        const copy = read(report);
        return (
          isOwn(report, from) || (report.isFound === true && copy !== undefined && mayReclaim(records, from, copy))
        );
      },
    },
  );

  calls.serve(
    fateCall,
    (request) => {
      if (!context.isReady() || !context.mesh.isCaughtUp()) return 'undecided';
      return copyRecorder.fateOf(request, request.isDiskShort);
    },
    { allowWorker: isOwn },
  );

  calls.serve(
    resumeCall,
    (copy, { from }) => {
      countWrite(from);
      return copyRecorder.resume(copy);
    },
    { allowWorker: isOwn },
  );

  calls.serve(
    takeOverCall,
    async (moveId, { signal }) => {
      const move = readVolumeMove(records, moveId);
      if (move !== undefined) await target.requestSwitch(move, signal);
      return null;
    },
    { allowWorker: (moveId, from) => readVolumeMove(records, moveId)?.input.toHostId === from },
  );
}
