import type { RealCluster } from '../../../test/framework/real-cluster.ts';
import { waitFor } from '../../../test/framework/wait.ts';
import { COMMAND, type Contender, IMAGE, MEMORY_BYTES } from './contender.ts';

const MANAGERS = 3;
const OVERLAY = 'bench';

/** `overlay` is what every `docker stack deploy` has, although it is not encrypted like Shoal's network. `none` connects no hosts. */
export type SwarmNetwork = 'overlay' | 'none';

export const swarmNameOf = (network: SwarmNetwork): string => (network === 'overlay' ? 'swarm' : 'swarm-plain');

/** Returns the field of a task template that attaches it to the network. */
export const networksOf = (network: SwarmNetwork) => (network === 'overlay' ? { Networks: [{ Target: OVERLAY }] } : {});

/** Makes the hosts a swarm with up to three managers and an overlay network, unless they are one already. */
export async function createSwarm({ hosts: [first, ...others] }: RealCluster): Promise<void> {
  if (first === undefined || (await first.docker.info()).Swarm.LocalNodeState === 'active') return;
  await first.docker.swarmInit({ ListenAddr: `${first.ip}:2377`, AdvertiseAddr: first.ip });
  const { JoinTokens } = await first.docker.swarmInspect();
  for (const [index, host] of others.entries())
    await host.docker.swarmJoin({
      ListenAddr: `${host.ip}:2377`,
      AdvertiseAddr: host.ip,
      RemoteAddrs: [`${first.ip}:2377`],
      JoinToken: index + 1 < MANAGERS ? JoinTokens.Manager : JoinTokens.Worker,
    });
  await first.docker.createNetwork({ Name: OVERLAY, Driver: 'overlay' });
}

/** Drives Docker Swarm through the API of one manager. */
export class Swarm implements Contender {
  readonly name: string;
  readonly canRestart = true;
  readonly #cluster: RealCluster;
  readonly #network: SwarmNetwork;
  readonly #ids = new Map<string, string>();

  constructor(cluster: RealCluster, network: SwarmNetwork) {
    this.name = swarmNameOf(network);
    this.#cluster = cluster;
    this.#network = network;
  }

  prepare(): Promise<void> {
    return createSwarm(this.#cluster);
  }

  /** Swarm is part of the engine and uses almost no resources without services, so it is never paused. */
  async resume(): Promise<void> {}

  async pause(): Promise<void> {}

  async deploy(app: string, replicas: number): Promise<void> {
    const ContainerSpec = { Image: IMAGE, Command: COMMAND, Init: true };
    const made = await this.#docker.createService({
      Name: app,
      TaskTemplate: {
        ContainerSpec,
        Resources: { Limits: { MemoryBytes: MEMORY_BYTES } },
        ...networksOf(this.#network),
      },
      Mode: { Replicated: { Replicas: replicas } },
    });
    this.#ids.set(app, made.id);
  }

  async remove(app: string): Promise<void> {
    await this.#docker.getService(this.#ids.get(app) ?? '').remove();
  }

  async settled(app: string): Promise<Record<string, never>> {
    await waitFor(`${app} to run in Swarm's own view`, async () => {
      const tasks: { readonly Status?: { readonly State?: string } }[] = await this.#docker.listTasks({
        filters: { service: [app], 'desired-state': ['running'] },
      });
      return tasks.length > 0 && tasks.every(({ Status }) => Status?.State === 'running');
    });
    return {};
  }

  async gone(app: string): Promise<void> {
    await waitFor(`${app}'s containers to be gone`, async () => {
      const lists = await Promise.all(this.#cluster.hosts.map((host) => host.containers()));
      return lists.flat().every((container) => !container.name.includes(app));
    });
  }

  get #docker() {
    return this.#cluster.host(1).docker;
  }
}
