import type { NetworkReport } from '../../protocol/schemas/network-health.ts';
import type { ProxyReport } from '../../protocol/schemas/route-health.ts';
import { createAccessModule } from '../access/index.ts';
import type { VolumePlacement } from '../apps/core/deploy/version-volumes.ts';
import { createAppsModule } from '../apps/index.ts';
import { createAuditModule } from '../audit/index.ts';
import { createAutoscalingModule } from '../autoscaling/index.ts';
import { createBackupsModule } from '../backups/index.ts';
import { createBootstrapModule } from '../bootstrap/index.ts';
import type { BuildsAdapters } from '../builds/deps.ts';
import { createBuildsModule } from '../builds/index.ts';
import { isDeployedByBuild } from '../builds/triggers/core/deploy-target.ts';
import { createBuildTriggersModule } from '../builds/triggers/index.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { type CatalogModuleDeps, createCatalogModule } from '../catalog/index.ts';
import {
  type CertificatesAdapters,
  type CertificatesServices,
  createCertificatesModule,
} from '../certificates/index.ts';
import { createEventsModule, type EventsServices } from '../events/index.ts';
import { createFilesModule } from '../files/index.ts';
import { createHostsModule } from '../hosts/index.ts';
import type { RecoveryService } from '../hosts/recovery-service.ts';
import { createImagesModule, type ImagesAdapters, type ImagesModuleDeps } from '../images/index.ts';
import type { RegistryBackend } from '../images/registry-backend.ts';
import { createIngressModule, type IngressAdapters } from '../ingress/index.ts';
import { createIntegrityModule } from '../integrity/index.ts';
import { createJobsModule } from '../jobs/index.ts';
import { createKeysModule } from '../keys/index.ts';
import type { ControllerRuntime } from '../lib/controllers/controller-runtime.ts';
import { createLogsModule, type LogsAdapters } from '../logs/index.ts';
import { createMeshModule, type MeshModuleDeps } from '../mesh/index.ts';
import { createMetricsModule, type MetricsAdapters } from '../metrics/index.ts';
import { createNetworkModule, type NetworkAdapters } from '../network/index.ts';
import { createNotificationsModule, type NotificationsAdapters } from '../notifications/index.ts';
import { createOperationsModule } from '../operations/index.ts';
import type { PortKey } from '../placement/core/ports.ts';
import { createQuotasModule } from '../quotas/index.ts';
import { createReleasesModule, type ReleasesAdapters } from '../releases/index.ts';
import type { ContainerVolumes } from '../runtime/container-volumes.ts';
import { createRuntimeModule, type RuntimeAdapters, type RuntimeModuleDeps } from '../runtime/index.ts';
import { createSecretsModule, type SecretsAdapters } from '../secrets/index.ts';
import { createSnapshotsModule } from '../snapshots/index.ts';
import { createSshModule, type SshAdapters } from '../ssh/index.ts';
import type { SshBackend } from '../ssh/server/ssh-backend.ts';
import { createStacksModule } from '../stacks/index.ts';
import { mayBuildUnconfined } from '../teams/core/grants.ts';
import { createTeamsModule } from '../teams/index.ts';
import { createTerminalModule } from '../terminal/index.ts';
import { createUsersModule } from '../users/index.ts';
import { createVolumesModule, type VolumesAdapters } from '../volumes/index.ts';
import { ModuleChain } from './module-chain.ts';
import { commandTable, recordKinds } from './modules.ts';
import type { Platform } from './platform.ts';

/** Everything that an agent needs from outside: real adapters in production, fakes in the simulator. */
export type Adapters = MeshModuleDeps &
  Pick<CatalogModuleDeps, 'meshKey'> &
  RuntimeAdapters &
  SecretsAdapters &
  ImagesAdapters &
  VolumesAdapters &
  ReleasesAdapters &
  NetworkAdapters &
  CertificatesAdapters &
  IngressAdapters &
  LogsAdapters &
  BuildsAdapters &
  SshAdapters &
  NotificationsAdapters &
  MetricsAdapters;

/** The modules of one agent, connected to each other. */
export interface Services {
  readonly platform: Platform;
  /** The backend of the OCI registry, whose HTTP server runs in the image thread. */
  readonly registry: RegistryBackend;
  readonly ssh: SshBackend;
  readonly catalog: Catalog;
  readonly controllers: ControllerRuntime;
  readonly events: EventsServices['events'];
  readonly recovery: RecoveryService;
  readonly hostCertificates: CertificatesServices['hostCertificates'];
  start(): Promise<void>;
  /** Stops the containers, because the machine is shutting down. `onLimit` receives the longest that this takes. Call `stop` next. */
  shutDown(onLimit?: (limitMs: number) => void): Promise<void>;
  /** Stops the modules in reverse order. Containers keep running. */
  stop(): Promise<void>;
}

