import { Agent } from 'node:http';
import { Readable } from 'node:stream';
import { inspect } from 'node:util';
import Docker from 'dockerode';
import { ShoalError } from '../../../../protocol/errors.ts';
import { isImageReference } from '../../../../protocol/images/image-reference.ts';
import { msg, verbatim } from '../../../../protocol/messages/message.ts';
import type { PluginState } from '../../../../protocol/schemas/storage/volume-plugin.ts';
import { splitVariable } from '../../../../protocol/workloads/host-programs.ts';
import { compareText } from '../../lib/core/order.ts';
import { readSlices } from '../../lib/read-slices.ts';
import type { EngineUsage, ListedImage } from '../core/engine-usage.ts';
import { directoryOf } from '../directory-volume.ts';
import type {
  ContainerExport,
  ContainerNames,
  CreateContainer,
  CreateVolume,
  DockerVolume,
  Engine,
  EngineContainer,
  EngineEndpoint,
  EngineEvent,
  EngineImage,
  EngineLan,
  EngineNetwork,
  Exec,
  ExecRequest,
  ExtraAttachment,
  HealthcheckState,
  LogMessage,
  LogRange,
  PullProgress,
  RegistryLogin,
  ServiceChange,
  VolumeUser,
} from '../engine.ts';
import { HELPER_PREFIX, SUBSCRIBED } from '../engine.ts';
import { canonical, canonicalFromList, hasHealthcheck, healthcheckStateOf } from './canonical.ts';
import { isInit, networkOptions, seconds } from './create-options.ts';
import { cancelled, withDeadline } from './deadline.ts';
import { listedImageOf, pruneBuildCache, readDiskUsage } from './disk-usage.ts';
import type { CallKind } from './errors.ts';
import { isCorruptLayer, isDiskFull, isErrorResponse, translate } from './errors.ts';
import { engineEventOf, eventFilter } from './events.ts';
import { DockerExec } from './exec.ts';
import { endExec } from './exec-end.ts';
import { jsonLines } from './json-lines.ts';
import { engineTime, printable, textOfLog } from './log-frames.ts';
import { failureOf, PullMeter } from './pull-progress.ts';
import { readLog } from './read-log.ts';
import type { ContainerStorage } from './storage.ts';
import { storageOf } from './storage.ts';
import { createOptionsWithSubpaths } from './subpaths.ts';
import type { ManagedPlugin } from './volume-plugins.ts';
import { addressOfManaged, findDisconnectedPaths, findUnmanaged, probeAddress } from './volume-plugins.ts';
import { declaredPaths, isVolumeName, usersOf, volumeOf } from './volumes.ts';

const READ_MS = 10_000;
/** Timeout for creates, starts and removals, which wait for the disk and for each other. */
const WRITE_MS = 60_000;
/** A build cache can have millions of files. */
const PRUNE_MS = 600_000;
/** Added to the grace period to get the timeout of a stop. */
const STOP_EXTRA_MS = 10_000;
/** A pull may take hours, but fails after this long without progress. Docker has no such timeout of its own. */
const PULL_STALL_MS = 60_000;
/** Multiplies the stall timeout during a mesh transfer. With many hosts on slow links, the first pieces can take minutes. */
const MESH_STALL_FACTOR = 5;
const INSPECT_CONCURRENCY = 8;
/** Timeout for inspecting one container during a list. After it, the container's list entry is used instead. */
const LIST_INSPECT_MS = 5_000;
const LOG_TAIL_BYTES = 8 * 1024;
const LOG_LINES_MAX = 1_000;

/** Implements the Engine port with dockerode over a Unix socket. Requires Docker 20.10 (API 1.41) or later. */
export class DockerEngine implements Engine {
  readonly socketPath: string;
  readonly #docker: Docker;
  /** The containers of the last list, by id. */
  #seen: ReadonlyMap<string, EngineContainer> = new Map();
  /** It is read again for each event stream, because Docker may have restarted with other settings. */
  #hasSelinux: boolean | undefined;

  /** @param socketPath Docker's socket, such as /var/run/docker.sock */
  constructor(socketPath: string) {
    this.socketPath = socketPath;
    // One connection per call, because a connection opened before an engine restart would fail the next call.
    const options = { socketPath, agent: new OpaqueAgent({ keepAlive: false }) };
    this.#docker = new Docker(options);
  }

  async version(signal: AbortSignal): Promise<string> {
    const { Version } = await this.#read(signal, cancellable(this.#docker.version.bind(this.#docker)));
    return Version;
  }

