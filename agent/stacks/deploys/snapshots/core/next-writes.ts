import type { ErrorCode } from '../../../../../protocol/errors.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../../protocol/messages/message.ts';
import { problemOf } from '../../../../../protocol/problem.ts';
import type { Problem } from '../../../../../protocol/schemas/foundation/common.ts';
import type {
  StackDataOperationRecord,
  VolumePartRecord,
} from '../../../../../protocol/schemas/foundation/operation.ts';
import { isVolumePart } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView, Write } from '../../../../foundation/catalog/core/verdict.ts';
import { endOperation, operationWrite, readOperation } from '../../../../foundation/operations/core/lifecycle.ts';
import { dataSinceAfterRestore } from '../../../../storage/snapshots/core/snapshots.ts';
import { stackSnapshotRecords } from '../../../../storage/snapshots/records.ts';
import {
  activation,
  copiesMadeBy,
  currentCopy,
  expiry,
  hasTakenEffect,
  KEEP_REPLACED_MS,
  runningOperationOf,
} from '../../../../storage/volumes/core/copies.ts';
import type { HostStates } from '../../../../storage/volumes/core/locations.ts';
import { fullNameOf } from './stack-data.ts';
import { dropStackSnapshot, expiredByReleaseCommand, isSameTeam, snapshotsIn } from './stack-snapshots.ts';

type Parent = StackDataOperationRecord;
type Part = VolumePartRecord;

/** What the steward sees of the mesh. */
export interface MeshState {
  readonly nowMs: number;
  readonly nameOf: (hostId: HostId) => string;
  readonly stateOf: HostStates;
  /** Whether a host has been unreachable for too long to wait for it. */
  readonly isLost: (hostId: HostId) => boolean;
  /** False on the smaller side of a partition that began after the operation. */
  readonly mayProceed: boolean;
  readonly hasMajority: boolean;
}

/** Lists the parts of an operation whose records have arrived. */
export const partsOf = (view: CatalogView, { parts }: Parent): Part[] =>
  parts.flatMap(({ id }) => readOperation(view, id) ?? []).filter(isVolumePart);

/** Checks whether a host has stopped its containers for a restore. From then on, only the steward decides which data they get. */
export const hasStopped = ({ kind, phase }: Part): boolean =>
  kind === 'restore-part' && (phase === 'finalizing' || phase === 'switched');

/** Returns the steward's next writes for a running operation, or none if it must wait. */
export function nextWrites(view: CatalogView, parent: Parent, mesh: MeshState): Write[] {
  const parts = partsOf(view, parent);
  const areAll = (test: (part: Part) => boolean) => parts.length === parent.parts.length && parts.every(test);
  if (parent.phase === 'starting') {
    const isDone = areAll(({ state, hostId }) => state !== 'running' || mesh.isLost(hostId));
    return isDone ? [operationWrite(endOperation(parent, undefined, mesh.nowMs))] : [];
  }
  // An earlier steward may have switched the volumes, so that a failure is no longer possible.
  const failure = parts.some((part) => hasTakenEffect(view, part)) ? undefined : failureOf(view, parent, parts, mesh);
  if (failure !== undefined) {
    const [code, reason] = failure;
    const outcome =
      parent.kind === 'snapshot-stack' ? msg('stack-snapshots.not-taken') : msg('stack-snapshots.unchanged');
    const problem = problemOf(code, msg('common.lines', { lines: [reason, outcome] }), parent.id);
    return [operationWrite(endOperation(parent, problem, mesh.nowMs))];
  }
  if (!mesh.mayProceed) return [];
  if (parent.phase === 'stopping') return areAll(hasStopped) ? switchWrites(view, parent, parts, mesh.nowMs) : [];
  if (parent.kind === 'snapshot-stack')
    return areAll(({ state }) => state === 'succeeded') ? recordWrites(view, parent, mesh.nowMs) : [];
  const areFilled = areAll((part) => part.phase === 'stopping' || hasStopped(part));
  return areFilled ? [operationWrite({ ...parent, phase: 'stopping' })] : [];
}

/** Ends the parts that a lost host has left of an ended operation. It touches no copy: the host may only be cut off. */
export function lostPartWrites(view: CatalogView, parent: Parent, { isLost, nameOf, nowMs }: MeshState): Write[] {
  const lost = partsOf(view, parent).filter(({ state, hostId }) => state === 'running' && isLost(hostId));
  return lost.map((part) => {
    const reason = msg('volumes.host-unavailable', { host: nameOf(part.hostId) });
    const problem = hasTakenEffect(view, part) ? undefined : problemOf('host-unreachable', reason, part.id);
    return operationWrite(endOperation(part, problem, nowMs));
  });
}

