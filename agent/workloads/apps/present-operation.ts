import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { fromDetail } from '../../../protocol/messages/message.ts';
import type { Operation, OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import {
  type AppOperationRecord,
  isAppOperation,
  isMoveOperation,
} from '../../../protocol/schemas/foundation/operation.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { readApp } from './core/apps.ts';
import type { WithVolumePlacement } from './core/deploy/version-volumes.ts';
import { moveStewardKey } from './core/drains.ts';
import { composeMoves } from './core/moves/compose-moves.ts';
import { composeOperation } from './core/operation-view.ts';
import { isReferencedByApp } from './core/operations.ts';
import { type ObserveMovesDeps, observeMoves } from './moves/observe-moves.ts';
import { appRecords } from './records.ts';

/** Adds live progress from the host records to deploys, rollouts, drains and rebalances. */
export function appOperationPresenter(
  deps: WithVolumePlacement &
    Pick<ObserveMovesDeps, 'dnsLeaveDelayMs'> & {
      readonly catalog: Catalog;
      readonly view: MeshView;
      readonly clock: Clock;
    },
) {
  const { catalog, view, clock } = deps;
  const nameOf = (hostId: HostId) => view.nameOf(hostId);
  return (record: OperationRecord, hasSteps: boolean): Operation | undefined => {
    if (isMoveOperation(record)) {
      const stewardKey = moveStewardKey(record);
      const observed = { ...observeMoves(record, deps, clock.nowMs()), nameOf };
      const operation = composeMoves(record, observed, view.stewardOf(stewardKey), hasSteps);
      if (!hasSteps) return { ...operation, steps: [] };
      const volumeMoves = deps.volumePlacement().movesOf(record);
      return volumeMoves.length === 0 ? operation : { ...operation, volumeMoves };
    }
    if (!isAppOperation(record)) return undefined;
    const key = appRecords.key(record.stack, record.app);
    const containers = hasSteps ? view.containersOf(record.stack, record.app) : [];
    return composeOperation(
      record,
      containers.map((container) => ({ ...container, hostName: nameOf(container.hostId) })),
      {
        steward: view.stewardOf(key),
        deployment: catalog.get(key)?.value.deployments.find(({ operationId }) => operationId === record.id),
        nameOf: (hostId) => view.host(hostId)?.name,
      },
    );
  };
}

/** The app's controller does the work of its operations. */
export const appOperationKind = (view: CatalogView): OperationKind<AppOperationRecord> => ({
  stewardKey: ({ stack, app }) => appRecords.key(stack, app),
  isReferenced: isReferencedByApp,
  failureOf({ id, stack, app }) {
    const { paused } =
      readApp(view, stack, app)?.deployments.find(({ operationId }) => operationId === id)?.rollout ?? {};
    return paused?.by === 'failure' ? new ShoalError('container-unhealthy', fromDetail(paused)) : undefined;
  },
});
