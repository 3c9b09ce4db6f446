import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../../protocol/schemas/foundation/operation-step.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';

export interface Stage {
  readonly name: 'fetch' | 'build' | 'releaseCommand' | 'rollout' | 'live';
  readonly state: 'waiting' | 'running' | 'done' | 'failed' | 'skipped';
}

type DeployStep = Pick<Step, 'name' | 'depth' | 'state' | 'operationIds'>;
type Deploy = Pick<Operation, 'state'> & { readonly steps?: readonly DeployStep[] };

/** Lists the release commands of a stack deploy, with the child operations of each one and of its inner steps. */
export function releaseCommandsOf(steps: readonly DeployStep[]) {
  return steps.flatMap(({ name, depth, state }, index) => {
    const [verb, app = ''] = name.split(' ');
    if (verb !== 'release-command' || depth > 0) return [];
    const end = steps.findIndex((step, at) => at > index && step.depth === 0);
    const own = steps.slice(index, end < 0 ? undefined : end);
    return { app, state, operationIds: own.flatMap(({ operationIds = [] }) => operationIds) };
  });
}

/** Lists the stages of a deploy. The first one that is not done has the state of the whole deploy. */
export function stagesOf(
  push: Pick<Push, 'state' | 'builds' | 'operationId'> | undefined,
  operation: Deploy | undefined,
): Stage[] {
  const state = push?.state ?? operation?.state;
  const releaseCommands = releaseCommandsOf(operation?.steps ?? []);
  const builds = push?.builds.length ?? 0;
  const isBuilt = push?.operationId !== undefined || state === 'waiting' || state === 'deploying';
  const hasStarted = releaseCommands.some((step) => step.state === 'running' || step.state === 'failed');
  const areAllDone = releaseCommands.every(
    (step) => step.state === 'done' || (step.state === 'skipped' && state === 'running'),
  );
  const all = [
    { name: 'fetch', isShown: push !== undefined, isDone: isBuilt || builds > 0 },
    { name: 'build', isShown: builds > 0, isDone: isBuilt },
    { name: 'releaseCommand', isShown: releaseCommands.length > 0, isDone: areAllDone },
    { name: 'rollout', isShown: true, isDone: false },
    { name: 'live', isShown: true, isDone: false },
  ] as const;
  const shown = all.filter(({ isShown }) => isShown);
  // The apps that a release command depends on roll out before it.
  const current = shown.find(({ name, isDone }) => !isDone && (name !== 'releaseCommand' || hasStarted));
  const hasEnded = state === 'failed' || state === 'cancelled' || state === 'superseded';
  return shown.map((stage) => {
    const { name, isDone } = stage;
    if (isDone || state === 'succeeded') return { name, state: 'done' };
    if (stage === current && state === 'failed') return { name, state: 'failed' };
    if (hasEnded) return { name, state: 'skipped' };
    return { name, state: stage === current && state !== 'waiting' ? 'running' : 'waiting' };
  });
}
