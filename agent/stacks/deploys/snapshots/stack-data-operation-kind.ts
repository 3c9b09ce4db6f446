import { ShoalError } from '../../../../protocol/errors.ts';
import { fromDetail, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { operationName } from '../../../../protocol/operation-messages.ts';
import type {
  StackDataOperation,
  StackDataOperationRecord,
} from '../../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { STEP_DETAIL_MAX } from '../../../../protocol/schemas/foundation/operation-step.ts';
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

function present({ records, view }: StackSnapshotsDeps, record: StackDataOperationRecord): StackDataOperation {
  const steps = partsOf(records, record).map((part): Step => {
    const { hostId, bytes, totalBytes, problem, pausedMs = 0 } = part;
    const volumes = part.volumes.map((volume) => `${part.stack}/${volume}`);
    const state = part.state === 'succeeded' ? 'done' : part.state;
    const phase = state === 'running' ? part.phase : state;
    const seconds = (pausedMs / 1_000).toFixed(2);
    const pause = msg(record.stop ? 'stack-snapshots.stopped-for' : 'stack-snapshots.paused-for', { seconds });
    return {
      name: `part ${part.id}`,
      title: toDetail(msg('stack-snapshots.step-part', { volumes }), 512),
      depth: 0,
      state,
      ...(phase !== 'cancelled' && { phase: phase === 'pending' ? 'waiting' : phase }),
      hostId,
      hostName: view.nameOf(hostId),
      bytes,
      totalBytes,
      ...(problem ? toDetail(fromDetail(problem), STEP_DETAIL_MAX) : pausedMs > 0 && toDetail(pause)),
    };
  });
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
