import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { vi } from 'vitest';
import type { StackUpdates } from '../../../../protocol/schemas/data/update.ts';
import { BackupServers } from '../../../framework/backup-servers.ts';
import { moveClocks, movePostgresClock, POSTGRES_WITH_CLOCK } from '../../../framework/moved-clock.ts';
import { publishVersion } from '../../../framework/publish-version.ts';
import { RealCluster } from '../../../framework/real-cluster.ts';
import { SmtpServer } from '../../../framework/smtp-server.ts';
import { Upstream } from '../../../framework/upstream.ts';
import { waitFor } from '../../../framework/wait.ts';
import { BackupSite } from '../../data/backup-site.ts';

export const WAIT_MS = 600_000;
export const DAYS_PER_MONTH = 31;
const SHOP = 'shop.test';
const REDIS = { repository: 'library/redis', tag: '7' };

const compose = {
  'x-shoal': { updates: { minAge: '0', healthyFor: '5s' } },
  services: {
    web: {
      image: 'test/python:1',
      command: ['python3', '-c', readFileSync(join(import.meta.dirname, '../replacing/shop.py'), 'utf8')],
      init: true,
      volumes: ['receipts:/receipts'],
      'x-shoal': { routes: [`${SHOP}:8000`] },
    },
    carts: {
      image: 'redis:7',
      pull_policy: 'daily',
      volumes: ['carts:/data'],
      healthcheck: { test: 'redis-cli ping', interval: '10s', retries: 3 },
    },
  },
  volumes: { receipts: {}, carts: {} },
};

/** A shop on real hosts, with the outside world on a machine of its own: a registry, a backup server and a mail server. */
export class Site {
  readonly cluster: RealCluster;
  readonly smtp: SmtpServer;
  readonly shell: BackupSite;
  /** The acknowledged orders. */
  readonly orders: number[] = [];
  /** The hosts that are on. The owner and the visitors use the first. */
  hosts = ['h1', 'h2', 'h3'];
  month = 0;
  readonly #upstream: Upstream;
  readonly #folder: string;
  #lastOrder = 0;

  private constructor(cluster: RealCluster, upstream: Upstream, servers: BackupServers, smtp: SmtpServer) {
    this.cluster = cluster;
    this.smtp = smtp;
    this.shell = new BackupSite(cluster, servers);
    this.#upstream = upstream;
    this.#folder = servers.folder;
  }

  /** `cleanup` gets everything that this starts. */
  static async open(cleanup: AsyncDisposableStack): Promise<Site> {
    const cluster = cleanup.adopt(await RealCluster.up({ purpose: 'y', hosts: 3, memory: '4g' }), (each) =>
      each.down(),
    );
    cleanup.defer(() => void vi.unstubAllEnvs());
    const upstream = cleanup.use(await Upstream.start(cluster));
    const pid = (await cluster.script('pid', 'registry')).trim();
    const ip = (await cluster.script('ip', 'registry')).trim();
    const servers = cleanup.use(await BackupServers.start(pid, ip));
    const smtp = cleanup.use(await SmtpServer.start({ pid, ip, security: 'none', hasLogin: false }));
    const site = new Site(cluster, upstream, servers, smtp);
    await cluster.script('registry', 'push', 'postgres:15', 'postgres:15-first', 'redis:7', 'redis:7-first');
    await publishVersion(upstream, { repository: 'library/postgres', tag: '15' }, POSTGRES_WITH_CLOCK);
    await cluster.pushImages('python');
    await writeFile(join(servers.folder, 'compose.yaml'), JSON.stringify(compose));
    await site.shell.addSftpTarget('main');
    await site.run(`shoal setting set smtp --host ${ip} --port ${smtp.settings.port} --security none --from shoal@example.com
      shoal notify set mail --to ann@example.com
      shoal image upstream set docker.io --url http://registry.test:5000
      shoal db create shop/db --engine postgres --version 15`);
    await site.#moveDatabaseClock();
    await site.run(`shoal restart shop/db
      shoal db link shop/db shop
      echo 'CREATE TABLE orders (n int PRIMARY KEY)' | shoal db shell shop/db
      shoal stack deploy shop --yes
      shoal exec shop/carts -- sh -c 'redis-cli -n 3 set user ann; redis-cli save'
      shoal backup schedule shop --to mesh --to main
      shoal backup drill shop --schedule @monthly
      shoal deploy blog/web --image shoal-test:1 --replicas 3`);
    await waitFor('the first order', () => site.order(), WAIT_MS);
    return site;
  }

  run(script: string, host = this.hosts[0]): Promise<string> {
    return this.shell.run(script, host);
  }

  async json<T>(command: string, host = this.hosts[0]): Promise<T> {
    return JSON.parse(await this.run(`shoal ${command} --json`, host));
  }

  /** Places an order through a host. Returns whether it was acknowledged. */
  async order(host = this.hosts[0]): Promise<boolean> {
    const number = ++this.#lastOrder;
    const { exitCode } = await this.shell.attempt(this.#curl(`-X POST https://${SHOP}/${number}`), host);
    if (exitCode === 0) this.orders.push(number);
    return exitCode === 0;
  }

  /** Returns the orders that the shop has in its database, and in its volume. */
  async served(): Promise<{ orders: number[]; receipts: number[] }> {
    return JSON.parse(await waitFor('the shop', () => this.run(this.#curl(`https://${SHOP}/`)), WAIT_MS));
  }

  /** Publishes a version of Redis, restarts the agents a month later, and waits until they have done that month's work. */
  async passMonth(script: string): Promise<StackUpdates['images'][number] | undefined> {
    const digest = await publishVersion(this.#upstream, REDIS, script);
    await this.idle();
    this.month += 1;
    await Promise.all(this.hosts.map((host) => this.cluster.script('stop', host, 'agent')));
    // The lock of an interrupted restic expires after 30 minutes, but restic keeps the real time.
    await this.run('rm -f main/locks/*');
    await this.#moveDatabaseClock();
    await moveClocks(this.#folder, this.month * DAYS_PER_MONTH);
    await Promise.all(this.hosts.map((host) => this.cluster.script('start', host, 'agent')));
    const image = async () =>
      (await this.json<StackUpdates>('stack updates ls shop')).images.find(({ app }) => app === 'carts');
    const hasTried = async () => {
      const found = await image();
      return found?.digest === digest || (found?.newDigest === digest && found.state === 'skipped');
    };
    // Shoal tries an update again 10 minutes after a passing failure.
    await waitFor(`the update of month ${this.month}`, hasTried, 2 * WAIT_MS);
    console.log(
      `month ${this.month}, ${this.orders.length} orders, e-mails: ${this.smtp.mails.map(({ subject }) => subject)}`,
    );
    await this.idle();
    await waitFor('an order', () => this.order(), WAIT_MS);
    return image();
  }

  async idle(): Promise<void> {
    const isIdle = async () =>
      (await this.json<{ state: string }[]>('op ls')).every(({ state }) => state !== 'running');
    await waitFor('all operations to end', isIdle, WAIT_MS);
  }

  /** Shoal does not believe a server whose time is more than a day off. */
  async #moveDatabaseClock(): Promise<void> {
    for (const host of this.hosts) await this.run(movePostgresClock('shop-db-', this.month * DAYS_PER_MONTH), host);
  }

  /** The certificate is from the future for curl, which keeps the real time. */
  #curl(request: string): string {
    return `curl -fsSk --noproxy '*' --max-time 90 --resolve ${SHOP}:443:127.0.0.1 ${request}`;
  }
}
