import type { StackSnapshotRecord } from '../../../protocol/schemas/stack-snapshot.ts';
import { counted } from '../../lib/archive-file.ts';
import type { HostWork } from './host-work.ts';

/** Copies this host's volumes within the pause that all hosts share, and stores each as a snapshot. */
export async function takeParts(work: HostWork, draft: StackSnapshotRecord): Promise<void> {
  const { deps, parent, signal } = work;
  const { pointInTime, snapshotStore, volumeFiles, volumeTasks, hostId } = deps;
  await work.begin();
  const members = draft.members.filter((member) => member.hostId === hostId);
  const together = { id: parent.id, hostIds: [...new Set(parent.parts.map((part) => part.hostId))] };
  // It waits for other hosts, so it must not hold a slot: two snapshots could each hold what the other needs.
  await using copy = await pointInTime.take(
    members.map(({ group, volume }) => ({ group, name: volume })),
    { together, ...(parent.stop && { stop: true }) },
    signal,
  );
  for (const { group, name, sizeBytes } of copy.volumes) work.report({ group, volume: name }, 0, sizeBytes);
  using _slot = await volumeTasks.takeSlot(draft.group, signal);
  for (const member of members) {
    const { group, volume, snapshot: id } = member;
    const frozen = copy.volumes.find((each) => each.group === group && each.name === volume);
    if (frozen === undefined) throw new Error(`the point-in-time copy lacks ${group}/${volume}`);
    const archive = () =>
      counted(volumeFiles.archive(frozen.dockerName, signal), (bytes) => work.report(member, bytes, frozen.sizeBytes));
    const partOf = { group: draft.group, id: draft.id };
    const { sizeBytes } = await snapshotStore.add(
      { id, group, volume, origin: 'manual', createdAt: copy.takenAt, createdBy: draft.createdBy, partOf },
      (write) => write(archive()),
      signal,
    );
    work.report(member, sizeBytes, sizeBytes);
  }
}
