import type { Stack } from '../schemas/stacks/stack.ts';

/** Checks whether a stack is deployed from a source, or follows a repository. The apps of any other stack were deployed one by one. */
export const isDeployedFromSource = ({ operationId, git }: Stack): boolean => (operationId ?? git) !== undefined;

/** Returns the apps that a stack's source has created. */
export const sourceAppsOf = ({ apps }: Stack): Stack['apps'] => apps.filter(({ isFromSource }) => isFromSource);

/** Checks whether the form for a new stack must refuse this stack's name. After a failed first deploy, the same form makes the next try. */
export function isNameTaken(stack: Stack): boolean {
  const { git, status, deploy } = stack;
  const isNextTry = git === undefined && status === 'failed' && deploy === undefined;
  return isDeployedFromSource(stack) && !isNextTry;
}

/** Checks whether a stack waits for the next try after its first deploy was undone. Its source is stored, but nothing runs from it. */
export const awaitsNextTry = (stack: Stack): boolean =>
  stack.status === 'failed' && stack.deploy === undefined && sourceAppsOf(stack).length === 0;

/** Returns one word for how a stack's last deploy ended, or for what is happening to the stack instead. */
export function deployStatusOf({ status, lastDeploy }: Pick<Stack, 'status' | 'lastDeploy'>) {
  const isSettled = status === 'deployed' || status === 'empty';
  if (lastDeploy === 'cancelled' && (isSettled || status === 'failed')) return lastDeploy;
  if (isSettled && (lastDeploy === 'failed' || lastDeploy === 'waiting')) return lastDeploy;
  return status === 'deployed' ? 'succeeded' : status;
}
