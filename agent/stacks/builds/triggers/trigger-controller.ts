import { ShoalError } from '../../../../protocol/errors.ts';
import { parseResolvedImage, resolvedImage } from '../../../../protocol/image-reference.ts';
import type { BuildDefinition } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { tenantOfStack } from '../../../foundation/access/core/tenants.ts';
import { RecordIndex } from '../../../foundation/catalog/record-index.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { Controller, Result } from '../../../foundation/lib/controllers/controller.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import { tagRecords } from '../../../images/registry/records.ts';
import { isRestoreWaiting } from '../../../workloads/apps/core/restore-pause.ts';
import { restoreRecord, stackRecords } from '../../../workloads/apps/records.ts';
import { isDeploying } from '../core/progress.ts';
import { buildRecords, definitionRecords, queueIn, queueKey } from '../records.ts';
import type { GitBuild } from './core/build-history.ts';
import { rebuildCandidate } from './core/build-history.ts';
import { isPending } from './core/deliveries.ts';
import { deployBuilds, hasDeployWork } from './deploy-builds.ts';
import type { TriggersDeps } from './deps.ts';
import { triggerRecords, webhookRecords } from './records.ts';
import { TriggerTask } from './trigger-task.ts';
import { forgetPoll, handleDeliveries, poll } from './watch-refs.ts';

/** Upstream registries do not report changes. A push to the mesh is noticed at once. */
const CHECK_BASES_EVERY_MS = 3_600_000;
const RECHECK_BASES_MS = 300_000;
/** A stack whose forge hangs cannot take all slots. */
const RUNNING_MAX = 16;
const RUNNING_PER_STACK_MAX = 4;
const DEBOUNCE_MS = 20;
const RETRY_MS = 1_000;
const RETRY_MAX_MS = 30_000;

/** The schedule of one definition. Its work runs one piece at a time, so a poll and a delivery cannot build the same commit. */
interface Schedule {
  readonly definition: BuildDefinition;
  readonly abort: AbortController;
  /** The build whose bases are watched, and the key prefixes of their tags. */
  bases?: { readonly buildId: string; readonly prefixes: readonly string[] };
  /** Each piece has its own time on the monotonic clock, so that a deploy that waits for a host delays no build. */
  readonly dueMs: Map<Work, number>;
  readonly failures: Map<Work, number>;
}

type Work = (task: TriggerTask) => Promise<void>;

/** Returns the images that a build used. Its own repository is left out, because every rebuild changes that. */
const basesOf = ({ result, repository }: GitBuild) =>
  (result?.baseImages ?? [])
    .map((base) => ({ ...base, repository: parseResolvedImage(base.resolvedImage)?.repository ?? '' }))
    .filter((base) => base.repository !== repository);

/** Builds the last good commit again if the tag of one of its bases has moved. @throws ShoalError if it should be retried */
async function checkBases(task: TriggerTask): Promise<void> {
  const { deps, actor, signal } = task;
  const candidate = () => rebuildCandidate(task.history, deps.clock.nowMs());
  const build = candidate();
  if (build?.source.url !== task.definition.spec.git.url) return;
  const moved: string[] = [];
  for (const base of basesOf(build)) {
    const found = await deps.platform.images.resolve(base.image, { actor, stack: build.stack, signal });
    const current = found && resolvedImage(found.repository, found.digest);
    if (current !== undefined && current !== base.resolvedImage) moved.push(current);
  }
  const rebuiltFor = hashHex([build.id, ...moved].join());
  // A push during the lookups uses the new bases anyway, and must not be superseded.
  if (moved.length === 0 || task.state.rebuiltFor === rebuiltFor || candidate()?.id !== build.id) return;
  await task.startBuild('base-change', build.source);
  await task.update((state) => ({ ...state, rebuiltFor }));
}

/** Starts builds and deploys for the definitions that this member is the steward of. Its keys are those of the definitions. */
export class TriggerController {
  readonly #deps: TriggersDeps;
  readonly #limit = new SharedLimit('trigger-tasks', RUNNING_MAX);
  readonly #controller: Controller;
  readonly #schedules = new Map<string, Schedule>();
  readonly #running = new Set<BuildDefinition>();
  /** The keys that wait for a slot, in order. */
  readonly #waiting = new Set<string>();

  constructor(deps: TriggersDeps) {
    this.#deps = deps;
    const { catalog, controllers } = deps;
    const kinds = [definitionRecords, triggerRecords, webhookRecords];
    const deploying = new RecordIndex(catalog, buildRecords.prefix(), (build) =>
      isDeploying(build) ? [queueKey(build)] : [],
    );
    this.#controller = controllers.define({
      name: 'build-triggers',
      watches: [
        watchRecords(catalog, [...kinds, buildRecords], (key) => this.#onRecord(key)),
        watchRecords(catalog, [tagRecords], (key) => this.#onTag(key)),
        watchRecords(catalog, [operationRecords, stackRecords], () => deploying.terms()),
        watchRecords(catalog, [restoreRecord]),
      ],
      keys: () => kinds.flatMap((kind) => catalog.keys(kind.prefix())).map((key) => queueKey(queueIn(key))),
      stewardKey: (key) => key,
      requires: ['synced', 'connected', 'resumed'],
      debounceMs: DEBOUNCE_MS,
      // The limit must decide who waits.
      concurrency: 2 * RUNNING_MAX,
      reconcile: (key, signal) => this.#reconcile(key, signal),
      forget: (key) => this.#schedules.delete(key),
    });
  }

