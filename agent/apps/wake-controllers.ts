import { isAppOperation } from '../../protocol/schemas/operation.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { AnyRecordKind } from '../catalog/core/record-kind.ts';
import { operationRecords } from '../catalog/records.ts';
import type { HostChanges } from '../hosts/host-changes.ts';
import { clusterRecords, hostIntentRecords, rebalanceRecord, restartRecords } from '../hosts/records.ts';
import { parseHistoryKey } from '../mesh/core/records/keys.ts';
import type { MeshEvents } from '../mesh/index.ts';
import type { FleetController } from './controller/fleet-controller.ts';
import type { MoveController } from './moves/move-controller.ts';
import { appRecords, runRecords, stuckRecords, versionRecords } from './records.ts';

interface WakeDeps {
  readonly catalog: Catalog;
  readonly hostChanges: HostChanges;
  readonly meshEvents: MeshEvents;
  readonly controller: Pick<FleetController, 'wake' | 'wakeAll'>;
  readonly moves: Pick<MoveController, 'wake'>;
}

/** Wakes the controllers of apps, drains and rebalances when something that they depend on changes. */
export function wakeControllersOnChange({ catalog, hostChanges, meshEvents, controller, moves }: WakeDeps): void {
  catalog.onChange((keys) => {
    const hasChanged = (...kinds: AnyRecordKind[]) => keys.some((key) => kinds.some((kind) => kind.owns(key)));
    for (const key of keys) {
      const app = affectedApp(catalog, key);
      if (app !== undefined) controller.wake(app);
    }
    // A host that was uncordoned or added to a cluster may take replicas that fit nowhere else.
    if (hasChanged(hostIntentRecords, clusterRecords, rebalanceRecord, restartRecords)) controller.wakeAll();
    if (hasChanged(hostIntentRecords, operationRecords, rebalanceRecord, stuckRecords)) moves.wake();
  });
  hostChanges.record.on((_record, apps) => {
    controller.wake(...apps);
    moves.wake();
  });
  hostChanges.liveness.on((_hostId, status, previous) => {
    if (status !== previous) controller.wakeAll();
  });
  hostChanges.members.on(() => controller.wakeAll());
  meshEvents.isolated.on(() => controller.wakeAll());
}

/** Returns the `group/app` whose controller must look at a changed key. */
export function affectedApp(catalog: Catalog, key: string): string | undefined {
  const appOf = (recordKey: string) => recordKey.split('/').slice(1, 3).join('/');
  if (appRecords.owns(key) || versionRecords.owns(key) || runRecords.owns(key)) return appOf(key);
  // The losing side of a conflict may name an operation that must be ended, even if the app is gone.
  const conflicted = parseHistoryKey(key)?.of;
  if (conflicted !== undefined && appRecords.owns(conflicted)) return appOf(conflicted);
  const operation = operationRecords.owns(key) ? catalog.get(key)?.value : undefined;
  return operation !== undefined && isAppOperation(operation) ? `${operation.group}/${operation.app}` : undefined;
}