  async dataRoot(signal: AbortSignal): Promise<string> {
    return (await this.#info(signal)).DockerRootDir;
  }

  #info(signal: AbortSignal): Promise<{ DockerRootDir: string; SecurityOptions?: string[] | null }> {
    return this.#read(signal, cancellable(this.#docker.info.bind(this.#docker)));
  }

  async list(signal: AbortSignal): Promise<readonly EngineContainer[]> {
    const listed = await this.#read(signal, (abortSignal) => this.#docker.listContainers({ all: true, abortSignal }));
    const found: EngineContainer[] = [];
    const queue = listed.filter(({ Names }) => !Names?.[0]?.startsWith(`/${HELPER_PREFIX}`));
    const inspectNext = async () => {
      for (let line = queue.shift(); line !== undefined; line = queue.shift()) {
        // The result is undefined if the container was removed after it was listed.
        const container = await this.#inspectListed(line, signal);
        if (container !== undefined) found.push(container);
      }
    };
    await Promise.all(Array.from({ length: INSPECT_CONCURRENCY }, inspectNext));
    this.#seen = new Map(found.map((container) => [container.engineId, container]));
    return found.sort((a, b) => compareText(a.engineId, b.engineId));
  }

  inspect(engineId: string, signal: AbortSignal): Promise<EngineContainer | undefined> {
    return this.#inspect(engineId, READ_MS, signal);
  }

