import type { Digest } from '../../protocol/digest.ts';
import { ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { nameInPath, parseResolvedImage, resolvedImage } from '../../protocol/image-reference.ts';
import type { HostBlobs, HostTask, PullProgress } from '../../protocol/schemas/host.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { CommandService } from '../catalog/command-service.ts';
import type { CommandTable } from '../catalog/core/command.ts';
import type { Actor } from '../catalog/core/permission.ts';
import { operationRecords } from '../catalog/records.ts';
import type { SecretCipher } from '../catalog/secret-cipher.ts';
import type { Steward } from '../catalog/steward.ts';
import type { Engine } from '../docker/engine.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import { hostIntentRecords } from '../hosts/records.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { isNewRun } from '../mesh/core/membership/liveness.ts';
import type { Identity } from '../mesh/identity.ts';
import type { MeshService } from '../mesh/mesh-service.ts';
import type { Transport } from '../mesh/transport.ts';
import type { HostImages } from '../runtime/options.ts';
import type { ImagePlatform } from './api.ts';
import type { Blobs } from './blobs.ts';
import { ImageCalls } from './calls.ts';
import { neededOnHosts } from './core/image-use.ts';
import { ImageCatalog } from './image-catalog.ts';
import { ImageOperations } from './image-operations.ts';
import { ImagePeers } from './image-peers.ts';
import { ImageTasks } from './image-tasks.ts';
import { ImageViews } from './image-views.ts';
import { LayerProgress } from './layer-progress.ts';
import { MeshRegistry } from './mesh-registry.ts';
import { imageSettingsRecord, manifestRecords } from './records.ts';
import { Garbage } from './replication/garbage.ts';
import { Holdings } from './replication/holdings.ts';
import { Keeper } from './replication/keeper.ts';
import { Replication } from './replication/replication.ts';
import { ReportedUsage } from './replication/reported-usage.ts';
import { ImageResolver } from './resolver.ts';
import { Origins } from './swarm/origins.ts';
import { Prefetch } from './swarm/prefetch.ts';
import { Swarm } from './swarm/swarm.ts';
import { Tracking } from './swarm/tracking.ts';
import { UpstreamImages } from './upstream-images.ts';

/** How often the store's size is looked at. */
const USAGE_EVERY_MS = 5_000;
/** What this host holds is told again in full every minute and a half. */
const LOOKS_PER_REPEAT = 18;

export interface ImagesParts {
  readonly identity: Identity;
  readonly blobs: Blobs;
  readonly transport: Transport;
  readonly mesh: Pick<MeshService, 'onSwarm'>;
  readonly catalog: Catalog;
  readonly view: MeshView;
  readonly commands: CommandService;
  readonly commandTable: CommandTable;
  readonly steward: Steward;
  readonly events: EventRecorder;
  readonly engine: Pick<Engine, 'pull' | 'findImage'>;
  readonly cipher: SecretCipher;
  readonly clock: Clock;
  readonly log: Log;
  /** `127.0.0.1:5000`: where this host's engine reaches the registry; undefined when it is off. */
  readonly registryHost: string | undefined;
  /** Whether this member knows enough to act. */
  readonly isReady: () => boolean;
  /** Whether it is sure to be with the others, so that it may delete for all. */
  readonly isInMajority: () => boolean;
  /** Whom an API token stands for. */
  readonly actorOf: (token: string) => Actor | undefined;
  /** The host record has to tell something new. */
  readonly changed: () => void;
}

/** Everything of images on this host: the registry's decisions, the swarm, copies, garbage. Wired here. */
export class Images implements HostImages {
  readonly registry: MeshRegistry;
  readonly platform: ImagePlatform;
  readonly #parts: ImagesParts;
  readonly #holdings: Holdings;
  readonly #swarm: Swarm;
  readonly #tracking: Tracking;
  readonly #keeper: Keeper;
  readonly #garbage: Garbage;
  readonly #tasks: ImageTasks;
  readonly #operations: ImageOperations;
  readonly #progress: LayerProgress;
  readonly #prefetch: Prefetch;
  readonly #incarnations = new Map<HostId, number>();
  readonly #usage: ReportedUsage;
  /** Trackers may know wrong things of this host: at first those of its last run. */
  #isRepeatDue = true;
  #looks = 0;
  #stopLooking = () => {};
  #stopListening = () => {};

  constructor(parts: ImagesParts) {
    this.#usage = new ReportedUsage(parts);
    const { transport, catalog, view, clock, identity, cipher } = parts;
    this.#parts = parts;
    const log = parts.log.child({ part: 'images' });
    const images = new ImageCatalog(catalog);
    const peers = new ImagePeers({ hostId: identity.hostId, view, clock });
    const calls = new ImageCalls(transport, clock);
    const common = { ...parts, log, images, peers, calls };
    const origins = new Origins(catalog, cipher);
    const holdings = new Holdings(common);
    const swarm = new Swarm({
      ...common,
      send: (to, message) => transport.send(to, message),
      heldBytes: (digest) => holdings.sizeOf(digest),
      onPiece: () => this.#prefetch.progressed(),
    });
    const replication = new Replication({ ...common, holdings, swarm });
    const upstreams = new UpstreamImages({ ...common, origins });
    const garbage = new Garbage({ ...common, holdings, replication, onRemoved: (digest) => this.#removed(digest) });
    const ownHosts = parts.registryHost === undefined ? [] : namesOf(parts.registryHost);
    const resolver = new ImageResolver({
      images,
      upstreams,
      view,
      ownHosts,
      isOnOwnEngine: (reference, signal) => this.#isOnOwnEngine(reference, signal),
    });
    this.#holdings = holdings;
    this.#swarm = swarm;
    this.#garbage = garbage;
    this.#tracking = new Tracking({ ...common, origins, swarm });
    this.#keeper = new Keeper({ ...common, holdings, replication });
    this.#operations = new ImageOperations(common);
    this.#progress = new LayerProgress(images, holdings, swarm);
    this.#tasks = new ImageTasks({
      ...common,
      hostId: identity.hostId,
      garbage,
      replication,
      usage: this.#usage,
      pull: (...args) => this.#pull(...args),
    });
    this.#prefetch = new Prefetch({ ...common, swarm, holdings });
    this.registry = new MeshRegistry({
      ...common,
      prefetch: this.#prefetch,
      upstreams,
      holdings,
      swarm,
      replication,
      garbage,
    });
    this.platform = new ImageViews({ ...common, replication, resolver });
    calls.handle('images.transfers', async () => ({
      transfers: swarm
        .transfers()
        .slice(0, 256)
        .map((transfer) => ({ ...transfer, peers: transfer.peers.map((peer) => ({ ...peer })) })),
    }));
    parts.mesh.onSwarm((from, message) => void swarm.receive(from, message));
  }

  async start(): Promise<void> {
    const { blobs, clock } = this.#parts;
    this.#stopListening = blobs.onEvent((event) => {
      if (event.type === 'stored') return this.#holdings.stored(event.digest, event.sizeBytes);
      this.#removed(event.digest);
      this.#keeper.wake();
    });
    await this.#holdings.start();
    await this.registry.start();
    await this.#usage.look();
    this.#stopLooking = clock.every(USAGE_EVERY_MS, () => {
      this.#repeatIfNeeded();
      void this.#usage.look();
    });
    await this.#applySettings();
    this.#keeper.start();
    this.#garbage.start();
    this.#operations.start();
  }

  stop(): void {
    this.#stopLooking();
    this.#stopListening();
    this.#tasks.stop();
    this.#operations.stop();
    this.#garbage.stop();
    this.#keeper.stop();
    this.#prefetch.stop();
    this.#tracking.stop();
    this.#swarm.stop();
    this.#holdings.stop();
  }

  /** Goes on with this host's part of image operations. Its engine has been looked for by now. */
  resume(): void {
    this.#tasks.wake();
  }

  /** As `HostImages.blobs`. */
  blobs(): HostBlobs | undefined {
    const { leftBytes } = this.#keeper;
    const { told } = this.#usage;
    return told === undefined || leftBytes === undefined ? told : { ...told, leftBytes };
  }

  /** As `HostImages.tasks`. */
  tasks(): readonly HostTask[] {
    return this.#tasks.tasks();
  }

  /** As `HostImages.engineReference`: an engine gets what it runs from the registry of its own host. */
  engineReference(resolved: string): string | undefined {
    const { registryHost } = this.#parts;
    return registryHost === undefined ? undefined : `${registryHost}/${nameInPath(resolved)}`;
  }

  /** As `HostImages.progressOf`. */
  progressOf(resolved: string): PullProgress | undefined {
    const image = parseResolvedImage(resolved);
    return image === undefined ? undefined : this.#progress.of(image.repository, image.digest);
  }

  /** As `HostImages.needed`. */
  needed(): ReadonlySet<Digest> | undefined {
    const { isReady, catalog, clock } = this.#parts;
    return isReady() ? neededOnHosts(catalog, clock.nowMs()) : undefined;
  }

  /** Somebody was admitted, evicted, or is alive or dead now. */
  membersChanged(): void {
    const { blobs, view, log } = this.#parts;
    blobs.setMembers([...view.memberIds()]).catch((error: unknown) => {
      log.error({ error }, 'the piece server could not be told who is a member');
    });
    this.#tracking.membersChanged();
    this.#holdings.membersChanged();
    this.#swarm.membersChanged();
    this.#keeper.wake();
  }

  /** What a member holds and wants is nothing to build on any more. */
  lost(hostId: HostId): void {
    this.#tracking.gone(hostId);
    this.#swarm.gone(hostId);
  }

  /** A member is alive. An agent that started anew knows nothing of what others hold. */
  alive(hostId: HostId, incarnation: number): void {
    const before = this.#incarnations.get(hostId);
    this.#incarnations.set(hostId, incarnation);
    if (before !== undefined && isNewRun(before, incarnation)) this.#holdings.forgotten(hostId);
  }

  /** Others took this host for dead and forgot what it holds. */
  takenForLost(): void {
    this.#isRepeatDue = true;
  }

  hostRecordChanged(): void {
    this.#operations.wake();
  }

  catalogChanged(keys: readonly string[]): void {
    if (keys.some(operationRecords.owns)) {
      this.#tasks.wake();
      this.#operations.wake();
    }
    if (keys.some(manifestRecords.owns) || keys.some(hostIntentRecords.owns)) this.#keeper.wake();
    if (keys.some(imageSettingsRecord.owns)) void this.#applySettings();
  }

  async #isOnOwnEngine(reference: string, signal: AbortSignal): Promise<boolean> {
    try {
      return (await this.#parts.engine.findImage(reference, signal)) !== undefined;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      return false;
    }
  }

  #removed(digest: Digest): void {
    this.#holdings.removed(digest);
    this.#swarm.removed(digest);
  }

  async #pull(...[image, onProgress, signal]: Parameters<ConstructorParameters<typeof ImageTasks>[0]['pull']>) {
    const reference = this.engineReference(resolvedImage(image.repository, image.digest));
    if (reference === undefined) {
      throw new ShoalError(
        'not-ready',
        'The registry of this host is off (SHOAL_REGISTRY_LISTEN), so nothing can be brought.',
      );
    }
    const arrived = () => this.#progress.of(image.repository, image.digest);
    await this.#parts.engine.pull(
      reference,
      (told) => onProgress(arrived() ?? { ...told, peers: 0 }),
      signal,
      () => arrived()?.bytes,
    );
  }

  async #applySettings(): Promise<void> {
    const { blobs, catalog, log } = this.#parts;
    const { uploadBytesPerS, downloadBytesPerS, originBytesPerS } = catalog.get(imageSettingsRecord.key())?.value ?? {};
    try {
      await blobs.setCaps({ uploadBytesPerS, downloadBytesPerS, originBytesPerS });
    } catch (error) {
      log.error({ error }, 'the bounds for moving layers could not be set');
    }
  }

  /** Now and then in any case: words may have got lost. */
  #repeatIfNeeded(): void {
    this.#looks += 1;
    if (!this.#isRepeatDue && this.#looks % LOOKS_PER_REPEAT !== 0) return;
    this.#isRepeatDue = false;
    this.#holdings.tellAll();
  }
}

/** Docker takes `localhost` as it takes loopback addresses: both name the registry of the host that one is on. */
const namesOf = (registryHost: string): readonly string[] => [
  registryHost,
  registryHost.replace(/^(127\.0\.0\.1|\[::1\])(?=:)/, 'localhost'),
];
