import type { Operation, SequentialOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';

export interface Stage {
  readonly name: 'fetch' | 'build' | 'releaseCommand' | 'rollout' | 'finish';
  readonly state: 'waiting' | 'running' | 'done' | 'failed' | 'skipped';
}

type Deploy = Pick<Operation, 'state'> & Pick<SequentialOperation, 'releaseCommands'>;

/** Lists the stages of a deploy. The first one that is not done has the state of the whole deploy. */
export function stagesOf(
  push: Pick<Push, 'state' | 'builds' | 'operationId'> | undefined,
  operation: Deploy | undefined,
): Stage[] {
  const state = push?.state ?? operation?.state;
  const releaseCommands = operation?.releaseCommands ?? [];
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
    { name: 'finish', isShown: true, isDone: false },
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
