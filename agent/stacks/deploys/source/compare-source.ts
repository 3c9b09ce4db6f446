import { withoutVariables } from '../../../../protocol/compose/source/settings.ts';
import type { StackSource } from '../../../../protocol/compose/source/stack-source.ts';
import { EMPTY_SOURCE } from '../../../../protocol/compose/source/stack-source.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { StackPlan } from '../../../../protocol/schemas/stacks/stack.ts';
import type { StackSettings } from '../../../../protocol/schemas/stacks/stack-source.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { retainedDeploysOf } from '../core/history.ts';
import { isFirstDeployUndone } from '../core/stacks.ts';
import { readChanges } from '../stored-changes.ts';
import type { StackLoader } from './stack-loader.ts';
import { sourceOf } from './stored-source.ts';

type Items = ReadonlyMap<string, string>;

/** Returns everything that a user can give for a source, by a name such as `variables.MODE`. */
function itemsOfSource(source: StackSource, secrets: ReadonlySet<string>): Items {
  const { files, variables, routes, profiles, images, composeFiles, envFiles } = source;
  // An export has env files without their secrets, which are compared as variables.
  const contents = files.filter(({ kind }) => kind === 'file').map((file) => withoutVariables(file, secrets));
  return new Map([
    ...contents.map(({ path, mode, contentBase64 }) => [`files.${path}`, `${mode & 0o100} ${contentBase64}`] as const),
    ...variables.flatMap(({ name, value }) => (value === undefined ? [] : [[`variables.${name}`, value] as const])),
    ...routes.map((text) => [`routes.${text}`, ''] as const),
    ...profiles.map((name) => [`profiles.${name}`, ''] as const),
    ...images.map(({ service, image }) => [`images.${service}`, image] as const),
    ['composeFiles', composeFiles.join('\n')],
    ['envFiles', envFiles.join('\n')],
  ]);
}

/** Returns the deploy that the latest rollback has replaced, with its source and that of the rollback. A failed one can be tried again. */
function latestRollback({ deps, stack }: StackLoader) {
  const deploys = retainedDeploysOf(deps.records, stack);
  const index = deploys.findLastIndex(({ rollbackTo }) => rollbackTo);
  const undone = deploys.slice(0, Math.max(0, index)).findLast(({ rollbackTo }) => !rollbackTo);
  const rollback = deploys[index];
  if (undone === undefined || undone.state === 'failed' || rollback === undefined) return undefined;
  try {
    const [from, to] = [undone, rollback].map(({ operationId }) => sourceOf(readChanges(deps, stack, operationId)));
    return from && to && { deploy: undone.number, from, to };
  } catch (error) {
    // A damaged old change set must not keep a user from deploying.
    if (error instanceof ShoalError) return undefined;
    throw error;
  }
}

/** Says what a request changes in a stack's stored source, and whether that would only undo a rollback. It names no value. */
export function compareSource(
  loader: StackLoader,
  wanted: StackSource,
  { unset = [] }: StackSettings,
): Pick<StackPlan, 'sourceChanges' | 'rolledBackDeploy'> {
  const record = readStack(loader.deps.records, loader.stack);
  const stored = record?.deploys?.isRemoved || isFirstDeployUndone(record) ? EMPTY_SOURCE : loader.stored;
  const secrets = new Set(
    [...stored.variables, ...wanted.variables].flatMap(({ name, isSecret }) => (isSecret ? name : [])),
  );
  const before = itemsOfSource(stored, secrets);
  const after = itemsOfSource(wanted, secrets);
  // Loading drops the variables that nothing uses any more, although no user has asked for that.
  const isDropped = (key: string) =>
    key.startsWith('variables.') && !after.has(key) && !unset.includes(key.slice('variables.'.length));
  const sourceChanges = [...new Set([...after.keys(), ...before.keys()])].filter(
    (key) => before.get(key) !== after.get(key) && !isDropped(key),
  );
  const rollback = sourceChanges.length > 0 ? latestRollback(loader) : undefined;
  if (rollback === undefined) return { sourceChanges };
  const from = itemsOfSource(rollback.from, secrets);
  const to = itemsOfSource(rollback.to, secrets);
  const isUndo = sourceChanges.every((key) => after.get(key) === from.get(key) && before.get(key) === to.get(key));
  return { sourceChanges, ...(isUndo && { rolledBackDeploy: rollback.deploy }) };
}
