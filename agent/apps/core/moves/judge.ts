import type { ContainerId, HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { problemOf } from '../../../../protocol/problem.ts';
import type { ContainerState, Liveness } from '../../../../protocol/schemas/host.ts';
import type { StuckRecord } from '../../../../protocol/schemas/move.ts';
import type { MoveOperationRecord } from '../../../../protocol/schemas/operation.ts';
import { humanBytes } from '../../../lib/core/format.ts';

/** A rebalance ends after this time. Containers that have not moved by then stay where they are. */
const REBALANCE_MS = 30 * 60_000;
/** Leaves a margin below the record limit for later writes, such as a cancellation request. */
const CODED_RECORD_BYTES_MAX = limits.recordBytes - 1_024;

/** A container with the status of its host. */
export interface SeenContainer extends ContainerState {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly hostStatus: Liveness;
}

/** The observed state that a drain or rebalance depends on. */
export interface MoveSight {
  /** All known containers of the mesh. */
  readonly containers: readonly SeenContainer[];
  readonly stuck: ReadonlyMap<ContainerId, StuckRecord>;
  /** The host being drained. Undefined for a rebalance, or if the host is no longer a member. */
  readonly host:
    | {
        readonly name: string;
        readonly status: Liveness;
        /** True if the agent is alive but its Docker engine is unreachable, so no container can be stopped there. */
        readonly isEngineAway: boolean;
        readonly blobsLeftBytes: number | undefined;
      }
    | undefined;
  /** True if another host is alive and not cordoned. */
  readonly hasOtherHosts: boolean;
  readonly nowMs: number;
}

type Unmoved = MoveOperationRecord['unmoved'];

export type MoveJudgement =
  | { readonly kind: 'wait' }
  /** The drain deadline has passed. `stop` lists the containers to stop now, and `unmoved` those that have no replacement. */
  | { readonly kind: 'expire'; readonly stop: readonly SeenContainer[]; readonly unmoved: Unmoved }
  /** The rebalance gives up on `unmoved` and continues with `moves`. */
  | { readonly kind: 'narrow'; readonly moves: readonly ContainerId[]; readonly unmoved: Unmoved }
  /** The operation ends. If `isDrained`, containers left on an unreachable host are stopped when it comes back. */
  | { readonly kind: 'end'; readonly record: MoveOperationRecord; readonly isDrained: boolean };

/** Decides the next step of a drain or rebalance. */
export function judgeMoves(record: MoveOperationRecord, sight: MoveSight): MoveJudgement {
  return withinRecordLimit(record, record.kind === 'drain' ? judgeDrain(record, sight) : judgeRebalance(record, sight));
}

const utf8 = new TextEncoder();

/** Drops the coded reasons of unmoved containers if they would make the record too large for the catalog. The English text stays. */
function withinRecordLimit(record: MoveOperationRecord, decision: MoveJudgement): MoveJudgement {
  if (decision.kind === 'wait') return decision;
  const next = decision.kind === 'end' ? decision.record : { ...record, unmoved: decision.unmoved };
  if (utf8.encode(JSON.stringify(next)).length <= CODED_RECORD_BYTES_MAX) return decision;
  const unmoved = next.unmoved.map(({ codedDetail: _dropped, ...entry }) => entry);
  return decision.kind === 'end' ? { ...decision, record: { ...next, unmoved } } : { ...decision, unmoved };
}

function judgeDrain(record: MoveOperationRecord, sight: MoveSight): MoveJudgement {
  const { host, nowMs } = sight;
  const left = leftOn(record, sight);
  const whyAway = whyOutOfReach(host);
  const isEmpty = left.length === 0;
  if (record.cancelRequested === true) return ended(record, 'cancelled', false, nowMs);
  const areBlobsSafe = host?.blobsLeftBytes === 0;
  const lost = record.unmoved.filter(({ outcome }) => outcome === 'lost');
  if (isEmpty && (areBlobsSafe || host === undefined)) {
    return lost.length === 0
      ? ended(record, 'succeeded', true, nowMs)
      : failed(record, lostDetail(record), true, nowMs);
  }
  if (nowMs < Date.parse(record.deadlineAt ?? '')) return { kind: 'wait' };
  if (isEmpty) return failed(record, [...lostDetail(record), blobsDetail(sight)], true, nowMs);
  // If no other host can take the containers, stopping them would only cause an outage. But once stopping has begun, it
  // continues.
  const isNowhereToGo = !sight.hasOtherHosts && lost.length === 0;
  const why = isNowhereToGo
    ? msg('apps.drain-no-other-host')
    : whyAway && msg('apps.drain-stops-later', { reason: whyAway });
  if (why !== undefined) {
    const told = new Set(lost.map(({ containerId }) => containerId));
    const stayed = left.filter(({ id }) => !told.has(id)).map((c) => unmoved(c, 'stayed', why));
    const ending = { ...record, unmoved: [...lost, ...stayed] };
    return failed(ending, [...lostDetail(record), why], !isNowhereToGo, nowMs);
  }
  const known = new Set(record.unmoved.map(({ containerId }) => containerId));
  const stop = left.filter((c) => c.phase !== 'removing');
  const news = stop
    .filter((c) => !known.has(c.id) && !isReplaced(c, sight))
    .map((c) => unmoved(c, 'lost', whyStuck(c, sight) ?? msg('apps.move-no-replacement')));
  return stop.length === 0 && news.length === 0
    ? { kind: 'wait' }
    : { kind: 'expire', stop, unmoved: [...record.unmoved, ...news] };
}

function judgeRebalance(record: MoveOperationRecord, sight: MoveSight): MoveJudgement {
  const left = leftOf(record, sight);
  if (record.cancelRequested === true) {
    const stayed = left.map((c) => unmoved(c, 'stayed', msg('apps.move-cancelled')));
    return ended({ ...record, unmoved: [...record.unmoved, ...stayed] }, 'cancelled', false, sight.nowMs);
  }
  const isLate = sight.nowMs - Date.parse(record.createdAt) > REBALANCE_MS;
  const stays = left.filter((c) => isLate || sight.stuck.has(c.id));
  const news = stays.map((c) => unmoved(c, 'stayed', whyStuck(c, sight) ?? msg('apps.move-timed-out')));
  const all = [...record.unmoved, ...news];
  const going = left.filter((c) => !stays.includes(c));
  if (going.length === 0) return ended({ ...record, unmoved: all }, 'succeeded', false, sight.nowMs);
  return news.length === 0 ? { kind: 'wait' } : { kind: 'narrow', moves: going.map(({ id }) => id), unmoved: all };
}

/**
 * Returns the containers that remain on a draining host. Failed containers hold no resources and do not count. A lost host sends
 * no more reports, so its containers count as moved once their replacements are ready.
 */
export const leftOn = ({ hostId }: Pick<MoveOperationRecord, 'hostId'>, sight: MoveSight): readonly SeenContainer[] =>
  sight.containers.filter(
    (c) => c.hostId === hostId && c.phase !== 'failed' && !(isHostGone(c.hostStatus) && isReplaced(c, sight)),
  );

/** Returns the containers of a rebalance that have not moved yet and have not been given up. */
export function leftOf(record: MoveOperationRecord, { containers }: MoveSight): readonly SeenContainer[] {
  const done = new Set(record.unmoved.map(({ containerId }) => containerId));
  const asked = new Set(record.moves.map(({ containerId }) => containerId).filter((id) => !done.has(id)));
  return containers.filter((c) => asked.has(c.id) && c.phase !== 'failed');
}

function whyOutOfReach(host: MoveSight['host']): Message | undefined {
  if (host === undefined) return msg('apps.host-not-member');
  if (isHostGone(host.status))
    return msg(host.status === 'dead' ? 'apps.host-dead' : 'apps.host-left', { host: host.name });
  return host.isEngineAway ? msg('apps.host-engine-unreachable', { host: host.name }) : undefined;
}

function whyStuck({ id }: SeenContainer, { stuck }: MoveSight): Message | undefined {
  const record = stuck.get(id);
  return record && fromDetail(record);
}

const isHostGone = (status: Liveness): boolean => status === 'dead' || status === 'left';

/** Finds the same replica on another host. Prefers the same version, because blue-green runs two versions side by side. */
export function replacementOf(container: SeenContainer, { containers }: MoveSight): SeenContainer | undefined {
  const others = containers.filter(
    (c) =>
      c.id !== container.id &&
      c.appUid === container.appUid &&
      c.cluster === container.cluster &&
      c.replica === container.replica &&
      c.hostId !== container.hostId &&
      !isHostGone(c.hostStatus) &&
      c.phase !== 'failed' &&
      c.phase !== 'removing',
  );
  return others.find(({ version }) => version === container.version) ?? others[0];
}

function isReplaced(container: SeenContainer, sight: MoveSight): boolean {
  const replacement = replacementOf(container, sight);
  return replacement?.ready === true || replacement?.phase === 'stopped';
}

const unmoved = (container: SeenContainer, outcome: Unmoved[number]['outcome'], reason: Message): Unmoved[number] => ({
  containerId: container.id,
  outcome,
  ...toDetail(reason, 1_024),
});

function lostDetail(record: MoveOperationRecord): Message[] {
  const count = record.unmoved.filter(({ outcome }) => outcome === 'lost').length;
  return count === 0 ? [] : [msg('apps.drain-lost', { count })];
}

const blobsDetail = ({ host }: MoveSight): Message =>
  host?.blobsLeftBytes === undefined
    ? msg('apps.drain-images-unknown')
    : msg('apps.drain-images-left', { size: humanBytes(host.blobsLeftBytes) });

function ended(
  record: MoveOperationRecord,
  state: 'succeeded' | 'cancelled',
  isDrained: boolean,
  nowMs: number,
): MoveJudgement {
  const finishedAt = new Date(nowMs).toISOString();
  const problem = state === 'cancelled' ? { problem: problemOf('cancelled', msg('apps.cancelled'), record.id) } : {};
  return { kind: 'end', record: { ...record, state, finishedAt, ...problem }, isDrained };
}

function failed(
  record: MoveOperationRecord,
  reasons: readonly Message[],
  isDrained: boolean,
  nowMs: number,
): MoveJudgement {
  const problem = problemOf('drain-incomplete', msg('apps.drain-incomplete', { reasons }), record.id);
  const finishedAt = new Date(nowMs).toISOString();
  return { kind: 'end', record: { ...record, state: 'failed', finishedAt, problem }, isDrained };
}
