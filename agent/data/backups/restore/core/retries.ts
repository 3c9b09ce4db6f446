/*
 * Until a restore stops its apps, waiting harms nobody. So its transfers outlast short outages, and keep what they have finished.
 *
 * - A member that is down gets time for a reboot. Its task goes on if it was only cut off.
 * - A host that can be replaced gets no such time. That is a member that works for a worker, and a host whose volume would
 *   fail over automatically: the failover waits for the restore, and visitors wait for the failover.
 * - A transfer that has lost its source, its worker or Docker is tried again.
 */
import { type ErrorCode, outageOf } from '../../../../../protocol/errors.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { backoffMs } from '../../../../foundation/lib/core/backoff.ts';
import { standbySetsOf } from '../../../../storage/standbys/core/sets.ts';

interface VolumeRef {
  readonly stack: string;
  readonly volume: string;
}

export const HOST_WAIT_MS = 3 * 60_000;
/** The delays between these attempts add up to 91 s. */
const ATTEMPTS_MAX = 8;
const RETRY_MS = { first: 1_000, max: 30_000 };

/** Checks whether a host, Docker or a target was unavailable. `not-ready` does not count: any failure of restic can have that code. */
export const isLostConnection = (code: ErrorCode): boolean =>
  code !== 'not-ready' && ['host', 'docker', 'external'].includes(outageOf(code) ?? '');

/** Returns the time until the next attempt of a transfer, or undefined to fail. With `isMemberLost`, its host has had `HOST_WAIT_MS`. */
export const retryDelayMs = (code: ErrorCode, attempt: number, isMemberLost: boolean): number | undefined =>
  isLostConnection(code) && !isMemberLost && attempt < ATTEMPTS_MAX
    ? backoffMs(attempt, RETRY_MS.first, RETRY_MS.max)
    : undefined;

/** Checks whether one of these volumes fails over automatically if the host is lost. */
export const failsOverFrom = (view: CatalogView, hostId: HostId, volumes: readonly VolumeRef[]): boolean =>
  volumes.some(({ stack, volume }) => {
    const set = standbySetsOf(view, stack).get(volume);
    return set?.isAutomatic === true && set.hostId === hostId;
  });

/** Returns a host task with the usual wait for a lost host, if that host can be replaced. */
export function withoutWaitIfReplaceable<Task extends { readonly hostLostMs?: number }>(
  task: Task,
  isReplaceable: boolean,
) {
  const { hostLostMs: _, ...usual } = task;
  return isReplaceable ? usual : task;
}
