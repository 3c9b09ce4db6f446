import type { HostId } from '../../../../protocol/ids.ts';
import { copyDetail } from '../../../../protocol/messages/message.ts';
import type { HostRecord, HostTask, Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import type {
  HostResult,
  ImageOperation,
  ImageOperationRecord,
  ImageOperationStep,
} from '../../../../protocol/schemas/foundation/operation.ts';

/** A host in this member's view. */
export interface ObservedHost {
  readonly name: string;
  readonly status: Liveness;
  readonly record: Pick<HostRecord, 'tasks'> | undefined;
}

/** Returns the task that a host reports for an operation. */
export const taskOf = (record: Pick<HostRecord, 'tasks'> | undefined, operationId: string): HostTask | undefined =>
  record?.tasks?.find((task) => task.operationId === operationId);

/**
 * Builds the API's view of an operation: its record plus one step per host. Progress comes from the current host records and
 * is never written to the catalog. A finished operation shows the results in its record.
 *
 * @param hostOf returns undefined for a host that is no longer a member
 */
export function composeImageOperation(
  record: ImageOperationRecord,
  hostOf: (hostId: HostId) => ObservedHost | undefined,
  steward?: HostId,
): ImageOperation {
  const results = new Map(record.results.map((result) => [result.hostId, result]));
  const steps = record.hosts.map((hostId): ImageOperationStep => {
    const host = hostOf(hostId);
    const hostName = host?.name ?? hostId;
    const result = results.get(hostId);
    if (result !== undefined) return { hostId, hostName, ...ended(result) };
    const isOver = record.state !== 'running';
    return {
      hostId,
      hostName,
      ...(isOver ? withoutProgress('failed') : inProgress(host, taskOf(host?.record, record.id))),
    };
  });
  const done = steps.filter(({ step }) => step === 'done').length;
  return { ...record, ...(steward === undefined ? {} : { steward }), steps, done, total: steps.length };
}

type Progress = Omit<ImageOperationStep, 'hostId' | 'hostName'>;

const withoutProgress = (step: ImageOperationStep['step']): Progress => ({ step, bytes: 0, totalBytes: 0, peers: 0 });

const ended = ({ ok, bytes, ...result }: HostResult): Progress => ({
  step: ok ? 'done' : 'failed',
  bytes,
  totalBytes: ok ? bytes : 0,
  peers: 0,
  ...(result.detail === '' ? {} : copyDetail(result)),
});

/** A finished task keeps its state even if the host is lost afterwards. */
function inProgress(host: ObservedHost | undefined, task: HostTask | undefined): Progress {
  const isUp = host?.status === 'alive' || host?.status === 'suspect';
  if (task === undefined) return withoutProgress(isUp ? 'waiting' : 'lost');
  const { state, bytes, totalBytes, peers, detail } = task;
  const step = state === 'running' && !isUp ? 'lost' : state;
  return { step, bytes, totalBytes, peers: step === 'running' ? peers : 0, ...(detail === '' ? {} : copyDetail(task)) };
}
