import type { ErrorCode } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import { stewardOf } from '../../foundation/mesh/core/rendezvous.ts';
import type { OperationType, RecordOf } from '../../foundation/operations/core/operation-type.ts';
import { findStep } from '../../foundation/operations/core/steps.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { defineOperation } from '../../foundation/operations/operation-kind.ts';
import type { StepScope, Steps } from '../../foundation/operations/step-scope.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import { BUCKETS_KEY } from './core/buckets.ts';
import { batchSummary, combinedError, type Failures, failuresOf, type HostResult } from './core/host-results.ts';
import { imageCollection, imagePreheat, imageVerification, type Target } from './core/image-operations.ts';
import { GRACE_MS } from './garbage-collector.ts';
import { collectGarbage, pullImage, type TaskResult, verifyBlobs } from './image-tasks.ts';
import { IMAGE_OPERATIONS_KEY } from './records.ts';

/** How many hosts work at once. It limits the steward's calls, and keeps the record within its size in a mesh of 1,000 hosts. */
const BATCH_HOSTS = 100;
/** Garbage collection reports no progress, and the check of one large blob does not either. */
const SLOW = { timeoutMs: 60 * 60_000 };

interface ImageOperation<Input> {
  readonly verb: 'pull-image' | 'verify-blobs' | 'collect-garbage';
  /** The code of the problem if a host reports an error. */
  readonly errorCode: ErrorCode;
  /** Runs the task of one host. */
  work(step: StepScope, hostId: HostId, input: Input): Promise<TaskResult>;
  /** Returns the command that starts it again on some hosts. */
  commandOf(hosts: HostId[], record: RecordOf<Input>): Command;
}

export const preheatOperation = onEachHost(imagePreheat, {
  verb: 'pull-image',
  errorCode: 'image-not-found',
  work: (step, hostId, { repository, digest }) => step.onHost(hostId, pullImage, { repository, digest }),
  commandOf: (hosts, { subject, input }) => ({ kind: 'image.preheat', ...input, image: subject.name ?? '', hosts }),
});

export const verifyOperation = onEachHost(imageVerification, {
  verb: 'verify-blobs',
  errorCode: 'blob-unknown',
  work(step, hostId, { hosts, isBucket }) {
    const bucketShare = { index: hosts.findIndex((host) => host.hostId === hostId), count: hosts.length };
    return step.onHost(hostId, verifyBlobs, isBucket ? { bucketShare } : {});
  },
  commandOf: (hosts, { input }) => ({ kind: 'image.verify', ...input, hosts }),
});

export const collectOperation = onEachHost(imageCollection, {
  verb: 'collect-garbage',
  errorCode: 'internal',
  work(step, hostId, { hosts, graceMs = GRACE_MS }) {
    const sweepsBucket =
      stewardOf(
        BUCKETS_KEY,
        hosts.map((host) => host.hostId),
      ) === hostId;
    return step.onHost(hostId, collectGarbage, { graceMs, sweepsBucket });
  },
  commandOf: (hosts, { input }) => ({ kind: 'image.gc', ...input, hosts }),
});

/** Defines an operation with one step for each host. A host that fails does not stop the others. */
function onEachHost<Input extends { readonly hosts: readonly Target[] }>(
  type: OperationType<Input>,
  { verb, errorCode, work, commandOf }: ImageOperation<Input>,
): OperationKind {
  const stepOf = ({ name }: Target): StepName => `${verb} ${name}`;

  /** @param parent names the step of the batch, if there is one */
  async function runHosts(steps: Steps, input: Input, hosts: readonly Target[], ...parent: StepName[]) {
    const onHost =
      ({ hostId, name }: Target) =>
      async (step: StepScope) => {
        const { bytes, findings, hasDamage } = await work(step, hostId, input);
        step.progress({ bytes, totalBytes: bytes });
        step.summary = findings && { message: findings };
        if (hasDamage) step.note(msg('images.damage-found', { host: name }));
      };
    const all = steps.all(
      hosts.map((host) => [stepOf(host), onHost(host), SLOW]),
      { keepsGoing: true },
    );
    if (await failureOf(all)) steps.signal.throwIfAborted();
    const stored = steps.record.steps;
    return hosts.map((host): HostResult => ({ ...findStep(stored, ...parent, stepOf(host)), hostName: host.name }));
  }

  return defineOperation(type, {
    stewardKey: () => IMAGE_OPERATIONS_KEY,
    // The tasks are safe to repeat, and nothing is undone.
    quorum: 'none',
    plan: ({ input: { hosts } }) =>
      hosts.length > BATCH_HOSTS ? batchesOf(hosts).map(([name]) => name) : hosts.map(stepOf),
    retry: (record) =>
      commandOf(
        record.input.hosts.map(({ hostId }) => hostId),
        record,
      ),
    async run(op) {
      const { input } = op;
      const failures: Failures[] = [];
      if (input.hosts.length <= BATCH_HOSTS) failures.push(failuresOf(await runHosts(op, input, input.hosts), []));
      else
        for (const [name, hosts] of batchesOf(input.hosts)) {
          const ofBatch = await op.step(name, async (step) => {
            const results = await runHosts(step, input, hosts, name);
            step.summary = { message: batchSummary(results) };
            return failuresOf(results, failures);
          });
          failures.push(ofBatch);
        }
      const error = combinedError(failures, input.hosts.length, errorCode);
      if (error !== undefined) throw error;
    },
  });
}

/** Returns the name of each batch's step, such as `run-on-hosts 101-200`, and its hosts. */
const batchesOf = (hosts: readonly Target[]): [StepName, readonly Target[]][] =>
  Array.from({ length: Math.ceil(hosts.length / BATCH_HOSTS) }, (_, index) => {
    const start = index * BATCH_HOSTS;
    const end = Math.min((index + 1) * BATCH_HOSTS, hosts.length);
    return [`run-on-hosts ${start + 1}-${end}`, hosts.slice(start, end)];
  });