  /** Returns undefined if the container does not exist. With `hasSize`, Docker walks its writable layer. */
  async storageOf(engineId: string, hasSize: boolean, signal: AbortSignal): Promise<ContainerStorage | undefined> {
    const container = this.#docker.getContainer(engineId);
    const options = { size: hasSize };
    return this.#call('read', LIST_INSPECT_MS, signal, (abortSignal) =>
      container.inspect({ ...options, abortSignal }),
    ).then(storageOf, (error: unknown) => undefinedIf('not-found', error));
  }

  async #inspect(engineId: string, timeoutMs: number, signal: AbortSignal): Promise<EngineContainer | undefined> {
    try {
      const container = this.#docker.getContainer(engineId);
      return canonical(
        await this.#call('read', timeoutMs, signal, (abortSignal) => container.inspect({ abortSignal })),
      );
    } catch (error) {
      return undefinedIf('not-found', error);
    }
  }

  /**
   * Inspects a listed container, falling back to its list entry so that one bad container does not fail the whole list. An inspect
   * fails if the container's files are damaged. It blocks while the container starts, which is forever if a volume's server is gone.
   */
  async #inspectListed(line: Docker.ContainerInfo, signal: AbortSignal): Promise<EngineContainer | undefined> {
    try {
      return await this.#inspect(line.Id, LIST_INSPECT_MS, signal);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      // If the ping times out too, the whole engine is frozen and the list fails.
      if (error.code === 'timeout')
        await this.#call('read', LIST_INSPECT_MS, signal, cancellable(this.#docker.ping.bind(this.#docker)));
      else if (!isErrorResponse(error.cause)) throw error;
      return canonicalFromList(line, this.#seen.get(line.Id));
    }
  }

  async *events(signal: AbortSignal): AsyncIterable<EngineEvent> {
    this.#hasSelinux = undefined;
    const abort = new AbortController();
    const end = () => abort.abort();
    signal.addEventListener('abort', end, { once: true });
    try {
      // dockerode's signal stays attached for the life of the stream, so it must not be the one that times out the request.
      const stream = await withDeadline({ timeoutMs: READ_MS, callKind: 'read', signal }, () =>
        this.#docker.getEvents({ filters: eventFilter, abortSignal: abort.signal }),
      );
      yield { engineId: '', action: SUBSCRIBED, atMs: Date.now(), labels: {} };
      for await (const line of jsonLines(stream as Readable)) {
        const event = engineEventOf(line);
        if (event !== undefined) yield event;
      }
      throw new ShoalError('engine-unavailable', msg('docker.event-stream-ended'));
    } catch (error) {
      if (!signal.aborted) throw translate(error, 'read');
    } finally {
      signal.removeEventListener('abort', end);
      abort.abort();
    }
  }

  recentEvents(signal: AbortSignal): Promise<readonly EngineEvent[]> {
    return this.#read(signal, async (abortSignal) => {
      const stream = await this.#docker.getEvents({
        filters: eventFilter,
        since: 1,
        until: Date.now() / 1_000,
        abortSignal,
      });
      const events: (EngineEvent | undefined)[] = [];
      for await (const line of jsonLines(stream as Readable)) events.push(engineEventOf(line));
      return events.filter((event) => event !== undefined);
    });
  }

  async images(signal: AbortSignal): Promise<readonly string[]> {
    return [...new Set((await this.listImages(signal)).flatMap(({ references }) => references))].sort();
  }

  async listImages(signal: AbortSignal): Promise<readonly ListedImage[]> {
    return (await this.#read(signal, (abortSignal) => this.#docker.listImages({ abortSignal }))).map(listedImageOf);
  }

  pruneBuildCache(signal: AbortSignal): Promise<number> {
    return this.#call('change', PRUNE_MS, signal, (abortSignal) => pruneBuildCache(this.#docker, abortSignal));
  }

  /** Measures images, containers and the build cache. Docker walks their files, which can take minutes. */
  diskUsage(timeoutMs: number, signal: AbortSignal): Promise<EngineUsage> {
    return this.#call('read', timeoutMs, signal, (abortSignal) => readDiskUsage(this.#docker, abortSignal));
  }

  async findImage(reference: string, signal: AbortSignal): Promise<EngineImage | undefined> {
    // The reference becomes part of a URL path. Docker redirects a path like `x//y`, and docker-modem would follow that over the network.
    if (!isImageReference(reference)) return undefined;
    try {
      const { Id: id, Config: config } = await this.#read(signal, (abortSignal) =>
        this.#inspectImage(reference, abortSignal),
      );
      const volumes = declaredPaths(config?.Volumes);
      return {
        id,
        hasHealthcheck: hasHealthcheck(config?.Healthcheck?.Test),
        ...(volumes.length > 0 ? { volumes } : {}),
        labels: config?.Labels ?? {},
        env: Object.fromEntries((config?.Env ?? []).map(splitVariable)),
      };
    } catch (error) {
      return undefinedIf('not-found', error);
    }
  }

  /** Retries once after a corrupt layer, because the registry re-verifies its stored copy only on the second request. */
  async pull(
    reference: string,
    onProgress: (progress: PullProgress) => void,
    signal: AbortSignal,
    arrivedBytes: () => number | undefined = () => undefined,
    login?: RegistryLogin,
  ): Promise<void> {
    try {
      await this.#pull(reference, onProgress, signal, arrivedBytes, login);
    } catch (error) {
      if (!isCorruptLayer(error)) throw error;
      await this.#pull(reference, onProgress, signal, arrivedBytes, login);
    }
  }

  async #pull(
    reference: string,
    onProgress: (progress: PullProgress) => void,
    signal: AbortSignal,
    arrivedBytes: () => number | undefined,
    login: RegistryLogin | undefined,
  ): Promise<void> {
    if (signal.aborted) throw cancelled();
    const abort = new AbortController();
    const end = () => abort.abort();
    signal.addEventListener('abort', end, { once: true });
    let lastArrivedBytes = arrivedBytes();
    let stalls = 0;
    const stallTimer = setInterval(() => {
      const before = lastArrivedBytes;
      lastArrivedBytes = arrivedBytes();
      stalls = lastArrivedBytes === before ? stalls + 1 : 0;
      if (stalls === (lastArrivedBytes === undefined ? 1 : MESH_STALL_FACTOR)) end();
    }, PULL_STALL_MS);
    try {
      const auth = login && {
        authconfig: { serveraddress: login.host, username: login.username, password: login.password },
      };
      const stream = (await this.#docker.pull(reference, { ...auth, abortSignal: abort.signal })) as Readable;
      abort.signal.addEventListener('abort', () => stream.destroy(), { once: true });
      const meter = new PullMeter();
      for await (const event of jsonLines(stream)) {
        stallTimer.refresh();
        stalls = 0;
        const failure = failureOf(event);
        if (failure !== undefined)
          throw new ShoalError(isDiskFull(failure) ? 'disk-full' : 'image-not-found', verbatim(failure));
        const progress = meter.take(event);
        if (progress !== undefined) onProgress(progress);
      }
      abort.signal.throwIfAborted();
    } catch (error) {
      if (signal.aborted) throw cancelled();
      if (abort.signal.aborted) throw new ShoalError('timeout', msg('docker.pull-stalled', { reference }));
      throw translate(error, 'pull');
    } finally {
      clearInterval(stallTimer);
      signal.removeEventListener('abort', end);
    }
  }

  importImage(reference: string, archive: Uint8Array, signal: AbortSignal): Promise<void> {
    return this.#call('create', WRITE_MS, signal, async (abortSignal) => {
      const stream = await this.#docker.importImage(Readable.from([archive]), { repo: reference, abortSignal });
      for await (const event of jsonLines(stream as Readable)) {
        const failure = failureOf(event);
        if (failure !== undefined) throw new ShoalError('create-failed', verbatim(failure));
      }
    });
  }

  async removeImage(reference: string, signal: AbortSignal): Promise<void> {
    if (!isImageReference(reference)) return;
    try {
      const { RepoTags: tags } = await this.#read(signal, (abortSignal) => this.#inspectImage(reference, abortSignal));
      // With the containerd image store, Docker would also remove the repository's tags.
      if (reference.includes('@') && (tags ?? []).length > 0)
        throw new ShoalError('conflict', msg('docker.image-tagged', { reference }));
      const image = this.#docker.getImage(reference);
      await this.#call('change', WRITE_MS, signal, (abortSignal) => image.remove({ noprune: true, abortSignal }));
    } catch (error) {
      undefinedIf('not-found', error);
    }
  }

  async ensureNetwork(wanted: EngineNetwork | EngineLan, signal: AbortSignal): Promise<void> {
    const network = this.#docker.getNetwork(wanted.name);
    const found = await this.#read(signal, () => network.inspect()).catch((error: unknown) =>
      undefinedIf('not-found', error),
    );
    const { Subnet, Gateway } = found?.IPAM?.Config?.[0] ?? {};
    const parent = 'parent' in wanted ? wanted.parent : undefined;
    if (Subnet === wanted.subnet && Gateway === wanted.gateway && found?.Options?.parent === parent) return;
    if (found !== undefined)
      await this.#call('change', WRITE_MS, signal, (abortSignal) => network.remove({ abortSignal }));
    await this.#call('create', WRITE_MS, signal, (abortSignal) =>
      this.#docker.createNetwork({ ...networkOptions(wanted), abortSignal }),
    );
  }

  async pruneNetworks(prefix: string, keep: readonly string[], signal: AbortSignal): Promise<void> {
    const networks = await this.#read(signal, (abortSignal) => this.#docker.listNetworks({ abortSignal }));
    for (const { Id } of networks.filter(({ Name }) => Name.startsWith(prefix) && !keep.includes(Name)))
      await this.#call('change', WRITE_MS, signal, (abortSignal) =>
        this.#docker.getNetwork(Id).remove({ abortSignal }),
      );
  }

  async connect(engineId: string, { network, address, aliases }: ExtraAttachment, signal: AbortSignal): Promise<void> {
    const { NetworkSettings } = await this.#read(signal, (abortSignal) =>
      this.#docker.getContainer(engineId).inspect({ abortSignal }),
    );
    if (NetworkSettings.Networks[network] !== undefined) return;
    // Docker would accept a missing network for a stopped container, which then could not start.
    await this.#read(signal, () => this.#docker.getNetwork(network).inspect());
    const endpoint = {
      ...(address && { IPAMConfig: { IPv4Address: address } }),
      ...(aliases && { Aliases: [...aliases] }),
    };
    const options = { Container: engineId, EndpointConfig: endpoint };
    await this.#call('start', WRITE_MS, signal, () => this.#docker.getNetwork(network).connect(options));
  }

  async disconnect(engineId: string, network: string, signal: AbortSignal): Promise<void> {
    if ((await this.networksOf(engineId, signal)).every((each) => each.network !== network)) return;
    const options = { Container: engineId, Force: true };
    await this.#call('change', WRITE_MS, signal, () => this.#docker.getNetwork(network).disconnect(options));
  }

  async networksOf(engineId: string, signal: AbortSignal): Promise<readonly ContainerNames[]> {
    const found = await this.#read(signal, (abortSignal) =>
      this.#docker.getContainer(engineId).inspect({ abortSignal }),
    ).catch((error: unknown) => undefinedIf('not-found', error));
    const service = found?.Config.Labels?.['com.docker.swarm.service.name'];
    const own = [found?.Name.slice(1) ?? [], service ?? []].flat();
    return Object.entries(found?.NetworkSettings.Networks ?? {}).map(([network, { IPAddress, Aliases }]) => ({
      network,
      address: IPAddress,
      names: [...own, ...(Aliases ?? [])],
    }));
  }

  async networkNamespaceOf(engineId: string, signal: AbortSignal): Promise<string | undefined> {
    return (await this.#networkSettings(engineId, signal))?.SandboxKey;
  }

  async endpointOf(engineId: string, network: string, signal: AbortSignal): Promise<EngineEndpoint | undefined> {
    const settings = await this.#networkSettings(engineId, signal);
    const macAddress = settings?.Networks[network]?.MacAddress;
    return settings && macAddress ? { namespacePath: settings.SandboxKey, macAddress } : undefined;
  }

  async #networkSettings(engineId: string, signal: AbortSignal) {
    const found = await this.#read(signal, (abortSignal) =>
      this.#docker.getContainer(engineId).inspect({ abortSignal }),
    ).catch((error: unknown) => undefinedIf('not-found', error));
    return found?.State.Running ? found.NetworkSettings : undefined;
  }

  async findVolume(name: string, signal: AbortSignal): Promise<DockerVolume | undefined> {
    if (!isVolumeName(name)) return undefined;
    return this.#inspectVolume(name, signal).then(volumeOf, (error: unknown) => undefinedIf('not-found', error));
  }

  /** Returns the host directory of a plain volume or of one that stands for a directory, or undefined if there is no such volume. */
  async volumePath(name: string, signal: AbortSignal): Promise<string | undefined> {
    if (!isVolumeName(name)) return undefined;
    const found = await this.#inspectVolume(name, signal).catch((error: unknown) => undefinedIf('not-found', error));
    return found && (volumeOf(found).isPlain ? found.Mountpoint : directoryOf(found.Labels));
  }

  #inspectVolume(name: string, signal: AbortSignal): Promise<Docker.VolumeInspectInfo> {
    return this.#read(signal, (abortSignal) => this.#docker.getVolume(name).inspect({ abortSignal }));
  }

  async createVolume({ name, labels, options = {}, plugin }: CreateVolume, signal: AbortSignal): Promise<DockerVolume> {
    // Without `_query` and `_body`, dockerode also puts the options into the URL, which Docker logs.
    const request = {
      _query: {},
      _body: { Name: name, Driver: plugin ?? 'local', Labels: labels, DriverOpts: options },
    };
    const create = () =>
      this.#call('create', WRITE_MS, signal, (abortSignal) => this.#docker.createVolume({ ...request, abortSignal }));
    // A lookup beforehand would wait for every plugin. Docker reports a taken name only if it has another driver,
    // or if a container uses a volume that its plugin has lost. Docker forgets that one during the lookup.
    await create().catch(async (error: unknown) => {
      if (!(error instanceof ShoalError && /volume name must be unique|already exists with/.test(error.message)))
        throw error;
      const taken = await this.#inspectVolume(name, signal).catch((cause: unknown) => undefinedIf('not-found', cause));
      if (taken === undefined) await create();
    });
    return volumeOf(await this.#inspectVolume(name, signal));
  }

  async probeVolumePlugin(driver: string, signal: AbortSignal): Promise<PluginState> {
    // Docker prefers a managed plugin too. One that is disabled has no socket.
    const managed: ManagedPlugin | undefined = await this.#read(signal, (abortSignal) =>
      this.#docker.getPlugin(driver, undefined).inspect({ abortSignal }),
    ).catch((error: unknown) => undefinedIf('not-found', error));
    const address = managed === undefined ? await findUnmanaged(driver) : addressOfManaged(managed);
    return address === undefined ? 'missing' : probeAddress(address, signal);
  }

  async findDisconnected(driver: string, signal: AbortSignal): Promise<readonly string[]> {
    const running = await this.#read(signal, (abortSignal) => this.#docker.listContainers({ abortSignal }));
    const ids = new Map<string, string>();
    for (const { Id, Mounts } of running) {
      const mounts = (Mounts ?? []).filter(({ Driver }) => Driver === driver || Driver === `${driver}:latest`);
      const pid = mounts.length > 0 && (await this.storageOf(Id, false, signal))?.pid;
      // The host's own mount may be a new one, so only the container's view tells.
      if (pid) for (const { Destination } of mounts) ids.set(`/proc/${pid}/root${Destination}`, Id);
    }
    return [...new Set((await findDisconnectedPaths([...ids.keys()], signal)).flatMap((path) => ids.get(path) ?? []))];
  }

  async removeVolume(name: string, signal: AbortSignal): Promise<void> {
    if (!isVolumeName(name)) return;
    const volume = this.#docker.getVolume(name);
    await this.#call('change', WRITE_MS, signal, (abortSignal) => volume.remove({ abortSignal })).catch(
      (error: unknown) => undefinedIf('not-found', error),
    );
  }

  async volumeUsers(name: string, signal: AbortSignal): Promise<readonly VolumeUser[]> {
    // Docker's `volume` filter would miss the containers that mount only a subpath.
    const options = { all: true };
    return usersOf(
      name,
      await this.#read(signal, (abortSignal) => this.#docker.listContainers({ ...options, abortSignal })),
    );
  }

  async create(container: CreateContainer, signal: AbortSignal): Promise<string> {
    const init = container.init ?? !isInit(await this.#programOf(container, signal));
    const options = { ...container.options };
    if (container.isUserOfBoundVolumes && options.binds)
      options.binds = await Promise.all(options.binds.map((bind) => this.#byVolumeName(bind, signal)));
    // Without `_query` and `_body`, dockerode also puts every option into the URL, including secrets in the environment. Docker logs URLs.
    const { name, ...body } = await createOptionsWithSubpaths({ ...container, init, options }, (volume) =>
      this.volumePath(volume, signal),
    );
    this.#hasSelinux ??= (await this.#info(signal)).SecurityOptions?.includes('name=selinux') ?? false;
    if (this.#hasSelinux) body.HostConfig = relabelFiles(body.HostConfig ?? {});
    const request = { _query: { name }, _body: body };
    const created = await this.#call('create', WRITE_MS, signal, (abortSignal) =>
      this.#docker.createContainer({ ...request, abortSignal }),
    );
    return created.id;
  }

  /** Replaces the path of a volume's data in a bind with the volume's name. Docker allows no propagation for a volume. */
  async #byVolumeName(bind: string, signal: AbortSignal): Promise<string> {
    const [path = '', target, mode = 'rw'] = bind.split(':');
    const name = /\/volumes\/([^/]+)\/_data$/.exec(path)?.[1];
    if (name === undefined || /shared|slave|private/.test(mode)) return bind;
    return (await this.volumePath(name, signal)) === path ? `${name}:${target}:${mode},nocopy` : bind;
  }

  /** Returns the program that a container would run first. Docker ignores the image's command if the entrypoint is overridden. */
  async #programOf({ image, entrypoint, command }: CreateContainer, signal: AbortSignal): Promise<string | undefined> {
    if (entrypoint !== undefined) return entrypoint[0] ?? command?.[0];
    if (!isImageReference(image)) return undefined;
    // The create request reports a missing image.
    const found = await this.#read(signal, (abortSignal) => this.#inspectImage(image, abortSignal)).catch(
      (error: unknown) => undefinedIf('not-found', error),
    );
    return [found?.Config?.Entrypoint ?? [], command ?? [], found?.Config?.Cmd ?? []].flat()[0];
  }

  async start(engineId: string, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    await this.#call('start', WRITE_MS, signal, (abortSignal) =>
      container.start({ abortSignal }).catch(ignoreNotModified),
    );
  }

  /** Waits until a container has exited, and returns its exit code. */
  async wait(engineId: string, signal: AbortSignal): Promise<number> {
    const container = this.#docker.getContainer(engineId);
    // dockerode never reports a response that ends early, so the request is renewed to notice a dead engine.
    for (;;) {
      const exit = await this.#read<{ StatusCode: number }>(signal, (abortSignal) =>
        container.wait({ abortSignal }),
      ).catch((error: unknown) => undefinedIf('timeout', error));
      if (exit !== undefined) return exit.StatusCode;
    }
  }

  async stop(engineId: string, graceMs: number, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    const t = seconds(graceMs);
    await this.#call('change', graceMs + STOP_EXTRA_MS, signal, (abortSignal) =>
      container.stop({ t, abortSignal }).catch(ignoreNotModified),
    );
  }

  async kill(engineId: string, killSignal: string, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    await this.#call('change', READ_MS, signal, (abortSignal) => container.kill({ signal: killSignal, abortSignal }));
  }

  async pause(engineId: string, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    await this.#call('change', READ_MS, signal, (abortSignal) => container.pause({ abortSignal }));
  }

  async unpause(engineId: string, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    await this.#call('change', READ_MS, signal, (abortSignal) => container.unpause({ abortSignal }));
  }

  async healthcheckOf(engineId: string, signal: AbortSignal): Promise<HealthcheckState | undefined> {
    const container = this.#docker.getContainer(engineId);
    return healthcheckStateOf(await this.#read(signal, (abortSignal) => container.inspect({ abortSignal })));
  }

  async setRestartPolicy(engineId: string, policy: string, signal: AbortSignal): Promise<void> {
    const [name, retries = 0] = policy.split(':');
    const options = { RestartPolicy: { Name: name, MaximumRetryCount: Number(retries) } };
    await this.#call('change', WRITE_MS, signal, () => this.#docker.getContainer(engineId).update(options));
  }

  async updateService(name: string, change: ServiceChange, signal: AbortSignal): Promise<void> {
    const service = this.#docker.getService(name);
    const { Spec, Version } = await this.#read(signal, () => service.inspect());
    // Without `_query` and `_body`, dockerode also puts the spec into the URL, with its variables.
    const request = { _query: { version: Version.Index }, _body: changedService(Spec, change) };
    await this.#call('change', WRITE_MS, signal, () => service.update(request));
  }

  async removeService(name: string, signal: AbortSignal): Promise<void> {
    await this.#call('change', WRITE_MS, signal, () => this.#docker.getService(name).remove()).catch((error: unknown) =>
      undefinedIf('not-found', error),
    );
  }

  remove(engineId: string, signal: AbortSignal): Promise<void> {
    return this.#remove(engineId, true, signal);
  }

  removeKeepingVolumes(engineId: string, signal: AbortSignal): Promise<void> {
    return this.#remove(engineId, false, signal);
  }

  async #remove(engineId: string, deletesVolumes: boolean, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    try {
      await this.#call('change', WRITE_MS, signal, (abortSignal) =>
        container.remove({ force: true, v: deletesVolumes, abortSignal }),
      );
    } catch (error) {
      // `conflict` means that another removal is already in progress.
      if (!(error instanceof ShoalError && (error.code === 'not-found' || error.code === 'conflict'))) throw error;
    }
  }

  async *logs(engineId: string, range: LogRange, signal: AbortSignal): AsyncIterable<readonly LogMessage[]> {
    const abort = new AbortController();
    const end = () => abort.abort();
    signal.addEventListener('abort', end, { once: true });
    const request = (part: LogRange) =>
      withDeadline({ timeoutMs: READ_MS, callKind: 'read', signal }, () => this.#openLog(engineId, part, abort.signal));
    try {
      yield* readLog(async function* (part) {
        yield* readSlices(await request(part));
      }, range);
    } catch (error) {
      if (!signal.aborted) throw translate(error, 'read');
    } finally {
      signal.removeEventListener('abort', end);
      abort.abort();
    }
  }

  async exec(engineId: string, request: ExecRequest, signal: AbortSignal): Promise<Exec> {
    return this.#call('change', READ_MS, signal, (abortSignal) =>
      DockerExec.start(this.#docker, engineId, request, abortSignal),
    );
  }

  async isExecStarting(execId: string, signal: AbortSignal): Promise<boolean> {
    const exec = this.#docker.getExec(execId);
    const found = await this.#read(signal, (abortSignal) => exec.inspect({ abortSignal })).catch((error: unknown) =>
      undefinedIf('not-found', error),
    );
    return found?.Pid === 0 && found.ExitCode === null;
  }

  exportContainer(engineId: string, signal: AbortSignal): Promise<ContainerExport> {
    const container = this.#docker.getContainer(engineId);
    return this.#call('read', WRITE_MS, signal, async (abortSignal) => {
      const { Config: config, Image: imageId } = await container.inspect({ abortSignal });
      const image = await this.#inspectImage(imageId, abortSignal);
      const archive = (await container.export({ abortSignal })) as Readable;
      return {
        // The reader gets the error, even if it starts later.
        archive: archive.on('error', () => {}),
        platform: { os: image.Os, architecture: image.Architecture, variant: image.Variant },
        imageConfig: { ...image.Config },
        containerConfig: { ...config },
      };
    });
  }

  async endExec(execId: string, signal: AbortSignal): Promise<void> {
    try {
      await this.#call('change', READ_MS, signal, () => endExec(this.#docker, this.#docker.getExec(execId)));
    } catch (error) {
      undefinedIf('not-found', error);
    }
  }

  async logsTail(engineId: string, lines: number, signal: AbortSignal): Promise<string> {
    const container = this.#docker.getContainer(engineId);
    const tail = Math.min(lines, LOG_LINES_MAX);
    const bytes = await this.#read(signal, (abortSignal) =>
      container.logs({ follow: false, stdout: true, stderr: true, tail, abortSignal }),
    );
    return printable(textOfLog(bytes)).trim().slice(-LOG_TAIL_BYTES);
  }

  /** Calls the API directly, because dockerode's `logs` buffers the whole log in memory unless it follows. */
  #openLog(engineId: string, { follow, since, until, tail, stream }: LogRange, abortSignal: AbortSignal) {
    const options = {
      follow,
      stdout: stream !== 'stderr',
      stderr: stream !== 'stdout',
      timestamps: true,
      ...(since === undefined ? {} : { since: engineTime(since) }),
      ...(until === undefined ? {} : { until: engineTime(until) }),
      ...(tail === undefined ? {} : { tail }),
    };
    const call = {
      path: `/containers/${encodeURIComponent(engineId)}/logs?`,
      method: 'GET',
      isStream: true,
      abortSignal,
      statusCodes: { 200: true, 404: 'no such container', 500: 'server error' },
      options,
    };
    return new Promise<Readable>((resolve, reject) => {
      this.#docker.modem.dial(call, (error: unknown, response: unknown) =>
        error ? reject(error) : resolve(response as Readable),
      );
    });
  }

  /** Calls the API directly, because dockerode's `inspect` takes no abort signal and would leak a connection to a frozen engine. */
  #inspectImage(reference: string, abortSignal: AbortSignal): Promise<Partial<Docker.ImageInspectInfo>> {
    const call = {
      path: `/images/${encodeURI(reference)}/json`,
      method: 'GET',
      abortSignal,
      statusCodes: { 200: true, 404: 'no such image', 500: 'server error' },
    };
    return new Promise((resolve, reject) => {
      this.#docker.modem.dial(call, (error: unknown, found: unknown) =>
        error ? reject(error) : resolve((found ?? {}) as Partial<Docker.ImageInspectInfo>),
      );
    });
  }

  #read<T>(signal: AbortSignal, call: (abortSignal: AbortSignal) => Promise<T>): Promise<T> {
    return this.#call('read', READ_MS, signal, call);
  }

  #call<T>(
    callKind: CallKind,
    timeoutMs: number,
    signal: AbortSignal,
    call: (abortSignal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    return withDeadline({ timeoutMs, callKind, signal }, call);
  }
}

