import type { ReplicaStep } from '../../../agent/workloads/apps/core/describe-operation.ts';
import { describeOperation } from '../../../agent/workloads/apps/core/describe-operation.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import type {
  AppOperation,
  AppOperationRecord,
  SequentialOperation,
} from '../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../protocol/schemas/foundation/operation-step.ts';

export const OP = 'op_01JAAAAAAAAAAAAAAAAAAAAAAA' as OperationId;
export const HOST = '12D3KooWA' as HostId;

const common = {
  id: OP,
  state: 'running',
  createdAt: '2025-01-01T00:00:00.000Z',
  actor: 'admin',
  acceptedBy: HOST,
} as const;

/** Builds a deploy operation for shop/web with the given replicas. */
export function deployOf(replicas: readonly ReplicaStep[], change: Partial<AppOperation> = {}): AppOperation {
  const record: AppOperationRecord = {
    ...common,
    kind: 'deploy',
    stack: 'shop',
    app: 'web',
    appUid: 'ap_1',
    cluster: 'default',
    version: 3,
    replicas: replicas.length,
    decisions: [],
    failures: [],
  };
  return {
    ...record,
    ...describeOperation(record, replicas, change.rollout),
    done: replicas.filter(({ step }) => step === 'healthy').length,
    total: replicas.length,
    ...change,
  };
}

export const step = (replica: number, name: ReplicaStep['step'], more: Partial<ReplicaStep> = {}): ReplicaStep => ({
  replica,
  step: name,
  ...more,
});

/** Builds a sequential operation in the stack shop. Views do not depend on its kind. */
export const operationOf = (title: string, steps: readonly Step[], change: object = {}): SequentialOperation => ({
  ...common,
  kind: 'database-upgrade',
  title: { detail: title },
  stack: 'shop',
  subject: { type: 'stack' },
  actorRole: 'admin',
  input: {},
  steps: [...steps],
  done: steps.filter(({ state }) => state === 'done').length,
  total: steps.length,
  ...change,
});

export const stepOf = (title: string, state: Step['state'], more: Partial<Step> = {}): Step => ({
  name: title.toLowerCase(),
  title: { detail: title },
  depth: 0,
  state,
  ...more,
});
