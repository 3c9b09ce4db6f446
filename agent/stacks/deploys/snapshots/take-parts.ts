import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackSnapshotMember, StackSnapshotRecord } from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import { counted } from '../../../foundation/lib/archive-file.ts';
import type { HostWork } from './host-work.ts';

/** Copies this host's volumes within the pause that all hosts share, and stores each as a snapshot. */
export async function takeParts(work: HostWork, draft: StackSnapshotRecord): Promise<void> {
  const { deps, parent, signal } = work;
  const { snapshotStore, volumeTasks } = deps;
  const { pointInTime, volumeFiles, hostId } = work.host;
  await work.begin();
  const members = draft.members.filter((member) => member.hostId === hostId);
  const { createdAt, createdBy } = draft;
  const partOf = { stack: draft.stack, id: draft.id };
  const recordOf = ({ snapshot: id, stack, volume }: StackSnapshotMember) =>
    ({ id, stack, volume, origin: 'manual', createdAt, createdBy, partOf }) as const;
  for (const member of members) snapshotStore.checkQuota(recordOf(member), 1);
  const together = { id: parent.id, hostIds: [...new Set(parent.parts.map((part) => part.hostId))] };
  const volumes = members.map(({ stack, volume }) => ({ stack, name: volume }));
  // It waits for other hosts, so it must not hold a slot: two snapshots could each hold what the other needs.
  await using copy = await pointInTime
    .take(volumes, { together, stop: parent.stop === true }, signal)
    .catch((cause: unknown) => {
      if (!(cause instanceof ShoalError && cause.codedMessage.code === 'volumes.pause-too-short')) throw cause;
      throw new ShoalError(cause.code, msg('stack-snapshots.use-stop', { reason: cause.codedMessage }), { cause });
    });
  for (const { stack, name, sizeBytes } of copy.volumes) work.report({ stack, volume: name }, 0, sizeBytes);
  using _slot = await volumeTasks.takeSlot(draft.stack, signal);
  for (const member of members) {
    const frozen = copy.volumes.find(({ stack, name }) => stack === member.stack && name === member.volume);
    if (frozen === undefined) throw new Error(`the point-in-time copy lacks ${member.stack}/${member.volume}`);
    const { dockerName, isEmpty, dataSince } = frozen;
    const report = (bytes: number) => work.report(member, bytes, Math.max(bytes, frozen.sizeBytes));
    const { sizeBytes } = await snapshotStore.add(
      {
        ...recordOf(member),
        createdAt: copy.takenAt,
        pausedMs: copy.pausedMs,
        isEmpty,
        ...(dataSince && { dataSince }),
      },
      (write) => write(counted(volumeFiles.archive(dockerName, signal), report)),
      signal,
    );
    work.report(member, sizeBytes, sizeBytes);
  }
}
