import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import type { Run } from '../../../protocol/schemas/workloads/run.ts';
import { isActive } from '../../../protocol/workloads/run-state.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import type { Context } from '../../foundation/lib/core/context.ts';
import { appRecords, runRecords } from '../../workloads/apps/records.ts';
import { writesOf } from './core/run-writes.ts';

export interface RunWriterDeps {
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
}

/** Writes the progress of runs to the catalog, serialized with the other changes of their apps. */
export class RunWriter {
  readonly #deps: RunWriterDeps;

  constructor(deps: RunWriterDeps) {
    this.#deps = deps;
  }

  /**
   * Applies a change to the current record of a run. Resolves once two members have it on disk.
   *
   * @returns the changed run, or undefined if nothing changed or the run is gone
   */
  async change({ stack, app, id }: Run, change: (run: Run, context: Context) => Run): Promise<Run | undefined> {
    const { catalog, steward, clock } = this.#deps;
    let written: { readonly before: Run; readonly after: Run } | undefined;
    await steward.change(appRecords.key(stack, app), () => {
      const context = { nowMs: clock.nowMs(), rng: () => clock.random() };
      const before = catalog.get(runRecords.key(stack, app, id))?.value;
      if (before === undefined) return [];
      const after = change(before, context);
      if (canonicalJson(after) === canonicalJson(before)) return [];
      written = { before, after };
      return writesOf(after, catalogViewOf(catalog), context);
    });
    if (written !== undefined && written.after.state !== written.before.state) this.#report(written.after);
    return written?.after;
  }

  async remove({ stack, name }: App, runs: readonly Run[]): Promise<void> {
    if (runs.length === 0) return;
    const writes = runs.map(({ id }) => ({ key: runRecords.key(stack, name, id), value: undefined }));
    await this.#deps.steward.change(appRecords.key(stack, name), () => writes);
  }

  #report(run: Run): void {
    const { id, stack, app, state } = run;
    if (isActive(run)) return;
    const names = { id, app: `${stack}/${app}` };
    const message =
      state === 'succeeded'
        ? msg('jobs.event-succeeded', names)
        : msg('jobs.event-ended', { ...names, reason: fromDetail({ detail: '', ...run }) });
    this.#deps.events.record({ kind: `run.${state}`, message, stack, app });
  }
}
