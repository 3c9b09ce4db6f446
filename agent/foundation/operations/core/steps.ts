import type { HostId, OperationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { fromDetail, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { Message } from '../../../../protocol/messages/template.ts';
import type { SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Step, StepName } from '../../../../protocol/schemas/foundation/operation-step.ts';
import {
  type ChildOperation,
  STEP_CHILDREN_MAX,
  STEP_DETAIL_MAX,
  type StepRecord,
} from '../../../../protocol/schemas/foundation/operation-step.ts';
import { speedOf } from './transfer-rate.ts';

/** The names of the steps that contain a step, and then its own. */
export type StepPath = readonly StepName[];

/** The fields of a step to set. Those that are undefined are removed. */
export type StepChange = { readonly [Field in keyof StepRecord]?: StepRecord[Field] | undefined };

/** A step fails when it has made no progress for this long. */
export const TIMEOUT_MS = 15 * 60_000;
/** How long moves, drains and deploys wait for an unreachable host. It covers an outage of 60 s, and the reconnection after it. */
export const OUTAGE_MS = 90_000;

/** A record that is larger than this has the details of its steps shortened. */
const CROWDED_BYTES = (limits.recordBytes * 3) / 4;
const CROWDED_DETAIL_MAX = 100;

const isWithin = (step: StepRecord, path: readonly string[]): boolean =>
  path.every((name, index) => step.path[index] === name);

export const findStep = (steps: readonly StepRecord[], ...path: StepPath): StepRecord | undefined =>
  steps.find((step) => step.path.length === path.length && isWithin(step, path));

export const isActive = (step: Partial<Pick<Step, 'state'>> | undefined): boolean =>
  step?.state === 'running' || step?.state === 'waiting';

/** Returns the title of a step. A verb that this release does not know is shown as it is. */
export function stepTitle(name: string): Message {
  const [verb, ...rest] = name.split(' ');
  return fromDetail({ detail: name, codedDetail: { code: `steps.${verb}`, params: { name: rest.join(' ') } } });
}

/** Returns the change that sets or removes the detail of a step. */
export const detailChange = (message: Message | undefined): StepChange => ({
  detail: undefined,
  codedDetail: undefined,
  ...(message && toDetail(message, STEP_DETAIL_MAX)),
});

/** Changes a step. A new one goes after the other steps of its parent. */
export function withStep(steps: readonly StepRecord[], path: StepPath, change: StepChange): StepRecord[] {
  const before = findStep(steps, ...path);
  const fields = Object.entries({ path, ...before, ...change }).filter(([, value]) => value !== undefined);
  const step = Object.fromEntries(fields) as StepRecord;
  if (before !== undefined) return steps.map((each) => (each === before ? step : each));
  return steps.toSpliced(steps.findLastIndex((each) => isWithin(each, path.slice(0, -1))) + 1, 0, step);
}

/** Drops the steps within a step, which will not run again. It takes over their child operations. */
export function withoutInnerSteps(steps: readonly StepRecord[], path: StepPath): StepRecord[] {
  const ids = steps.flatMap((step) => (isWithin(step, path) && step.operationIds) || []);
  const kept = steps.filter((step) => step.path.length <= path.length || !isWithin(step, path));
  return ids.length === 0 ? kept : withStep(kept, path, childrenChange(ids));
}

export const childrenChange = (ids: readonly OperationId[]): StepChange => ({
  operationIds: [...new Set(ids)].sort().slice(-STEP_CHILDREN_MAX),
});

export const sizeBytesOf = (record: SequentialRecord): number =>
  new TextEncoder().encode(JSON.stringify(record)).length;

/** Returns the steps of a record, with shorter details if it is so large that it might not be stored. */
export function fitSteps(record: SequentialRecord): StepRecord[] {
  if (sizeBytesOf(record) <= CROWDED_BYTES) return record.steps;
  return record.steps.map(({ codedDetail: _coded, detail, ...step }) => ({
    ...step,
    ...(detail && { detail: detail.slice(0, CROWDED_DETAIL_MAX) }),
  }));
}

/** Returns the steps that have started, and then the planned ones that have not. */
export function showSteps(
  { steps, state, problem, isWithdrawn }: SequentialRecord,
  planned: readonly StepName[],
  nameOf: (hostId: HostId) => string,
): Step[] {
  const titled = (name: string) => ({ name, title: toDetail(stepTitle(name), 512) });
  const started = steps.map(withoutInternals).map(
    ({ path, bytesPerS = 0, ...step }): Step => ({
      ...titled(path.at(-1) ?? ''),
      depth: path.length - 1,
      ...step,
      ...(state === 'running' && step.state === 'running' && speedOf({ ...step, bytesPerS })),
      // Another operation has replaced this one.
      ...(state !== 'running' && isActive(step) && { state: 'interrupted' }),
      ...(isWithdrawn && step.state === 'cancelled' && { state: 'interrupted' }),
      ...(step.hostId && { hostName: nameOf(step.hostId) }),
    }),
  );
  const isOver = state !== 'running' || problem !== undefined;
  const others = planned
    .filter((name) => findStep(steps, name) === undefined)
    .map((name): Step => ({ ...titled(name), depth: 0, state: isOver ? 'skipped' : 'pending' }));
  return [...started.filter(({ isUndo }) => !isUndo), ...others, ...started.filter(({ isUndo }) => isUndo)];
}

/** Leaves out the fields of a stored step that the API does not show. */
function withoutInternals(step: StepRecord) {
  const {
    code: _code,
    timeoutMs: _timeoutMs,
    isChildCancelled: _child,
    claim: _claim,
    unneeded: _unneeded,
    hasBegun: _begun,
    result: _result,
    ...shown
  } = step;
  return shown;
}

/** Returns the `waiting` of a controller's operation: what its first waiting step waits for. */
export function waitingOfSteps(steps: readonly Step[], createdAt: string): ChildOperation['waiting'] {
  const step = steps.find(({ state, detail }) => state === 'waiting' && detail !== undefined);
  if (step === undefined) return undefined;
  const params = { label: fromDetail(step.title), text: fromDetail({ detail: '', ...step }) };
  return { ...toDetail(msg('common.labelled', params), STEP_DETAIL_MAX), since: step.since ?? createdAt };
}
