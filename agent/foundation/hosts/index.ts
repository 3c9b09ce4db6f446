import { FEATURES } from '../../../protocol/foundation/features.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { commandKinds } from '../../../protocol/schemas/commands.ts';
import type { CommandTable } from '../catalog/core/command.ts';
import type { AnyRecordKind } from '../catalog/core/record-kind.ts';
import { commandCheck, commandHandler, extraWrites } from '../catalog/extension-points.ts';
import type { CatalogServices } from '../catalog/index.ts';
import { migrateCatalog } from '../catalog/migrate-catalog.ts';
import type { EventsServices } from '../events/index.ts';
import { idleControllers } from '../lib/controllers/controller.ts';
import { KeyGuard, type KeyGuardDeps } from '../lib/controllers/key-guard.ts';
import type { Implementations } from '../lib/extensions.ts';
import { gauge } from '../lib/module.ts';
import type { MeshModuleDeps, MeshServices } from '../mesh/index.ts';
import type { Store } from '../mesh/store.ts';
import { WorkerMesh } from '../mesh/worker/worker-mesh.ts';
import { hostCommands } from './commands.ts';
import { controllerMetrics, serveControllerChecks } from './controller-health.ts';
import { createHostsApi, type HostsApiDeps } from './create-api.ts';
import { createControllers } from './create-controllers.ts';
import { defineClockCheck } from './define-clock-check.ts';
import { problemCheck } from './extension-points.ts';
import { FeatureGate } from './feature-gate.ts';
import { HostChanges } from './host-changes.ts';
import { HostLoss } from './host-loss.ts';
import { JoinService } from './join-service.ts';
import { recordMeshTimeline } from './mesh-timeline.ts';
import { MeshView, type MeshViewDeps } from './mesh-view.ts';
import { NatDetector, type NatDetectorDeps } from './nat-detector.ts';
import { findHostProblems } from './problems.ts';
import {
  activeFeatureRecords,
  assignmentRecords,
  clusterRecords,
  evictionRecords,
  hostIntentRecords,
  memberRecords,
  networkSettingsRecord,
  pastAssignmentRecords,
  reachabilityRecords,
  rebalanceRecord,
  restartRecords,
  supportedFeatureRecords,
  tokenRecords,
} from './records.ts';
import { RecoveryService } from './recovery-service.ts';
import { clusterRoutes } from './routes/clusters.ts';
import { hostRoutes } from './routes/hosts.ts';
import { meshRoutes } from './routes/mesh.ts';
import { tokenRoutes } from './routes/tokens.ts';
import { TokenIssuer } from './token-issuer.ts';

export const hostsModule = {
  records: [
    networkSettingsRecord,
    memberRecords,
    evictionRecords,
    tokenRecords,
    hostIntentRecords,
    clusterRecords,
    rebalanceRecord,
    restartRecords,
    reachabilityRecords,
    supportedFeatureRecords,
    activeFeatureRecords,
    assignmentRecords,
    pastAssignmentRecords,
  ],
  commands: hostCommands,
  routes: [meshRoutes, hostRoutes, clusterRoutes, tokenRoutes],
  adds: {
    problemCheck,
    featuresSupported: commandCheck(...commandKinds),
    createToken: commandHandler('token.create'),
    removeHost: commandHandler('host.remove'),
    activateFeatures: extraWrites,
  },
};

export type HostsAdapters = Pick<NatDetectorDeps, 'natSettings'> & Pick<KeyGuardDeps, 'crashRecorder' | 'agentVersion'>;
/** A function of the later `network` module. */
export type HostsUpcalls = Required<Pick<MeshViewDeps, 'tunnelAddressOf'>>;

export type HostsModuleDeps = MeshModuleDeps &
  HostsAdapters &
  HostsUpcalls &
  MeshServices &
  CatalogServices &
  EventsServices &
  Omit<HostsApiDeps, 'view' | 'catalog' | 'features'> & {
    readonly recordKinds: readonly AnyRecordKind[];
    readonly store: Store;
    readonly commandTable: CommandTable;
    /** The key that encrypts the catalog's secrets. It is sent to hosts that join. */
    readonly meshKey: Uint8Array | undefined;
  };

