import { isRestore } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import { isAppOperation, isMoveOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import { clusterRecords, outsidePauseRecord, rebalanceRecord } from '../../../foundation/hosts/records.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { type Controller, watch } from '../../../foundation/lib/controllers/controller.ts';
import type { MeshServices } from '../../../foundation/mesh/index.ts';
import {
  appRecords,
  rejoinRecords,
  restoreRecord,
  runRecords,
  stackRecords,
  stuckRecords,
  versionRecords,
} from '../records.ts';

/** How soon a step is repeated if no change would signal that it can continue. */
export const RECHECK_MS = 5_000;
const SOON_MS = 10;

type RecordTest = (record: HostRecord) => boolean;

/** Lets the parts of a controller say when its app needs another step. Each step must ask again for everything that it waits for. */
export interface StepContext {
  /** Returns the signal of the current step. */
  readonly signal: () => AbortSignal;
  /** Asks for a step after a delay. Call it before an `await`, during which the time could pass. */
  readonly requeueAfter: (delayMs: number | undefined) => void;
  /** Asks for a step when the status of any host changes, not only of those that run the app. */
  readonly watchAllHosts: () => void;
  /** Asks for a step when a host record arrives that passes this test. */
  readonly watchHostRecords: (test: RecordTest) => void;
}

interface PerAppDeps
  extends Pick<HostsServices, 'controllers' | 'view' | 'hostChanges'>,
    Pick<MeshServices, 'mesh' | 'meshEvents'> {
  readonly catalog: Catalog;
  readonly clock: Clock;
  readonly isAppPaused: (app: string) => boolean;
}

interface PerAppDefinition {
  readonly name: string;
  /** Selects apps by `stack/app`. The default is all, including deleted ones that still have containers. */
  readonly includes?: (app: string) => boolean;
  readonly create: (stack: string, app: string, context: StepContext) => { step(): Promise<void> };
}

/** Returns the `stack/app` in the key of an app, or of a record below it. */
export const appOfKey = (key: string): string => key.split('/').slice(1, 3).join('/');

const nameOf = ({ stack, app }: { readonly stack: string; readonly app: string }): string => `${stack}/${app}`;

/** Defines a controller that runs on the steward of each app, and keeps one object for it. Its keys are `stack/app`. */
export function definePerApp(deps: PerAppDeps, { name, includes = () => true, create }: PerAppDefinition): Controller {
  const { controllers, catalog, view, hostChanges, mesh, meshEvents, clock, isAppPaused } = deps;
  const steps = new Map<string, ReturnType<typeof createStep>>();
  /** The apps that have called `watchAllHosts`, or whose step is running and may yet call it. */
  const watching = new Set<string>();
  const recordTests = new Map<string, readonly RecordTest[]>();
  const awaiting = (record: HostRecord) =>
    [...recordTests].flatMap(([key, tests]) => (tests.some((test) => test(record)) ? key : []));

  function createStep(key: string) {
    const [stack = '', app = ''] = key.split('/');
    let run: { readonly signal: AbortSignal; dueMs: number; isWatching: boolean };
    const context: StepContext = {
      signal: () => run.signal,
      requeueAfter(delayMs = Number.POSITIVE_INFINITY) {
        const dueMs = clock.monotonicMs() + Math.max(SOON_MS, delayMs);
        if (dueMs < run.dueMs) run.dueMs = dueMs;
      },
      watchAllHosts() {
        run.isWatching = true;
      },
      watchHostRecords: (test) => void recordTests.set(key, [...(recordTests.get(key) ?? []), test]),
    };
    const controller = create(stack, app, context);
    return async (signal: AbortSignal) => {
      run = { signal, dueMs: Number.POSITIVE_INFINITY, isWatching: false };
      watching.add(key);
      recordTests.delete(key);
      // The isolation of an agent that has just started ends without a notification.
      if (mesh.isIsolated()) context.requeueAfter(RECHECK_MS);
      if (!isAppPaused(key)) await controller.step();
      if (!run.isWatching) watching.delete(key);
      return { requeueAfterMs: run.dueMs - clock.monotonicMs() };
    };
  }

  function affectedBy(key: string): string[] {
    if (operationRecords.owns(key)) {
      const operation = catalog.get(key)?.value;
      if (operation !== undefined && isMoveOperation(operation)) return [...watching];
      if (isRestore(operation))
        return (operation.input.inPlace?.apps ?? []).map(({ stack, name }) => `${stack}/${name}`);
      return operation !== undefined && isAppOperation(operation) ? [nameOf(operation)] : [];
    }
    if (stackRecords.owns(key)) {
      const { name = '', changed } = catalog.get(key)?.value ?? {};
      return changed?.stopMs === undefined ? [] : catalog.keys(appRecords.prefix(name)).map(appOfKey);
    }
    if (stuckRecords.owns(key)) return [catalog.get(key)?.value ?? []].flat().map(nameOf);
    if (!rebalanceRecord.owns(key)) return [appOfKey(key)];
    const moves = new Set(catalog.get(key)?.value.moves);
    return [...watching, ...view.containers().flatMap((c) => (moves.has(c.id) ? nameOf(c) : []))];
  }

  const kinds = [stackRecords, appRecords, versionRecords, runRecords, operationRecords, stuckRecords, rebalanceRecord];
  return controllers.define({
    name,
    watches: [
      watchRecords(catalog, kinds, (key) => affectedBy(key).filter(includes)),
      watchRecords(catalog, [restoreRecord, rejoinRecords, outsidePauseRecord]),
      watchRecords(catalog, [clusterRecords], () => watching),
      watch(hostChanges.record, (record, apps) => [...apps, ...awaiting(record)].filter(includes)),
      watch(hostChanges.status, (hostId) => [...watching, ...view.appsOn(hostId).filter(includes)]),
      watch(meshEvents.isolated, () => watching),
    ],
    keys() {
      const withContainers = view.hostIds().flatMap((hostId) => view.appsOn(hostId));
      return new Set([...catalog.keys(appRecords.prefix()).map(appOfKey), ...withContainers]).values().filter(includes);
    },
    stewardKey: (key) => `${appRecords.prefix()}${key}`,
    requires: ['synced', 'host-records'],
    retry: { firstMs: 1_000, maxMs: RECHECK_MS },
    reconcile(key, signal) {
      const step = steps.get(key) ?? createStep(key);
      steps.set(key, step);
      return step(signal);
    },
    forget(key) {
      steps.delete(key);
      recordTests.delete(key);
      watching.delete(key);
    },
  });
}
