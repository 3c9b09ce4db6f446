import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { RestoreSource, RestoreTarget } from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import { copiesMadeBy, currentCopy } from '../../../storage/volumes/core/copies.ts';
import { whyStranded } from '../../../storage/volumes/core/locations.ts';
import { mayHold } from '../../../storage/volumes/core/worker-volumes.ts';
import type { DataHost } from '../../../storage/volumes/data-host.ts';
import { hasStopped, takenVolumeOf } from './core/next-writes.ts';
import type { HostWork } from './host-work.ts';

/** How long the containers on the replaced copies may take to be removed. */
const REMOVE_MS = 30_000;
/** How long the operation waits for the replicas on the new copies. It succeeds without them: the data is restored. */
const RESTART_MS = 2 * 60_000;
const FOREVER = Number.POSITIVE_INFINITY;

/** Writes the data of a source to an empty Docker volume on a host, and syncs it to disk. It fails by throwing a ShoalError. */
export type RestoreFiller<Source = RestoreSource> = (
  source: Source,
  host: DataHost,
  dockerName: string,
  onProgress: (bytes: number) => void,
  signal: AbortSignal,
) => Promise<void>;

/**
 * This host's side of a two-phase commit: it fills new copies, stops the containers once all hosts have filled theirs, and keeps
 * them stopped until the steward has switched the volumes or given up.
 *
 * @param agentSignal aborts only when the agent stops
 */
export async function restoreParts(work: HostWork, fill: RestoreFiller, agentSignal: AbortSignal): Promise<void> {
  const { deps, signal } = work;
  const { records, volumeHost } = deps;
  const { hostId, localCopies } = work.host;
  // The start guard reads the phase, so the containers have stayed stopped while the agent restarted.
  if (work.parts.some(hasStopped)) {
    await awaitSwitch(work, agentSignal);
    return work.setPhase('switched');
  }
  await work.begin();
  const targets = work.parent.targets?.filter((target) => target.hostId === hostId) ?? [];
  await fillCopies(work, targets, fill);
  await work.setPhase('stopping');
  await volumeHost.waitUntil(() => work.parent.phase !== 'copying', FOREVER, signal);
  const replaced = targets
    .flatMap(({ stack, volume }) => currentCopy(records, stack, volume) ?? [])
    .filter((copy) => copy.hostId === hostId);
  const replicasOn = (copies: readonly VolumeCopy[]) => work.host.replicasOn(copies, agentSignal);
  const readyOn = async (copies: readonly VolumeCopy[]) =>
    (await replicasOn(copies)).filter(({ ready }) => ready).length;
  // After the switch, nothing can fail the restore.
  const waitFor = (condition: () => Promise<boolean>, timeoutMs: number) =>
    volumeHost.waitUntil(() => condition().catch(() => false), timeoutMs, agentSignal);
  const readyBefore = await readyOn(replaced);
  await localCopies.whileStopped(replaced, signal, async () => {
    signal.throwIfAborted();
    const volume = takenVolumeOf(records, work.parts);
    if (volume !== undefined) throw new ShoalError('in-progress', msg('stack-snapshots.volume-taken', { volume }));
    await work.setPhase('finalizing');
    await awaitSwitch(work, agentSignal);
    const areGone = async () => (await replicasOn(replaced)).every(({ phase }) => phase === 'completed');
    await waitFor(areGone, REMOVE_MS);
  });
  await work.setPhase('switched');
  await waitFor(async () => (await readyOn(newCopiesOf(work))) >= readyBefore, RESTART_MS);
}

const newCopiesOf = ({ deps, parts }: HostWork) => parts.flatMap((part) => copiesMadeBy(deps.records, part));

async function fillCopies(work: HostWork, targets: readonly RestoreTarget[], fill: RestoreFiller): Promise<void> {
  const { deps, signal } = work;
  const { records, volumeTasks, volumeHost } = deps;
  const { hostId, name: hostName, localCopies } = work.host;
  for (const target of targets) {
    const { stack, volume } = target;
    if (currentCopy(records, stack, volume)?.hostId !== hostId && !mayHold(records, hostId, stack, volume, true))
      throw new ShoalError(
        'conflict',
        msg('worker-data.not-allowed', { host: hostName, volume: `${stack}/${volume}` }),
      );
    const reason = whyStranded(records, { stack, name: volume }, { hostId, hostName }, volumeHost.stateOf);
    if (reason !== undefined) throw new ShoalError('conflict', reason);
    work.report(target, 0, target.sizeBytes);
  }
  // The slot is released before this host waits for any other.
  using _slot = await volumeTasks.takeSlot(work.parent.stack, signal);
  for (const part of work.parts) {
    for (const target of targets.filter(({ stack }) => stack === part.stack)) {
      const { dockerName } = await localCopies.stage(target.stack, target.volume, part.id, signal);
      await fill(target.source, work.host, dockerName, (bytes) => work.report(target, bytes, target.sizeBytes), signal);
      signal.throwIfAborted();
    }
  }
}

/** Waits until all new copies on this host are current. Records arrive in any order. @throws if the operation has failed instead */
async function awaitSwitch(work: HostWork, agentSignal: AbortSignal): Promise<void> {
  const isDecided = () => {
    const copies = newCopiesOf(work);
    const switched = copies.filter(({ generation }) => generation > 0).length;
    if (switched === 0 && work.parent.problem !== undefined) throw new ShoalError('cancelled', msg('apps.cancelled'));
    return switched === copies.length;
  };
  await work.deps.volumeHost.waitUntil(isDecided, FOREVER, agentSignal);
}
