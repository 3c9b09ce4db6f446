import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { type RealCluster, spawnInCluster } from '../../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';

const POLLER = join(resolve(import.meta.dirname), 'poller.ts');
/** Endpoint updates are delayed by this long after a Docker event, so that bursts of events are batched. */
const SOON_MS = 20;

export interface Tally {
  readonly requests: number;
  readonly failed: number;
}

/**
 * Sends requests to apps from h1. Like a load balancer, it learns their endpoints from Docker events.
 */
export class Clients {
  readonly #apps: readonly string[];
  readonly #streams: NodeJS.ReadableStream[] = [];
  readonly #places = new Map<string, Readonly<Record<string, readonly string[]>>>();
  readonly #process: ReturnType<typeof spawnInCluster>;
  readonly #output: Promise<string>;
  #timer: NodeJS.Timeout | undefined;

  private constructor(cluster: RealCluster, apps: readonly string[]) {
    this.#apps = apps;
    this.#process = spawnInCluster(cluster, 'exec', 'h1', '--', process.execPath, POLLER);
    this.#output = text(this.#process.stdout ?? process.stdin);
  }

  static async start(cluster: RealCluster, apps: readonly string[]): Promise<Clients> {
    const clients = new Clients(cluster, apps);
    await Promise.all(cluster.hosts.map((host) => clients.#follow(host)));
    return clients;
  }

  /** Stops the clients and returns their request counts by app. */
  async stop(): Promise<Readonly<Record<string, Tally>>> {
    clearTimeout(this.#timer);
    for (const stream of this.#streams) (stream as NodeJS.ReadableStream & { destroy?: () => void }).destroy?.();
    this.#process.stdin?.end();
    return JSON.parse(await this.#output);
  }

  async #follow(host: RealHost): Promise<void> {
    const stream = await host.docker.getEvents({ filters: { type: ['container'], event: ['start', 'die'] } });
    this.#streams.push(stream);
    stream.on('data', () => void this.#refresh(host));
    // The event stream ends when the host fails, so its endpoints are removed.
    const lost = () => {
      this.#places.delete(host.name);
      this.#publishEndpoints();
    };
    stream.on('error', lost);
    stream.on('end', lost);
    await this.#refresh(host);
  }

  async #refresh(host: RealHost): Promise<void> {
    const containers = await host.docker.listContainers().catch(() => []);
    const found: Record<string, string[]> = {};
    for (const app of this.#apps) {
      found[app] = containers
        .filter(({ Names }) => Names.some((name) => name.includes(app)))
        .flatMap(({ Ports }) =>
          Ports.flatMap(({ PublicPort }) => (PublicPort === undefined ? [] : `${host.ip}:${PublicPort}`)),
        );
    }
    this.#places.set(host.name, found);
    this.#publishEndpoints();
  }

  #publishEndpoints(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      const all = Object.fromEntries(
        this.#apps.map((app) => [app, [...new Set([...this.#places.values()].flatMap((places) => places[app] ?? []))]]),
      );
      this.#process.stdin?.write(`${JSON.stringify(all)}\n`);
    }, SOON_MS);
  }
}

export const failedOf = (tallies: Readonly<Record<string, Tally>>): number =>
  Object.values(tallies).reduce((sum, { failed }) => sum + failed, 0);
