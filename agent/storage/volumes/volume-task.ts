import Type from 'typebox';
import type { Message } from '../../../protocol/messages/template.ts';
import { Bytes } from '../../../protocol/schemas/foundation/common.ts';
import { CodedMessage } from '../../../protocol/schemas/foundation/message.ts';
import { CatalogRecords } from '../../foundation/catalog/record-body.ts';
import type { CatalogRecord } from '../../foundation/mesh/core/records/record.ts';
import type { Method } from '../../foundation/mesh/define-call.ts';
import { OUTAGE_MS } from '../../foundation/operations/core/steps.ts';
import type { HostTask, Progress } from '../../foundation/operations/host-tasks.ts';
import { defineHostTask } from '../../foundation/operations/host-tasks.ts';
import type { VolumesContext } from './context.ts';
import { currentCopy } from './core/copies.ts';
import { type CopyChange, changeCopies } from './core/copy-writes.ts';
import { isOfReplica } from './core/database-owners.ts';
import type { OnVolumes, VolumeOperation, VolumeOperationType } from './core/operations.ts';
import { isVolumeOperation } from './core/operations.ts';
import type { DataHost } from './data-host.ts';
import { recordsOfVolumes } from './volume-calls.ts';

/** The steward must know what a task has done before it goes on, so the result has the host's records of the volumes. */
const TaskResult = Type.Object({
  known: CatalogRecords,
  summary: Type.Optional(CodedMessage),
  bytes: Type.Optional(Bytes),
  totalBytes: Type.Optional(Bytes),
});
export type TaskResult = Type.Static<typeof TaskResult>;

/** Work on the host of a volume operation. Its input is the steward's records, so that neither side has to wait for gossip. */
export interface VolumeTask<Input extends OnVolumes> {
  readonly type: Pick<VolumeOperationType<Input>, 'is'>;
  readonly hostTask: HostTask<readonly CatalogRecord[], TaskResult>;
  /** Lists the keys of the records that it reads or writes besides those of its volumes. */
  keysOf(operation: VolumeOperation<Input>): readonly string[];
  /** True if the unfinished copies are kept when an outage ends it, because the operation will continue with them. */
  readonly isResumable?: boolean;
}

/** Defines a task, for `VolumeTasks.serve` and the steps of `defineVolumeOperation`. */
export const defineVolumeTask = <Input extends OnVolumes>(
  method: Method,
  type: VolumeTask<Input>['type'],
  keysOf: VolumeTask<Input>['keysOf'] = () => [],
): VolumeTask<Input> => ({
  type,
  hostTask: defineHostTask(method, { input: CatalogRecords, result: TaskResult, hostLostMs: OUTAGE_MS }),
  keysOf,
});

/** The first task of every operation. It opens the session that the others need. */
export const prepareTask = defineVolumeTask<OnVolumes>('volumes.prepare', { is: isVolumeOperation });

/** Returns the records that travel with the request and the result of a task. */
export const recordsOfTask = <Input extends OnVolumes>(
  context: VolumesContext,
  task: VolumeTask<Input>,
  operation: VolumeOperation<Input>,
): CatalogRecord[] =>
  recordsOfVolumes(context, { stack: operation.stack, volumes: operation.input.volumes }, ...task.keysOf(operation));

/** `summary` is shown once the step has ended. */
export type TaskProgress = Progress & { readonly summary?: Message };

/** What a task can do with the first volume of its operation. */
export interface TaskContext<Input extends OnVolumes = OnVolumes> {
  readonly operation: VolumeOperation<Input>;
  readonly volume: string;
  /** The operation's host. It is a worker if this member performs the operation for one. */
  readonly host: DataHost;
  /** Aborts when the operation fails, ends or is cancelled, or the agent stops. All its tasks have the same one. */
  readonly signal: AbortSignal;
  /** Reports progress. Call it as often as you like. */
  report(progress: TaskProgress): void;
  /** Returns the Docker name of the current copy. @throws ShoalError conflict if it is not on that host or is missing */
  currentCopy(): Promise<string>;
  /** Stops the replicas that write to the volume, runs `work`, and starts them again whatever happens. */
  whileWritersStopped<T>(work: () => Promise<T>): Promise<T>;
  /**
   * Creates an empty copy on that host and lets `fill` write to it. If that succeeds, the copy becomes current, and the volume's
   * containers are replaced. Otherwise nothing changes.
   *
   * @param dataSince see `dataSinceOf`. Default: unchanged
   */
  replaceCopy(fill: (dockerName: string) => Promise<void>, dataSince?: string): Promise<void>;
}

export function createTaskContext<Input extends OnVolumes>(
  { records, write }: VolumesContext,
  base: Pick<TaskContext<Input>, 'operation' | 'host' | 'signal' | 'report'>,
): TaskContext<Input> {
  const { operation, host, signal } = base;
  const { id, stack } = operation;
  const [volume = ''] = operation.input.volumes;
  const copies = host.localCopies;
  const current = () => copies.current(stack, volume, signal);
  return {
    ...base,
    volume,
    currentCopy: async () => (await current()).dockerName,
    whileWritersStopped: async (work) => copies.whileStopped([await current()], signal, work, 'writers'),
    replaceCopy: async (fill, dataSince) => {
      const copy = await copies.stage(stack, volume, id, signal);
      await fill(copy.dockerName);
      signal.throwIfAborted();
      const replaced = currentCopy(records, stack, volume);
      const confirmations: CopyChange[] =
        replaced?.hostId === host.hostId ? [{ do: 'confirm', copy: replaced, operationId: id }] : [];
      // The replica of a database clones the primary again.
      const isSameData = isOfReplica(records, copy);
      await write(changeCopies(records, ...confirmations, { do: 'activate', copy, with: { dataSince }, isSameData }));
    },
  };
}
