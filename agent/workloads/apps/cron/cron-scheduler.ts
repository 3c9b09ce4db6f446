import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Run } from '../../../../protocol/schemas/workloads/run.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { Steward } from '../../../foundation/catalog/steward.ts';
import type { EventRecorder } from '../../../foundation/events/event-recorder.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { planTicks, type TickPlan } from '../core/cron/ticks.ts';
import { appRecords } from '../records.ts';
import type { TickVotes } from './tick-votes.ts';

/** How soon a vote that was lost is tried again. */
const RETRY_MS = 2_000;

export interface CronSchedulerDeps {
  readonly catalog: Pick<Catalog, 'get' | 'list' | 'listReadable'>;
  readonly steward: Pick<Steward, 'change' | 'refusalOf'>;
  readonly votes: Pick<TickVotes, 'win'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
}

/** Turns the due ticks of cron jobs into runs, which the `jobs` module starts. The controller of each cron job calls it. */
export class CronScheduler {
  readonly #deps: CronSchedulerDeps;

  constructor(deps: CronSchedulerDeps) {
    this.#deps = deps;
  }

  /** Records the due ticks. Returns how long to wait before the next step, if one is needed. */
  async step(app: App, signal: AbortSignal): Promise<number | undefined> {
    const { catalog, votes, steward } = this.#deps;
    const proposed = this.#plan(app);
    if (proposed.writes.length === 0) return proposed.waitMs;
    if (!(await votes.win(app, proposed.startsTickMs, signal)) || signal.aborted) return RETRY_MS;
    const key = appRecords.key(app.stack, app.name);
    let recorded: readonly Run[] = [];
    await steward.change(
      key,
      () => {
        // The cron job may have been changed, or its run may have ended, during the vote.
        const current = catalog.get(key)?.value;
        const plan = current && this.#plan(current);
        if (plan === undefined || plan.startsTickMs !== proposed.startsTickMs) return [];
        recorded = plan.runs;
        return plan.writes;
      },
      { isGuarded: true },
    );
    for (const run of recorded) this.#report(run);
    return 0;
  }

  #plan(app: App): TickPlan {
    const { catalog, clock, steward } = this.#deps;
    const context = { nowMs: clock.nowMs(), rng: () => clock.random() };
    const plan = planTicks(catalogViewOf(catalog), app, context);
    const refusal = steward.refusalOf(plan.writes);
    return refusal === undefined ? plan : planTicks(catalogViewOf(catalog), app, context, refusal.codedDetail);
  }

  /** A tick that starts a run needs no event, because the run has its own. */
  #report({ stack, app, state, scheduledAt = '', detail, codedDetail }: Run): void {
    if (detail === undefined) return;
    const reason = fromDetail({ detail, codedDetail });
    const message = msg('cron.event-no-run', { app: `${stack}/${app}`, tick: scheduledAt, reason });
    this.#deps.events.record({ kind: `cron.${state}`, message, stack, app });
  }
}