/** Creates this member's view of all hosts, and the services that admit new ones. */
export function createHostsModule(base: HostsModuleDeps) {
  const { mesh, catalog, runner, transport, disk } = base;
  const view = new MeshView({ ...base, liveness: mesh });
  const features = new FeatureGate({ ...base, view });
  const deps = { ...base, view, features };
  const hostChanges = new HostChanges(deps);
  const join = new JoinService(deps);
  const tokens = new TokenIssuer({ ...deps, addresses: () => transport.addresses() });
  const guard = new KeyGuard(base);
  const controllers = createControllers({ ...deps, hostChanges, guard });
  const api = createHostsApi(deps, serveControllerChecks(controllers, deps.calls, view));
  const memberControllers = base.isWorkerHost ? idleControllers : controllers;
  migrateCatalog({ ...deps, controllers: memberControllers, stewardOf: (key) => view.stewardOf(key) });
  const checkClock = defineClockCheck(memberControllers, deps);
  if (!base.isWorkerHost) recordMeshTimeline({ ...deps, hostChanges });
  const natDetector = new NatDetector({ ...deps, hostChanges, controllers: memberControllers });

  /** An evicted host that connects is sent its own eviction, so that it stops acting for the mesh. */
  const evictionNotice = (hostId: HostId) => {
    const eviction = catalog.record(evictionRecords.key(hostId));
    return eviction && { type: 'catalog-records' as const, records: [eviction] };
  };
  const membersByStatus = () => [
    ...['alive', 'suspect', 'dead', 'left'].map((status) => [{ status }, 0] as const),
    ...view.hosts().map(({ status }) => [{ status }, 1] as const),
  ];
  const adds: Implementations<typeof hostsModule.adds> = {
    problemCheck: (state) => findHostProblems(state, catalog.fullness()),
    featuresSupported: (command) => features.checkCommand(command),
    createToken: (command, context) => tokens.create(command, context),
    removeHost: async (command, context) => {
      if (command.force !== true) await api.requireNoLastCopies(command.hostId, context.signal);
      return runner.submit(command, context);
    },
    activateFeatures: (writes) => features.activationsFor(writes),
  };

  return {
    services: {
      view,
      hostChanges,
      controllers,
      skippedKeys: { list: () => controllers.skipped(), changed: guard.changed },
      hostsApi: api,
      checkOwnAddresses: () => natDetector.checkAddresses(),
      joinTokens: tokens,
      joinAttempts: join.attempts,
      recovery: new RecoveryService(deps),
      losses: new HostLoss(base.watchers, view),
    },
    api,
    adds,
    metrics: [
      ...controllerMetrics(controllers),
      gauge('shoal_members', 'Members by status, as seen by this member', membersByStatus, ['status']),
    ],
    start: () => (base.isWorkerHost ? undefined : checkClock().then(() => features.publish())),
    async init() {
      if (mesh instanceof WorkerMesh) {
        hostChanges.applyMembers();
        return transport.start(mesh.admission);
      }
      features.checkAgent(base.name, FEATURES);
      hostChanges.applyMembers();
      await transport.start({
        isMember: (peer) => view.isMember(peer),
        isJoinOpen: () => join.isOpen(),
        addressesOf: (peer) =>
          view.dialAddressesOf(peer, [...new Set([...disk.addresses.of(peer), ...view.addressesOf(peer)])]),
        isBehindNat: (peer) => view.isBehindNat(peer),
        evictionNotice,
        workers: {
          stateOf: (peer) => {
            if (!view.isWorker(peer)) return undefined;
            return view.isEvicted(peer) ? 'evicted' : 'admitted';
          },
          onRefused: (peer, method) => base.relay.refused.emit(peer, method),
        },
      });
    },
  };
}

export type HostsServices = ReturnType<typeof createHostsModule>['services'];
