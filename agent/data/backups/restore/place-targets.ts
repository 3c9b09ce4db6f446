import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { RestoreTarget } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import { haDatabaseOn, haVolumesOf, primaryVolumeOf } from '../../../storage/volumes/core/database-owners.ts';
import { problemOfCopy } from '../../../storage/volumes/core/locations.ts';
import { linkedVolumes } from '../../../storage/volumes/core/mounts.ts';
import { usersOf } from './core/targets.ts';
import type { RestoreDeps } from './deps.ts';

/**
 * Chooses the host of each target. A volume stays where it is if that host is up, and volumes that a replica mounts together get
 * one host. Otherwise the given `hostId` is preferred, and volumes without apps that had the same one stay together.
 *
 * @param host the name or id of the host that a user wants
 * @throws ShoalError not-found, unplaceable
 */
export async function placeTargets(
  { records, platform, volumeHost }: RestoreDeps,
  targets: readonly RestoreTarget[],
  host: string | undefined,
  signal: AbortSignal,
): Promise<RestoreTarget[]> {
  const chosen = new Map<string, HostId>();
  const placed: RestoreTarget[] = [];
  for (const target of targets) {
    const { stack, volume } = target;
    const linked = linkedVolumes(records, stack, volume);
    const database = haDatabaseOn(records, stack, volume);
    // A restore ends the other replicas of a database, which makes room on their hosts.
    const holder = [...linked, ...(database ? haVolumesOf(records, database) : [])]
      .flatMap((name) => currentCopy(records, stack, name)?.hostId ?? [])
      .find((hostId) => volumeHost.stateOf(hostId) === 'up');
    const key = usersOf(records, [target]).length > 0 ? `${stack}/${linked.toSorted()[0]}` : target.hostId;
    const choose = (wanted?: string) => platform.volumes.chooseHost(stack, volume, wanted, signal, { chosen });
    const orAny = (error: unknown) => (error instanceof ShoalError ? choose() : Promise.reject(error));
    const hostId = host
      ? await choose(host)
      : (holder ?? chosen.get(key) ?? (await choose(target.hostId).catch(orAny)));
    if (holder === undefined) chosen.set(key, hostId);
    placed.push({ ...target, hostId });
  }
  return placed;
}

/** Checks whether the current data of a target can be read now. That of a highly available database is on its primary. */
export function hasAvailableData({ records, volumeHost }: RestoreDeps, { stack, volume }: RestoreTarget): boolean {
  const database = haDatabaseOn(records, stack, volume);
  const copy = currentCopy(records, stack, database ? primaryVolumeOf(database) : volume);
  return copy !== undefined && problemOfCopy(copy, volumeHost.stateOf) === undefined;
}
