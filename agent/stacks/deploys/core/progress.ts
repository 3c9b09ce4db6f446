import type { OperationId } from '../../../../protocol/ids.ts';
import type { SequentialOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Step, StepName, StepRecord } from '../../../../protocol/schemas/foundation/operation-step.ts';
import type { AppChange } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import { findStep, isActive } from '../../../foundation/operations/core/steps.ts';
import type { ChangeSet } from './change-set.ts';
import { union } from './inventory.ts';
import type { StackRun } from './operation-types.ts';

/** How far a deploy has come with an app, or with a release command. */
interface Progress {
  /** `waiting` and `skipped` mean that nothing was changed. A step that was cancelled halfway stays `running`. */
  readonly state: 'waiting' | 'skipped' | 'running' | 'done' | 'failed';
  /** 0 until its turn has come. */
  readonly attempts: number;
  readonly operationIds: readonly OperationId[];
}

export type AppProgress = AppChange & Progress;

function stateOf({ state, hasBegun, isChildCancelled }: StepRecord): Progress['state'] {
  if (state === 'done' || state === 'skipped' || state === 'failed') return state;
  // A user who cancels a child operation makes its step fail.
  if (isChildCancelled) return 'failed';
  return hasBegun ? 'running' : 'waiting';
}

export function progressOf({ steps }: StackRun, name: StepName): Progress {
  const step = findStep(steps, name);
  if (step === undefined) return { state: 'waiting', attempts: 0, operationIds: [] };
  const { hasBegun, attempt = 1, operationIds = [] } = step;
  return { state: stateOf(step), attempts: hasBegun ? attempt : 0, operationIds };
}

export function appOf(operation: StackRun, name: string): AppProgress {
  const app = operation.input.apps.find((each) => each.name === name);
  if (app === undefined) throw new Error(`the operation has no app ${name}`);
  return { ...app, ...progressOf(operation, `deploy ${name}`) };
}

export const appsOf = (operation: StackRun): AppProgress[] =>
  operation.input.apps.map((app) => ({ ...app, ...progressOf(operation, `deploy ${app.name}`) }));

/** Checks whether an app or a release command has failed, while the other steps may still run. */
export const hasFailure = ({ steps }: StackRun): boolean => steps.some((step) => stateOf(step) === 'failed');

export const hasEnded = ({ steps }: StackRun, ...path: StepName[]): boolean => {
  const step = findStep(steps, ...path);
  return step !== undefined && !isActive(step);
};

/** Checks whether a fork has yet to read some of its data. */
export const isCopying = (operation: StackRun): boolean =>
  operation.input.copiesData === true && !hasEnded(operation, 'copy-stack');

/** Lists the release commands among the steps of a deploy for clients, each with the child operations of its step and its inner steps. */
export function summarizeSteps(steps: readonly Step[]): Pick<SequentialOperation, 'releaseCommands'> {
  const releaseCommands = steps.flatMap(({ name, depth, state }, index) => {
    const [verb, app = ''] = name.split(' ');
    if (verb !== 'release-command' || depth > 0) return [];
    const end = steps.findIndex((step, at) => at > index && step.depth === 0);
    const own = steps.slice(index, end < 0 ? undefined : end);
    return { app, state, operationIds: own.flatMap(({ operationIds = [] }) => operationIds) };
  });
  return releaseCommands.length > 0 ? { releaseCommands } : {};
}

/** Lists the apps that a deploy deletes at its end, including the jobs of release commands that the stack no longer has. */
export const removedAppsOf = ({ input }: StackRun, { staleJobs = [] }: ChangeSet): string[] =>
  union(
    input.apps.flatMap(({ name, change }) => (change === 'remove' ? name : [])),
    staleJobs,
  );
