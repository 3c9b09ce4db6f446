import type { HostId, MeshId } from '../../protocol/ids.ts';
import type { Group } from '../../protocol/schemas/group.ts';
import type { ShellSettings } from '../../protocol/schemas/recording.ts';
import { Credentials } from '../access/credentials.ts';
import { FleetController } from '../apps/controller/fleet-controller.ts';
import { OperationWriter } from '../apps/controller/operation-writer.ts';
import { DeploymentPlanner } from '../apps/deployment-planner.ts';
import { FileContents } from '../apps/file-contents.ts';
import { MoveController } from '../apps/moves/move-controller.ts';
import { CommandService } from '../catalog/command-service.ts';
import { LocalCatalog } from '../catalog/local-catalog.ts';
import { Replicator } from '../catalog/replicator.ts';
import { Sealing } from '../catalog/sealing.ts';
import { Steward } from '../catalog/steward.ts';
import { Watchers } from '../catalog/watchers.ts';
import type { Engine } from '../docker/engine.ts';
import { EventRecorder } from '../events/event-recorder.ts';
import { HostLoss } from '../hosts/host-loss.ts';
import { JoinService } from '../hosts/join-service.ts';
import { MeshView } from '../hosts/mesh-view.ts';
import { Readiness } from '../hosts/readiness.ts';
import { TokenIssuer } from '../hosts/token-issuer.ts';
import type { Blobs } from '../images/blobs.ts';
import { Images } from '../images/images.ts';
import type { RegistryBackend } from '../images/registry-backend.ts';
import type { Clock } from '../lib/clock.ts';
import type { Folder } from '../lib/folder.ts';
import type { Log } from '../lib/log.ts';
import type { Collectors } from '../logs/forwarding/collector.ts';
import { LogForwarding } from '../logs/forwarding/log-forwarding.ts';
import { MeshForwards } from '../logs/forwarding/mesh-forwards.ts';
import { LastOutputs } from '../logs/last-output.ts';
import { LogReader } from '../logs/log-reader.ts';
import { LogSource } from '../logs/log-source.ts';
import { keys } from '../mesh/core/records/keys.ts';
import type { Identity } from '../mesh/identity.ts';
import type { LoadedMesh } from '../mesh/mesh-disk.ts';
import { MeshService } from '../mesh/mesh-service.ts';
import type { Store } from '../mesh/store.ts';
import type { Transport } from '../mesh/transport.ts';
import { MeshUsage } from '../metrics/mesh-usage.ts';
import { Metrics } from '../metrics/metrics.ts';
import { UsageSampler } from '../metrics/sampler.ts';
import type { UsageMeter } from '../metrics/usage-meter.ts';
import { Auctioneer } from '../placement/auctioneer.ts';
import { HostAgent } from '../runtime/host-agent.ts';
import { HostCalls } from '../runtime/host-calls.ts';
import type { Machine } from '../runtime/machine.ts';
import type { MountFiles } from '../runtime/mount-files.ts';
import type { HostAgentOptions } from '../runtime/options.ts';
import type { Prober } from '../runtime/prober.ts';
import { isRecorded } from '../terminal/core/shell-settings.ts';
import { Leftovers } from '../terminal/leftovers.ts';
import { MeshShells } from '../terminal/mesh-shells.ts';
import { MeshRecordings } from '../terminal/recordings/mesh-recordings.ts';
import { Recordings } from '../terminal/recordings/recordings.ts';
import { ShellCalls } from '../terminal/shell-calls.ts';
import { Shells } from '../terminal/shells.ts';
import { Reactions } from './reactions.ts';
import { ShoalPlatform } from './shoal-platform.ts';

/** The outside world of one agent. */
export interface Adapters {
  readonly meshId: MeshId;
  readonly name: string;
  readonly agentVersion: string;
  readonly identity: Identity;
  readonly store: Store;
  readonly transport: Transport;
  readonly engine: Engine;
  readonly machine: Machine;
  readonly prober: Prober;
  readonly mountFiles: MountFiles;
  readonly meter: UsageMeter;
  readonly disk: LoadedMesh;
  readonly clock: Clock;
  readonly log: Log;
  readonly zone: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly capacity: NonNullable<HostAgentOptions['capacity']>;
  readonly portRange: NonNullable<HostAgentOptions['portRange']>;
  readonly api: NonNullable<HostAgentOptions['api']>;
  readonly blobs: Blobs;
  /** `127.0.0.1:5000`: where this host's engine reaches the mesh's registry; undefined when it is off. */
  readonly registryHost: string | undefined;
  /** Opens secrets of the catalog; undefined on a host that was given none. */
  readonly meshKey: Uint8Array | undefined;
  readonly folders: Folders;
  readonly collectors: Collectors;
}

