import { Agent, get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { waitFor } from '../../../../test/framework/wait.ts';

const DEADLINE_MS = 180_000;
const STACK = '/v1/stacks/bench';
const DEFAULT_SPEC = { image: 'shoal-test:1', memoryBytes: 32 * 2 ** 20 };

/** Manages the benchmark's apps through the API of h1. Each method waits for its operation to succeed. */
export class Apps {
  readonly #host: RealHost;

  private constructor(host: RealHost) {
    this.#host = host;
  }

  static async create(cluster: RealCluster): Promise<Apps> {
    const apps = new Apps(cluster.host(1));
    await apps.#send('PATCH', STACK, {});
    return apps;
  }

  deploy(app: string, replicas: number, spec: object = {}): Promise<void> {
    const body = { spec: { ...DEFAULT_SPEC, ...spec }, replicas };
    return this.#operate('POST', `${STACK}/apps/${app}/deployments`, body);
  }

  scale(app: string, replicas: number): Promise<void> {
    return this.#operate('PATCH', `${STACK}/apps/${app}/deployments/default`, { replicas });
  }

  remove(app: string): Promise<void> {
    return this.#operate('DELETE', `${STACK}/apps/${app}`);
  }

  drain(host: RealHost): Promise<void> {
    return this.#operate('POST', `/v1/hosts/${host.name}/drain`, {});
  }

  /** Adds a route, which by default serves the app's port 80 as `APP.test`. */
  async route(app: string, route: object = { host: `${app}.test`, targetPort: 80 }): Promise<void> {
    await this.#send('POST', `${STACK}/apps/${app}/routes`, route);
  }

  async #operate(method: string, path: string, body?: object): Promise<void> {
    const { id } = await this.#send<Operation>(method, path, body);
    const hasEnded = async () => {
      const operation = await this.#send<Operation>('GET', `/v1/operations/${id}`);
      return operation.state !== 'running' && operation;
    };
    const { kind, state, problem } = await waitFor(`operation ${id} to end`, hasEnded, DEADLINE_MS);
    if (state !== 'succeeded') throw new Error(`${kind} ${state}: ${problem?.detail}`);
  }

  async #send<T>(method: string, path: string, body?: object): Promise<T> {
    const response = await this.#host.api<T>(method, path, body === undefined ? {} : { body });
    if (response.status >= 300)
      throw new Error(`${method} ${path}: ${response.status} ${JSON.stringify(response.body)}`);
    return response.body;
  }
}

/** Keeps connections open, because the tunnel to a host starts a process for each one. */
const agent = new Agent({ keepAlive: true });

/** Sends a GET for `APP.test` to a host's ingress. */
export async function responseOf(host: RealHost, app: string, path = '/') {
  const options = { socketPath: await host.tunnel(80), agent, path, headers: { host: `${app}.test` } };
  const response = await new Promise<IncomingMessage>((resolve, reject) => get(options, resolve).on('error', reject));
  return { status: response.statusCode, body: await text(response) };
}

export const statusOf = async (host: RealHost, app: string) => (await responseOf(host, app)).status;

export async function waitForStatus(cluster: RealCluster, app: string, status: number): Promise<void> {
  for (const host of cluster.hosts)
    await waitFor(`${host.name} to return ${status} for ${app}`, async () => (await statusOf(host, app)) === status);
}
