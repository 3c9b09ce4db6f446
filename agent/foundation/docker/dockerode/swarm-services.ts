import type { ServiceChange } from '../engine.ts';

/** The parts of a Swarm service's spec that Shoal changes. */
export interface ServiceSpec {
  readonly EndpointSpec?: object;
  readonly TaskTemplate: { readonly ContainerSpec: { readonly Mounts?: readonly { readonly Target: string }[] } };
}

/** Applies a change to the spec of a replicated service. */
export function changedService(spec: ServiceSpec, { replicas, ports, volumes = [] }: ServiceChange): object {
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
