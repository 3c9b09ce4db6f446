import type { ContainerId } from '../../../../protocol/ids.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { StuckRecord } from '../../../../protocol/schemas/workloads/move.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import type { RecordIndex } from '../../../foundation/catalog/record-index.ts';
import type { EventRecorder } from '../../../foundation/events/event-recorder.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { stuckRecords } from '../records.ts';

export interface Stuck {
  readonly container: PlacedContainer;
  readonly rule: string;
  readonly reason: Message;
}

export interface StuckReporterDeps {
  readonly catalog: Pick<Catalog, 'draft' | 'commit'>;
  /** The stuck records by `stack/app`. */
  readonly stuckByApp: RecordIndex<StuckRecord>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
}

/** Maintains the records that explain why containers of one app cannot leave their hosts. A record is written only when it changes. */
export class StuckReporter {
  readonly #deps: StuckReporterDeps;
  readonly #app: string;

  constructor(stack: string, app: string, deps: StuckReporterDeps) {
    this.#app = `${stack}/${app}`;
    this.#deps = deps;
  }

  /**
   * Writes the records of stuck containers, and deletes those that no longer apply.
   *
   * @param found the containers that could not be moved in this step. Of several reasons for one container, the first counts
   * @param isStillStuck checks whether the record of a container that was not tried in this step still applies
   */
  async update(found: readonly Stuck[], isStillStuck: (id: ContainerId) => boolean): Promise<void> {
    const { catalog, clock, events, stuckByApp } = this.#deps;
    const known = new Map(stuckByApp.get(this.#app).map(({ value }) => [value.containerId, value]));
    const writes: Write[] = [];
    const seen = new Set<ContainerId>();
    for (const { container, rule, reason } of found) {
      // Each write starts another step, so two reasons that overwrite each other would never come to rest.
      if (seen.has(container.id)) continue;
      seen.add(container.id);
      const fields = toDetail(reason, 2_048);
      const before = known.get(container.id);
      known.delete(container.id);
      if (before?.rule === rule && before.detail === fields.detail) continue;
      const { id: containerId, hostId, stack, app } = container;
      const record = {
        containerId,
        hostId,
        stack,
        app,
        rule,
        ...fields,
        at: new Date(clock.nowMs()).toISOString(),
      };
      writes.push({ key: stuckRecords.key(containerId), value: record satisfies StuckRecord });
      if (before?.rule === rule) continue;
      events.record({
        kind: 'container.stuck',
        message: msg('apps.event-stuck', { name: container.name, reason }),
        host: hostId,
        stack,
        app,
        container: containerId,
      });
    }
    for (const id of known.keys()) if (!isStillStuck(id)) writes.push({ key: stuckRecords.key(id), value: undefined });
    if (writes.length > 0) await catalog.commit(catalog.draft(writes));
  }
}
