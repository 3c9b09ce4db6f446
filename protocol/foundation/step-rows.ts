import type { Detail } from '../messages/message.ts';
import type { Operation } from '../schemas/foundation/operation.ts';
import type { ChildOperation, Step } from '../schemas/foundation/operation-step.ts';

/** A step of an operation or of one of its children. `depth` counts from the operation. */
export interface StepRow extends Step {
  /** Identifies it among all rows. */
  readonly key: string;
  /** The running operation that it waits for. The steps of that one follow it. */
  readonly child?: ChildOperation;
}

type Shown = Pick<Operation, 'id' | 'steps' | 'children' | 'problem'>;

/** Lists the steps of an operation, with those of each running child below the step that waits for it. */
export function stepRows(operation: Shown): StepRow[] {
  const unlisted = new Map(operation.children?.map((child) => [child.id, child]));
  const rowsOf = ({ id, steps }: Shown, depth: number): StepRow[] => {
    const path: string[] = [];
    return steps.flatMap((step) => {
      path.splice(step.depth, path.length, step.name);
      const child = step.operationIds?.flatMap((each) => unlisted.get(each) ?? []).at(-1);
      const row = { ...withoutCause(step, operation), key: [id, ...path].join('/'), depth: depth + step.depth };
      if (child === undefined) return row;
      unlisted.delete(child.id);
      return [{ ...row, child }, ...rowsOf(child, row.depth + 1)];
    });
  };
  return rowsOf(operation, 0);
}

/** A view shows the problem of the operation too, so a failed step does not repeat it. */
function withoutCause(step: Step, { problem }: Shown): Step {
  const { detail = '', codedDetail: _coded, ...rest } = step;
  return step.state === 'failed' && problem?.detail.includes(detail) ? rest : step;
}

/** What something waits for, since when and until when. */
export type Hold = Detail & Partial<Pick<NonNullable<ChildOperation['waiting']>, 'since' | 'until' | 'silentHosts'>>;

/** Returns why an operation is held up, unless one of the given steps says so. */
export function holdOf({ paused, waiting }: Pick<ChildOperation, 'paused' | 'waiting'>, steps: readonly Step[]) {
  const hold: Hold | undefined = paused ? { ...paused, ...(waiting && { since: waiting.since }) } : waiting;
  const isShown = steps.some(({ state, detail }) => state === 'waiting' && detail && hold?.detail.endsWith(detail));
  return isShown && hold?.silentHosts === undefined ? undefined : hold;
}

/** The states of steps, from the most to the least urgent. */
export const urgentFirst: readonly Step['state'][] = [
  'failed',
  'waiting',
  'running',
  'pending',
  'cancelled',
  'interrupted',
  'skipped',
  'done',
];

/** Selects the `max` most urgent steps, in their original order. A step that is under way goes before its inner ones. */
export function mostUrgent<S extends Step>(steps: readonly S[], max: number): S[] {
  const urgency = ({ state }: Step) => urgentFirst.indexOf(state);
  const isIdle = (step: Step) => Number(urgency(step) > urgentFirst.indexOf('running'));
  const sorted = steps.toSorted((a, b) => isIdle(a) - isIdle(b) || a.depth - b.depth || urgency(a) - urgency(b));
  const kept = new Set(sorted.slice(0, max));
  return steps.filter((step) => kept.has(step));
}
