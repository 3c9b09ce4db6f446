import type { Stack, StackPart } from './schemas/stacks/stack.ts';

/** Checks whether a stack is deployed from a source, or follows a repository. The apps of any other stack were deployed one by one. */
export const isDeployedFromSource = ({ operationId, git }: Stack): boolean => (operationId ?? git) !== undefined;

/** Returns the apps that a stack's source has created. */
export const sourceAppsOf = ({ apps }: Stack): Stack['apps'] => apps.filter(({ isFromSource }) => isFromSource);

/**
 * Returns what the removal of a stack must ask about: the parts that its source did not create, and that the removal would delete.
 * A fork or a preview has none, because everything in it is removed with it.
 */
export const othersToConfirm = ({ fork, preview, others = [] }: Stack, deletesVolumes: boolean): StackPart[] =>
  (fork ?? preview) ? [] : others.filter(({ kind }) => deletesVolumes || kind !== 'volume');
