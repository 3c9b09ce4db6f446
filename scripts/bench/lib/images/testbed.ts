import type { Image } from '../../../../test/framework/random-image.ts';
import { RealCluster } from '../../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { Upstream } from '../../../../test/framework/upstream.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { agentPid, waitUntilAllAlive } from '../agent-process.ts';
import type { Links } from './bounds.ts';
import { contestants } from './contestant.ts';
import { allowPlainHttp, pullWithEngine } from './engine-pull.ts';

const TAG = '1';
const isMesh = contestants.some(({ name }) => name === 'shoal');

/** A cluster of hosts with Docker engines, plus the upstream registry that all contestants pull from. */
export class Testbed {
  readonly cluster: RealCluster;
  readonly upstream: Upstream;
  /** The init pid of each host, used to read the byte counters of its link. `originPid` is the same for the registry. */
  readonly pids: readonly number[];
  readonly originPid: number;

  private constructor(cluster: RealCluster, upstream: Upstream, pids: readonly number[], originPid: number) {
    this.cluster = cluster;
    this.upstream = upstream;
    this.pids = pids;
    this.originPid = originPid;
  }

  static async up(hosts: number): Promise<Testbed> {
    const cluster = await RealCluster.up({ purpose: 'i', hosts, agents: isMesh });
    try {
      const upstream = await Upstream.start(cluster);
      const pidOf = async (name: string) => Number(await cluster.script('pid', name));
      const pids = await Promise.all(cluster.hosts.map(({ name }) => pidOf(name)));
      const testbed = new Testbed(cluster, upstream, pids, await pidOf('registry'));
      await Promise.all(cluster.hosts.map((host) => testbed.#prepareEngine(host)));
      if (isMesh) {
        await waitUntilAllAlive(cluster.hosts);
        await upstream.introduceTo(cluster.host(1));
      }
      return testbed;
    } catch (error) {
      await cluster.down();
      throw error;
    }
  }

  /** Empty when Shoal is not a contestant. */
  get agentPids(): readonly number[] {
    return isMesh ? this.cluster.hosts.map(agentPid) : [];
  }

  /** Limits the bandwidth of every link in both directions. */
  async limit({ originMbit, hostMbit }: Links): Promise<void> {
    await this.cluster.script('limit', 'registry', `${originMbit}mbit`);
    for (const [index, mbit] of hostMbit.entries()) {
      await this.cluster.script('limit', this.cluster.host(index + 1).name, `${mbit}mbit`);
    }
  }

  /** Removes the bandwidth limits. */
  async unlimit(): Promise<void> {
    for (const name of ['registry', ...this.cluster.hosts.map((host) => host.name)]) {
      await this.cluster.script('limit', name, 'none');
    }
  }

  async publish(repository: string, image: Image): Promise<void> {
    await this.upstream.client.push(repository, TAG, image);
  }

  async pullEverywhere(reference: string): Promise<void> {
    await Promise.all(this.cluster.hosts.map((host) => pullWithEngine(host, reference)));
  }

  /** Removes an image and its layers from all engines. */
  async forget(reference: string): Promise<void> {
    await Promise.all(this.cluster.hosts.map(({ docker }) => docker.getImage(`${reference}:${TAG}`).remove()));
  }

  async down(): Promise<void> {
    await this.upstream[Symbol.asyncDispose]();
    await this.cluster.down();
  }

  async #prepareEngine(host: RealHost): Promise<void> {
    const { address } = this.upstream;
    await allowPlainHttp(host, address, () => this.cluster.script('kill', host.name, 'engine', 'HUP'));
    await waitFor(`the engine of ${host.name} to allow ${address}`, async () => {
      const { RegistryConfig: config } = (await host.docker.info()) as EngineInfo;
      return config.IndexConfigs[address]?.Secure === false;
    });
  }
}

interface EngineInfo {
  readonly RegistryConfig: { readonly IndexConfigs: Readonly<Record<string, { readonly Secure: boolean }>> };
}
