import { isImageOperation } from '../../../protocol/schemas/foundation/operation.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { changeOperation } from '../../foundation/operations/change-operation.ts';
import { operationWrite, readOperation } from '../../foundation/operations/core/lifecycle.ts';
import type { OperationsServices } from '../../foundation/operations/index.ts';
import { evaluateImageOperation } from './core/evaluate-image-operation.ts';
import { imageSettingsRecord } from './records.ts';

type Deps = CatalogServices & EventsServices & HostsServices & OperationsServices & { readonly clock: Clock };

/** Ends image operations on their steward. All state is in the catalog and host records, so any successor can continue. */
export function defineImageOperations(deps: Deps): void {
  const { controllers, runningOperations, hostChanges, catalog, view, clock } = deps;
  controllers.define({
    name: 'image-operations',
    watches: [
      runningOperations.watch(isImageOperation),
      watch(hostChanges.record, ({ tasks = [] }) => tasks.map(({ operationId }) => operationId)),
      watch(hostChanges.liveness),
      watch(hostChanges.members),
    ],
    keys: () => runningOperations.list(isImageOperation).map(({ id }) => id),
    stewardKey: () => imageSettingsRecord.key(),
    requires: ['synced'],
    debounceMs: 50,
    async reconcile(id) {
      let requeueAfterMs: number | undefined;
      await changeOperation(deps, imageSettingsRecord.key(), () => {
        const current = readOperation(catalogViewOf(catalog), id);
        if (current?.state !== 'running' || !isImageOperation(current)) return [];
        const observation = { hostOf: view.host.bind(view), nowMs: clock.nowMs() };
        const evaluation = evaluateImageOperation(current, observation, (atMs) => elapsedMs(clock, atMs));
        if (evaluation.state === 'ended') return [operationWrite(evaluation.record)];
        requeueAfterMs = evaluation.againInMs;
        return [];
      });
      return { requeueAfterMs };
    },
  });
}
