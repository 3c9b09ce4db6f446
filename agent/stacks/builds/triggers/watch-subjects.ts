import { ShoalError } from '../../../../protocol/errors.ts';
import { parseResolvedImage } from '../../../../protocol/images/image-reference.ts';
import { limits } from '../../../../protocol/limits.ts';
import { DEFAULT_POLL_MS } from '../../../../protocol/stacks/build-summary.ts';
import { RecordIndex } from '../../../foundation/catalog/record-index.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { Result } from '../../../foundation/lib/controllers/controller.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { lockHolderOf } from '../../../foundation/operations/core/locks.ts';
import { tagRecords } from '../../../images/registry/records.ts';
import { isRestoreWaiting } from '../../../workloads/apps/core/restore-pause.ts';
import { isStackStopped, STOPPED_CHECK_MS } from '../../../workloads/apps/core/stopped-stacks.ts';
import { restoreRecord, stackRecords } from '../../../workloads/apps/records.ts';
import { gitStackRecords, pushRecords } from '../../deploys/git-records.ts';
import { hasHalf } from '../../deploys/stack-controllers.ts';
import { type SubjectId, triggerRecords, webhookRecords } from '../../deploys/trigger-records.ts';
import { isDeploying } from '../core/progress.ts';
import { RETRY } from '../git-stacks/steward.ts';
import { buildRecords, definitionRecords, queueIn, queueKey } from '../records.ts';
import { isPending } from './core/deliveries.ts';
import { readSubject, settingsKeyOf, stewardKeyOf } from './core/subjects.ts';
import { DefinitionTask } from './definition-task.ts';
import { deployBuilds, hasDeployWork } from './deploy-builds.ts';
import type { TriggersDeps } from './deps.ts';
import { StackTask } from './stack-task.ts';
import type { TriggerTask } from './trigger-task.ts';
import { checkBases, checkHeads } from './watch-refs.ts';

/** Upstream registries do not report changes. A push to the mesh is noticed at once. */
const CHECK_BASES_EVERY_MS = 3_600_000;
const RECHECK_BASES_MS = 300_000;
const DEBOUNCE_MS = 10;

/** The schedule of one subject. Its work runs one piece at a time, so a poll and a delivery cannot build the same commit. */
interface Schedule {
  readonly updatedAt: string;
  readonly abort: AbortController;
  /** Identifies the commit and the base images that are watched, and has the key prefixes of their tags. */
  bases?: { readonly id: string; readonly prefixes: readonly string[] };
  /** The last run of each piece, on the monotonic clock. A deploy that waits for a host therefore delays no build. */
  readonly runs: Map<Work['name'], { endedMs: number; failures: number }>;
}

interface Work {
  readonly name: 'deploy' | 'heads' | 'bases';
  /** The time between two runs. */
  readonly pauseMs: number;
  run(failures: number): Promise<void>;
}

/** Runs the watcher for the git stacks and build definitions that this member is the steward of. Its keys are those of their queues. */
export function watchSubjects(deps: TriggersDeps): void {
  const { catalog, controllers, records } = deps;
  const schedules = new Map<string, Schedule>();
  const kinds = [definitionRecords, gitStackRecords, triggerRecords, webhookRecords];
  const deploying = new RecordIndex(catalog, buildRecords.prefix(), (build) =>
    isDeploying(build) ? [queueKey(build)] : [],
  );
  /** A change of the settings interrupts the work, and makes everything due. */
  const onRecord = (changed: string) => {
    const key = queueKey(queueIn(changed));
    const schedule = schedules.get(key);
    if (schedule && schedule.updatedAt !== readSubject(records, queueIn(key))?.updatedAt) {
      schedule.abort.abort();
      schedules.delete(key);
    }
    return [key];
  };
  const onTag = (tag: string) => {
    const affected = [...schedules].filter(([, { bases }]) => bases?.prefixes.some((prefix) => tag.startsWith(prefix)));
    for (const [, { runs }] of affected) runs.delete('bases');
    return affected.map(([key]) => key);
  };
  controllers.define({
    name: 'git-watcher',
    watches: [
      watchRecords(catalog, [...kinds, buildRecords, pushRecords, stackRecords], onRecord),
      watchRecords(catalog, [tagRecords], onTag),
      watchRecords(catalog, [operationRecords, stackRecords], () => deploying.terms()),
      watchRecords(catalog, [restoreRecord]),
    ],
    keys: () => kinds.flatMap((kind) => catalog.keys(kind.prefix())).map((key) => queueKey(queueIn(key))),
    stewardKey: (key) => stewardKeyOf(queueIn(key)),
    requires: ['synced', 'connected', 'resumed'],
    debounceMs: DEBOUNCE_MS,
    // A slow forge must not hold up others. The git port limits how many requests run, and lets teams take turns.
    concurrency: limits.stacks,
    forget: (key) => schedules.delete(key),
    reconcile(key, signal) {
      // Nothing is polled, built or deployed for a subject that returns here. Its deliveries wait.
      if (isRestoreWaiting(records)) return;
      const subject = readSubject(records, queueIn(key));
      if (subject === undefined) return deleteOrphans(deps, queueIn(key));
      // The stop ends before the last apps are healthy. A deploy would then supersede an undelete, or be refused by a rename.
      const { kind } = lockHolderOf(records, { stack: subject.stack, name: 'stack' }) ?? {};
      if (isStackStopped(records, subject.stack) || kind === 'stack-undelete' || kind === 'stack-rename')
        return { requeueAfterMs: STOPPED_CHECK_MS };
      const schedule = schedules.get(key) ?? {
        updatedAt: subject.updatedAt,
        abort: new AbortController(),
        runs: new Map(),
      };
      schedules.set(key, schedule);
      const both = AbortSignal.any([signal, schedule.abort.signal]);
      const task =
        subject.definition === undefined ? new StackTask(deps, subject, both) : new DefinitionTask(deps, subject, both);
      return runNext(task, schedule);
    },
  });
}

