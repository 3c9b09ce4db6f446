import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { DeployRecord } from '../../../../protocol/schemas/stacks/deploy.ts';
import type { StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { type CatalogView, timestamp, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';

/** How many of the latest deploys are listed, whatever their result. */
const DEPLOYS_LISTED = 20;
/** How many change sets of failed deploys and automatic rollbacks are kept. They take no place of a good deploy. */
const OTHERS_RETAINED = 3;
/** The history shares the stack's record with its inventory, so older deploys lose their details beyond this size. */
const DETAILED_LENGTH = limits.recordBytes / 8;
const SHORT_DETAIL_LENGTH = 200;

type History = readonly DeployRecord[];
export type RetainedDeploy = DeployRecord & Required<Pick<DeployRecord, 'operationId'>>;
export type DeployChange = { readonly [Field in keyof DeployRecord]?: DeployRecord[Field] | undefined };

/** Returns the stored deploys of a stack, oldest first. Use `deploysOf` for the state of those that have not ended. */
export const storedDeploysOf = (view: CatalogView, stack: string): History => readStack(view, stack)?.history ?? [];

const retainedIn = ({ deploys, history = [] }: Partial<StackRecord> = {}): RetainedDeploy[] =>
  (deploys?.retained ?? []).flatMap((operationId) => {
    const deploy = history.find((each) => each.operationId === operationId);
    return deploy ? { ...deploy, operationId } : [];
  });

/** Returns the deploys whose change sets are kept, in the order in which they ended. `readChanges` reads each by its `operationId`. */
export const retainedDeploysOf = (view: CatalogView, stack: string): RetainedDeploy[] =>
  retainedIn(readStack(view, stack));

/** Returns the deploy that a stack runs. A later one may have failed, or changed nothing. */
export const currentDeployOf = (view: CatalogView, stack: string): RetainedDeploy | undefined =>
  retainedDeploysOf(view, stack).at(-1);

/** Returns the operations whose change sets a stack goes on keeping. */
export function stillRetained(record: StackRecord): RetainedDeploy['operationId'][] {
  const all = retainedIn(record);
  const { good = [], others = [] } = Object.groupBy(all, ({ state, cause }) =>
    state === 'failed' || cause === 'automatic-rollback' ? 'others' : 'good',
  );
  const kept = [...good.slice(-limits.retainedDeploys), ...others.slice(-OTHERS_RETAINED)];
  return all.flatMap((deploy) => (kept.includes(deploy) ? deploy.operationId : []));
}

export const nextNumber = (history: History): number => (history.at(-1)?.number ?? 0) + 1;

/** Changes one deploy. Fields that are undefined are removed. */
export const withDeploy = (history: History, id: string, change: DeployChange): DeployRecord[] =>
  history.map((deploy) => (deploy.id === id ? (withoutUndefined({ ...deploy, ...change }) as DeployRecord) : deploy));

/** Checks whether a deploy is a push of what was then the head of the branch. The other pushes deploy the wanted commit. */
export const isOfHead = ({ trigger }: Pick<DeployRecord, 'trigger'>): boolean =>
  trigger === 'manual' || trigger === 'webhook' || trigger === 'poll';

/** Checks whether a deploy is a rollback that has worked, or still may. */
export const isStandingRollback = ({ rollbackTo, state }: DeployRecord): boolean =>
  rollbackTo !== undefined && (state === 'succeeded' || state === 'deploying');

/** Gives a stack's record a history, without what is too old. The latest head and rollback stay, because a hold depends on them. */
export function withHistory(record: StackRecord, all: History): StackRecord {
  const latestPush = all.findLast(({ trigger }) => trigger);
  const needed = [all.findLast(isOfHead), all.findLast(isStandingRollback)];
  const { retained = [], attemptId } = record.deploys ?? {};
  const isNeeded = (deploy: DeployRecord) =>
    deploy.number >= nextNumber(all) - DEPLOYS_LISTED ||
    deploy.finishedAt === undefined ||
    needed.includes(deploy) ||
    (deploy.operationId !== undefined && [...retained, attemptId].includes(deploy.operationId));
  let length = 0;
  const shorten = (deploy: DeployRecord): DeployRecord => {
    if (deploy.finishedAt === undefined || deploy === all.at(-1) || deploy === latestPush) return deploy;
    const { options: _options, missingVariables: _missing, ...older } = { ...deploy, notices: [] };
    length += JSON.stringify(older).length;
    if (length <= DETAILED_LENGTH) return older;
    const { apps: _apps, codedDetail: _coded, detail, ...rest } = older;
    return { ...rest, builds: [], ...(detail && { detail: detail.slice(0, SHORT_DETAIL_LENGTH).toWellFormed() }) };
  };
  return { ...record, history: all.filter(isNeeded).reverse().map(shorten).reverse() };
}

/** Returns the write that changes the history of a stack, if the stack exists. */
export function historyWrites(view: CatalogView, stack: string, change: (history: History) => History): Write[] {
  const record = readStack(view, stack);
  return record ? [{ key: stackRecords.key(stack), value: withHistory(record, change(record.history ?? [])) }] : [];
}

/** Follows rollbacks to the deploy whose files they have brought back. */
export function originOf(history: History, number: number): number {
  const { rollbackTo = number } = history.find((each) => each.number === number) ?? {};
  return rollbackTo < number ? originOf(history, rollbackTo) : number;
}

/** Returns the last good deploy before what a stack runs. After a rollback, that is the one before its target. */
export function lastGoodDeployOf(view: CatalogView, stack: string): RetainedDeploy | undefined {
  const { history = [], deploys } = readStack(view, stack) ?? {};
  const retained = retainedDeploysOf(view, stack);
  const current = retained.at(-1);
  if (current === undefined) return undefined;
  // Only a later deploy has failed, and has left changes behind.
  if (deploys?.isIncomplete && current.state !== 'failed') return current;
  const index = retained.findIndex(({ number }) => number === originOf(history, current.number));
  return retained.slice(0, Math.max(0, index)).findLast(({ state, undoneBy }) => state !== 'failed' && !undoneBy);
}

/**
 * Adds the deploys that only the other side of a partition has. If both sides have given out the same numbers, those of the
 * other side get new ones, and count as superseded unless they have failed. Returns `own` itself if it lacks nothing.
 *
 * @param sinceMs older deploys belong to an earlier stack of this name, if `own` is empty
 */
export function mergeHistories(own: History, other: History, sinceMs: number, nowMs: number): History {
  const firstMs = own[0] ? Date.parse(own[0].createdAt) : sinceMs;
  const next = nextNumber(own);
  const missing = other.filter(
    ({ id, number, createdAt }) =>
      number >= next - DEPLOYS_LISTED && Date.parse(createdAt) >= firstMs && own.every((each) => each.id !== id),
  );
  if (missing.length === 0) return own;
  if (missing.every(({ number, operationId }) => number >= next && !operationId)) return [...own, ...missing];
  const renumbered = missing.map((deploy, index): DeployRecord => {
    const { previous: _previous, undoneBy: _undoneBy, ...rest } = { ...deploy, number: next + index };
    if (deploy.state === 'failed') return rest;
    const reason = toDetail(msg('stacks.deploy-lost', { number: deploy.number }));
    return { ...rest, ...reason, state: 'superseded', finishedAt: deploy.finishedAt ?? timestamp({ nowMs }) };
  });
  return [...own, ...renumbered];
}
