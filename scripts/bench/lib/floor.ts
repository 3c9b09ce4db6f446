import type { Container } from 'dockerode';
import type { RealCluster } from '../../../test/framework/real-cluster.ts';
import { COMMAND, type Contender, IMAGE, MEMORY_BYTES } from './contender.ts';

/** Like Shoal's containers, these join a user-defined bridge, for which Docker also starts a resolver in each. */
const NETWORK = 'floor';

/** Creates and starts all containers at once through the Docker API. This is the minimum work for any orchestrator. */
export class Floor implements Contender {
  readonly name = 'floor';
  readonly canRestart = false;
  readonly #cluster: RealCluster;
  readonly #made = new Map<string, readonly Container[]>();

  constructor(cluster: RealCluster) {
    this.#cluster = cluster;
  }

  async prepare(): Promise<void> {
    await Promise.all(
      this.#cluster.hosts.map(({ docker }) => docker.createNetwork({ Name: NETWORK, Driver: 'bridge' })),
    );
  }

  async resume(): Promise<void> {}

  async pause(): Promise<void> {}

  async deploy(app: string, replicas: number): Promise<void> {
    const starts = Array.from({ length: replicas }, (_, number) => this.#run(`${app}-${number}`, number));
    this.#made.set(app, await Promise.all(starts));
  }

  async remove(app: string): Promise<void> {
    await Promise.all((this.#made.get(app) ?? []).map((container) => container.remove({ force: true, v: true })));
    this.#made.delete(app);
  }

  async settled(): Promise<Record<string, never>> {
    return {};
  }

  async gone(): Promise<void> {}

  async #run(name: string, number: number): Promise<Container> {
    const { docker } = this.#cluster.host((number % this.#cluster.hosts.length) + 1);
    const HostConfig = { Init: true, NetworkMode: NETWORK, Memory: MEMORY_BYTES, MemorySwap: MEMORY_BYTES };
    const container = await docker.createContainer({ name, Image: IMAGE, Cmd: COMMAND, HostConfig });
    await container.start();
    return container;
  }
}