  /** A change to a definition interrupts its work, and makes everything due. */
  #onRecord(changed: string): string[] {
    const key = queueKey(queueIn(changed));
    const schedule = this.#schedules.get(key);
    if (schedule && schedule.definition.updatedAt !== this.#deps.records.get(key)?.updatedAt) {
      schedule.abort.abort();
      this.#schedules.delete(key);
    }
    return [key];
  }

  #onTag(tag: string): string[] {
    const affected = [...this.#schedules].filter(([, { bases }]) => bases?.prefixes.some((of) => tag.startsWith(of)));
    for (const [, { dueMs }] of affected) dueMs.delete(checkBases);
    return affected.map(([key]) => key);
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<Result> {
    const { records, clock } = this.#deps;
    if (isRestoreWaiting(records)) return;
    const definition = records.get(queueKey(queueIn(key)));
    if (definition === undefined) return this.#deleteOrphans(key);
    const tenant = tenantOfStack(records, definition.stack);
    const inStack = [...this.#running].filter(({ stack }) => stack === definition.stack);
    if (inStack.length >= RUNNING_PER_STACK_MAX || !this.#limit.hasRoomFor(tenant)) return void this.#waiting.add(key);
    const schedule: Schedule = this.#schedules.get(key) ?? {
      definition,
      abort: new AbortController(),
      dueMs: new Map(),
      failures: new Map(),
    };
    this.#schedules.set(key, schedule);
    const task = new TriggerTask(this.#deps, definition, AbortSignal.any([signal, schedule.abort.signal]));
    const wanted = [...this.#wantedWork(schedule, task)];
    const leftMs = (work: Work) => (schedule.dueMs.get(work) ?? -Infinity) - clock.monotonicMs();
    const work = wanted.find((each) => leftMs(each) <= 0);
    if (work === undefined) return { requeueAfterMs: Math.min(...wanted.map(leftMs)) };
    using _slot = this.#limit.take(tenant);
    await this.#run(schedule, task, work);
    return { requeueAfterMs: DEBOUNCE_MS };
  }

  /** Yields the work that a definition needs, most urgent first. */
  *#wantedWork(schedule: Schedule, task: TriggerTask): Generator<Work> {
    const { pollIntervalMs, rebuildOnBaseChange } = task.definition.spec;
    const { deliveries, polled, pollProblem } = task.state;
    if (hasDeployWork(task)) yield deployBuilds;
    if (deliveries.some(isPending)) yield handleDeliveries;
    const build = rebuildOnBaseChange ? rebuildCandidate(task.history, this.#deps.clock.nowMs()) : undefined;
    if (build && schedule.bases?.buildId !== build.id) {
      const prefixes = basesOf(build).map(({ repository }) => tagRecords.prefix(repository));
      schedule.bases = { buildId: build.id, prefixes };
      schedule.dueMs.delete(checkBases);
    }
    if (build) yield checkBases;
    if (pollIntervalMs !== undefined) yield poll;
    else if (polled || pollProblem) yield forgetPoll;
  }

  /** A forge or registry that fails is the user's problem, and does not fail the key. A poll is then repeated at its next interval. */
  async #run({ dueMs, failures, abort }: Schedule, task: TriggerTask, work: Work): Promise<void> {
    const { log, clock } = this.#deps;
    const postpone = (delayMs = 0) => dueMs.set(work, clock.monotonicMs() + delayMs);
    if (work === poll) postpone(task.definition.spec.pollIntervalMs);
    if (work === checkBases) postpone(CHECK_BASES_EVERY_MS);
    this.#running.add(task.definition);
    try {
      await work(task);
      failures.delete(work);
    } catch (error) {
      if (abort.signal.aborted) return;
      if (!(error instanceof ShoalError) || task.signal.aborted) {
        dueMs.delete(work);
        throw error;
      }
      log.debug({ definition: task.stewardKey, error }, 'a build trigger failed and will be retried');
      const count = (failures.get(work) ?? 0) + 1;
      failures.set(work, count);
      if (work === checkBases) postpone(dueMs.has(work) ? RECHECK_BASES_MS : 0);
      else if (work !== poll) postpone(backoffMs(count, RETRY_MS, RETRY_MAX_MS));
    } finally {
      this.#running.delete(task.definition);
      for (const key of this.#waiting) this.#controller.wake(key);
      this.#waiting.clear();
    }
  }

  /** Deletes the records of a deleted definition. It needs the tombstone, because a missing definition may still be replicating. */
  #deleteOrphans(owner: string): Promise<void> {
    const { catalog, steward } = this.#deps;
    const { stack, definition = '' } = queueIn(owner);
    const orphans = () =>
      [webhookRecords, triggerRecords].flatMap((kind) => catalog.get<unknown>(kind.key(stack, definition)) ?? []);
    return steward.change(owner, () =>
      catalog.record(owner)?.deleted ? orphans().map(({ key }) => ({ key, value: undefined })) : [],
    );
  }
}
