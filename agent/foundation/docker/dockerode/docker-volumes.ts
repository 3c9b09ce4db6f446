import type Docker from 'dockerode';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { PluginState } from '../../../../protocol/schemas/storage/volume-plugin.ts';
import { directoryOf } from '../directory-volume.ts';
import type { CreateVolume, DockerVolume, VolumeUser } from '../engine.ts';
import { type DockerClient, ignoreNotFound, WRITE_MS } from './docker-client.ts';
import type { DockerContainers } from './docker-containers.ts';
import type { ManagedPlugin } from './volume-plugins.ts';
import { addressOfManaged, findDisconnectedPaths, findUnmanaged, probeAddress } from './volume-plugins.ts';
import { isVolumeName, usersOf, volumeOf } from './volumes.ts';

/** Creates, finds and removes volumes, and checks their plugins. */
export class DockerVolumes {
  readonly #client: DockerClient;
  readonly #docker: Docker;
  readonly #containers: DockerContainers;

  constructor(client: DockerClient, containers: DockerContainers) {
    this.#client = client;
    this.#docker = client.docker;
    this.#containers = containers;
  }

  async findVolume(name: string, signal: AbortSignal): Promise<DockerVolume | undefined> {
    if (!isVolumeName(name)) return undefined;
    return this.#inspectVolume(name, signal).then(volumeOf, ignoreNotFound);
  }

  async volumePath(name: string, signal: AbortSignal): Promise<string | undefined> {
    if (!isVolumeName(name)) return undefined;
    const found = await this.#inspectVolume(name, signal).catch(ignoreNotFound);
    return found && (volumeOf(found).isPlain ? found.Mountpoint : directoryOf(found.Labels));
  }

  async createVolume({ name, labels, options = {}, plugin }: CreateVolume, signal: AbortSignal): Promise<DockerVolume> {
    // Without `_query` and `_body`, dockerode also puts the options into the URL, which Docker logs.
    const request = {
      _query: {},
      _body: { Name: name, Driver: plugin ?? 'local', Labels: labels, DriverOpts: options },
    };
    const create = () =>
      this.#client.call('create', WRITE_MS, signal, (abortSignal) =>
        this.#docker.createVolume({ ...request, abortSignal }),
      );
    // The name is not looked up first, because Docker would ask every plugin. Docker reports it as taken only if the volume has another
    // driver, or if a container uses a volume that its plugin has lost. A lookup makes Docker forget a lost one, so it is created again.
    await create().catch(async (error: unknown) => {
      if (!isNameTaken(error)) throw error;
      const taken = await this.#inspectVolume(name, signal).catch(ignoreNotFound);
      if (taken === undefined) await create();
    });
    return volumeOf(await this.#inspectVolume(name, signal));
  }

  async removeVolume(name: string, signal: AbortSignal): Promise<void> {
    if (!isVolumeName(name)) return;
    const volume = this.#docker.getVolume(name);
    await this.#client.change(signal, (abortSignal) => volume.remove({ abortSignal })).catch(ignoreNotFound);
  }

  async volumeUsers(name: string, signal: AbortSignal): Promise<readonly VolumeUser[]> {
    // Docker's `volume` filter would miss the containers that mount only a subpath.
    const options = { all: true };
    return usersOf(
      name,
      await this.#client.read(signal, (abortSignal) => this.#docker.listContainers({ ...options, abortSignal })),
    );
  }

  async probeVolumePlugin(driver: string, signal: AbortSignal): Promise<PluginState> {
    // Docker prefers a managed plugin too. One that is disabled has no socket.
    const managed: ManagedPlugin | undefined = await this.#client
      .read(signal, (abortSignal) => this.#docker.getPlugin(driver, undefined).inspect({ abortSignal }))
      .catch(ignoreNotFound);
    const address = managed === undefined ? await findUnmanaged(driver) : addressOfManaged(managed);
    return address === undefined ? 'missing' : probeAddress(address, signal);
  }

  async findDisconnected(driver: string, signal: AbortSignal): Promise<readonly string[]> {
    const running = await this.#client.read(signal, (abortSignal) => this.#docker.listContainers({ abortSignal }));
    const ids = new Map<string, string>();
    for (const { Id, Mounts } of running) {
      const mounts = (Mounts ?? []).filter(({ Driver }) => Driver === driver || Driver === `${driver}:latest`);
      const pid = mounts.length > 0 && (await this.#containers.storageOf(Id, false, signal))?.pid;
      // The host's own mount may be a new one, so only the container's view tells.
      if (pid) for (const { Destination } of mounts) ids.set(`/proc/${pid}/root${Destination}`, Id);
    }
    return [...new Set((await findDisconnectedPaths([...ids.keys()], signal)).flatMap((path) => ids.get(path) ?? []))];
  }

  #inspectVolume(name: string, signal: AbortSignal): Promise<Docker.VolumeInspectInfo> {
    return this.#client.read(signal, (abortSignal) => this.#docker.getVolume(name).inspect({ abortSignal }));
  }
}

const isNameTaken = (error: unknown): boolean =>
  error instanceof ShoalError && /volume name must be unique|already exists with/.test(error.message);
