import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StackUpdates } from '../../../protocol/schemas/data/update.ts';
import { publishVersion } from '../../framework/publish-version.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { Upstream } from '../../framework/upstream.ts';
import { waitFor } from '../../framework/wait.ts';

const SETTINGS = 'x-shoal: { updates: { minAge: "0", healthyFor: 5s } }';
const TIMING = 'interval: 2s, retries: 3, start_period: 60s';
const WAIT_MS = 900_000;

/** A real application, and what its bad versions run before, or instead of, its own entry point. */
interface Application {
  readonly stack: string;
  readonly repository: string;
  readonly tag: string;
  readonly services: string;
  /** Shell scripts for the container of the service `app`. */
  readonly store: string;
  readonly read: string;
  readonly crashing: readonly [script: string, reason: RegExp];
  /** It works on a new installation. */
  readonly dataBreaking: readonly [script: string, reason: RegExp];
}

const GITEA_USER = 'curl -fsS localhost:3000/api/v1/users/ann';
/** A migration that runs with each request. It fails once an author has two posts. */
const WORDPRESS_MIGRATION = `mkdir -p wp-content/mu-plugins; cat >wp-content/mu-plugins/migrate.php <<'PHP'
<?php
global $wpdb;
if ($wpdb->get_var('SHOW TABLES') && $wpdb->query('ALTER TABLE wp_posts ADD UNIQUE (post_author)') === false) wp_die('migration failed');
PHP`;

const applications: readonly Application[] = [
  {
    stack: 'gitea',
    repository: 'gitea/gitea',
    tag: '1',
    services: `
  app:
    image: gitea/gitea:1
    pull_policy: daily
    restart: always
    environment: [GITEA__database__DB_TYPE=sqlite3, GITEA__security__INSTALL_LOCK=true]
    volumes: ["data:/data"]
    healthcheck: { test: "curl -fs localhost:3000/api/healthz", ${TIMING} }
    x-shoal: { updateCheck: "${GITEA_USER}" }`,
    store: 'gosu git gitea admin user create --username ann --password Secret-1234 --email ann@example.com',
    read: GITEA_USER,
    crashing: ['exec gosu git gitea web --removed-option', /removed-option/],
    // It is healthy, on a new and empty database.
    dataBreaking: ['export GITEA__database__PATH=/data/gitea/moved.db', /check command of app failed.*404/s],
  },
  {
    stack: 'wordpress',
    repository: 'library/wordpress',
    tag: '6',
    services: `
  app:
    image: wordpress:6
    pull_policy: weekly
    restart: always
    environment: { WORDPRESS_DB_HOST: db, WORDPRESS_DB_USER: wordpress, WORDPRESS_DB_PASSWORD: example }
    volumes: ["data:/var/www/html"]
    depends_on: { db: { condition: service_healthy } }
    healthcheck: { test: "curl -fs localhost/", ${TIMING} }
  db:
    image: mariadb:10.11
    restart: always
    environment: { MYSQL_DATABASE: wordpress, MYSQL_USER: wordpress, MYSQL_PASSWORD: example, MYSQL_RANDOM_ROOT_PASSWORD: "1" }
    volumes: ["db:/var/lib/mysql"]
    healthcheck: { test: "healthcheck.sh --connect", ${TIMING} }`,
    store:
      "curl -fs 'localhost/wp-admin/install.php?step=2' -d 'weblog_title=ann&user_name=ann&admin_email=ann@example.com&admin_password=Secret-1234&admin_password2=Secret-1234'",
    read: 'curl -fs localhost/',
    crashing: ['echo "LoadModule lost_module /usr/lib/apache2/lost.so" >>/etc/apache2/apache2.conf', /lost\.so/],
    dataBreaking: [WORDPRESS_MIGRATION, /health.*Duplicate entry/s],
  },
  {
    stack: 'redis',
    repository: 'library/redis',
    tag: '7',
    services: `
  app:
    image: redis:7
    pull_policy: every_12h
    restart: always
    volumes: ["data:/data"]
    healthcheck: { test: "redis-cli ping", ${TIMING} }`,
    store: 'redis-cli -n 3 set user ann; redis-cli save',
    read: 'redis-cli -n 3 get user',
    crashing: ['set -- "$@" --loadmodule /usr/lib/lost.so', /lost\.so/],
    dataBreaking: ['set -- "$@" --databases 2', /more than 2 databases/],
  },
];

