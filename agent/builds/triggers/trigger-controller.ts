import { ShoalError } from '../../../protocol/errors.ts';
import type { BuildDefinition } from '../../../protocol/schemas/build-definition.ts';
import { tenantOfGroup } from '../../access/core/tenants.ts';
import { isRestoreWaiting } from '../../apps/core/restore-pause.ts';
import { operationRecords } from '../../catalog/records.ts';
import { tagRecords } from '../../images/records.ts';
import { ReconcileLoop } from '../../lib/reconcile-loop.ts';
import { SharedPool } from '../../lib/shared-pool.ts';
import { buildRecords, definitionRecords } from '../records.ts';
import { rebuildCandidate } from './core/build-history.ts';
import { isPending } from './core/deliveries.ts';
import { deployBuilds, hasDeployWork } from './deploy-builds.ts';
import type { TriggersDeps } from './deps.ts';
import { triggerRecords, webhookRecords } from './records.ts';
import { TriggerTask } from './trigger-task.ts';
import { basesOf, checkBases } from './watch-bases.ts';
import { forgetPoll, handleDeliveries, poll } from './watch-refs.ts';

/** Upstream registries do not report changes. A push to the mesh is noticed at once. */
const CHECK_BASES_EVERY_MS = 3_600_000;
const RECHECK_BASES_MS = 300_000;
/** A group whose forge hangs cannot take all slots. */
const RUNNING_MAX = 16;
const RUNNING_PER_GROUP_MAX = 4;
const RETRY_MS = 1_000;
const RETRY_MAX_MS = 30_000;

/** The schedule of one definition. Its work runs one piece at a time, so a poll and a delivery cannot build the same commit. */
interface Schedule {
  readonly definition: BuildDefinition;
  readonly abort: AbortController;
  polledAtMs: number;
  /** The build whose bases were last checked, and the key prefixes of their tags. */
  bases?: { readonly buildId: string; readonly prefixes: readonly string[]; dueMs: number };
  readonly retries: Map<Work, { readonly delayMs: number; readonly dueMs: number }>;
}

type Work = (task: TriggerTask) => Promise<void>;

/** Starts builds and deploys for the definitions that this member is the steward of. */
export class TriggerController {
  readonly #deps: TriggersDeps;
  readonly #pool = new SharedPool('trigger-tasks', RUNNING_MAX);
  readonly #loop: ReconcileLoop;
  /** By steward key, with the least recently served definition first. */
  readonly #schedules = new Map<string, Schedule>();
  /** The groups of the definitions with running work, by steward key. */
  readonly #running = new Map<string, string>();

