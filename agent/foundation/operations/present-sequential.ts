import { isDown } from '../../../protocol/foundation/host-status.ts';
import { copyDetail, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { SequentialOperation, SequentialRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { timestamp } from '../catalog/core/verdict.ts';
import { isEncrypted } from '../catalog/secret-cipher.ts';
import { rivalOf } from './core/locks.ts';
import { showSteps } from './core/steps.ts';
import type { OperationsDeps } from './run-operations.ts';
import { hasQuorum } from './run-operations.ts';

const withoutSecrets = (input: object): object =>
  JSON.parse(JSON.stringify(input), (_name, value: unknown) => (isEncrypted(value) ? undefined : value));

/** Says what holds up a running operation. */
function waitingOf(deps: OperationsDeps, record: SequentialRecord): SequentialOperation['waiting'] {
  const { view, records } = deps;
  if (!hasQuorum(deps, record)) {
    const lostMs = Math.max(...view.members().flatMap(({ status, sinceMs }) => (isDown(status) ? sinceMs : [])));
    const since = timestamp({ nowMs: Math.max(lostMs, Date.parse(record.createdAt)) });
    return { ...toDetail(msg('operations.waiting-for-majority')), since };
  }
  const rival = rivalOf(records, record, deps.kindOf);
  if (rival !== undefined)
    return { ...toDetail(msg('operations.waiting-for-operation', { id: rival.id })), since: record.createdAt };
  const step = record.steps.find(({ state }) => state === 'waiting');
  const end = record.paused ? { isForUser: true } : step?.until && { until: step.until };
  return step && { ...copyDetail({ detail: '', ...step }), since: step.since, ...end };
}

/** Returns a sequential operation as the API shows it: without the results of its steps, and without secrets. */
export function presentSequential(deps: OperationsDeps, record: SequentialRecord): SequentialOperation {
  const { view, kindOf } = deps;
  const { notes, facts: _facts, ...fields } = record;
  const kind = kindOf(record);
  const steps = showSteps(record, kind?.sequence?.plan?.(record) ?? [], (hostId) => view.nameOf(hostId));
  const counted = steps.filter(({ depth, isUndo }) => depth === 0 && !isUndo);
  const waiting = record.state === 'running' && waitingOf(deps, record);
  const steward = kind && view.stewardOf(kind.stewardKey(record));
  return {
    ...fields,
    ...(steward && { steward }),
    input: withoutSecrets(record.input),
    steps,
    ...kind?.sequence?.summarize?.(steps),
    done: counted.filter(({ state, since }) => state === 'done' || (state === 'skipped' && since)).length,
    total: counted.length,
    ...(waiting && { waiting }),
    ...(notes && { warnings: notes }),
  };
}