/** Yields the work that a subject needs, most urgent first. */
function* wantedWork(task: TriggerTask, schedule: Schedule): Generator<Work> {
  const { pollIntervalMs = DEFAULT_POLL_MS, rebuildOnBaseChange } = task.subject.git;
  const { deliveries, problem } = task.state;
  const failuresOf = (name: Work['name']) => schedule.runs.get(name)?.failures ?? 0;
  const retryMs = (name: Work['name']) => failuresOf(name) && backoffMs(failuresOf(name), RETRY.firstMs, RETRY.maxMs);
  if (task instanceof DefinitionTask && hasDeployWork(task))
    yield { name: 'deploy', pauseMs: retryMs('deploy'), run: () => deployBuilds(task) };

  const heads = { name: 'heads', run: (failures: number) => checkHeads(task, failures) } as const;
  if (deliveries.some(isPending) || (failuresOf('heads') > 0 && !problem))
    yield { ...heads, pauseMs: retryMs('heads') };
  else if (task.isPolled && pollIntervalMs > 0) yield { ...heads, pauseMs: pollIntervalMs };
  // Even without polling, a commit that was missed is built when the repository responds again.
  else if (problem || task.isBehind) yield { ...heads, pauseMs: DEFAULT_POLL_MS };

  const rebuild = rebuildOnBaseChange ? task.findRebuild() : undefined;
  if (rebuild === undefined) return;
  const id = canonicalJson([rebuild.id, rebuild.bases]);
  if (schedule.bases?.id !== id) {
    const repositories = rebuild.bases.flatMap(
      ({ resolvedImage }) => parseResolvedImage(resolvedImage)?.repository ?? [],
    );
    schedule.bases = { id, prefixes: repositories.map((repository) => tagRecords.prefix(repository)) };
    schedule.runs.delete('bases');
  }
  yield {
    name: 'bases',
    pauseMs: failuresOf('bases') ? RECHECK_BASES_MS : CHECK_BASES_EVERY_MS,
    run: () => checkBases(task),
  };
}

/** Runs the first piece of work that is due. A forge or registry that fails is the user's problem, and does not fail the key. */
async function runNext(task: TriggerTask, schedule: Schedule): Promise<Result> {
  const { deps, subject, signal } = task;
  const { runs, abort } = schedule;
  const wanted = [...wantedWork(task, schedule)];
  const leftMs = ({ name, pauseMs }: Work) =>
    (runs.get(name)?.endedMs ?? -Infinity) + pauseMs - deps.clock.monotonicMs();
  const work = wanted.find((each) => leftMs(each) <= 0);
  if (work === undefined) return { requeueAfterMs: Math.min(...wanted.map(leftMs)) };
  // The majority may have removed the subject, and builds the same commits.
  if (!hasHalf(deps)) return { requeueAfterMs: RETRY.maxMs };
  // It is stored first, so that a tag that moves during the run makes it due again.
  const last = runs.get(work.name) ?? { endedMs: -Infinity, failures: 0 };
  runs.set(work.name, last);
  try {
    await work.run(last.failures);
    last.failures = 0;
  } catch (error) {
    if (abort.signal.aborted) return;
    if (!(error instanceof ShoalError) || signal.aborted) throw error;
    deps.log.debug({ subject: settingsKeyOf(subject), error }, 'a trigger failed and will be retried');
    last.failures += 1;
  }
  last.endedMs = deps.clock.monotonicMs();
  return { requeueAfterMs: DEBOUNCE_MS };
}

/** Deletes the records of a deleted subject. It needs the tombstone, because missing settings may still be replicating. */
async function deleteOrphans({ catalog, steward }: TriggersDeps, id: SubjectId): Promise<void> {
  const orphans = () => [webhookRecords, triggerRecords].flatMap((kind) => catalog.get<unknown>(kind.key(id)) ?? []);
  if (orphans().length === 0) return;
  await steward.change(stewardKeyOf(id), () =>
    catalog.record(settingsKeyOf(id))?.deleted ? orphans().map(({ key }) => ({ key, value: undefined })) : [],
  );
}
