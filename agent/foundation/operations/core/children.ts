import { mostUrgent } from '../../../../protocol/foundation/step-rows.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { Detail } from '../../../../protocol/messages/message.ts';
import { fromDetail, toDetail } from '../../../../protocol/messages/message.ts';
import type { Operation, OperationDecision } from '../../../../protocol/schemas/foundation/operation.ts';
import type { ChildOperation, Step } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { isActive } from './steps.ts';

/** How many levels of children are followed. A push has a stack deploy, which has the deploys of its apps. */
export const CHILD_DEPTH_MAX = 3;
/** The children of one level share these, so that an update fits in the queue of a stream. */
const SHOWN_PER_LEVEL = { children: 100, steps: 400 };
const SHOWN_DETAIL_LENGTH = 300;

/** Reads an operation, unless it has expired or the user may not see it. */
export type ReadChild = (id: string) => Operation | undefined;

export const childIdsOf = (steps: readonly Step[]): OperationId[] => [
  ...new Set(steps.flatMap(({ operationIds = [] }) => operationIds)),
];

/** Lists the running operations that the given steps wait for, and then those that these wait for. */
export function runningChildrenOf(steps: readonly Step[], read: ReadChild, depth = 1): ChildOperation[] {
  const running = childIdsOf(steps.filter(isActive))
    .flatMap((id) => read(id) ?? [])
    .filter(({ state }) => state === 'running')
    .slice(0, SHOWN_PER_LEVEL.children);
  const children = running.map((child) => summaryOf(child, Math.floor(SHOWN_PER_LEVEL.steps / running.length)));
  if (children.length === 0 || depth >= CHILD_DEPTH_MAX) return children;
  const theirSteps = children.flatMap((child) => child.steps);
  return [...children, ...runningChildrenOf(theirSteps, read, depth + 1)];
}

function summaryOf(operation: Operation, stepsMax: number): ChildOperation {
  const { id, title, subject, done, total, waiting, paused } = operation;
  const stack = 'stack' in operation ? operation.stack : undefined;
  const steps = mostUrgent(operation.steps, stepsMax).map(shortened);
  const holds = { ...(waiting && { waiting: shortened(waiting) }), ...(paused && { paused: shortened(paused) }) };
  return { id, ...(stack && { stack }), title, subject, done, total, steps, ...holds };
}

function shortened<T extends Partial<Detail>>(item: T): T {
  const { detail = '', codedDetail, ...rest } = item;
  if (detail.length <= SHOWN_DETAIL_LENGTH) return item;
  return { ...rest, ...toDetail(fromDetail({ detail, codedDetail }), SHOWN_DETAIL_LENGTH) } as T;
}

/** Lists the auctions of an operation and of all operations under it, also those that have ended. */
export function decisionsUnder(operation: Operation, read: ReadChild): OperationDecision[] {
  const found = new Map([[operation.id, operation]]);
  // The iteration also visits what it adds.
  for (const { steps } of found.values()) {
    for (const id of childIdsOf(steps)) {
      const child = found.has(id) ? undefined : read(id);
      if (child !== undefined) found.set(id, child);
    }
  }
  return [...found.values()].flatMap((each) => {
    if (!('decisions' in each)) return [];
    const { id: operationId, stack, app } = each;
    return each.decisions.map((decision) => ({ operationId, stack, app, ...decision }));
  });
}