describe('three real applications that follow their upstream images', { tags: 'long', timeout: 2 * WAIT_MS }, () => {
  let cluster: RealCluster;
  let upstream: Upstream;

  async function run(script: string, input?: string): Promise<string> {
    const command = ['bash', '-ec', `cd ${cluster.diskOf(cluster.host(1))}; ${script}`];
    const { exitCode, out, err } = await runInCluster(cluster, 'h1', command, input);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return out + err;
  }
  const inside = ({ stack }: Application, script: string) => run(`shoal exec -i ${stack}/app -- sh -e`, script);
  const list = async <Item>(path: string) => (await cluster.host(1).api<{ items: Item[] }>('GET', path)).body.items;
  const containersOf = async ({ stack }: Application) =>
    (await list<{ id: string }>(`/v1/containers?stack=${stack}`)).map(({ id }) => id).sort();
  const problems = () => list<{ kind: string; stack?: string }>('/v1/problems');

  /** Publishes a version, and waits for what Shoal does by itself once it has looked up the tag. */
  async function release(application: Application, script: string) {
    const digest = await publishVersion(upstream, application, script);
    const status = async () => (await list<StackUpdates>(`/v1/updates?stack=${application.stack}`))[0];
    const imageIn = (found?: StackUpdates) => found?.images.find(({ app }) => app === 'app');
    // The mesh caches a tag for some seconds.
    await waitFor(
      'the new digest',
      async () => {
        await run(`shoal stack updates ls ${application.stack} --refresh`);
        return imageIn(await status())?.newDigest === digest;
      },
      60_000,
    );
    const hasEnded = async () => {
      const found = await status();
      const { state, why } = imageIn(found) ?? {};
      return found?.operationId === undefined && (state === 'current' || why !== undefined);
    };
    await waitFor(`the update of ${application.stack}`, hasEnded, WAIT_MS);
    return { ...imageIn(await status()), published: digest };
  }

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'u', hosts: 2, memory: '4g' });
    upstream = await Upstream.start(cluster);
    const images = applications.map(({ repository, tag }) => `${repository.replace('library/', '')}:${tag}`);
    await cluster.script('registry', 'push', 'mariadb:10.11', ...images, ...images.map((image) => `${image}-first`));
    await run('shoal image upstream set docker.io --url http://registry.test:5000');
    for (const application of applications) {
      const { stack, services } = application;
      const compose = `${SETTINGS}\nvolumes: { data: {}, db: {} }\nservices:${services}\n`;
      await run(`mkdir -p ${stack}; cd ${stack}; cat >compose.yaml; shoal up ${stack} --yes`, compose);
      await inside(application, application.store);
      await run(`shoal backup create ${stack}`);
    }
  }, WAIT_MS);

  afterAll(async () => {
    await upstream?.[Symbol.asyncDispose]();
    await cluster?.down();
  });

  describe.each(applications)('$stack', (application) => {
    const { stack } = application;

    it.each(['crashing', 'dataBreaking'] as const)('keeps the %s version out of production', async (kind) => {
      const [script, reason] = application[kind];
      const before = await containersOf(application);
      expect(await release(application, script)).toMatchObject({
        state: 'skipped',
        why: { detail: expect.stringMatching(reason) },
      });
      expect(await containersOf(application)).toEqual(before);
      expect(await inside(application, application.read)).toContain('ann');
      const own = async () => (await problems()).filter((each) => each.stack === stack).map((each) => each.kind);
      await expect.poll(own).toEqual(['update.failed']);
    });

    it('deploys the good version after a backup, with its data', async () => {
      const { published, ...image } = await release(application, 'echo good >/tmp/version');
      expect(image).toMatchObject({ state: 'current', digest: published });
      expect(await inside(application, `cat /tmp/version; ${application.read}`)).toMatch(/good[\s\S]*ann/);
      expect(await run(`shoal backup ls ${stack}`)).toMatch(/update/);
      await expect.poll(async () => (await problems()).filter((each) => each.stack === stack)).toEqual([]);
    });
  });

  it('leaves nothing of its trials', async () => {
    for (const host of cluster.hosts) {
      const names = () => host.exec('sh', '-c', 'docker ps -a --format "{{.Names}}"; docker volume ls -q');
      await expect.poll(names, { timeout: 60_000 }).not.toContain('-trial-');
    }
  });
});
