import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId, ReservationId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { ContainerState, HostRecord, UnmanagedContainer } from '../../../protocol/schemas/foundation/host.ts';
import type { ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import { fromAllContainers } from '../../../protocol/workloads/extra-containers.ts';
import { type EngineEvent, HELPER_PREFIX } from '../../foundation/docker/engine.ts';
import { defaultReserveBytes } from '../placement/core/capacity.ts';
import type { AwardResult } from '../placement/core/ledger.ts';
import { defaultPortRange } from '../placement/core/ports.ts';
import type { Ask, Award, Bid } from '../placement/core/types.ts';
import { Bidder } from './bidder.ts';
import { ChangedFilesPoller } from './changed-files-poller.ts';
import { CheckOutputReader } from './check-output-reader.ts';
import { classifyContainers } from './classify-containers.ts';
import { containerEventOf, hasExitedByItself, needsList } from './container-events.ts';
import { ContainerFiles } from './container-files.ts';
import { type ContainerIdentity, engineIdOf, type ManagedContainer, runsOnce } from './core/container.ts';
import type { ObservedState, PowerAction, TimelineKind } from './core/messages.ts';
import { replicaSpec } from './core/replica-spec.ts';
import { DesiredStateStore } from './desired-state-store.ts';
import { DiskGuard } from './disk-guard/disk-guard.ts';
import { encodeRecord } from './encode-record.ts';
import { EngineDisk } from './engine-disk.ts';
import { type EngineSnapshot, EngineWatcher } from './engine-watcher.ts';
import { Executor } from './executor.ts';
import { ExtraCreator } from './extra-creator.ts';
import { ExtraRemover } from './extra-remover.ts';
import { ExtraSupervisor } from './extra-supervisor.ts';
import { HealthChecker } from './health-checker.ts';
import type { HostService, PowerOptions } from './host-calls.ts';
import type { WantedImage } from './image-fetcher.ts';
import { ImageFetcher } from './image-fetcher.ts';
import { InventoryPoller } from './inventory-poller.ts';
import { extraOf, identityOf, labelKeys } from './labels.ts';
import { LastContainers } from './last-containers.ts';
import type { MachineFacts } from './machine.ts';
import { type HostAgentOptions, hostLabels } from './options.ts';
import { PortWaiter } from './port-waiter.ts';
import { Preemptor } from './preemptor.ts';
import { buildRecord, RecordFeed, type RecordListener } from './record-feed.ts';
import { RoleWatcher } from './role-watcher.ts';
import { Supervisor } from './supervisor.ts';

/**
 * Runs the containers of one host: bids in auctions, starts what it is awarded, keeps it running and reports it in the host record.
 *
 * Docker is the source of truth. A starting agent adopts the containers it finds, and a stopping agent leaves them running.
 */
export class HostAgent implements HostService {
  readonly #options: HostAgentOptions;
  readonly #bidder: Bidder;
  readonly #preemptor: Preemptor;
  readonly #disk: EngineDisk;
  readonly #diskGuard: DiskGuard | undefined;
  readonly #files: ContainerFiles;
  readonly #changedFiles: ChangedFilesPoller;
  readonly #imageFetcher: ImageFetcher;
  readonly #executor: Executor;
  readonly #extras: ExtraSupervisor;
  readonly #extraRemover: ExtraRemover;
  readonly #checker: HealthChecker;
  readonly #ports: PortWaiter;
  readonly #roles: RoleWatcher;
  readonly #checkOutput: CheckOutputReader;
  readonly #supervisor: Supervisor;
  readonly #watcher: EngineWatcher;
  readonly #inventoryPoller: InventoryPoller;
  readonly #feed: RecordFeed;
  readonly #wanted: DesiredStateStore;
  readonly #last: LastContainers;
  /** The containers of the previous agent process, reported until the engine has been listed once. */
  #previousContainers: readonly ContainerState[] = [];
  #facts: MachineFacts | undefined;
  #engine: 'unknown' | 'ready' | 'lost' = 'unknown';
  #engineVersion = '';
  #unmanaged: readonly UnmanagedContainer[] = [];
  #images: readonly string[] = [];
  #isStarted = false;
  #hasListed = false;
  #isShuttingDown = false;

  constructor(options: HostAgentOptions) {
    const { engine, clock, log, machine, store, identity } = options;
    this.#options = options;
    this.#wanted = new DesiredStateStore(store);
    this.#last = new LastContainers(store, clock, (write) => this.#save(write));
    this.#feed = new RecordFeed(
      clock,
      () => this.record(),
      (record) => encodeRecord(record, options.teamOf),
    );
    const changed = (isProgress?: boolean) => this.#feed.changed(isProgress);
    this.#inventoryPoller = new InventoryPoller({ ...options, onChange: () => this.changed() });
    const images = new ImageFetcher(options.engineCleaner ?? engine, clock, options.images);
    this.#imageFetcher = images;
    this.#disk = new EngineDisk(engine, machine);
    this.#diskGuard =
      options.diskMeter &&
      new DiskGuard({
        ...options,
        meter: options.diskMeter,
        dataRoot: () => (this.#engine === 'ready' ? this.#disk.dataRoot : undefined),
        containers: () => this.#supervisor.containers,
        discard: (containerId, reason) => this.#supervisor.apply(containerId, { type: 'discard', reason }),
      });
    this.#bidder = new Bidder({
      clock,
      machine,
      identity,
      portRange: options.portRange ?? defaultPortRange,
      routePorts: () => options.routePorts?.() ?? [],
      labels: () => ({ ...this.#labels(), ...options.intent?.().labels }),
      isCordoned: () => options.intent?.().isCordoned ?? false,
      isShuttingDown: () => this.#isShuttingDown,
      isEngineReady: () => this.#engine === 'ready',
      networkProblem: () => options.containerNetwork?.()?.problem(),
      teams: () => options.teams?.(),
      diskFreeBytes: () => this.#disk.freeBytes(),
      hasFilledDisk: (requirement) => this.#diskGuard?.barred.has(requirement) ?? false,
      displaceable: () => this.#preemptor.displaceable(),
      hasImage: async (image) => {
        const name = images.engineName(image);
        const lookup = images.has(name);
        // The last image list is recent enough for a bid. The lookup continues, because an award may follow.
        return this.#images.includes(name) || (await lookup) === true;
      },
      changed,
    });
    this.#preemptor = new Preemptor({
      ...options,
      ledger: this.#bidder.ledger,
      supervisor: () => this.#supervisor,
      timelineEvent: (container, kind, message) => this.#emitTimelineEvent(container, kind, message),
    });
    this.#files = new ContainerFiles({
      clock,
      disk: options.mountFiles,
      contentOf: options.contentOf,
      copyOf: options.copyOf,
      wanted: () =>
        this.#supervisor.containers.flatMap(({ identity: { spec } }) =>
          fromAllContainers(spec, ({ files = [] }) => [files]),
        ),
    });
    this.#changedFiles = new ChangedFilesPoller(options, (id) => this.#supervisor.get(id) !== undefined, changed);
    const beforeRemove: Required<HostAgentOptions>['beforeRemove'] = async (...args) => options.beforeRemove?.(...args);
    this.#extraRemover = new ExtraRemover({ engine, log, beforeRemove });
    this.#extras = new ExtraSupervisor({
      engine,
      clock,
      log,
      changed,
      remover: this.#extraRemover,
      start: (replica, name) => this.#executor.startExtra(replica, name),
      apply: (containerId, event) => this.#supervisor.apply(containerId, event),
      timelineEvent: (container, kind, message) => this.#emitTimelineEvent(container, kind, message),
      resyncSoon: () => this.#watcher.resyncSoon(),
    });
    this.#executor = new Executor({
      teamOf: options.teamOf,
      stackIdOf: options.stackIdOf,
      adoptedSettingsOf: options.adoptedSettingsOf,
      timelineEvent: (container, kind, message) => this.#emitTimelineEvent(container, kind, message),
      beforeStart: options.beforeStart,
      extras: this.#extras,
      extraCreator: new ExtraCreator({ engine, meshId: identity.meshId, arch: () => this.#facts?.arch ?? '' }),
      extraRemover: this.#extraRemover,
      clock,
      engine,
      images,
      files: this.#files,
      volumes: () => options.containerVolumes?.(),
      secrets: () => options.containerSecrets?.(),
      logs: () => options.containerLogs?.(),
      network: () => options.containerNetwork?.(),
      meshId: identity.meshId,
      isShuttingDown: () => this.#isShuttingDown,
      makeRoom: (container) => this.#preemptor.makeRoom(container),
      processors: () => this.#facts?.cores ?? 1,
      machine,
      log,
      onResult: ({ containerId }, event) => this.#supervisor.apply(containerId, event),
      beforeRemove,
      onLost: () => this.#watcher.resyncSoon(),
    });
    this.#checker = new HealthChecker({
      teamOf: options.teamOf,
      engine,
      clock,
      prober: options.prober,
      briefPauses: options.briefPauses,
      onResult: ({ containerId }, event) => this.#supervisor.apply(containerId, event),
    });
    this.#roles = new RoleWatcher({
      clock,
      changed,
      checker: this.#checker,
      siblingsOf: (container) => options.siblingsOf?.(container) ?? [],
      lastOf: (containerId) => this.#last.get(containerId),
      timelineEvent: (container, kind, message) => this.#emitTimelineEvent(container, kind, message),
    });
    this.#checkOutput = new CheckOutputReader({
      engine,
      clock,
      apply: (containerId, event) => this.#supervisor.apply(containerId, event),
    });
    this.#ports = new PortWaiter({
      engine,
      clock,
      changed,
      prober: options.prober,
      awaitedPorts: (container) => options.awaitedPorts?.(container),
      isDownForPortChange: options.isDownForPortChange,
      isWaking: options.isWaking,
      fail: (containerId, reason) => this.#supervisor.apply(containerId, { type: 'fail', reason }),
    });
    this.#supervisor = new Supervisor({
      teamOf: options.teamOf,
      clock,
      perform: (container, effect) =>
        effect.type === 'check' ? this.#checker.check(container, effect) : this.#executor.perform(container, effect),
      onStep: (container) => {
        this.#ports.follow(container);
        this.#roles.follow(container);
        this.#checkOutput.follow(container);
        this.#extras.follow(container);
        this.#preemptor.wake();
      },
      free: (container) => this.#free(container),
      timelineEvent: (container, kind, message) => this.#emitTimelineEvent(container, kind, message),
      changed,
    });
    this.#watcher = new EngineWatcher({
      engine,
      clock,
      log,
      mark: () => this.#supervisor.changes,
      onSnapshot: (snapshot, mark, isAfterLoss) => this.#onSnapshot(snapshot, mark, isAfterLoss),
      onEvent: (event) => this.#onEngineEvent(event),
      onState: (isReady) => this.#onEngineState(isReady),
    });
  }

  /** Adopts existing containers. If the engine is unreachable, it still resolves, then keeps reconnecting and refuses to bid. */
  async start(): Promise<void> {
    const { machine, capacity = {} } = this.#options;
    const [facts, previous] = await Promise.all([
      machine.facts(),
      this.#last.load(),
      this.#wanted.load(),
      this.#diskGuard?.barred.load(),
    ]);
    this.#facts = facts;
    this.#previousContainers = previous;
    const memoryCapacityBytes = capacity.memoryCapacityBytes ?? facts.memoryCapacityBytes;
    this.#bidder.start({
      memoryCapacityBytes,
      reserveBytes: capacity.reserveBytes ?? defaultReserveBytes(memoryCapacityBytes),
      cpuMilli: capacity.cpuMilli ?? facts.cores * 1_000,
    });
    await this.#watcher.start();
    this.#isStarted = true;
    this.#feed.listen((record) => this.#last.keep(record));
    this.#feed.changed();
  }

  /** Cancels all timers, streams and calls. The containers keep running. */
  stop(): void {
    this.#watcher.stop();
    this.#executor.stop();
    this.#extras.stop();
    this.#extraRemover.stop();
    this.#checker.stop();
    this.#ports.stop();
    this.#roles.stop();
    this.#checkOutput.stop();
    this.#supervisor.stop();
    this.#bidder.stop();
    this.#disk.stop();
    this.#feed.stop();
    this.#last.stop();
  }

  /** Refuses new containers from now on, and returns those that the host has. */
  beginShutdown(): readonly ManagedContainer[] {
    this.#isShuttingDown = true;
    this.changed();
    return this.#supervisor.containers;
  }

  /** Stops a container until the next boot. */
  stopForShutdown(containerId: ContainerId): void {
    this.#supervisor.apply(containerId, { type: 'shut-down' });
  }

  /** Bids in an auction and reserves the offered resources, or returns a refusal that names the failed rule. */
  ask(request: Ask): Promise<Bid> {
    return this.#bidder.ask(request);
  }

  /** Returns the bid that `ask` would make, without reserving anything. */
  quote(request: Ask): Promise<Bid> {
    return this.#bidder.quote(request);
  }

  /** Turns a reservation into containers and begins to start them. Repeating an award has no effect. */
  award(request: Award): AwardResult {
    // If the image is present, one record then has the claims and the containers' addresses.
    this.#feed.expectChanges();
    const result = this.#bidder.award(request);
    if (!result.ok) return result;
    const replicas = new Map(request.assignments.map(({ containerId, replica }) => [containerId, replica]));
    const host = { ...this.#options.identity, labels: { ...this.#labels(), ...this.#options.intent?.().labels } };
    const confinement = this.#options.confinementOf?.({ ...request, hostId: host.hostId });
    const { confinedTo } = confinement ?? request.spec;
    for (const claim of result.claims) {
      const replica = replicas.get(claim.containerId) ?? 0;
      const identity = identityOf(request, claim, replica, this.#options.clock.nowMs());
      const { confinedTo: _recorded, ...spec } = replicaSpec(identity, host);
      this.#supervisor.add({
        ...identity,
        spec: { ...spec, ...(confinedTo && { confinedTo }) },
        confinement: confinement ?? { canSteerPrograms: true },
      });
      this.#changedFiles.watch(identity);
    }
    return result;
  }

  /** Takes the measured memory use of all running containers into account in later bids. */
  setMemoryUse(usedBytes: ReadonlyMap<ContainerId, number>): void {
    this.#bidder.setMemoryUse(usedBytes);
  }

  setCpuOvercommit(ratio: number): void {
    this.#bidder.setCpuOvercommit(ratio);
  }

  /** Claims a reservation for work that is not a container. Returns the function that frees it, or undefined if it has expired. */
  claimReservation(reservationId: ReservationId, claimId: ContainerId): (() => void) | undefined {
    return this.#bidder.claimReservation(reservationId, claimId);
  }

  /** Releases an unused reservation. */
  release(reservationId: ReservationId): void {
    this.#bidder.release(reservationId);
  }

  revoke(reservationId: ReservationId): boolean {
    return this.#bidder.revoke(reservationId);
  }

  /** Begins to stop and remove a container, without waiting for that. Succeeds if the container does not exist. */
  async remove(containerId: ContainerId, why: string): Promise<void> {
    this.#supervisor.apply(containerId, { type: 'remove', why });
  }

  /**
   * Starts, stops, restarts, kills or removes a container. Resolves once the request is accepted and persisted, before it completes.
   *
   * @throws ShoalError not-found, conflict if the container has failed, engine-unavailable (only kill needs the engine immediately)
   */
  async power(containerId: ContainerId, action: PowerAction, { killSignal, why }: PowerOptions = {}): Promise<void> {
    const { lifecycle, identity } = this.#get(containerId);
    if (action === 'remove') return this.remove(containerId, why ?? 'on request');
    if (lifecycle.phase === 'failed')
      throw new ShoalError('conflict', msg('runtime.container-failed', { name: identity.name }));
    if ((runsOnce({ identity }) || lifecycle.phase === 'completed') && (action === 'start' || action === 'restart')) {
      const params = { name: identity.name, app: `${identity.stack}/${identity.app}` };
      throw new ShoalError(
        'conflict',
        msg(runsOnce({ identity }) ? 'runtime.job-runs-once' : 'runtime.has-ended', params),
      );
    }
    if (action === 'kill' && this.#engine !== 'ready') {
      throw new ShoalError(
        'engine-unavailable',
        msg('runtime.kill-needs-engine', { host: this.#options.identity.hostName }),
      );
    }
    if (action === 'stop') await this.#wanted.set(containerId, 'stopped');
    if (action === 'start' || action === 'restart') await this.#wanted.set(containerId, 'running');
    this.#supervisor.apply(containerId, {
      type: 'power',
      action,
      ...(killSignal === undefined ? {} : { signal: killSignal }),
    });
  }

  /** Stops or starts a container without storing a desired state, so a new agent process starts it again. A user's stop wins. */
  setSuspended(containerId: ContainerId, isSuspended: boolean): void {
    if (this.#wanted.get(containerId) === 'stopped') return;
    this.#supervisor.apply(containerId, { type: 'power', action: isSuspended ? 'stop' : 'start' });
  }

  /** Pulls an image unless it is present. */
  async fetchImage(image: WantedImage, signal: AbortSignal): Promise<void> {
    await this.#imageFetcher.ensure(image, () => {}, signal);
  }

  /** Measures the file systems of Docker, the agent and the volumes, also after Docker has stopped. */
  async disks() {
    const { dataRoot } = this.#disk;
    return (dataRoot === undefined ? undefined : await this.#options.diskMeter?.disks(dataRoot)) ?? [];
  }

  /** Returns the space that is left for volumes, if the agent can see Docker's directories. */
  freeDiskBytes(): Promise<number | undefined> {
    return this.#disk.freeBytes();
  }

  /** Returns the TCP ports on which a container listens, or undefined if they are unknown. */
  async listeningPorts(containerId: ContainerId): Promise<ListeningPorts | undefined> {
    const container = this.#supervisor.get(containerId);
    return container && this.#ports.listeningPorts(container);
  }

  /** Lists this host's containers. Returns undefined until Docker has listed them. */
  identities(): readonly ContainerIdentity[] | undefined {
    return this.#hasListed ? this.#supervisor.containers.map(({ identity }) => identity) : undefined;
  }

  /** Builds the current host record. */
  record(): HostRecord {
    const { identity, addresses, api } = this.#options;
    const record = buildRecord({
      identity,
      addresses: addresses?.() ?? [],
      api: api?.(),
      labels: this.#labels(),
      isEngineReady: this.#engine === 'ready',
      engineVersion: this.#engineVersion,
      isShuttingDown: this.#isShuttingDown,
      memory: this.#bidder.memory,
      ledger: this.#bidder.ledger,
      containers: this.#supervisor.containers,
      withExtras: (container) =>
        this.#changedFiles.report(this.#ports.report(this.#roles.report(this.#extras.report(container)))),
      addressesOf: (containerId) => this.#options.containerNetwork?.()?.addressesOf(containerId) ?? {},
      unmanaged: this.#unmanaged,
      images: this.#images,
      blobs: this.#options.images?.blobs(),
      inventory: this.#inventoryPoller.inventory,
      proxy: this.#options.proxyReport?.(),
      network: this.#options.networkReport?.(),
      witnessed: this.#options.witnessReport?.(),
      paths: this.#options.pathReport?.(),
      alerts: this.#options.alertReport?.(),
      volumePlugins: this.#options.containerVolumes?.()?.pluginReport(),
    });
    return this.#engine === 'unknown' ? { ...record, containers: [...this.#previousContainers] } : record;
  }

  /** Signals an outside change to the record. Ignored until started, because an earlier record would omit running containers. */
  changed(): void {
    if (this.#isStarted) this.#feed.changed();
  }

  /** Subscribes to new records and their canonical JSON. The first change is published at once, then at most 10 per second. */
  onChange(listener: RecordListener): () => void {
    return this.#feed.listen(listener);
  }

  #get(containerId: ContainerId): ManagedContainer {
    const container = this.#supervisor.get(containerId);
    if (container !== undefined) return container;
    const host = this.#options.identity.hostName;
    if (this.#engine === 'unknown') {
      throw new ShoalError('engine-unavailable', msg('runtime.containers-unknown', { host }));
    }
    throw new ShoalError('not-found', msg('runtime.container-not-on-host', { host, container: containerId }));
  }

  #labels(): Readonly<Record<string, string>> {
    const { identity } = this.#options;
    return this.#facts === undefined ? identity.labels : hostLabels(identity, this.#facts, this.#engineVersion);
  }

  #onSnapshot(snapshot: EngineSnapshot, mark: number, isAfterLoss: boolean): void {
    const { own, extras, unmanaged, unmanagedPorts } = classifyContainers(
      snapshot.containers,
      this.#options.identity.meshId,
      (id) => {
        const known = this.#supervisor.get(id);
        return known === undefined ? this.#last.get(id)?.engineId : engineIdOf(known.lifecycle);
      },
    );
    this.#engineVersion = snapshot.engineVersion ?? this.#engineVersion;
    this.#images = snapshot.images ?? this.#images;
    this.#unmanaged = unmanaged;
    this.#bidder.setUnmanaged(unmanaged, unmanagedPorts);

    const withCause = (seen: ObservedState) => ({
      ...seen,
      hasExitedByItself: hasExitedByItself(seen.engineId, snapshot.recentEvents),
    });
    const toAdopt = [...own.values()].filter(({ identity }) => this.#supervisor.isNew(identity.containerId, mark));
    this.#bidder.adopt(toAdopt.map(({ identity }) => identity));
    this.#bidder.refresh([...own.values()].map(({ identity }) => identity));
    for (const { identity } of own.values()) this.#supervisor.refresh(identity);
    const stopped = this.#supervisor.containers.filter(({ wanted }) => wanted === 'stopped');
    this.#supervisor.reconcile(
      new Map([...own].map(([id, { observed }]) => [id, withCause(observed)])),
      mark,
      isAfterLoss,
    );
    for (const { identity, wanted } of stopped)
      if (wanted === 'running') this.#save(this.#wanted.set(identity.containerId, wanted));
    this.#extras.reconcile(extras, () => {
      for (const { identity, observed, addresses } of toAdopt) {
        this.#options.containerNetwork?.()?.adopt(identity, addresses);
        const last = this.#last.get(identity.containerId);
        this.#changedFiles.watch(identity, last?.changedFiles);
        if (last?.ready === true) this.#ports.pass(identity.containerId);
        this.#supervisor.adopt(identity, withCause(observed), this.#wanted.get(identity.containerId), last);
      }
    });
    this.#hasListed = true;
    if (this.#engine === 'unknown') this.#save(this.#wanted.retain(new Set(own.keys())));
    // After a full resync all containers are known, so this also deletes files left by an earlier agent process.
    if (snapshot.images !== undefined) this.#collectFiles();
    this.#feed.changed();
  }

  #onEngineEvent(event: EngineEvent): void {
    const extra = extraOf(event, this.#options.identity.meshId);
    if (extra !== undefined && this.#extras.wake(extra.containerId)) return;
    const container = extra === undefined ? this.#containerOf(event) : undefined;
    if (container === undefined ? this.#mayBeUnmanaged(event) : needsList(event, container)) this.#watcher.resyncSoon();
    const containerEvent = containerEventOf(event);
    if (container !== undefined && containerEvent !== undefined)
      this.#supervisor.apply(container.identity.containerId, containerEvent);
  }

  /** A list inspects every container. It omits helpers, and the event of a removal often arrives after its response. */
  #mayBeUnmanaged({ action, labels }: EngineEvent): boolean {
    if (action === 'disconnect' || labels.name?.startsWith(HELPER_PREFIX)) return false;
    return action !== 'destroy' || !this.#supervisor.isGone(labels[labelKeys.container] as ContainerId);
  }

  /** Returns the managed container that the event is about, provided that the Docker id matches too. */
  #containerOf(event: EngineEvent): ManagedContainer | undefined {
    if (event.action === 'disconnect')
      return this.#supervisor.containers.find(({ lifecycle }) => engineIdOf(lifecycle) === event.engineId);
    if (event.labels[labelKeys.mesh] !== this.#options.identity.meshId) return undefined;
    const container = this.#supervisor.get(event.labels[labelKeys.container] as ContainerId);
    const engineId = container && engineIdOf(container.lifecycle);
    return engineId === undefined || engineId === event.engineId ? container : undefined;
  }

  #onEngineState(isReady: boolean): void {
    const { onEvent, identity } = this.#options;
    const before = this.#engine;
    this.#engine = isReady ? 'ready' : 'lost';
    if (isReady) void this.#disk.locate();
    if (!isReady) {
      onEvent?.({ kind: 'engine.lost', message: msg('runtime.engine-lost', { host: identity.hostName }) });
    } else if (before === 'lost') {
      onEvent?.({ kind: 'engine.back', message: msg('runtime.engine-back', { host: identity.hostName }) });
    }
    this.#feed.changed();
  }

  #free(container: ContainerIdentity): void {
    this.#bidder.free(container);
    this.#options.containerNetwork?.()?.release(container.containerId);
    if (fromAllContainers(container.spec, ({ files, secrets }) => [files ?? secrets]).some(Boolean))
      this.#collectFiles();
    this.#save(this.#wanted.set(container.containerId, 'running'));
  }

  #emitTimelineEvent(container: ContainerIdentity, kind: TimelineKind, message: Message): void {
    if (kind === 'container.failed') this.#bidder.failed(container);
    const { containerId, stack, app, operationId } = container;
    this.#options.onEvent?.({ kind, message, container: containerId, stack, app, operation: operationId });
  }

  /** Deletes unused configuration files and secrets. A failure is retried after the next full resync. */
  #collectFiles(): void {
    const isWanted = (id: ContainerId) => this.#supervisor.get(id) !== undefined;
    Promise.all([this.#files.collect(), this.#options.containerSecrets?.().retain(isWanted)]).catch(
      (error: unknown) => {
        this.#options.log.warn({ error }, 'failed to delete unused container files');
      },
    );
  }

  /** Logs a failed write. The data is written with the next change, or a stale entry remains until the next start. */
  #save(write: Promise<void>): void {
    write.catch((error: unknown) => this.#options.log.warn({ error }, 'failed to save container state'));
  }
}
