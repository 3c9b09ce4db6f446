import { fromDetail, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { Message } from '../../../../protocol/messages/template.ts';
import type { Operation, SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { isActive, TIMEOUT_MS } from './steps.ts';

/*
 * A running operation that makes no progress says what it waits for, and until when.
 *
 * - A step that waits names its own subject. Otherwise the subject is the innermost step under way, or else the steward.
 * - Only a wait for a user has no deadline. So has a wait for a majority, because no member may end the operation without one.
 */

/** Work that has shown no progress for this long counts as a wait. */
const STALLED_MS = 30_000;
const REFUSALS_SHOWN_MAX = 3;

/** Returns when the first active step of a sequential operation runs out of time, in milliseconds since the epoch. */
export function deadlineMsOfSteps({ steps, createdAt, updatedAt = createdAt }: SequentialRecord): number {
  const active = steps.filter(isActive);
  // The time of a step does not run while its inner steps do.
  const innermost = active.filter(({ path }, index) => (active[index + 1]?.path.length ?? 0) <= path.length);
  const deadlines = innermost.map(({ until, timeoutMs = TIMEOUT_MS }) =>
    until === undefined ? Date.parse(updatedAt) + timeoutMs : Date.parse(until),
  );
  return deadlines.length === 0 ? Date.parse(updatedAt) + TIMEOUT_MS : Math.min(...deadlines);
}

/** Returns what an operation waits for that has no waiting step, unless it has made progress lately. */
export function stallOf(operation: Operation, stewardName: string, nowMs: number): Operation['waiting'] {
  const step = operation.steps.findLast(isActive);
  const lastChangeAt = operation.steps
    .flatMap(({ since }) => since ?? [])
    .sort()
    .at(-1);
  const since = operation.updatedAt ?? (step ? step.since : lastChangeAt) ?? operation.createdAt;
  if (nowMs - Date.parse(since) < STALLED_MS) return undefined;
  const usual = step ? subjectOf(step) : msg('operations.waiting-for-steward', { host: stewardName });
  const isPlacing = step === undefined || step.phase === 'auction';
  const subject = (isPlacing && refusalsOf(operation)) || usual;
  return { ...toDetail(subject, 1_024), since };
}

/** Says why hosts have refused, if the last auction could not place all replicas. */
function refusalsOf(operation: Operation): Message | undefined {
  const last = 'decisions' in operation ? operation.decisions.at(-1) : undefined;
  if (last === undefined || last.placed.length >= last.wanted || last.refusals.length === 0) return undefined;
  // A host that a constraint excludes is rarely the cause.
  const reasons = last.refusals
    .toSorted((a, b) => Number(a.rule === 'constraint') - Number(b.rule === 'constraint'))
    .slice(0, REFUSALS_SHOWN_MAX)
    .map((refusal) => msg('common.labelled', { label: refusal.hostName, text: fromDetail(refusal) }));
  return msg('operations.waiting-after-refusals', { reasons });
}

function subjectOf({ title, phase, hostName, toHostName }: Step): Message {
  const step = fromDetail(title);
  const host = toHostName ?? hostName;
  if (phase === 'auction') return msg('operations.waiting-for-auction', { step });
  return host ? msg('operations.waiting-for-step-on', { step, host }) : msg('operations.waiting-for-step', { step });
}
