import { Agent, get } from 'node:http';
import type { Backup } from '../../../../protocol/schemas/data/backups/backup.ts';
import { randomLayer } from '../../../../test/framework/random-image.ts';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { runnableImage } from '../../../../test/framework/upstream.ts';
import { waitForStatus } from '../network/apps.ts';

/** Few backups, versions and runs are kept, so that they stop growing early in a run. */
const KEPT = 2;
const LAYER_BYTES = 100_000;
const VISIT_EVERY_MS = 100;
const VISIT_TIMEOUT_MS = 10_000;
/** One visit in this many opens a connection of its own. */
const NEW_CONNECTION_EVERY = 20;
const SMALL = ['--memory', '32m'];
/** Replaces one of five files of 256 KiB every 5 seconds, and logs a line. */
const WRITER =
  'i=0; while :; do i=$((i + 1)); head -c 262144 /dev/urandom >/data/$((i % 5)); echo wrote $i; sleep 5; done';

/** What users do to a stack: it has a routed app, an app that writes to a volume, a job and a cron job. */
export class Workload {
  readonly done = { deploys: 0, jobs: 0, backups: 0, visits: 0, failedVisits: 0 };
  readonly #cluster: RealCluster;
  #round = 0;

  constructor(cluster: RealCluster) {
    this.#cluster = cluster;
  }

  async setUp(): Promise<void> {
    await this.#deploy();
    await this.#shoal('route', 'add', 'shop/web', 'web.test:80');
    const image = ['--image', 'shoal-test:1', ...SMALL];
    const volume = ['-v', 'data:/data', '--constraint', 'host==h1'];
    await this.#shoal('deploy', 'shop/writer', ...image, ...volume, '--', 'sh', '-c', WRITER);
    await this.#shoal('deploy', 'shop/cron', ...image, '--schedule', '* * * * *', '--', 'echo', 'tick');
    await this.#runJob();
    await this.#shoal('app', 'set', 'shop/web', '--keep-versions', String(KEPT));
    for (const job of ['shop/cron', 'shop/task']) await this.#shoal('app', 'set', job, '--history', String(KEPT));
    await waitForStatus(this.#cluster, 'web', 200);
  }

  /** Deploys a new image, runs a job, and takes a backup, through each host in turn. */
  async round(): Promise<void> {
    this.#round += 1;
    await this.#deploy();
    await this.#runJob();
    await this.#backUp();
  }

  /** Visits the routed app through each host in turn, until the result is disposed of. */
  startVisitors(): Disposable {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    let turn = 0;
    const timer = setInterval(async () => {
      turn += 1;
      const isServed = await visit(this.#hostOf(turn), turn % NEW_CONNECTION_EVERY === 0 ? false : agent, turn);
      this.done.visits += 1;
      if (!isServed) this.done.failedVisits += 1;
    }, VISIT_EVERY_MS);
    return {
      [Symbol.dispose]() {
        clearInterval(timer);
        agent.destroy();
      },
    };
  }

  async #deploy(): Promise<void> {
    const image = await runnableImage(1, [randomLayer(`web-${this.#round}`, LAYER_BYTES)]);
    await (await this.#hostOf(this.#round).registry()).push('shop/web', 'live', image);
    const replicas = ['--replicas', String(this.#cluster.hosts.length)];
    await this.#shoal('deploy', 'shop/web', '--image', 'shop/web:live', ...SMALL, ...replicas);
    this.done.deploys += 1;
  }

  async #runJob(): Promise<void> {
    await this.#shoal('run', 'shop/task', '--image', 'shoal-test:1', ...SMALL, '--', 'echo', 'done');
    this.done.jobs += 1;
  }

  async #backUp(): Promise<void> {
    await this.#shoal('backup', 'create', 'shop');
    this.done.backups += 1;
    const backups: Backup[] = JSON.parse(await this.#shoal('backup', 'ls', 'shop', '--json'));
    const newestFirst = backups.toSorted((a, b) => b.takenAt.localeCompare(a.takenAt));
    for (const { id } of newestFirst.slice(KEPT)) await this.#shoal('backup', 'rm', id, '--yes');
  }

  #shoal(...args: string[]): Promise<string> {
    return this.#hostOf(this.#round).exec('shoal', ...args);
  }

  #hostOf(turn: number): RealHost {
    return this.#cluster.host(1 + (turn % this.#cluster.hosts.length));
  }
}

/** Each visit has another query, as those of crawlers do. */
async function visit(host: RealHost, agent: Agent | false, turn: number): Promise<boolean> {
  const socketPath = await host.tunnel(80).catch(() => undefined);
  if (socketPath === undefined) return false;
  const signal = AbortSignal.timeout(VISIT_TIMEOUT_MS);
  const options = { socketPath, agent, signal, path: `/?visit=${turn}`, headers: { host: 'web.test' } };
  return new Promise((resolve) => {
    const fail = () => resolve(false);
    get(options, (response) => resolve(response.on('error', fail).resume().statusCode === 200)).on('error', fail);
  });
}