  constructor(deps: TriggersDeps) {
    this.#deps = deps;
    this.#loop = new ReconcileLoop({
      ...deps,
      what: 'running build triggers',
      soonMs: 20,
      everyMs: 2_000,
      retryMs: RETRY_MS,
      round: () => this.#round(),
    });
    deps.catalog.onChange((keys) => this.#onChange(keys));
  }

  start(): void {
    this.#loop.start();
  }

  stop(): void {
    this.#loop.stop();
    for (const { abort } of this.#schedules.values()) abort.abort();
  }

  #onChange(keys: readonly string[]): void {
    const tags = keys.filter(tagRecords.owns);
    for (const { bases } of this.#schedules.values())
      if (bases && tags.some((key) => bases.prefixes.some((prefix) => key.startsWith(prefix)))) bases.dueMs = 0;
    const watched = this.#schedules.size === 0 ? [] : [triggerRecords, buildRecords, operationRecords];
    if ([definitionRecords, ...watched].some((kind) => keys.some(kind.owns))) this.#loop.wake();
  }

  #isOwn(key: string): boolean {
    const { isReady, view, records, hostId } = this.#deps;
    return view.stewardOf(key) === hostId && isReady() && !view.conditions().isolated && !isRestoreWaiting(records);
  }

  async #round(): Promise<void> {
    this.#syncSchedules();
    for (const [key, schedule] of [...this.#schedules]) {
      const inGroup = [...this.#running.values()].filter((group) => group === schedule.definition.group);
      if (this.#running.has(key) || inGroup.length >= RUNNING_PER_GROUP_MAX) continue;
      const tenant = tenantOfGroup(this.#deps.records, schedule.definition.group);
      if (!this.#pool.hasRoomFor(tenant)) continue;
      const task = new TriggerTask(this.#deps, schedule.definition, schedule.abort.signal);
      const work = this.#takeWork(schedule, task);
      if (work !== undefined) void this.#run(schedule, task, work).finally(this.#pool.take(tenant).release);
    }
    await this.#deleteOrphans();
  }

  /** A change to a definition interrupts its work, and makes everything due. */
  #syncSchedules(): void {
    const { records } = this.#deps;
    for (const [key, { definition, abort }] of this.#schedules) {
      const current = records.get(definitionRecords.key(definition.group, definition.name));
      if (current?.updatedAt === definition.updatedAt && this.#isOwn(key)) continue;
      abort.abort();
      this.#schedules.delete(key);
    }
    for (const { key, value: definition } of records.list(definitionRecords.prefix()))
      if (!this.#schedules.has(key) && this.#isOwn(key))
        this.#schedules.set(key, {
          definition,
          abort: new AbortController(),
          polledAtMs: -Infinity,
          retries: new Map(),
        });
  }

  #takeWork(schedule: Schedule, task: TriggerTask): Work | undefined {
    const { clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    const isAllowed = (work: Work) => (schedule.retries.get(work)?.dueMs ?? 0) <= nowMs;
    const { pollIntervalMs, rebuildOnBaseChange } = task.definition.spec;
    const { deliveries, polled, pollProblem } = task.state;
    if (isAllowed(deployBuilds) && hasDeployWork(task)) return deployBuilds;
    if (isAllowed(handleDeliveries) && deliveries.some(isPending)) return handleDeliveries;
    const build = rebuildOnBaseChange ? rebuildCandidate(task.history, clock.nowMs()) : undefined;
    if (build && (schedule.bases?.buildId !== build.id || schedule.bases.dueMs <= nowMs)) {
      const prefixes = basesOf(build).map(({ repository }) => tagRecords.prefix(repository));
      schedule.bases = { buildId: build.id, prefixes, dueMs: nowMs + CHECK_BASES_EVERY_MS };
      return checkBases;
    }
    if (pollIntervalMs === undefined) return (polled || pollProblem) && isAllowed(forgetPoll) ? forgetPoll : undefined;
    if (nowMs < schedule.polledAtMs + pollIntervalMs) return undefined;
    schedule.polledAtMs = nowMs;
    return poll;
  }

  /** Never rejects. A poll that fails is repeated at its next interval. */
  async #run(schedule: Schedule, task: TriggerTask, work: Work): Promise<void> {
    const { log, clock } = this.#deps;
    const key = task.stewardKey;
    this.#schedules.delete(key);
    this.#schedules.set(key, schedule);
    this.#running.set(key, task.definition.group);
    try {
      await work(task);
      schedule.retries.delete(work);
    } catch (error) {
      const level = error instanceof ShoalError || task.signal.aborted ? 'debug' : 'warn';
      log[level]({ definition: key, error }, 'a build trigger failed and will be retried');
      if (work === checkBases && schedule.bases)
        schedule.bases.dueMs = Math.min(schedule.bases.dueMs, clock.monotonicMs() + RECHECK_BASES_MS);
      const delayMs = schedule.retries.get(work)?.delayMs ?? RETRY_MS;
      schedule.retries.set(work, {
        delayMs: Math.min(2 * delayMs, RETRY_MAX_MS),
        dueMs: clock.monotonicMs() + delayMs,
      });
    }
    this.#running.delete(key);
    this.#loop.wake();
  }

  /** Deletes the records of deleted definitions. It needs the tombstone, because a missing definition may still be replicating. */
  async #deleteOrphans(): Promise<void> {
    const { records, catalog, steward } = this.#deps;
    for (const { key, value } of [...records.list(webhookRecords.prefix()), ...records.list(triggerRecords.prefix())]) {
      const owner = definitionRecords.key(value.group, value.name);
      const isOrphan = () => catalog.record(owner)?.deleted === true;
      if (isOrphan() && this.#isOwn(owner))
        await steward.change(owner, () => (isOrphan() ? [{ key, value: undefined }] : []));
    }
  }
}
