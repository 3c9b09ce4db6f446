import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { type Digest, isDigest } from '../../protocol/digest.ts';
import { type Blob, type Image, imageOf, wholeBlob } from './random-image.ts';
import { type RealCluster, TEST_IMAGES } from './real-cluster.ts';
import { RealHost } from './real-host.ts';
import { RegistryClient } from './registry-client.ts';

const PORT = 5000;
const MAX_LAYER_BYTES = 64 * 1024 ** 2;

/** A request from the registry's access log. */
export interface UpstreamRequest {
  /** The client's IP address. */
  readonly from: string;
  readonly method: string;
  readonly path: string;
  readonly status: number;
  readonly bodyBytes: number;
}

/** The requests and bytes that a registry served for one blob. */
export interface BlobTraffic {
  readonly gets: number;
  readonly bytes: number;
}

/** The test cluster's upstream registry (`scripts/cluster registry`). */
export class Upstream {
  /** The prefix of references that go through the mesh. It has no port, because Docker allows one only at the start of a reference. */
  readonly host = 'registry.test';
  /** The prefix of references that go directly to the registry. */
  readonly address = `registry.test:${PORT}`;
  /** The registry's machine, for injecting faults and running commands. */
  readonly machine: RealHost;
  /** A client that bypasses the registry's link and bandwidth limit. Its requests come from 127.0.0.1. */
  readonly client: RegistryClient;
  readonly #cluster: RealCluster;

  private constructor(cluster: RealCluster, machine: RealHost, client: RegistryClient) {
    this.#cluster = cluster;
    this.machine = machine;
    this.client = client;
  }

  /** Starts the registry, or restarts it with a different login. @param login `user:password` */
  static async start(cluster: RealCluster, login?: string): Promise<Upstream> {
    await cluster.script('registry', ...(login === undefined ? [] : ['--login', login]));
    const machine = await RealHost.of('registry', (args) => cluster.script(...args));
    return new Upstream(cluster, machine, new RegistryClient(await machine.tunnel(PORT), login));
  }

  /** Configures this registry as an upstream of the mesh, through any host. */
  async introduceTo(host: RealHost, login: { username?: string; password?: string } = {}): Promise<void> {
    const path = `/v1/upstreams/${encodeURIComponent(this.host)}`;
    const { status, body } = await host.api('PUT', path, { body: { url: `http://${this.address}`, ...login } });
    if (status >= 300) throw new Error(`PUT ${path} returned ${status} ${JSON.stringify(body)}`);
  }

  /** Returns all finished requests since the registry was created, oldest first. */
  async requests(): Promise<readonly UpstreamRequest[]> {
    return parseAccessLog(await this.#cluster.script('logs', 'registry', 'registry'));
  }

  /** Stops the registry. Its content is kept until the cluster is removed. */
  async stop(): Promise<void> {
    await this.#cluster.script('registry', 'off');
  }

  /** Closes this process's connections to the registry. `await using` calls it. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.machine.close();
  }
}

/** Returns the test image that serves its `version` on port 80, with extra layers on top. */
export async function runnableImage(version: 1 | 2 | 3, more: readonly Blob[] = []): Promise<Image> {
  const read = { encoding: 'buffer', maxBuffer: MAX_LAYER_BYTES } as const;
  const { stdout } = await promisify(execFile)('tar', ['-xOf', TEST_IMAGES, './layer.tar'], read);
  return imageOf([wholeBlob(stdout), ...more], ['serve'], [`VERSION=${version}`]);
}

/** Combined log format: `ADDRESS - USER [TIME] "METHOD PATH PROTOCOL" STATUS BYTES "REFERER" "AGENT"`. */
function parseAccessLog(log: string): readonly UpstreamRequest[] {
  const lines = log.matchAll(/^(\S+) \S+ \S+ \[[^\]]*\] "(\w+) (\S+) [^"]*" (\d+) (\d+)/gm);
  return [...lines].map(([, from = '', method = '', path = '', status, bodyBytes]) => {
    return { from, method, path, status: Number(status), bodyBytes: Number(bodyBytes) };
  });
}

/** Counts the GET requests from hosts and the bytes sent, per blob. */
export function blobTraffic(requests: readonly UpstreamRequest[]): ReadonlyMap<Digest, BlobTraffic> {
  const traffic = new Map<Digest, BlobTraffic>();
  for (const { from, method, path, bodyBytes } of requests) {
    const digest = path.split('/blobs/')[1] ?? '';
    if (method !== 'GET' || from === '127.0.0.1' || !isDigest(digest)) continue;
    const { gets, bytes } = traffic.get(digest) ?? { gets: 0, bytes: 0 };
    traffic.set(digest, { gets: gets + 1, bytes: bytes + bodyBytes });
  }
  return traffic;
}
