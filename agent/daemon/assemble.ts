import type { Places } from '../data/backups/places/place.ts';
import { scopeOf } from '../fleet/workers/core/scope.ts';
import { type Catalog, catalogViewOf } from '../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../foundation/catalog/index.ts';
import { BriefPauses } from '../foundation/docker/brief-pauses.ts';
import type { EventsServices } from '../foundation/events/index.ts';
import { checkResumed } from '../foundation/hosts/core/outside-pause.ts';
import type { MeshView } from '../foundation/hosts/mesh-view.ts';
import type { RecoveryService } from '../foundation/hosts/recovery-service.ts';
import type { ControllerRuntime } from '../foundation/lib/controllers/controller-runtime.ts';
import { Extensions, missingModule } from '../foundation/lib/extensions.ts';
import type { RegistryBackend } from '../images/registry/registry-backend.ts';
import type { SshBackend } from '../inspection/ssh/server/ssh-backend.ts';
import type { PointInTime } from '../storage/volumes/point-in-time.ts';
import type { CertificatesServices } from '../traffic/certificates/index.ts';
import { NO_VOLUME_PLACEMENT } from '../workloads/apps/core/deploy/version-volumes.ts';
import { guardOutside } from './guard-outside.ts';
import { type Adapters, declaredBy, modules, type Platform, type Upcalls } from './modules.ts';
import { asWorker } from './worker-modules.ts';

/** The modules of one agent, connected to each other. */
export interface Services {
  readonly platform: Platform;
  /** The backend of the OCI registry, whose HTTP server runs in the image thread. */
  readonly registry: RegistryBackend;
  readonly ssh: SshBackend;
  readonly catalog: Catalog;
  readonly credentials: AllServices['credentials'];
  readonly calls: CatalogServices['calls'];
  readonly commands: CatalogServices['commands'];
  readonly view: MeshView;
  readonly controllers: ControllerRuntime;
  readonly events: EventsServices['events'];
  readonly recovery: RecoveryService;
  /** Returns the addresses of this host that are on none of its interfaces. */
  publicAddresses(): readonly string[];
  readonly hostCertificates: CertificatesServices['hostCertificates'];
  readonly pointInTime: PointInTime;
  readonly places: Places;
  start(): Promise<void>;
  /** Stops the containers, because the machine is shutting down. `onLimit` receives the longest that this takes. Call `stop` next. */
  shutDown(onLimit?: (limitMs: number) => void): Promise<void>;
  /** Stops the modules in reverse order. Containers keep running. */
  stop(): Promise<void>;
}

type AllServices = ReturnType<typeof modules.create>['services'];

/** Stand-ins for the services that `assemble` itself takes from modules after the core. Like the defaults of extension points, only the simulator uses them. */
const DEFAULT_SERVICES = {
  volumeLocations: NO_VOLUME_PLACEMENT,
  gatewayOfHost: () => undefined,
  leaveDelayMsOf: () => 0,
  dependenciesOfApp: () => [],
  machineRequests: { request: async () => undefined },
  addableHosts: () => [],
  ownership: {
    async acquire(_kind, _name, { actor }) {
      if (actor.teams?.length) missingModule('tenancy/teams');
    },
  },
} satisfies {
  [Name in keyof AllServices]?: AllServices[Name] extends (...args: never) => unknown
    ? AllServices[Name]
    : Partial<AllServices[Name]>;
};

/**
 * Creates the modules in dependency order. Nothing runs until `start` is called.
 *
 * @param through the last area or module to create, such as `images`. Only tests set it, to show that earlier modules run without
 *   later ones. The parts of the result that later modules provide are then undefined.
 */
export function assemble(adapters: Adapters, through?: string): Services {
  const list = through === undefined ? modules : modules.through(through);
  const { declarations, recordKinds, commandTable } = declaredBy(list);
  if (adapters.isWorkerHost && !list.folders.includes('fleet/workers')) missingModule('fleet/workers');
  // Each of these lets a module call a later one. To add something to an earlier module, use an extension point instead.
  const upcalls: Upcalls = {
    authorize: (...request) => services.access.authorize(...request),
    membership: () => services.view,
    watchHostLoss: (hostId, onLost) => services.losses.watch(hostId, onLost),
    recordEvent: (event) => services.events.record(event),
    tunnelAddressOf: (hostId) => services.gatewayOfHost(hostId),
    specOfAsk: (requirement) => services.specOfRequirement(requirement),
    volumePlacement: () => services.volumeLocations,
    dnsLeaveDelayMs: (hostId) => services.leaveDelayMsOf(hostId),
    requestMachines: (need) => services.machineRequests.request(need),
    newMachines: () => services.addableHosts(),
    acquireNamespace: (name, context) => services.ownership.acquire('namespace', name, context),
    versionsOnWorker: (hostId) =>
      scopeOf({ catalog: catalogViewOf(services.catalog), hosts: services.view }, hostId).versions,
  };
  const briefPauses = new BriefPauses(adapters.engine, adapters.clock);
  const extensions = new Extensions({ usesDefaults: list !== modules });
  const created = list.create(
    {
      ...guardOutside(adapters, (): void => checkResumed(catalogViewOf(services.catalog))),
      engine: briefPauses.engine,
      briefPauses,
      hostId: adapters.identity.hostId,
      recordKinds,
      commandTable,
      extensions,
      ...upcalls,
    },
    adapters.isWorkerHost ? asWorker : undefined,
  );
  const { api, instances } = created;
  const services: AllServices = { ...(list !== modules && DEFAULT_SERVICES), ...created.services };
  extensions.connect(
    declarations.map(({ folder, adds }, index) => ({
      folder,
      declared: adds,
      implementations: instances[index]?.adds,
    })),
  );

  return {
    platform: api,
    registry: services.images?.registry,
    ssh: services.ssh,
    catalog: services.catalog,
    credentials: services.credentials,
    calls: services.calls,
    commands: services.commands,
    view: services.view,
    controllers: services.controllers,
    events: services.events,
    recovery: services.recovery,
    publicAddresses() {
      const { observedAddress = [], publicAddresses = [] } = services.view.reachabilityOf(adapters.identity.hostId);
      return [observedAddress, publicAddresses].flat();
    },
    hostCertificates: services.hostCertificates,
    pointInTime: services.pointInTime,
    places: services.places,
    async start() {
      for (const instance of instances) await instance.init?.();
      for (const instance of instances) await instance.start?.();
      services.controllers.start();
    },
    async shutDown(onLimit) {
      const { hostId } = adapters.identity;
      // A drain has already waited.
      const holdMs = services.view.host(hostId)?.drainedAt ? 0 : services.leaveDelayMsOf(hostId);
      await services.shutDownHost(services.dependenciesOfApp, holdMs, onLimit);
      services.mesh.leaveOnStop();
    },
    async stop() {
      // The stack stops every module in reverse order, even if one of them fails.
      await using stopping = new AsyncDisposableStack();
      for (const instance of instances) stopping.defer(() => instance.stop?.());
      stopping.defer(() => services.hostTasks.stop());
      stopping.defer(() => services.controllers.stop());
    },
  };
}
