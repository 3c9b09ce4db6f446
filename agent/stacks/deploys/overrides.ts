import { EMPTY_SOURCE, type StackSource } from '../../../protocol/compose/source/stack-source.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { FieldChange, StackDiff } from '../../../protocol/schemas/stacks/stack-review.ts';
import type { DeployState } from '../../../protocol/schemas/workloads/stack.ts';
import { compareText } from '../../foundation/lib/core/order.ts';
import { deployStateOf } from '../../workloads/apps/core/stacks.ts';
import { localContext } from '../../workloads/apps/local-decisions.ts';
import { declaredDocumentOf } from './core/change-set.ts';
import { storedDeploysOf } from './core/history.ts';
import { findOverrides, type History } from './core/overrides/find-overrides.ts';
import type { SecretCodec } from './core/plan-objects.ts';
import { compareDeploys, compareFiles, type DeclaredStack } from './core/review/compare-deploys.ts';
import { compareStacks } from './core/review/compare-stacks.ts';
import { describeChange } from './core/review/describe-changes.ts';
import { createMask, joinMasks, type Mask } from './core/review/mask.ts';
import type { ReviewInput } from './core/review/review-plan.ts';
import { runningOperationOf } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { dependenciesOf } from './present.ts';
import { chunkRecords } from './records.ts';
import { keyedHash } from './resolve-document.ts';
import { readableSource } from './source/stored-source.ts';
import { latestChanges, readChanges } from './stored-changes.ts';
import { existingStack, retainedDeploy } from './stored-deploys.ts';

type Past = { readonly history: History; readonly mask: Mask };

const NO_HISTORY: History = { baselines: [], attempted: [], isUndone: true, isUnreadable: false };

/** Reading a change set means decrypting it, and the console reloads a stack whenever a container changes. */
const cache = new WeakMap<DeployState, Past>();

function maskOf({ files = [], variables = [], composeFiles = [] }: Partial<StackSource> = {}): Mask {
  const isCompose = (path: string) => composeFiles.includes(path) || /compose[^/]*\.ya?ml$/.test(path);
  return createMask(
    variables.flatMap(({ value = '', fileValue = '' }) => [value, fileValue]),
    files.flatMap(({ path, holds, contentBase64 = '' }) =>
      holds === undefined && isCompose(path) ? Buffer.from(contentBase64, 'base64').toString() : [],
    ),
  );
}

/** @throws ShoalError not-ready */
function readPast(deps: StacksDeps, name: string, stack: DeployState): Past {
  const { records } = deps;
  const { operationId, retained, isIncomplete = false } = stack;
  const latest = latestChanges(deps, name);
  const isStored = operationId !== retained.at(-1) && records.list(chunkRecords.prefix(name, operationId)).length > 0;
  const attempt = isStored ? readChanges(deps, name, operationId) : undefined;
  const mask = joinMasks(maskOf(latest?.source), maskOf(attempt?.source));
  // Without the record of a failed deploy, what it has left cannot be told from overrides.
  if (isIncomplete && attempt === undefined)
    return { history: { ...NO_HISTORY, isUnreadable: latest !== undefined }, mask };
  // A backup has no operations, so its history says whether the deploy was running at that time.
  const isUnfinished = storedDeploysOf(records, name).some(
    (deploy) => deploy.operationId === operationId && deploy.finishedAt === undefined,
  );
  const isRunning = runningOperationOf(records, name) !== undefined || (attempt !== undefined && isUnfinished);
  const history = {
    baselines: latest?.baselines ?? [],
    attempted: attempt?.baselines ?? [],
    isUndone: !isIncomplete && !isRunning,
    isUnreadable: false,
  };
  // A running operation can end before the stack's record changes on this member.
  if (!isRunning) cache.set(stack, { history, mask });
  return { history, mask };
}

function pastOf(deps: StacksDeps, name: string): Past {
  const stack = deployStateOf(deps.records, name);
  if (stack === undefined || stack.isRemoved) return { history: NO_HISTORY, mask: maskOf() };
  try {
    return cache.get(stack) ?? readPast(deps, name, stack);
  } catch (error) {
    if (!(error instanceof ShoalError)) throw error;
    return { history: { ...NO_HISTORY, isUnreadable: true }, mask: maskOf() };
  }
}

export const secretCodecOf = ({ secretValues }: StacksDeps, stack: string): SecretCodec => ({
  encrypt: (name, value) => secretValues.encrypt(stack, name, Buffer.from(value, 'base64')),
  decrypt: (name, encrypted) => secretValues.decrypt({ stack, name, encrypted }).toString('base64'),
});

/** Collects what is needed to find and show a stack's overrides. `source` is the one that is being deployed. */
export function reviewInputOf(deps: StacksDeps, stack: string, source?: StackSource): ReviewInput {
  const scope = { stack, context: localContext(deps, { id: 'shoal', role: 'guest' }) };
  const { history, mask } = pastOf(deps, stack);
  return {
    ...scope,
    history,
    mask: source ? joinMasks(mask, maskOf(source)) : mask,
    keyedHash: (value) => keyedHash(deps, [stack, value]),
    secrets: secretCodecOf(deps, stack),
    readDependencies: () => dependenciesOf(deps, stack),
  };
}

export function listOverrides(deps: StacksDeps, stack: string): FieldChange[] {
  const input = reviewInputOf(deps, stack);
  return [...findOverrides(deps.records, input)].flatMap(([name, { overrides, version }]) =>
    [...overrides, ...(version ? [version] : [])]
      .map((change) => describeChange(name, change, input.mask))
      .sort((a, b) => compareText(a.field, b.field)),
  );
}

/** Lists the apps that a user has rolled back or upgraded by themselves. */
export const versionOverridesOf = (deps: StacksDeps, stack: string): FieldChange[] =>
  listOverrides(deps, stack).filter(({ field }) => field === 'version');

/** @throws ShoalError not-found */
export function diffStacks(deps: StacksDeps, from: string, to: string): FieldChange[] {
  for (const stack of [from, to]) existingStack(deps, stack);
  return compareStacks(deps.records, reviewInputOf(deps, from), reviewInputOf(deps, to));
}

/** Compares a deploy with the one that it replaced. @throws ShoalError not-found, not-ready */
export function diffDeploy(deps: StacksDeps, stack: string, number: number): StackDiff {
  existingStack(deps, stack);
  const scope = reviewInputOf(deps, stack);
  const read = (each: number): DeclaredStack => {
    const changes = readChanges(deps, stack, retainedDeploy(deps, stack, each).operationId);
    const { apps } = declaredDocumentOf(changes);
    return { apps, baselines: changes.baselines, source: changes.source };
  };
  const to = read(number);
  const { previous } = storedDeploysOf(deps.records, stack).find((each) => each.number === number) ?? {};
  const from = previous === undefined ? { apps: [], baselines: [], source: EMPTY_SOURCE } : read(previous);
  const mask = [from, to].map(({ source }) => maskOf(source)).reduce(joinMasks, scope.mask);
  return {
    changes: compareDeploys(from, to, mask),
    files: from.source && to.source ? compareFiles(from.source, to.source, readableSource(deps, stack)) : [],
  };
}
