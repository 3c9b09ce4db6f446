import { ShoalError } from '../../../protocol/errors.ts';
import { type ContainerId, type HostId, idPrefix, type ReservationId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Attempt, Run } from '../../../protocol/schemas/workloads/run.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { StepContext } from '../../workloads/apps/controller/define-per-app.ts';
import type { WithVolumePlacement } from '../../workloads/apps/core/deploy/version-volumes.ts';
import type { TickVotes } from '../../workloads/apps/cron/tick-votes.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import type { AuctionCalls } from '../../workloads/placement/auction-calls.ts';
import { Auctioneer, type AuctioneerDeps, type PlacementRequest } from '../../workloads/placement/auctioneer.ts';
import type { AuctionOutcome } from '../../workloads/placement/core/auction-types.ts';
import type { HostCalls } from '../../workloads/runtime/host-calls.ts';
import { nextAttemptAtMs, retriesOf, withAttempt } from './core/run-progress.ts';
import type { RunWriter } from './run-writer.ts';

export interface PlaceAttemptDeps extends StepContext, Omit<AuctioneerDeps, 'volumePlacement'>, WithVolumePlacement {
  readonly view: AuctioneerDeps['view'] & Pick<MeshView, 'nameOf' | 'stewardOf'>;
  readonly hosts: HostCalls;
  readonly writer: RunWriter;
  readonly tickVotes: Pick<TickVotes, 'storeOnMajority'>;
}

/** The id of an attempt's container tells the next steward which reservation to revoke. */
const containerIdOf = (id: ReservationId) => id.replace(idPrefix.reservation, idPrefix.container) as ContainerId;

/**
 * Auctions the next attempt of a run. The attempt is on the disks of two members before its host gets the award, so a steward that
 * takes over never starts it again. If it cannot be recorded, nothing is awarded and the auction ends as `cancelled`.
 */
export async function placeAttempt(
  deps: PlaceAttemptDeps,
  run: Run,
  request: PlacementRequest,
): Promise<AuctionOutcome> {
  const { hosts, writer, signal } = deps;
  /** The auction repeats an award that gets no response. */
  const awards = new Map<string, { readonly isRecorded: Promise<boolean>; sent: number }>();
  const award: AuctionCalls['award'] = async (hostId, original) => {
    const containerId = containerIdOf(original.reservationId);
    const state = awards.get(original.reservationId) ?? { isRecorded: record(deps, run, hostId, containerId), sent: 0 };
    awards.set(original.reservationId, state);
    if (!(await state.isRecorded)) {
      auctioneer.stop();
      await hosts.release(hostId, original.reservationId);
      throw new ShoalError('cancelled', msg('jobs.cancelled'));
    }
    state.sent += 1;
    // The host must never restart the container, which it also does after failed health checks.
    // It may displace the container only if the run has retries left.
    const retries = Math.max(0, retriesOf(original.spec) - run.attempts.length);
    const spec = { ...original.spec, restart: 'never', health: { none: true }, retries } as const;
    const result = await hosts.award(hostId, { ...original, spec });
    if (result.ok) return result;
    // A repeated award is also refused if the first one was accepted and its container has ended, so that proves nothing.
    if (state.sent > 1) throw new ShoalError(result.reason, msg('runtime.award-mismatch'));
    state.sent = Number.POSITIVE_INFINITY;
    // Another steward may have revoked the reservation, and then only that one may try again.
    if (await hosts.revoke(hostId, original.reservationId)) await forget(writer, run, containerId);
    return result;
  };
  const auctioneer = new Auctioneer({
    ...deps,
    hosts: { ask: hosts.ask.bind(hosts), quote: hosts.quote.bind(hosts), release: hosts.release.bind(hosts), award },
  });
  return auctioneer.place({ ...request, containerIdOf }, signal());
}

/** Removes an attempt if its host confirms that it never got the award. The run then waits for a host again. */
export async function revokeAttempt({ hosts, writer }: PlaceAttemptDeps, run: Run, attempt: Attempt): Promise<void> {
  const reservationId = attempt.containerId.replace(idPrefix.container, idPrefix.reservation) as ReservationId;
  if (await hosts.revoke(attempt.hostId, reservationId)) await forget(writer, run, attempt.containerId);
}

/** Removes an attempt whose container is certain not to start. */
const forget = (writer: RunWriter, run: Run, id: ContainerId) =>
  writer.change(run, (current) => ({
    ...current,
    attempts: current.attempts.filter(({ containerId }) => containerId !== id),
  }));

/** Records an attempt. Resolves to false if the run no longer needs it, this member is no longer its steward, or the write fails. */
async function record(deps: PlaceAttemptDeps, run: Run, hostId: HostId, containerId: ContainerId): Promise<boolean> {
  const { writer, view, log } = deps;
  const change = writer.change(run, (current, { nowMs }) => {
    const isWaiting = nextAttemptAtMs(current) !== undefined && current.attempts.length === run.attempts.length;
    const isSteward = view.stewardOf(appRecords.key(run.stack, run.app)) === deps.hostId;
    if (!isWaiting || !isSteward) return current;
    const awardedAt = new Date(nowMs).toISOString();
    return withAttempt(current, { containerId, hostId, hostName: view.nameOf(hostId), awardedAt });
  });
  try {
    if ((await change) === undefined) return false;
    if (run.scheduledAt === undefined || (await deps.tickVotes.storeOnMajority(run, deps.signal()))) return true;
    await forget(writer, run, containerId);
    return false;
  } catch (error) {
    log.warn({ run: run.id, error }, 'cannot record the attempt of a run; will retry');
    return false;
  }
}
