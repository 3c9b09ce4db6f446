import type { Container } from '../../protocol/schemas/foundation/host.ts';
import type { AppOperation } from '../../protocol/schemas/foundation/operation.ts';
import type { RolloutPolicy } from '../../protocol/schemas/workloads/rollout.ts';
import type { VersionSpec } from '../../protocol/schemas/workloads/version.ts';
import type { RealCluster } from './real-cluster.ts';
import type { ApiResponse, RealHost } from './real-host.ts';
import { waitFor } from './wait.ts';

const MiB = 1024 ** 2;

/** Options for a deploy. The spec defaults to the test image with 32 MiB; set a field to undefined to omit it. */
export interface DeployOptions {
  readonly spec?: { readonly [Field in keyof VersionSpec]?: VersionSpec[Field] | undefined };
  readonly replicas?: number;
  readonly version?: number;
  readonly cluster?: string;
  readonly rollout?: RolloutPolicy;
}

/** Returns the API path of an app named like `team/web`. */
export function pathOf(name: string): string {
  const [stack, app] = name.split('/');
  return `/v1/stacks/${stack}/apps/${app}`;
}

/** Sends a deploy request and returns the response without checking it. */
export function requestDeploy(
  host: RealHost,
  name: string,
  options: DeployOptions,
  key?: string,
): Promise<ApiResponse<AppOperation>> {
  const { spec, version, ...others } = options;
  const fullSpec = { image: 'shoal-test:1', memoryBytes: 32 * MiB, ...spec };
  const body = { replicas: 1, ...(version === undefined ? { spec: fullSpec } : { version }), ...others };
  const headers = key === undefined ? {} : { 'idempotency-key': key };
  return host.api<AppOperation>('POST', `${pathOf(name)}/deployments`, { body, headers });
}

/** Deploys and waits for the operation to end, whether it succeeds or fails. */
export async function deploy(host: RealHost, name: string, options: DeployOptions = {}): Promise<AppOperation> {
  return ended(host, accepted(await requestDeploy(host, name, options)));
}

/** Deploys and waits for the operation to succeed. @throws Error if it fails */
export async function deployed(host: RealHost, name: string, options: DeployOptions = {}): Promise<AppOperation> {
  return succeeded(await deploy(host, name, options));
}

/** Returns the operation from a 202 response. @throws Error with the problem for any other status */
export function accepted(response: ApiResponse<AppOperation>): AppOperation {
  if (response.status === 202) return response.body;
  throw new Error(`not accepted: ${JSON.stringify(response.body)}`);
}

/** Returns the operation if it succeeded. @throws Error with its problem otherwise */
export function succeeded(operation: AppOperation): AppOperation {
  if (operation.state === 'succeeded') return operation;
  throw new Error(`operation ${operation.id} ${operation.state}: ${operation.problem?.detail}`);
}

/** Waits until this host sees the operation as ended, and returns it. */
export function ended(host: RealHost, { id }: Pick<AppOperation, 'id'>, deadlineMs = 60_000): Promise<AppOperation> {
  const poll = async () => {
    const { body } = await host.api<AppOperation>('GET', `/v1/operations/${id}`);
    return body.state !== undefined && body.state !== 'running' && body;
  };
  return waitFor(`operation ${id} to end`, poll, deadlineMs);
}

/** Lists the app's containers, as this host sees them. */
export async function containersOf(host: RealHost, name: string): Promise<readonly Container[]> {
  const [stack, app] = name.split('/');
  return itemsOf(host, `/v1/containers?stack=${stack}&app=${app}`);
}

/** Deletes the app and waits until it is gone. */
export async function deleteApp(host: RealHost, name: string): Promise<void> {
  succeeded(await ended(host, accepted(await host.api<AppOperation>('DELETE', pathOf(name)))));
}

/** Waits until every host's response for a path matches. A write takes a moment to reach the other hosts. */
export async function shownByAll<T = Record<string, unknown>>(
  hosts: readonly RealHost[],
  path: string,
  isMatch: (response: { readonly status: number; readonly body: T }) => boolean,
): Promise<void> {
  for (const host of hosts)
    await waitFor(`${host.name} to know of ${path}`, async () => isMatch(await host.api<T>('GET', path)));
}

/** Returns the first page of a list. */
export async function itemsOf<T>(host: RealHost, path: string): Promise<readonly T[]> {
  const { body, status } = await host.api<{ items: readonly T[] }>('GET', path);
  if (status !== 200) throw new Error(`${path} returned ${status}: ${JSON.stringify(body)}`);
  return body.items;
}

/** Everything that deploys leave on one host: Docker containers, catalog records and reserved capacity. */
export interface Traces {
  readonly engines: readonly string[];
  readonly containers: readonly string[];
  readonly apps: readonly string[];
  readonly operations: number;
  readonly promisedBytes: number;
  readonly heldBytes: number;
  readonly promisedCpuMilli: number;
}

/** Collects each host's traces from its Docker engine, its ledger and its API. */
export async function tracesOf(cluster: RealCluster): Promise<readonly Traces[]> {
  return Promise.all(
    cluster.hosts.map(async (host) => {
      const { capacity } = (await host.api<HostBody>('GET', `/v1/hosts/${host.name}`)).body;
      const { promisedBytes, heldBytes, promisedCpuMilli } = capacity;
      const apps = await itemsOf<{ stack: string; name: string }>(host, '/v1/apps');
      return {
        engines: (await host.containers()).map(({ name }) => name).sort(),
        containers: (await itemsOf<Container>(host, '/v1/containers')).map(({ name }) => name).sort(),
        apps: apps.map(({ stack, name }) => `${stack}/${name}`).sort(),
        operations: (await itemsOf(host, '/v1/operations')).length,
        promisedBytes,
        heldBytes,
        promisedCpuMilli,
      };
    }),
  );
}

interface HostBody {
  readonly capacity: { readonly promisedBytes: number; readonly heldBytes: number; readonly promisedCpuMilli: number };
}