/** Creates all modules in dependency order. Nothing runs until `start` is called. */
export function assemble(adapters: Adapters): Services {
  // What earlier modules need from later ones. These functions are called only after all modules exist.
  const upcalls: Pick<CatalogModuleDeps, 'authorize' | 'membership' | 'watchHostLoss' | 'recordEvent'> &
    Pick<ImagesModuleDeps, 'claimNamespace'> &
    Pick<
      RuntimeModuleDeps,
      | 'contentOf'
      | 'copyOf'
      | 'confinementOf'
      | 'volumeQuotaBytesOf'
      | 'isCopyChanged'
      | 'images'
      | 'containerNetwork'
      | 'containerSecrets'
      | 'containerVolumes'
      | 'routePorts'
      | 'awaitedPorts'
      | 'proxyReport'
      | 'networkReport'
    > = {
    authorize: (...request) => services.access.authorize(...request),
    membership: () => services.view,
    watchHostLoss: (hostId, onLost) => services.losses.watch(hostId, onLost),
    recordEvent: (event) => services.events.record(event),
    contentOf: (file, signal) => services.files.fetch(file, signal),
    copyOf: (...request): Promise<string> => services.fileCopies.provide(...request),
    confinementOf: (...request): string[] | undefined => services.confinementOf(...request),
    volumeQuotaBytesOf: (team): number | undefined => services.volumeQuotaBytesOf(team),
    isCopyChanged: (...request): Promise<boolean> => services.fileCopies.isChanged(...request),
    claimNamespace: (name, context): Promise<void> => services.ownership.claim('namespace', name, context),
    images: () => services.images,
    containerNetwork: () => services.containerNetwork,
    containerSecrets: () => services.containerSecrets,
    containerVolumes: (): ContainerVolumes => services.containerVolumes,
    routePorts: (): readonly PortKey[] => services.routePorts(),
    awaitedPorts: (container): readonly number[] | undefined => services.awaitedPorts(container),
    proxyReport: (): ProxyReport | undefined => services.proxyReport(),
    networkReport: (): NetworkReport | undefined => services.networkReport(),
  };
  const volumePlacement = (): VolumePlacement => services.volumeLocations;
  const { services, api, instances } = ModuleChain.from({
    ...adapters,
    hostId: adapters.identity.hostId,
    recordKinds,
    commandTable,
    volumePlacement,
  })
    .add(createMeshModule)
    .add((deps) => createCatalogModule({ ...deps, ...upcalls }))
    .add(createAccessModule)
    .add(createUsersModule)
    .add(createEventsModule)
    .add(createHostsModule)
    .add(createOperationsModule)
    .add(createKeysModule)
    .add(createAuditModule)
    .add((deps) => createRuntimeModule({ ...deps, ...upcalls }))
    .add(createAppsModule)
    .add(createSecretsModule)
    .add((deps) => createImagesModule({ ...deps, ...upcalls }))
    .add(createVolumesModule)
    .add(createSnapshotsModule)
    .add(createReleasesModule)
    .add(createNetworkModule)
    .add(createCertificatesModule)
    .add(createIngressModule)
    .add(createLogsModule)
    .add(createJobsModule)
    .add(createTerminalModule)
    .add(createFilesModule)
    .add((deps, _earlier, { shells }) => createSshModule({ ...deps, shells }))
    .add((deps, earlier) =>
      createMetricsModule({ ...deps, moduleMetrics: earlier.flatMap(({ metrics = [] }) => metrics) }),
    )
    .add(createAutoscalingModule)
    .add((deps, _earlier, platform) => createStacksModule({ ...deps, platform, isDeployedByBuild }))
    .add((deps) => createBuildsModule({ ...deps, claimNamespace: upcalls.claimNamespace, mayBuildUnconfined }))
    .add((deps, _earlier, platform) => createBuildTriggersModule({ ...deps, platform }))
    .add(createQuotasModule)
    .add(createIntegrityModule)
    .add(createTeamsModule)
    .add(createBootstrapModule)
    .add(createBackupsModule)
    .add((deps, _earlier, platform) => createNotificationsModule({ ...deps, platform }));

  return {
    platform: api,
    registry: services.images.registry,
    ssh: services.ssh,
    catalog: services.catalog,
    controllers: services.controllers,
    events: services.events,
    recovery: services.recovery,
    hostCertificates: services.hostCertificates,
    async start() {
      for (const instance of instances) await instance.init?.();
      for (const instance of instances) await instance.start?.();
      services.controllers.start();
    },
    async shutDown(onLimit) {
      await services.shutDownHost(services.dependenciesOfApp, onLimit);
      services.announceShutdown();
    },
    async stop() {
      // The stack stops every module in reverse order, even if one of them fails.
      await using stopping = new AsyncDisposableStack();
      for (const instance of instances) stopping.defer(() => instance.stop?.());
      stopping.defer(() => services.controllers.stop());
    },
  };
}
