/*
 * Prepares the backup that undoes a restore, while the apps still run. See `PutOptions.isPreparation`.
 *
 * - It reads the current copies in place and pauses nothing. The result may be inconsistent, so no backup ever refers to it.
 * - A lack of room or a lost host fails the restore, because the backup after the stop would fail too.
 * - Any other failure may come from files that change while they are read. It only makes the stop longer.
 */
import Type from 'typebox';
import { backupIdOf, type HostId } from '../../../../protocol/ids.ts';
import { fromDetail, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { IN_MESH, type StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { HostIdSchema, Name, VolumeName } from '../../../../protocol/schemas/foundation/common.ts';
import { CodedMessage } from '../../../../protocol/schemas/foundation/message.ts';
import { STEP_DETAIL_MAX } from '../../../../protocol/schemas/foundation/operation-step.ts';
import type { CopyFacts } from '../../../../protocol/schemas/storage/volume.ts';
import { defineHostTask, type TaskContext } from '../../../foundation/operations/host-tasks.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { failureOf } from '../../../foundation/operations/steps.ts';
import { keyOfVolume } from '../../../stacks/deploys/core/stack-data.ts';
import { dropWrites } from '../../../storage/archives/core/drop-writes.ts';
import { fileListRecords } from '../../../storage/archives/records.ts';
import type { FrozenVolume } from '../../../storage/volumes/point-in-time.ts';
import { sumOf } from '../core/places.ts';
import { failsOverFrom, HOST_WAIT_MS, isLostConnection, withoutWaitIfReplaceable } from './core/retries.ts';
import type { RestoreDeps } from './deps.ts';

const PrepareInput = Type.Object({
  /** The stack of the restore. */
  stack: Name,
  hostId: HostIdSchema,
  volumes: Type.Array(Type.Object({ stack: Name, name: VolumeName })),
});

/** The first volume that could not be prepared, if there is one. */
const Prepared = Type.Object({ failed: Type.Optional(Type.Object({ volume: Type.String(), reason: CodedMessage })) });
type Prepared = Type.Static<typeof Prepared>;

const prepareTask = defineHostTask('restores.prepare-undo', {
  input: PrepareInput,
  result: Prepared,
  hostLostMs: HOST_WAIT_MS,
});

/** Prepares the backup of those of the copies that are on one host. @throws ShoalError disk-full, quota-exceeded, host-unreachable */
export async function prepareOn(
  { dataHosts, records }: RestoreDeps,
  step: StepScope,
  hostId: HostId,
  copies: readonly CopyFacts[],
): Promise<void> {
  const volumes = copies.filter((copy) => copy.hostId === hostId).map(({ stack, volume }) => ({ stack, name: volume }));
  const performer = dataHosts.performerOf(hostId);
  const task = withoutWaitIfReplaceable(prepareTask, performer !== hostId || failsOverFrom(records, hostId, copies));
  const { failed } = await step.onHost(performer, task, { stack: step.record.stack ?? '', hostId, volumes });
  if (failed !== undefined) step.note(msg('restores.not-prepared', failed));
}

/** Prepares backups of this host's volumes when a restore asks, and those of the workers that it acts for. */
export function servePreparations(deps: RestoreDeps): void {
  deps.hostTasks.serve(prepareTask, (input, context) => prepare(deps, input, context));
}

async function prepare(
  deps: RestoreDeps,
  input: Type.Static<typeof PrepareInput>,
  { operationId, signal, progress }: TaskContext,
): Promise<Prepared> {
  const host = deps.dataHosts.of(input.hostId);
  const stored: StoredData[] = [];
  const result: Prepared = {};

  async function store(volume: FrozenVolume): Promise<void> {
    const doneBytes = sumOf(stored, ({ sizeBytes }) => sizeBytes);
    const options = {
      backupId: backupIdOf(operationId),
      isPreparation: true,
      stack: volume.stack,
      backupStack: input.stack,
      // A quota counts only finished backups, and the volumes must fit in it together.
      freedBytes: -sumOf(stored, ({ addedBytes }) => addedBytes),
      signal,
      onProgress: (bytes: number) => progress({ bytes: doneBytes + bytes }),
    };
    stored.push(await deps.places.get(IN_MESH).put({ volume, host, isLive: true }, options));
  }

  async function storeAll(volumes: readonly FrozenVolume[]): Promise<void> {
    progress({ bytes: 0, totalBytes: sumOf(volumes, ({ sizeBytes }) => sizeBytes) });
    for (const volume of volumes) {
      const error = await failureOf(store(volume));
      signal.throwIfAborted();
      if (error === undefined) continue;
      const isOutOfRoom = error.code === 'disk-full' || error.code === 'quota-exceeded';
      if (isOutOfRoom && stored.length > 0)
        await deps.steward.change(fileListRecords.prefix(), () => dropWrites(stored));
      if (isOutOfRoom || isLostConnection(error.code)) throw error;
      deps.log.warn({ error, volume: keyOfVolume(volume) }, 'cannot prepare the backup before a restore');
      const reason = fromDetail(toDetail(error.codedMessage, STEP_DETAIL_MAX));
      result.failed ??= { volume: keyOfVolume(volume), reason };
    }
  }

  using _slot = await deps.volumeTasks.takeSlot(input.stack, signal);
  await host.pointInTime.readInPlace(input.volumes, { stop: false }, storeAll, signal);
  return result;
}