/**
 * Makes an engine with SELinux label the files that Shoal mounts, such as secrets and resolv.conf, so that the container may read them.
 * Only `Binds` have that option. The label is the shared one, because several containers mount the same file.
 */
function relabelFiles(host: Docker.HostConfig): Docker.HostConfig {
  // Such a container needs no labels. A volume helper mounts the host's own programs, which must keep theirs.
  if (host.SecurityOpt?.includes('label=disable')) return host;
  const { files = [], others = [] } = Object.groupBy(host.Mounts ?? [], ({ Type, Source, Target, BindOptions }) =>
    Type === 'bind' && BindOptions === undefined && !`${Source}${Target}`.includes(':') ? 'files' : 'others',
  );
  const binds = files.map(({ Source, Target, ReadOnly }) => `${Source}:${Target}:${ReadOnly ? 'ro' : 'rw'},z`);
  return { ...host, Mounts: others, Binds: [...(host.Binds ?? []), ...binds] };
}

/**
 * An HTTP agent that hides its contents from `util.inspect`. docker-modem formats the options of every request for a debug message,
 * even when debugging is off. Formatting a normal agent and its sockets takes several milliseconds per call.
 */
class OpaqueAgent extends Agent {
  [inspect.custom](): string {
    return 'Agent';
  }
}

