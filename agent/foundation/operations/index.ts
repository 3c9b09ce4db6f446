import type { Command } from '../../../protocol/schemas/commands.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import { timedProblemCheck } from '../hosts/extension-points.ts';
import type { Implementations, WithExtensions } from '../lib/extensions.ts';
import { operationCommands } from './commands.ts';
import { endOrphanedOperations } from './end-orphaned-operations.ts';
import { operationKind } from './extension-points.ts';
import { HostTasks } from './host-tasks.ts';
import { createOperationsApi } from './operations-api.ts';
import { createOperationCheck } from './problems.ts';
import { cancellationRecords } from './records.ts';
import { restoreCancellations } from './restore-cancellations.ts';
import { operationRoutes } from './routes.ts';
import type { OperationsDeps } from './run-operations.ts';
import { runOperations } from './run-operations.ts';
import { RunningOperations } from './running-operations.ts';

export const operationsModule = {
  records: [cancellationRecords],
  commands: operationCommands,
  routes: [operationRoutes],
  adds: { timedProblemCheck },
};

/** Creates the engine that runs sequential operations, and the API for operations of all kinds. */
export function createOperationsModule(
  base: Omit<OperationsDeps, 'records' | 'hostTasks' | 'senders' | 'kindOf' | 'runningOperations'> & WithExtensions,
) {
  const { catalog, extensions } = base;
  const services = { runningOperations: new RunningOperations(catalog), hostTasks: new HostTasks(base) };
  const deps: OperationsDeps = {
    ...base,
    ...services,
    records: catalogViewOf(catalog),
    senders: new WeakMap(),
    kindOf: ({ kind }) => extensions.all(operationKind(kind))[0],
  };
  runOperations(deps);
  endOrphanedOperations(deps);
  restoreCancellations(deps);
  const adds: Implementations<typeof operationsModule.adds> = { timedProblemCheck: createOperationCheck(deps.catalog) };
  return {
    adds,
    services: {
      ...services,
      /** Returns the operation that has sent a command, so that a check can let the holder of a lock pass. */
      senderOf: (command: Command) => deps.senders.get(command),
    },
    api: createOperationsApi(deps, extensions),
  };
}

export type OperationsServices = ReturnType<typeof createOperationsModule>['services'];
