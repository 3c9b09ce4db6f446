import type { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import type { RealCluster } from '../../../test/framework/real-cluster.ts';
import { waitFor } from '../../../test/framework/wait.ts';
import { agentPid, waitUntilAllAlive } from './agent-process.ts';
import { COMMAND, type Contender, IMAGE, MEMORY_BYTES } from './contender.ts';

/** Drives Shoal through the API of one host. */
export class Shoal implements Contender {
  readonly name = 'shoal';
  readonly canRestart = true;
  readonly #cluster: RealCluster;
  #askedAtMs = 0;

  constructor(cluster: RealCluster) {
    this.#cluster = cluster;
  }

  async prepare(): Promise<void> {
    await this.#send('PATCH', '/v1/stacks/bench', {});
  }

  /** Resumes the paused agents, which then reconnect and catch up on Docker events. */
  async resume(): Promise<void> {
    this.#signal('SIGCONT');
    await waitUntilAllAlive(this.#cluster.hosts);
  }

  async pause(): Promise<void> {
    this.#signal('SIGSTOP');
  }

  async deploy(app: string, replicas: number): Promise<void> {
    const spec = { image: IMAGE, command: COMMAND, memoryBytes: MEMORY_BYTES };
    await this.#begin('POST', `/v1/stacks/bench/apps/${app}/deployments`, { spec, replicas });
  }

  async remove(app: string): Promise<void> {
    await this.#begin('DELETE', `/v1/stacks/bench/apps/${app}`);
  }

  /** Returns the time until the operation succeeded, in milliseconds. */
  async settled(app: string): Promise<{ readonly succeededMs: number }> {
    const last = await waitFor(`the operation of ${app} to end`, async () => {
      const [newest] = await this.#items<Operation>(`/v1/operations?stack=bench&app=${app}`);
      return newest?.state !== 'running' && newest;
    });
    if (last.state !== 'succeeded') throw new Error(`${last.kind} of ${app} ${last.state}: ${last.problem?.detail}`);
    await waitFor(`all containers of ${app} to be ready`, async () =>
      (await this.#items<{ ready: boolean }>(`/v1/containers?stack=bench&app=${app}`)).every(({ ready }) => ready),
    );
    return { succeededMs: Date.parse(last.finishedAt ?? '') - this.#askedAtMs };
  }

  async gone(app: string): Promise<void> {
    await waitFor(
      `${app} to be gone`,
      async () => (await this.#cluster.host(1).api('GET', `/v1/stacks/bench/apps/${app}`)).status === 404,
    );
  }

  async #begin(method: string, path: string, body?: object): Promise<void> {
    this.#askedAtMs = Date.now();
    await this.#send(method, path, body);
  }

  async #send(method: string, path: string, body?: object): Promise<void> {
    const response = await this.#cluster.host(1).api(method, path, body === undefined ? {} : { body });
    if (response.status >= 300)
      throw new Error(`${method} ${path}: ${response.status} ${JSON.stringify(response.body)}`);
  }

  async #items<T>(path: string): Promise<readonly T[]> {
    return (await this.#cluster.host(1).api<{ items: T[] }>('GET', path)).body.items;
  }

  #signal(signal: NodeJS.Signals): void {
    for (const host of this.#cluster.hosts) process.kill(agentPid(host), signal);
  }
}