function undefinedIf(code: ShoalError['code'], error: unknown): undefined {
  if (error instanceof ShoalError && error.code === code) return undefined;
  throw error;
}

/** Passes an abort signal to a dockerode method whose typings omit the options parameter. */
const cancellable =
  <T>(call: () => Promise<T>) =>
  (abortSignal: AbortSignal): Promise<T> =>
    (call as (options: { abortSignal: AbortSignal }) => Promise<T>)({ abortSignal });

const NOT_MODIFIED = 304;

/** Treats "already started" and "already stopped" as success. */
function ignoreNotModified(error: unknown): void {
  if (!(error instanceof Error && 'statusCode' in error && error.statusCode === NOT_MODIFIED)) throw error;
}

/** The parts of a Swarm service's spec that Shoal changes. */
interface ServiceSpec {
  readonly EndpointSpec?: object;
  readonly TaskTemplate: { readonly ContainerSpec: { readonly Mounts?: readonly { readonly Target: string }[] } };
}

/** Applies a change to the spec of a replicated service. */
function changedService(spec: ServiceSpec, { replicas, ports, volumes = [] }: ServiceChange): object {
  const { ContainerSpec: container } = spec.TaskTemplate;
  const Mounts = [
    ...(container.Mounts ?? []).filter(({ Target }) => volumes.every(({ target }) => target !== Target)),
    ...volumes.map(({ name, target }) => ({ Type: 'volume', Source: name, Target: target })),
  ];
  return {
    ...spec,
    Mode: { Replicated: { Replicas: replicas } },
    EndpointSpec: { ...spec.EndpointSpec, Ports: ports },
    TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { ...container, Mounts } },
  };
}