function failureOf(
  view: CatalogView,
  parent: Parent,
  parts: readonly Part[],
  { nameOf, stateOf, isLost, mayProceed, hasMajority }: MeshState,
): [ErrorCode, Message] | undefined {
  if (parent.cancelRequested) return ['cancelled', msg('apps.cancelled')];
  const isConsequence = ({ codedDetail }: Problem) => codedDetail?.code === 'volumes.other-copy-failed';
  const mayKnowCause = ({ state, problem }: Part) => (problem ? !isConsequence(problem) : state === 'running');
  for (const { problem, hostId } of parts) {
    if (problem === undefined || (isConsequence(problem) && parts.some(mayKnowCause))) continue;
    return [problem.code as ErrorCode, msg('common.labelled', { label: nameOf(hostId), text: fromDetail(problem) })];
  }
  // Switching needs half of the members and giving up needs more, so the two sides of a partition cannot do one each.
  const mayGiveUp = parent.phase === 'stopping' ? hasMajority : mayProceed;
  const lost = parts.find((part) => part.state === 'running' && !hasStopped(part) && isLost(part.hostId));
  if (lost && mayGiveUp) return ['host-unreachable', msg('volumes.host-unavailable', { host: nameOf(lost.hostId) })];
  if (parent.phase === 'stopping') return undefined;
  const foreign = parts.find(({ stack }) => !isSameTeam(view, parent.stack, stack));
  if (foreign) return ['conflict', msg('stack-snapshots.transferred', { stack: foreign.stack })];
  for (const target of parent.targets ?? []) {
    // No part would stop the containers on that host.
    const { hostId = target.hostId } = currentCopy(view, target.stack, target.volume) ?? {};
    if (hostId !== target.hostId && stateOf(hostId) === 'up')
      return ['conflict', msg('stack-snapshots.host-returned', { volume: fullNameOf(target), host: nameOf(hostId) })];
  }
  return undefined;
}

/** Makes all new copies current in one write. */
function switchWrites(view: CatalogView, parent: Parent, parts: readonly Part[], nowMs: number): Write[] {
  const copies = parts.flatMap((part) => copiesMadeBy(view, part));
  if (copies.length !== parent.targets?.length) return [];
  const writes = copies
    .filter(({ generation }) => generation === 0)
    .flatMap((copy) => {
      const replaced = currentCopy(view, copy.stack, copy.volume);
      const { source } = parent.targets?.find((target) => fullNameOf(target) === fullNameOf(copy)) ?? {};
      const dataSince = source?.type === 'snapshot' && dataSinceAfterRestore(view, { ...copy, id: source.id });
      return [
        activation(view, { ...copy, ...(dataSince && { dataSince }) }),
        ...(replaced ? [expiry(replaced, nowMs + KEEP_REPLACED_MS)] : []),
      ];
    });
  return [...writes, operationWrite({ ...parent, phase: 'starting', isCommitted: true })];
}

/** Records the stack snapshot, and applies retention in the same write. */
function recordWrites(view: CatalogView, parent: Parent, nowMs: number): Write[] {
  const { draft, ...rest } = parent;
  const snapshots = draft ? snapshotsIn(view, draft) : [];
  if (draft === undefined || snapshots.length < draft.members.length) return [];
  const [createdAt = draft.createdAt] = snapshots.map((snapshot) => snapshot.createdAt).sort();
  return [
    { key: stackSnapshotRecords.key(draft.stack, draft.id), value: { ...draft, createdAt } },
    ...expiredByReleaseCommand(view, draft, parent.keep).flatMap((set) => dropStackSnapshot(view, set)),
    operationWrite(endOperation(rest, undefined, nowMs)),
  ];
}

/** Returns a volume whose lock its part does not hold, because two stewards have started operations on it at once. */
export const takenVolumeOf = (view: CatalogView, parts: readonly Part[]): string | undefined =>
  parts.flatMap(({ id, stack, volumes }) =>
    volumes.flatMap((volume) =>
      runningOperationOf(view, { stack, name: volume })?.id === id ? [] : fullNameOf({ stack, volume }),
    ),
  )[0];
