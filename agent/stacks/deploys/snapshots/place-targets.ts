import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { RestoreTarget } from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import { linkedVolumes, usesOfAll } from '../../../storage/volumes/core/mounts.ts';
import type { StackSnapshotsDeps } from './deps.ts';

/**
 * Chooses the host of each target. A volume stays where it is if that host is up, and volumes that a replica mounts together get
 * one host. Otherwise the given `hostId` is preferred, and volumes without apps that had the same one stay together.
 *
 * @throws ShoalError unplaceable
 */
export async function placeTargets(
  { records, platform, volumeHost }: StackSnapshotsDeps,
  targets: readonly RestoreTarget[],
  signal: AbortSignal,
): Promise<RestoreTarget[]> {
  const chosen = new Map<string, HostId>();
  const placed: RestoreTarget[] = [];
  for (const target of targets) {
    const { stack, volume } = target;
    const linked = linkedVolumes(records, stack, volume);
    const holder = linked
      .flatMap((name) => currentCopy(records, stack, name)?.hostId ?? [])
      .find((hostId) => volumeHost.stateOf(hostId) === 'up');
    const key = usesOfAll(records, stack, [volume]).length > 0 ? `${stack}/${linked.toSorted()[0]}` : target.hostId;
    const choose = (wanted?: HostId) => platform.volumes.chooseHost(stack, volume, wanted, signal);
    const orAny = (error: unknown) => (error instanceof ShoalError ? choose() : Promise.reject(error));
    const hostId = holder ?? chosen.get(key) ?? (await choose(target.hostId).catch(orAny));
    if (holder === undefined) chosen.set(key, hostId);
    placed.push({ ...target, hostId });
  }
  return placed;
}
