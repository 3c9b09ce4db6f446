import type { Operation } from '../schemas/foundation/operation.ts';
import type { SelectedApp } from '../schemas/workloads/app-selection.ts';

export const DEFAULT_PARALLEL = 4;
const POLL_MS = 500;

type Reason = NonNullable<SelectedApp['skipped']>;

/** The progress of one app. `holding`: its rollout waits for `continue`. `unknown`: its operation could not be read any more. */
export interface AppResult extends Omit<SelectedApp, 'skipped'> {
  readonly state: 'skipped' | 'not-started' | 'running' | 'succeeded' | 'holding' | 'failed' | 'unknown';
  readonly operationId?: string;
  readonly reason?: Reason;
}

interface BulkClient {
  readonly parallel: number;
  /** Once it is aborted, no further app is started. Operations that have begun go on. */
  readonly signal: AbortSignal;
  start(app: AppResult): Promise<Operation>;
  read(operationId: string): Promise<Operation>;
  reasonOf(error: unknown): Reason;
  onChange(changed: AppResult, all: readonly AppResult[]): void;
}

export const plannedResult = ({ skipped, ...app }: SelectedApp): AppResult =>
  skipped ? { ...app, state: 'skipped', reason: skipped } : { ...app, state: 'not-started' };

/** A paused rollout counts as failed, because it would never end by itself. */
function outcomeOf(operation: Operation): Pick<AppResult, 'state' | 'reason'> {
  if (operation.state === 'succeeded') return { state: 'succeeded' };
  if (operation.state !== 'running')
    return { state: 'failed', ...(operation.problem && { reason: operation.problem }) };
  const rollout = 'rollout' in operation ? operation.rollout : undefined;
  if (rollout?.paused) return { state: 'failed', reason: rollout.paused };
  return { state: rollout?.phase === 'holding' ? 'holding' : 'running' };
}

/** Starts an operation for each app that is not skipped, a few at a time. One app's failure does not stop the others. */
export async function runBulkAction(apps: readonly SelectedApp[], client: BulkClient): Promise<AppResult[]> {
  const { signal } = client;
  const results = apps.map(plannedResult);
  const actOn = async (index: number, planned: AppResult) => {
    let result = planned;
    const report = (change: Partial<AppResult>) => {
      result = { ...result, ...change };
      results[index] = result;
      client.onChange(result, results);
    };
    try {
      const started = await client.start(planned);
      report({ ...outcomeOf(started), operationId: started.id });
      while (result.state === 'running' && !signal.aborted) {
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
        const outcome = outcomeOf(await client.read(started.id));
        if (outcome.state !== 'running') report(outcome);
      }
    } catch (error) {
      if (!signal.aborted) report({ state: result.operationId ? 'unknown' : 'failed', reason: client.reasonOf(error) });
      else if (result === planned) report({ state: 'unknown' });
    }
  };
  const queue = results.entries();
  const work = async () => {
    for (const [index, result] of queue)
      if (result.state === 'not-started' && !signal.aborted) await actOn(index, result);
  };
  await Promise.all(Array.from({ length: client.parallel }, work));
  return results;
}