/** Folders of this host's disk, by what is in them. */
interface Folders {
  readonly recordings: Folder;
  /** Last output of removed containers. */
  readonly lastOutput: Folder;
  /** Lines that wait to be forwarded. */
  readonly forward: Folder;
}

/** The services of one agent, wired. */
export interface Services {
  readonly platform: ShoalPlatform;
  /** For the registry's HTTP side. */
  readonly registry: RegistryBackend;
  start(): Promise<void>;
  /** Reverse order; containers go on. */
  stop(): Promise<void>;
}

/** Wires the services. Nothing runs until `start`. */
export function assemble(adapters: Adapters): Services {
  const { transport, clock, log, meshId, identity } = adapters;
  const hostId: HostId = identity.hostId;
  const mesh = new MeshService(adapters);
  const catalog = new LocalCatalog({ mesh, clock, log });
  const view = new MeshView({ catalog, liveness: mesh, clock });
  const events = new EventRecorder({ catalog, clock, log, hostId });
  const replicator = new Replicator({ transport, catalog, others: () => othersByZone(view, hostId), log });
  const isReady = () => mesh.isCaughtUp() && !view.isEvicted(hostId);
  const steward = new Steward({ catalog, replicator, clock, isReady });
  const commands = new CommandService({ transport, catalog, view, steward, clock });
  const sealing = new Sealing(adapters.meshKey);
  const images = new Images({
    ...adapters,
    mesh,
    catalog,
    view,
    commands,
    steward,
    events,
    sealing,
    isReady,
    isInMajority: () => {
      const { isolated, majority, unseenMs } = view.surroundings();
      return majority && !isolated && unseenMs === undefined && mesh.hasEveryRecord();
    },
    actorOf: (token) => credentials.authenticate(token),
    changed: () => host.changed(),
  });
  const files = new FileContents({ transport, catalog, aliveIds: () => view.aliveIds(), clock });
  const lastOutputs = new LastOutputs({ ...adapters, folder: adapters.folders.lastOutput });
  const host: HostAgent = new HostAgent({
    ...adapters,
    images,
    contentOf: (file, signal) => files.fetch(file, signal),
    identity: { ...adapters, hostId, hostName: adapters.name },
    addresses: () => transport.addresses(),
    intent: () => {
      const self = view.intentOf(hostId);
      return { labels: self?.labels ?? {}, isCordoned: self?.cordoned ?? false };
    },
    onEvent: (event) => events.record({ ...event, host: hostId }),
    farewell: async ({ containerId, name, group, app, replica, version }, engineId) => {
      await Promise.all([
        lastOutputs.keep({ containerId, container: name, group, app, replica }, engineId),
        forwarding.finish({ id: containerId, name, group, app, replica, version }, engineId),
      ]);
    },
  });
  const hosts = new HostCalls(transport, host);
  const auctioneer = new Auctioneer({ hostId, view, hosts, clock, log });
  const operations = new OperationWriter({ catalog, steward, events, clock });
  const controlled = {
    ...{ catalog, view, hosts, events, clock, log, selfId: hostId },
    isReady: () => isReady() && mesh.hasEveryRecord(),
  };
  const controller = new FleetController({ ...controlled, auctioneer, operations });
  const moves = new MoveController({ ...controlled, steward });
  const join = new JoinService({
    meshId,
    transport,
    commands,
    catalog,
    view,
    events,
    clock,
    log,
    meshKey: adapters.meshKey,
  });
  const credentials = new Credentials({ catalog, commands });
  const tokens = new TokenIssuer({ meshId, hostId, commands, catalog, view, addresses: () => transport.addresses() });
  const watchers = new Watchers(clock, log);
  const losses = new HostLoss(watchers, view);
  const containers = () => view.recordOf(hostId)?.containers ?? [];
  const find = (id: string) => containers().find((container) => container.id === id);
  const own = { ...adapters, events, hostId, hostName: adapters.name, find, containers };
  const leftovers = new Leftovers(own);
  const recordings = new Recordings({ ...own, folder: adapters.folders.recordings });
  const shells = new Shells({
    ...own,
    isRevoked: (holder) => credentials.isRevoked(holder),
    leftovers,
    recordings,
    isRecorded: (group) =>
      isRecorded(catalog.get<Group>(keys.group(group))?.value, catalog.get<ShellSettings>(keys.shellSettings)?.value),
  });
  const sampler = new UsageSampler(own);
  const source = new LogSource({ ...own, lastOutputs });
  const logs = new LogReader({
    ...{ transport, source, clock, losses, view, lastOutputs },
    container: (id) => view.container(id),
  });
  const forwarding = new LogForwarding({ ...own, catalog, source, sealing, folder: adapters.folders.forward });
  const readiness = new Readiness({ hostId, view, mesh });
  const platform: ShoalPlatform = new ShoalPlatform({
    hostId,
    hostName: adapters.name,
    meshId,
    agentVersion: adapters.agentVersion,
    catalog,
    view,
    commands,
    planner: new DeploymentPlanner({ hostId, catalog, view, auctioneer, clock }),
    files,
    hosts,
    tokens,
    credentials,
    watchers,
    metrics: new Metrics({ view, transport, catalog, mesh, blobs: adapters.blobs, sampler, shells, forwarding }),
    readiness: () => readiness.now(),
    isDiskFailing: () => mesh.isDiskFailing(),
    knowsEveryContainer: () => mesh.isCaughtUp() && mesh.hasEveryRecord(),
    images: images.platform,
    events,
    clock,
    logs,
    usage: new MeshUsage({ transport, sampler, view, containers: () => platform.containers() }),
    shells: new MeshShells(new ShellCalls(transport, shells, losses), (id) => platform.container(id)),
    recordings: new MeshRecordings({ transport, own: recordings, view, losses }),
    forwards: new MeshForwards({ transport, catalog, view, own: forwarding, sealing }),
  });
  const reactions = new Reactions({
    mesh,
    catalog,
    view,
    transport,
    controller,
    moves,
    host,
    images,
    shells,
    events,
    watchers,
    hostId,
    log,
  });

  return {
    platform,
    registry: images.registry,
    async start() {
      mesh.start(reactions);
      reactions.membersChanged();
      await transport.start({
        isMember: (peer) => view.isMember(peer),
        isJoinOpen: () => join.isOpen(),
        addressesOf: (peer) => [...new Set([...adapters.disk.addresses.of(peer), ...view.addressesOf(peer)])],
        evictionNotice: (peer) => reactions.farewell(peer),
      });
      host.onChange((record, json) => void mesh.publishHost(record, json));
      await images.start();
      await host.start();
      images.resume();
      controller.start();
      moves.start();
      sampler.start();
      lastOutputs.start();
      forwarding.start();
      void leftovers.start();
    },
    async stop() {
      // Last in, first out; each one, whatever becomes of the others.
      await using stopping = new AsyncDisposableStack();
      stopping.defer(() => transport.stop());
      stopping.defer(() => mesh.stop());
      stopping.defer(() => watchers.stop());
      stopping.defer(() => events.stop());
      stopping.defer(() => images.stop());
      stopping.defer(() => host.stop());
      stopping.defer(() => controller.stop());
      stopping.defer(() => moves.stop());
      stopping.defer(() => shells.stop());
      stopping.defer(() => leftovers.stop());
      stopping.defer(() => forwarding.stop());
      stopping.defer(() => lastOutputs.stop());
      stopping.defer(() => sampler.stop());
      stopping.defer(() => auctioneer.stop());
    },
  };
}

/** Other alive members: those of other zones first, for a second copy is to survive what takes a zone; suspects last. */
function othersByZone(view: MeshView, self: HostId): readonly HostId[] {
  const ownZone = view.host(self)?.labels.zone;
  const badness = (hostId: HostId): number => {
    const host = view.host(hostId);
    return (host?.status === 'alive' ? 0 : 2) + (host?.labels.zone === ownZone ? 1 : 0);
  };
  return view
    .aliveIds()
    .filter((hostId) => hostId !== self)
    .sort((a, b) => badness(a) - badness(b));
}
