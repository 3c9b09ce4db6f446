import type { Event } from '../../../../protocol/schemas/foundation/event.ts';
import type { OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { StepRecord } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { isStackOperation } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import type { Certificate } from '../../../../protocol/schemas/traffic/certificate.ts';

export interface Incident {
  /** The same on every member, for as long as the incident lasts. */
  readonly id: string;
  readonly kind: string;
  readonly message: string;
  /** When a failure happened. Absent for a lasting condition, such as a lost host. */
  readonly at?: string;
  /** The stack that is affected. Its owner's channels get the incident. */
  readonly stack?: string | undefined;
  /** The name of the app that is affected. */
  readonly app?: string;
  /** The host that the incident is about. */
  readonly hostId?: string;
  /** True if a worse incident includes it. It then gets no message, but has not ended either. */
  readonly isIncluded?: boolean;
}

/** One message to a channel. Each format lays out the same fields. */
export interface Notification {
  /** The same each time that this message is sent, so that a receiver can drop a repeat. */
  readonly id: string;
  readonly state: 'firing' | 'resolved';
  /** One line, which is also the subject of an e-mail. */
  readonly title: string;
  /** The cause first, and then its effects. */
  readonly incidents: readonly Incident[];
  /** Sentences that say what Shoal did, and how much data was lost. */
  readonly notes: readonly string[];
}

const EXPIRY_WARNING_MS = 14 * 86_400_000;
const kindsByEvent = new Map([
  ['build.failed', 'build.failed'],
  ['build.timed-out', 'build.failed'],
  ['build.deploy-failed', 'deploy.failed'],
  ['git-stack.unreadable', 'deploy.failed'],
  ['push.waiting', 'deploy.waiting'],
  ['volume.failed-over', 'volume.failed-over'],
  ['volume.failover-blocked', 'volume.failover-blocked'],
  ['volume.fenced', 'volume.fenced'],
  ['reboot-window.blocked', 'maintenance.failed'],
  ['run.failed', 'job.failed'],
  ['run.timed-out', 'job.failed'],
  ['run.unknown', 'job.failed'],
]);

/** Returns the failure that an event reports, if any. */
export function failureOf(event: Event, operation: OperationRecord | undefined): Incident | undefined {
  const kind =
    event.kind === 'operation.failed' && operation !== undefined ? kindOf(operation) : kindsByEvent.get(event.kind);
  return kind === undefined ? undefined : { id: event.id, kind, message: event.message, at: event.at };
}

/** The builds and the stack operation of a push report their own failures. */
const isReportedPart = ({ state, path: [name = ''], operationIds }: StepRecord): boolean =>
  state === 'failed' && (operationIds !== undefined || name.startsWith('build-commit '));

function kindOf(operation: OperationRecord): string | undefined {
  // A run and an app in a stack operation report their own failures.
  if (operation.problem?.code === 'superseded' || 'runId' in operation) return undefined;
  const hasFailedChild = ({ state, hasBegun, operationIds }: StepRecord) =>
    state === 'failed' && hasBegun && operationIds;
  if (isStackOperation(operation) && operation.steps.some(hasFailedChild)) return undefined;
  if (operation.kind === 'push') return operation.steps.some(isReportedPart) ? undefined : 'deploy.failed';
  if (operation.kind === 'snapshot-stack' || operation.kind === 'volume-snapshot') return 'snapshot.failed';
  if (
    ['drain', 'reboot', 'volume-move', 'volume-restore', 'restore-stack', 'database-upgrade'].includes(operation.kind)
  )
    return 'input' in operation && 'drainId' in operation.input ? undefined : 'maintenance.failed';
  return ['deploy', 'upgrade', 'restart', 'rollback', 'stack-deploy', 'stack-rollback'].includes(operation.kind)
    ? 'deploy.failed'
    : undefined;
}

/** Returns when to warn: 14 days before expiry, or in the last sixth of a shorter lifetime, when renewal is overdue. */
export const warnAtMs = ({ notBefore, notAfter }: Pick<Certificate, 'notBefore' | 'notAfter'>): number =>
  Date.parse(notAfter) - Math.min(EXPIRY_WARNING_MS, (Date.parse(notAfter) - Date.parse(notBefore)) / 6);

export function expiryOf(
  { name, state, notBefore, notAfter }: Pick<Certificate, 'name' | 'state' | 'notBefore' | 'notAfter'>,
  nowMs: number,
): Incident | undefined {
  if (state !== 'active' || nowMs < warnAtMs({ notBefore, notAfter })) return undefined;
  return {
    id: `${name}/${notAfter}`,
    kind: 'certificate.expiring',
    message: `Certificate ${name} expires at ${notAfter}`,
  };
}
