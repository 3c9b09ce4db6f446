import { ShoalError } from '../../../../protocol/errors.ts';
import { fromDetail, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { operationName } from '../../../../protocol/operation-messages.ts';
import type {
  StackDataOperation,
  StackDataOperationRecord,
  VolumePartRecord,
} from '../../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { STEP_DETAIL_MAX } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import type { OperationKind } from '../../../foundation/operations/operation-kind.ts';
import { stewardField } from '../../../foundation/operations/steward-field.ts';
import { stewardKeyOf } from '../../../storage/volumes/records.ts';
import { partsOf } from './core/next-writes.ts';
import type { StackSnapshotsDeps } from './deps.ts';

/** Describes snapshots and restores of stacks. Each part is one step. */
export const stackDataOperationKind = (deps: StackSnapshotsDeps): OperationKind<StackDataOperationRecord> => ({
  stewardKey: ({ stack }) => stewardKeyOf(stack),
  present: (record) => present(deps, record),
  canRetry: ({ kind }) => kind === 'snapshot-stack',
  retry({ id, kind, stack, stop }) {
    // A restore replaces data, so its user must see a current plan first.
    if (kind === 'restore-stack') throw new ShoalError('conflict', msg('operations.no-retry', { id }));
    return { kind: 'stack-snapshot.create', stack, ...(stop && { stop }) };
  },
});

/** The parent's controller supervises its parts. */
export const partOperationKind = ({ view }: StackSnapshotsDeps): OperationKind<VolumePartRecord> => ({
  stewardKey: ({ stack }) => stewardKeyOf(stack),
  isReferenced: (records, { parentId }) => readOperation(records, parentId) !== undefined,
  present: (part) => ({
    ...part,
    title: toDetail(operationName(part)),
    subject: { type: 'volume', name: part.volumes[0] ?? '' },
    steps: [stepOf(part, view.nameOf(part.hostId))],
    done: Number(part.state === 'succeeded'),
    total: 1,
  }),
});

function stepOf(part: VolumePartRecord, hostName: string): Step {
  const { hostId, bytes, totalBytes, problem } = part;
  const volumes = part.volumes.map((volume) => `${part.stack}/${volume}`);
  const state = part.state === 'succeeded' ? 'done' : part.state;
  const phase = state === 'running' ? part.phase : state;
  return {
    name: `part ${part.id}`,
    title: toDetail(msg('stack-snapshots.step-part', { volumes }), 512),
    depth: 0,
    state,
    ...(phase !== 'cancelled' && { phase: phase === 'pending' ? 'waiting' : phase }),
    hostId,
    hostName,
    bytes,
    totalBytes,
    ...(problem && toDetail(fromDetail(problem), STEP_DETAIL_MAX)),
  };
}

function present({ records, view }: StackSnapshotsDeps, record: StackDataOperationRecord): StackDataOperation {
  const steps = partsOf(records, record).map((part) => stepOf(part, view.nameOf(part.hostId)));
  return {
    ...record,
    ...stewardField(view, stewardKeyOf(record.stack)),
    title: toDetail(operationName(record)),
    subject: { type: 'stack' },
    steps,
    done: steps.filter(({ state }) => state === 'done').length,
    total: record.parts.length,
  };
}
