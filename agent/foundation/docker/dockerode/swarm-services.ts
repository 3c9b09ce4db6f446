import type Docker from 'dockerode';
import type { ServiceChange } from '../engine.ts';
import { type DockerClient, ignoreNotFound } from './docker-client.ts';

/** Changes and removes the services of Docker Swarm. */
export class SwarmServices {
  readonly #client: DockerClient;
  readonly #docker: Docker;

  constructor(client: DockerClient) {
    this.#client = client;
    this.#docker = client.docker;
  }

  async updateService(name: string, change: ServiceChange, signal: AbortSignal): Promise<void> {
    const service = this.#docker.getService(name);
    const { Spec, Version } = await this.#client.read(signal, () => service.inspect());
    // Without `_query` and `_body`, dockerode also puts the spec into the URL, with its variables.
    const request = { _query: { version: Version.Index }, _body: changedService(Spec, change) };
    await this.#client.change(signal, () => service.update(request));
  }

  async removeService(name: string, signal: AbortSignal): Promise<void> {
    await this.#client.change(signal, () => this.#docker.getService(name).remove()).catch(ignoreNotFound);
  }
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
