import type { HostId } from '../../../../protocol/ids.ts';
import {
  copyDetail,
  type Detail,
  fromDetail,
  type Message,
  msg,
  toDetail,
} from '../../../../protocol/messages/message.ts';
import { problemOf } from '../../../../protocol/problem.ts';
import type { HostTask } from '../../../../protocol/schemas/foundation/host.ts';
import type { HostResult, ImageOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { endOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { type ObservedHost, taskOf } from './image-operation-view.ts';

/** A host's task fails when the host has been down for this long. */
const HOST_AWAY_MS = 60_000;
/** Tasks that have not finished after this long fail. */
const IMAGE_OPERATION_MS = 60 * 60_000;
const HOSTS_NAMED_MAX = 20;
const DETAIL_LENGTH_MAX = 1_024;
/** The length limit for each host's error in the summary of a failed operation. */
const SUMMARY_LENGTH_MAX = 200;
/** The limit for the JSON size of all result details together. A catalog record may be at most 256 KiB. */
const DETAILS_BYTES_MAX = 64 * 1024;

export interface TaskHost extends ObservedHost {
  /** When the host's status last changed, in milliseconds since the epoch. */
  readonly sinceMs: number;
}

export interface Observation {
  /** Returns undefined for a host that is no longer a member. */
  readonly hostOf: (hostId: HostId) => TaskHost | undefined;
  readonly nowMs: number;
}

export type Evaluation =
  /** The operation is still running. Evaluate it again after `againInMs`, or sooner if a host reports a change. */
  | { readonly state: 'running'; readonly againInMs: number }
  /** The operation has finished. `record` is its final state, to be written to the catalog. */
  | { readonly state: 'ended'; readonly record: ImageOperationRecord };

type Outcome = HostResult & { readonly why?: 'away' | 'late' | 'failed' };

/**
 * Decides from the hosts' reports whether a running image operation has finished. It succeeds when every task succeeds. A task
 * fails if its host is down for a minute or it is not done after an hour. A cancelled operation finishes immediately.
 */
export function evaluateImageOperation(
  record: ImageOperationRecord,
  observation: Observation,
  elapsedMs = (atMs: number) => observation.nowMs - atMs,
): Evaluation {
  const ageMs = elapsedMs(Date.parse(record.createdAt));
  const outcomes: Outcome[] = [];
  let againInMs = Math.max(0, IMAGE_OPERATION_MS - ageMs);
  let open = 0;
  for (const hostId of record.hosts) {
    const host = observation.hostOf(hostId);
    const task = taskOf(host?.record, record.id);
    const outcome = outcomeOf(hostId, host, task, elapsedMs, ageMs);
    if ('waitMs' in outcome) {
      open += 1;
      againInMs = Math.min(againInMs, outcome.waitMs);
      outcomes.push({ hostId, ok: false, ...toDetail(msg('images.task-unfinished')), bytes: task?.bytes ?? 0 });
    } else outcomes.push(outcome);
  }
  if (open > 0 && record.cancelRequested !== true) return { state: 'running', againInMs };
  return { state: 'ended', record: finishedRecord(record, outcomes, observation) };
}

/** A finished task keeps its result even if the host is lost afterwards. */
function outcomeOf(
  hostId: HostId,
  host: TaskHost | undefined,
  task: HostTask | undefined,
  elapsedMs: (atMs: number) => number,
  ageMs: number,
): Outcome | { readonly waitMs: number } {
  const bytes = task?.bytes ?? 0;
  if (task?.state === 'done') return { hostId, ok: true, ...copyDetail(task), bytes };
  if (task?.state === 'failed') return { hostId, ok: false, ...copyDetail(task), bytes, why: 'failed' };
  const failure = (why: 'away' | 'late', message: Message): Outcome => ({
    hostId,
    ok: false,
    ...toDetail(message),
    bytes,
    why,
  });
  if (host === undefined) return failure('away', msg('images.task-host-removed'));
  if (ageMs >= IMAGE_OPERATION_MS)
    return failure('late', msg('images.task-timeout', { minutes: IMAGE_OPERATION_MS / 60_000 }));
  if (host.status === 'alive' || host.status === 'suspect') return { waitMs: Number.POSITIVE_INFINITY };
  const waitMs = HOST_AWAY_MS - elapsedMs(host.sinceMs);
  if (waitMs > 0) return { waitMs };
  return failure('away', host.status === 'left' ? msg('images.task-host-left') : msg('images.task-host-dead'));
}

function finishedRecord(
  record: ImageOperationRecord,
  outcomes: readonly Outcome[],
  observation: Observation,
): ImageOperationRecord {
  const failed = outcomes.filter(({ ok }) => !ok);
  const isCancelled = record.cancelRequested === true && failed.length > 0;
  const detail = isCancelled ? msg('images.cancelled-on-request') : summarize(failed, outcomes.length, observation);
  const code = isCancelled ? 'cancelled' : codeOf(record, failed);
  const problem = failed.length === 0 ? undefined : problemOf(code, detail, record.id);
  return endOperation({ ...record, results: limitResults(outcomes) }, problem, observation.nowMs);
}

function summarize(failed: readonly Outcome[], total: number, { hostOf }: Observation): Message {
  const lines = failed.slice(0, HOSTS_NAMED_MAX).map((outcome) =>
    msg('common.labelled', {
      label: hostOf(outcome.hostId)?.name ?? outcome.hostId,
      text: fromDetail(toDetail(fromDetail(outcome), SUMMARY_LENGTH_MAX)),
    }),
  );
  const more = failed.length - lines.length;
  const rest = more > 0 ? [msg('images.more-hosts', { count: more })] : [];
  return msg('common.lines', {
    lines: [msg('images.hosts-failed', { count: failed.length, total }), ...lines, ...rest],
  });
}

function codeOf({ kind }: ImageOperationRecord, failed: readonly Outcome[]): string {
  if (failed.every(({ why }) => why === 'away')) return 'host-unreachable';
  if (failed.every(({ why }) => why !== 'failed')) return 'timeout';
  if (kind === 'verify') return 'blob-unknown';
  return kind === 'preheat' ? 'image-not-found' : 'internal';
}

const utf8 = new TextEncoder();

/** Returns the results with as many details as fit. Failures come before successes, and English texts before their coded forms. */
function limitResults(outcomes: readonly Outcome[]): HostResult[] {
  let freeBytes = DETAILS_BYTES_MAX;
  const reserve = (value: unknown): boolean => {
    const sizeBytes = utf8.encode(JSON.stringify(value)).length;
    if (sizeBytes > freeBytes) return false;
    freeBytes -= sizeBytes;
    return true;
  };
  const details = new Map<HostId, Detail>();
  const failuresFirst = outcomes.toSorted((a, b) => Number(a.ok) - Number(b.ok));
  for (const { hostId, detail } of failuresFirst) {
    const shortened = detail.slice(0, DETAIL_LENGTH_MAX).toWellFormed();
    if (reserve(shortened)) details.set(hostId, { detail: shortened });
  }
  for (const { hostId, codedDetail } of failuresFirst) {
    const kept = details.get(hostId);
    if (kept !== undefined && codedDetail !== undefined && reserve({ codedDetail }))
      details.set(hostId, { ...kept, codedDetail });
  }
  return outcomes.map(({ hostId, ok, bytes }) => ({ hostId, ok, ...(details.get(hostId) ?? { detail: '' }), bytes }));
}
