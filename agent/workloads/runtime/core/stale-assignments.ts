import type { ContainerId } from '../../../../protocol/ids.ts';
import type { WorkerAssignment } from '../../../../protocol/schemas/foundation/worker.ts';

/** How long a worker's record and its assignments must differ before that is repaired. Either may still be on its way. */
const SETTLE_MS = 60_000;

/** What to repair for a worker. */
export interface AssignmentRepairs {
  /** The assignments to delete. */
  readonly ended: readonly ContainerId[];
  /** The containers that the worker runs without an assignment. */
  readonly unassigned: readonly ContainerId[];
  /** Since when each id has been in only one of the two lists. Pass it to the next call. */
  readonly differsSinceMs: ReadonlyMap<ContainerId, number>;
  readonly nextAtMs: number;
}

/** Compares a worker's assignments with its containers. `reported` is undefined while the worker or its engine is unreachable. */
export function repairAssignments(
  assignments: readonly Pick<WorkerAssignment, 'containerId' | 'endsAt'>[],
  reported: readonly ContainerId[] | undefined,
  earlier: ReadonlyMap<ContainerId, number>,
  nowMs: number,
): AssignmentRepairs {
  const assigned = new Set(assignments.map(({ containerId }) => containerId));
  const differing = [...assigned.symmetricDifference(new Set(reported ?? assigned))];
  const differsSinceMs = new Map(differing.map((id) => [id, earlier.get(id) ?? nowMs]));
  const deadlines = [
    ...[...differsSinceMs].map(([id, sinceMs]) => ({ id, atMs: sinceMs + SETTLE_MS })),
    ...assignments.flatMap(({ containerId: id, endsAt }) => (endsAt ? { id, atMs: Date.parse(endsAt) } : [])),
  ];
  const due = new Set(deadlines.flatMap(({ id, atMs }) => (atMs <= nowMs ? id : [])));
  // A worker that ignores a removal is asked again after another wait.
  for (const id of due) differsSinceMs.set(id, nowMs);
  return {
    ended: [...due.intersection(assigned)],
    unassigned: [...due.difference(assigned)],
    differsSinceMs,
    nextAtMs: Math.min(...deadlines.map(({ id, atMs }) => (due.has(id) ? nowMs + SETTLE_MS : atMs))),
  };
}
