import type { Digest } from '../../protocol/digest.ts';
import { ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { nameInPath, parseResolvedImage, resolvedImage } from '../../protocol/image-reference.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { HostBlobs, HostTask, PullProgress } from '../../protocol/schemas/host.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import type { CommandService } from '../catalog/command-service.ts';
import type { CommandTable } from '../catalog/core/command.ts';
import type { SecretCipher } from '../catalog/secret-cipher.ts';
import type { Steward } from '../catalog/steward.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import type { Engine, RegistryLogin } from '../docker/engine.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import { hostIntentRecords } from '../hosts/records.ts';
import type { Clock } from '../lib/clock.ts';
import type { Controllers } from '../lib/controllers/controller.ts';
import type { Log } from '../lib/log.ts';
import type { Calls } from '../mesh/calls.ts';
import { isNewRun } from '../mesh/core/membership/liveness.ts';
import type { Identity } from '../mesh/identity.ts';
import type { MeshService } from '../mesh/mesh-service.ts';
import type { Transport } from '../mesh/transport.ts';
import type { HostImages } from '../runtime/options.ts';
import type { ImagePlatform } from './api.ts';
import { AuditedGate, type AuditedGateDeps } from './audited-gate.ts';
import type { Blobs } from './blobs.ts';
import { neededOnHosts } from './core/image-use.ts';
import { EnginePushes } from './engine-pushes.ts';
import { transfersCall } from './image-calls.ts';
import { ImageCatalog } from './image-catalog.ts';
import { ImagePeers } from './image-peers.ts';
import { ImageResolver } from './image-resolver.ts';
import { ImageTasks, type ImageTasksDeps } from './image-tasks.ts';
import { ImageViews } from './image-views.ts';
import { LayerProgress } from './layer-progress.ts';
import { MeshRegistry } from './mesh-registry.ts';
import { PrivateBlobs } from './private-blobs.ts';
import { imageSettingsRecord } from './records.ts';
import type { Caller } from './registry-backend.ts';
import { type RegistryAccounts, RegistryGate } from './registry-gate.ts';
import { GarbageCollector } from './replication/garbage-collector.ts';
import { LocalBlobIndex } from './replication/local-blob-index.ts';
import { ReplicaReconciler } from './replication/replica-reconciler.ts';
import { Replication } from './replication/replication.ts';
import { UsageReporter } from './replication/usage-reporter.ts';
import { Prefetch } from './swarm/prefetch.ts';
import { Swarm } from './swarm/swarm.ts';
import { TrackerService } from './swarm/tracker-service.ts';
import { UpstreamConfigs } from './swarm/upstream-configs.ts';
import { UpstreamImages } from './upstream-images.ts';

export interface ImagesDeps extends Pick<ImageTasksDeps, 'runningOperations'> {
  readonly identity: Identity;
  readonly blobs: Blobs;
  readonly transport: Transport;
  readonly calls: Calls;
  readonly mesh: Pick<MeshService, 'onSwarm'>;
  readonly catalog: Catalog;
  readonly view: MeshView;
  readonly commands: CommandService;
  readonly commandTable: CommandTable;
  readonly steward: Steward;
  readonly events: EventRecorder;
  readonly engine: Pick<Engine, 'pull' | 'findImage'>;
  readonly cipher: SecretCipher;
  readonly controllers: Controllers;
  readonly clock: Clock;
  readonly log: Log;
  /** The address at which this host's Docker engine reaches the registry, such as `127.0.0.1:5000`. Undefined if the registry is disabled. */
  readonly registryHost: string | undefined;
  /** Whether this member has synced enough of the catalog to act on it. */
  readonly isReady: () => boolean;
  /** Whether this member is certain to be in the majority, so that it may delete records for the whole mesh. */
  readonly isInMajority: () => boolean;
  readonly accounts: RegistryAccounts;
  readonly audit: AuditedGateDeps['audit'];
  /** Called when the host record must be published again. */
  readonly changed: () => void;
}

/** Creates and connects this host's image services: the registry backend, the swarm, replication and garbage collection. */
export class Images implements HostImages {
  readonly registry: MeshRegistry;
  readonly platform: ImagePlatform;
  readonly privateBlobs: PrivateBlobs;
  readonly pushes: EnginePushes;
  readonly #deps: ImagesDeps;
  readonly #gate: RegistryGate;
  readonly #localIndex: LocalBlobIndex;
  readonly #swarm: Swarm;
  readonly #trackerService: TrackerService;
  readonly #replicas: ReplicaReconciler;
  readonly #tasks: ImageTasks;
  readonly #progress: LayerProgress;
  readonly #prefetch: Prefetch;
  readonly #incarnations = new Map<HostId, number>();
  readonly #usage: UsageReporter;
  #stopListening = () => {};

  constructor(deps: ImagesDeps) {
    this.#usage = new UsageReporter(deps);
    const { transport, calls, catalog, view, clock, identity, cipher } = deps;
    this.#deps = deps;
    const log = deps.log.child({ part: 'images' });
    const images = new ImageCatalog(catalog);
    const peers = new ImagePeers({ hostId: identity.hostId, view, clock });
    const records = catalogViewOf(catalog);
    const common = { ...deps, log, images, records, peers };
    this.#gate = new RegistryGate(common);
    const upstreamConfigs = new UpstreamConfigs(catalog, cipher);
    const localIndex = new LocalBlobIndex(common);
    const swarm = new Swarm({
      ...common,
      send: (to, message) => transport.send(to, message),
      heldBytes: (digest) => localIndex.sizeOf(digest),
      onPiece: () => this.#prefetch.progressed(),
    });
    const replication = new Replication({ ...common, localIndex, swarm });
    const upstreams = new UpstreamImages({ ...common, upstreamConfigs });
    const collector = new GarbageCollector({
      ...common,
      hostId: identity.hostId,
      replication,
      onRemoved: (digest) => this.#removed(digest),
    });
    const ownHosts = deps.registryHost === undefined ? [] : namesOf(deps.registryHost);
    const resolver = new ImageResolver({
      images,
      records,
      upstreams,
      view,
      ownHosts,
      platformsOf: (record, signal) => this.registry.platformsOf(record, signal),
      isOnOwnEngine: (reference, signal) => this.#isOnOwnEngine(reference, signal),
    });
    this.#localIndex = localIndex;
    this.#swarm = swarm;
    this.#trackerService = new TrackerService({ ...common, upstreamConfigs, swarm });
    this.#replicas = new ReplicaReconciler({ ...common, localIndex, replication });
    this.#progress = new LayerProgress(images, localIndex, swarm);
    this.#tasks = new ImageTasks({
      ...common,
      hostId: identity.hostId,
      collector,
      replication,
      usage: this.#usage,
      pull: (...args) => this.#pull(...args),
    });
    this.#prefetch = new Prefetch({ ...common, swarm, localIndex });
    this.registry = new MeshRegistry({
      ...common,
      gate: new AuditedGate({ ...common, gate: this.#gate }),
      prefetch: this.#prefetch,
      upstreams,
      localIndex,
      swarm,
      replication,
    });
    this.pushes = new EnginePushes(this.#gate, this.registry, deps.registryHost);
    this.privateBlobs = new PrivateBlobs({ ...common, replication, swarm });
    this.platform = new ImageViews({ ...common, replication, resolver, ownHosts });
    calls.serve(transfersCall, async () => ({
      transfers: swarm
        .transfers()
        .slice(0, 256)
        .map((transfer) => ({ ...transfer, peers: transfer.peers.map((peer) => ({ ...peer })) })),
    }));
    deps.controllers.define({
      name: 'transfer-limits',
      watches: [watchRecords(catalog, [imageSettingsRecord])],
      reconcile: () => {
        const { uploadBytesPerS, downloadBytesPerS, originBytesPerS } = records.get(imageSettingsRecord.key()) ?? {};
        return deps.blobs.setCaps({ uploadBytesPerS, downloadBytesPerS, originBytesPerS });
      },
    });
    deps.mesh.onSwarm((from, message) => void swarm.receive(from, message));
  }

  async start(): Promise<void> {
    const { blobs } = this.#deps;
    this.#stopListening = blobs.onEvent((event) => {
      if (event.type === 'stored') return this.#localIndex.stored(event.digest, event.sizeBytes);
      this.#removed(event.digest);
      this.#replicas.wake();
    });
    await this.#localIndex.start();
    await this.registry.start();
    await this.#usage.sample();
  }

  stop(): void {
    this.#stopListening();
    this.#tasks.stop();
    this.#prefetch.stop();
    this.#trackerService.stop();
    this.#swarm.stop();
  }

  /** Implements `HostImages.blobs`. */
  blobs(): HostBlobs | undefined {
    const { leftBytes } = this.#replicas;
    const { published } = this.#usage;
    return published === undefined || leftBytes === undefined ? published : { ...published, leftBytes };
  }

  /** Implements `HostImages.tasks`. */
  tasks(): readonly HostTask[] {
    return this.#tasks.tasks();
  }

  /** Implements `HostImages.engineReference`. Docker always pulls from the registry on its own host. */
  engineReference(resolved: string): string | undefined {
    const { registryHost } = this.#deps;
    return registryHost === undefined ? undefined : `${registryHost}/${nameInPath(resolved)}`;
  }

  /** Implements `HostImages.engineLogin`. */
  engineLogin(): RegistryLogin | undefined {
    const { registryHost: host } = this.#deps;
    return host === undefined ? undefined : { host, username: 'engine', password: this.#gate.engineToken };
  }

  /** Implements `HostImages.progressOf`. */
  progressOf(resolved: string): PullProgress | undefined {
    const image = parseResolvedImage(resolved);
    return image === undefined ? undefined : this.#progress.of(image.repository, image.digest);
  }

  /** Checks a push that the agent makes for a user, as the registry would. @throws ShoalError forbidden */
  authorizePush(caller: Caller, repository: string): Promise<void> {
    return this.#gate.checkWrite(caller, 'image.push', repository);
  }

  /** Implements `HostImages.needed`. */
  needed(): ReadonlySet<Digest> | undefined {
    const { isReady, catalog, clock } = this.#deps;
    return isReady() ? neededOnHosts(catalog, clock.nowMs()) : undefined;
  }

  /** Called when a member joins, is evicted, goes down or comes back. */
  membersChanged(): void {
    const { blobs, view, log } = this.#deps;
    blobs.setMembers([...view.memberIds()]).catch((error: unknown) => {
      log.error({ error }, 'could not update the member list of the piece server');
    });
    this.#trackerService.membersChanged();
    this.#localIndex.membersChanged();
    this.#swarm.membersChanged();
    this.#replicas.wake();
  }

  /** Called when a member dies, leaves or is evicted. Forgets the blobs that it holds and is downloading. */
  lost(hostId: HostId): void {
    this.#trackerService.gone(hostId);
    this.#swarm.gone(hostId);
  }

  /** Called when a member is alive. If its agent restarted, it has lost its tracker state, so this host announces its blobs again. */
  alive(hostId: HostId, incarnation: number, wasSuspect: boolean): void {
    const before = this.#incarnations.get(hostId);
    this.#incarnations.set(hostId, incarnation);
    if (before !== undefined && isNewRun(before, incarnation)) this.#localIndex.trackerRestarted(hostId);
    // A suspect that was never seen, such as a host that is still being installed, has counted as down until now.
    if (before === undefined && wasSuspect) this.membersChanged();
  }

  /** Called when other members declared this host dead. They have forgotten its blobs, so it announces them again. */
  declaredDead(): void {
    this.#localIndex.announceAll();
  }

  catalogChanged(keys: readonly string[]): void {
    this.privateBlobs.catalogChanged(keys);
    if (keys.some(hostIntentRecords.owns)) this.#replicas.wake();
  }

  async #isOnOwnEngine(reference: string, signal: AbortSignal): Promise<boolean> {
    try {
      return (await this.#deps.engine.findImage(reference, signal)) !== undefined;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      return false;
    }
  }

  #removed(digest: Digest): void {
    this.#localIndex.removed(digest);
    this.#swarm.removed(digest);
  }

  async #pull(...[image, onProgress, signal]: Parameters<ConstructorParameters<typeof ImageTasks>[0]['pull']>) {
    const reference = this.engineReference(resolvedImage(image.repository, image.digest));
    if (reference === undefined) {
      throw new ShoalError('not-ready', msg('images.registry-disabled'));
    }
    const arrived = () => this.#progress.of(image.repository, image.digest);
    await this.#deps.engine.pull(
      reference,
      (progress) => onProgress(arrived() ?? { ...progress, peers: 0 }),
      signal,
      () => arrived()?.bytes,
      this.engineLogin(),
    );
  }
}

/** Returns the names of this host's registry. Docker treats `localhost` the same as a loopback address. */
const namesOf = (registryHost: string): readonly string[] => [
  registryHost,
  registryHost.replace(/^(127\.0\.0\.1|\[::1\])(?=:)/, 'localhost'),
];
