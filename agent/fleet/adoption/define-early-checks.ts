import { watch } from '../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { runningOperationOf } from '../../stacks/deploys/core/stacks.ts';
import type { AdoptionDeps } from './deps.ts';

/** The pause between two checks is a quarter of the container's age, and at least this long. */
const PAUSE_MIN_MS = 250;

/**
 * Shortens the downtime of an adoption: Docker would wait a whole interval before the first health check of each container.
 * Other deploys must wait, because a database that initializes a new volume runs a temporary server, which passes most checks.
 */
export function defineEarlyChecks({
  controllers,
  hostChanges,
  hostId,
  view,
  records,
  briefPauses,
  clock,
}: AdoptionDeps): void {
  const starting = () =>
    (view.recordOf(hostId)?.containers ?? []).filter(
      ({ health, stack }) => health === 'starting' && runningOperationOf(records, stack)?.kind === 'stack-adopt',
    );
  const keys = () => starting().map(({ id }) => id);
  controllers.define({
    name: 'adoption-checks',
    watches: [watch(hostChanges.record, (record) => (record.hostId === hostId ? keys() : []))],
    keys,
    async reconcile(key) {
      const { engineId, startedAt } = starting().find(({ id }) => id === key) ?? {};
      if (engineId === undefined || startedAt === undefined) return;
      await briefPauses.checkEarly(engineId);
      return { requeueAfterMs: Math.max(PAUSE_MIN_MS, elapsedMs(clock, startedAt) / 4) };
    },
  });
}
