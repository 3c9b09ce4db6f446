import type Docker from 'dockerode';
import type { ContainerNames, EngineEndpoint, EngineLan, EngineNetwork, ExtraAttachment } from '../engine.ts';
import { MTU_OPTION, networkOptions } from './create-options.ts';
import { type DockerClient, ignoreNotFound, WRITE_MS } from './docker-client.ts';

/** Creates and removes networks, and connects containers to them. */
export class DockerNetworks {
  readonly #client: DockerClient;
  readonly #docker: Docker;

  constructor(client: DockerClient) {
    this.#client = client;
    this.#docker = client.docker;
  }

  async ensureNetwork(wanted: EngineNetwork | EngineLan, signal: AbortSignal): Promise<void> {
    const network = this.#docker.getNetwork(wanted.name);
    const found = await this.#client.read(signal, () => network.inspect()).catch(ignoreNotFound);
    const { Subnet, Gateway } = found?.IPAM?.Config?.[0] ?? {};
    const parent = 'parent' in wanted ? wanted.parent : undefined;
    const isUpToDate = Subnet === wanted.subnet && Gateway === wanted.gateway && found?.Options?.parent === parent;
    const hasOtherMtu = 'mtu' in wanted && found?.Options?.[MTU_OPTION] !== String(wanted.mtu);
    // Stopped containers refer to the network too, although Docker would remove it.
    const users = () => this.#docker.listContainers({ all: true, limit: 1, filters: { network: [wanted.name] } });
    if (isUpToDate && (!hasOtherMtu || (await this.#client.read(signal, users)).length > 0)) return;
    if (found !== undefined) await this.#client.change(signal, (abortSignal) => network.remove({ abortSignal }));
    await this.#client.call('create', WRITE_MS, signal, (abortSignal) =>
      this.#docker.createNetwork({ ...networkOptions(wanted), abortSignal }),
    );
  }

  async pruneNetworks(prefix: string, keep: readonly string[], signal: AbortSignal): Promise<void> {
    const networks = await this.#client.read(signal, (abortSignal) => this.#docker.listNetworks({ abortSignal }));
    for (const { Id } of networks.filter(({ Name }) => Name.startsWith(prefix) && !keep.includes(Name)))
      await this.#client.change(signal, (abortSignal) => this.#docker.getNetwork(Id).remove({ abortSignal }));
  }

  async connect(engineId: string, { network, address, aliases }: ExtraAttachment, signal: AbortSignal): Promise<void> {
    const { NetworkSettings } = await this.#inspectContainer(engineId, signal);
    if (NetworkSettings.Networks[network] !== undefined) return;
    // Docker would accept a missing network for a stopped container, which then could not start.
    await this.#client.read(signal, () => this.#docker.getNetwork(network).inspect());
    const endpoint = {
      ...(address && { IPAMConfig: { IPv4Address: address } }),
      ...(aliases && { Aliases: [...aliases] }),
    };
    const options = { Container: engineId, EndpointConfig: endpoint };
    await this.#client.call('start', WRITE_MS, signal, () => this.#docker.getNetwork(network).connect(options));
  }

  async disconnect(engineId: string, network: string, signal: AbortSignal): Promise<void> {
    if ((await this.networksOf(engineId, signal)).every((each) => each.network !== network)) return;
    const options = { Container: engineId, Force: true };
    await this.#client.change(signal, () => this.#docker.getNetwork(network).disconnect(options));
  }

  async networksOf(engineId: string, signal: AbortSignal): Promise<readonly ContainerNames[]> {
    const found = await this.#inspectContainer(engineId, signal).catch(ignoreNotFound);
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

  /** Returns undefined unless the container is running. */
  async #networkSettings(engineId: string, signal: AbortSignal) {
    const found = await this.#inspectContainer(engineId, signal).catch(ignoreNotFound);
    return found?.State.Running ? found.NetworkSettings : undefined;
  }

  #inspectContainer(engineId: string, signal: AbortSignal): Promise<Docker.ContainerInspectInfo> {
    return this.#client.read(signal, (abortSignal) => this.#docker.getContainer(engineId).inspect({ abortSignal }));
  }
}
