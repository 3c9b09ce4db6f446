import Type from 'typebox';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import { Bytes } from '../../../protocol/schemas/foundation/common.ts';
import type { PullProgress } from '../../../protocol/schemas/foundation/host.ts';
import { CodedMessage } from '../../../protocol/schemas/foundation/message.ts';
import { DigestSchema, RepositoryName } from '../../../protocol/schemas/images/image.ts';
import { formatBytes } from '../../../protocol/units.ts';
import {
  defineHostTask,
  type HostTask,
  type HostTasks,
  type TaskContext,
} from '../../foundation/operations/host-tasks.ts';
import type { EngineCleaner } from '../../workloads/runtime/engine-cleaner.ts';
import type { Blobs } from '../blobs/blobs.ts';
import type { Replication } from '../blobs/replication/replication.ts';
import type { UsageReporter } from '../blobs/replication/usage-reporter.ts';
import type { BucketObjects } from './bucket/bucket-objects.ts';
import type { BucketSweeper } from './bucket/bucket-sweeper.ts';
import type { GarbageCollector } from './garbage-collector.ts';
import type { ImageMetadata } from './image-metadata.ts';

const FINDINGS_LENGTH_MAX = 1_024;

const TaskResult = Type.Object({
  /** The bytes downloaded, verified or freed. */
  bytes: Bytes,
  findings: Type.Optional(CodedMessage),
  /** Whether it has found corrupt data that can be replaced. */
  hasDamage: Type.Optional(Type.Boolean()),
});
export type TaskResult = Omit<Type.Static<typeof TaskResult>, 'findings'> & { findings?: Message };

/** An agent that returns within a minute starts its task from the beginning, which is safe because they are idempotent. */
const common = { result: Type.Unsafe<TaskResult>(TaskResult), hostLostMs: 60_000 };

const Image = Type.Object({ repository: RepositoryName, digest: DigestSchema });
type Image = Type.Static<typeof Image>;
export const pullImage = defineHostTask('images.pull', { ...common, input: Image });

export const verifyBlobs = defineHostTask('images.verify', {
  ...common,
  // With a share, the host reads that part of the bucket's objects instead of its own blobs.
  input: Type.Object({ bucketShare: Type.Optional(Type.Object({ index: Type.Integer(), count: Type.Integer() })) }),
});

export const collectGarbage = defineHostTask('images.collect', {
  ...common,
  input: Type.Object({ graceMs: Type.Integer({ minimum: 0 }), sweepsBucket: Type.Boolean() }),
});

export interface ImageTasksDeps {
  readonly hostId: HostId;
  readonly hostTasks: HostTasks;
  readonly blobs: Pick<Blobs, 'list' | 'verify'>;
  readonly collector: Pick<GarbageCollector, 'collect'>;
  readonly engineCleaner: Pick<EngineCleaner, 'sweep'>;
  readonly sweeper: Pick<BucketSweeper, 'collect' | 'verify'>;
  readonly objects: Pick<BucketObjects, 'has'>;
  readonly replication: Pick<Replication, 'locate'>;
  readonly images: Pick<ImageMetadata, 'isReferenced'>;
  readonly usage: Pick<UsageReporter, 'sample'>;
  /** Pulls an image into this host's Docker engine. */
  pull(image: Image, onProgress: (progress: PullProgress) => void, signal: AbortSignal): Promise<void>;
}

/** Does this host's part of image operations. */
export function serveImageTasks(deps: ImageTasksDeps): void {
  const serve = <Input>(
    task: HostTask<Input, TaskResult>,
    work: (input: Input, context: TaskContext) => Promise<TaskResult>,
  ) =>
    deps.hostTasks.serve(task, async (input, context) => {
      // The new disk usage is published at once, because a user looks at it next.
      const { findings, ...result } = await work(input, context).finally(() => deps.usage.sample({ force: true }));
      return { ...result, ...(findings && { findings: fromDetail(toDetail(findings, FINDINGS_LENGTH_MAX)) }) };
    });
  serve(pullImage, (image, context) => pull(deps, image, context));
  serve(verifyBlobs, ({ bucketShare }, context) =>
    bucketShare === undefined ? verify(deps, context) : deps.sweeper.verify(bucketShare, context),
  );
  serve(collectGarbage, ({ graceMs, sweepsBucket }, { signal }) => collect(deps, graceMs, sweepsBucket, signal));
}

async function pull(deps: ImageTasksDeps, image: Image, { signal, progress }: TaskContext): Promise<TaskResult> {
  let shown = { bytes: 0, totalBytes: 0 };
  const onProgress = ({ bytes, totalBytes, peers = 0 }: PullProgress) => {
    // Progress must not go backwards. It comes from the swarm while layers download, and then from Docker, which lags behind.
    if (bytes < shown.bytes && totalBytes <= shown.totalBytes) return;
    shown = { bytes, totalBytes };
    progress({ ...shown, status: peers > 0 ? msg('images.pulling-from', { count: peers }) : msg('images.pulling') });
  };
  await deps.pull(image, onProgress, signal);
  return { bytes: shown.bytes };
}

async function verify(deps: ImageTasksDeps, { signal, progress }: TaskContext): Promise<TaskResult> {
  const { blobs, replication, objects, images, hostId } = deps;
  const stored = (await blobs.list()).filter(({ isComplete }) => isComplete);
  const totalBytes = stored.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const damaged: Digest[] = [];
  let bytes = 0;
  for (const { digest, sizeBytes } of stored) {
    signal.throwIfAborted();
    if ((await blobs.verify(digest, signal)) === 'damaged') damaged.push(digest);
    bytes += sizeBytes;
    progress({ bytes, totalBytes });
  }
  if (damaged.length === 0) return { bytes, findings: msg('images.blobs-intact', { count: stored.length }) };
  const located = await replication.locate(damaged);
  const isElsewhere = (digest: Digest): boolean =>
    objects.has(digest) || (located.get(digest)?.holders ?? []).some((holder) => holder.hostId !== hostId);
  const lost = damaged.filter((digest) => images.isReferenced(digest) && !isElsewhere(digest));
  if (lost.length > 0) throw new ShoalError('blob-unknown', msg('images.blobs-lost', { digests: lost.join(' ') }));
  const params = { count: damaged.length, total: stored.length, digests: damaged.join(' ') };
  return { bytes, findings: msg('images.blobs-corrupt', params), hasDamage: true };
}

async function collect(
  { collector, sweeper, engineCleaner }: ImageTasksDeps,
  graceMs: number,
  sweepsBucket: boolean,
  signal: AbortSignal,
): Promise<TaskResult> {
  const { freedBytes: bytes, blobs } = await collector.collect(graceMs);
  if (sweepsBucket) await sweeper.collect(graceMs, signal);
  const what = await engineCleaner.sweep(graceMs, signal).catch((error: unknown) => {
    // A host without Docker still collects its blobs.
    if (error instanceof ShoalError && error.code === 'engine-unavailable') return [];
    throw error;
  });
  const lines = [
    ...(blobs === 0 ? [] : [msg('images.blobs-removed', { count: blobs, size: formatBytes(bytes) })]),
    ...(what.length === 0 ? [] : [msg('images.engine-cleaned', { what })]),
  ];
  return { bytes, ...(lines.length > 0 && { findings: msg('common.lines', { lines }) }) };
}
