import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { PostgresWriter } from '../../framework/postgres-writer.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

const compose = `services:
  web:
    image: postgres:15
    entrypoint: [sleep, infinity]
    stop_grace_period: 1s
    environment: { STRIPE_KEY: "\${STRIPE_KEY}", NOTE: "\${NOTE:-first}" }
    volumes: ["files:/files"]
    x-shoal: { releaseCommand: [sh, -c, 'echo ran >>/files/releaseCommands'] }
  site:
    image: test/nginx:1
    ports: ["80:80"]
    x-shoal: { routes: [{ route: "shop.test:80" }] }
  mail:
    image: test/nginx:1
    entrypoint: ["true"]
    x-shoal: { schedule: "* * * * *" }
volumes: { files: {} }
`;

describe('a fork of a stack with files and a linked PostgreSQL database', { tags: 'long' }, () => {
  let cluster: RealCluster;
  const attempt = (script: string, input?: string) =>
    runInCluster(cluster, 'h1', ['bash', '-ec', `cd ${cluster.diskOf(cluster.host(1))}; ${script}`], input);
  async function run(script: string, input?: string): Promise<string> {
    const { exitCode, out, err } = await attempt(script, input);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return out.trim();
  }
  const inside = (app: string, script: string) => run(`shoal exec -i ${app} -- sh`, script);
  const statusOf = (name: string) =>
    run(
      `curl -sk --noproxy '*' --resolve ${name}:443:${cluster.host(1).ip} -o /dev/null -w '%{http_code}' https://${name}/ || true`,
    );
  const runsOf = async (stack: string): Promise<string[]> =>
    (
      await cluster.host(1).api<{ items: { state: string }[] }>('GET', `/v1/runs?stack=${stack}&app=mail`)
    ).body.items.map(({ state }) => state);

  /** Lists what an app can reach. It connects by address, so that only the firewall decides. */
  async function reachedFrom(app: string): Promise<string[]> {
    const [registry] = (await run('getent hosts registry.test')).split(' ');
    const targets = {
      outside: `${registry}/5000`,
      ingress: `${cluster.host(1).ip}/443`,
      database: `${await run('shoal exec data/db -- hostname -i')}/5432`,
      site: `${await run('shoal exec shop/site -- hostname -i')}/80`,
    };
    const script = Object.entries(targets).map(
      ([name, to]) => `timeout 2 bash -c ': </dev/tcp/${to}' 2>/dev/null && echo ${name} &`,
    );
    return (await inside(app, [...script, 'wait'].join('\n'))).split('\n').filter(Boolean).sort();
  }

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'f', hosts: 2 });
    await cluster.pushImages('nginx');
    await cluster.script('registry');
    await cluster.script('registry', 'push', 'postgres:15');
    await run(
      'shoal image upstream set docker.io --url http://registry.test:5000; shoal setting set ingress --domain apps.test',
    );
    await run(
      'shoal db create data/db --engine postgres --version 15 --constraint host==h2; shoal db link data/db shop',
    );
    await run(
      'mkdir -p shop; cd shop; cat >compose.yaml; echo STRIPE_KEY=sk_live_1234 >.env; shoal up shop --yes',
      compose,
    );
  });

  afterAll(() => cluster?.down());

  it('has every committed row and file, and only what it was given', async () => {
    await inside('shop/web', 'echo uploaded >/files/photo');
    await using writer = await PostgresWriter.start({ hosts: cluster.hosts, app: 'data/db' });
    const startMs = Date.now();
    const { exitCode, out, err } = await attempt('shoal stack fork shop copy');
    expect(exitCode, out + err).toBe(0);
    expect(out + err).toMatch(
      /random values: STRIPE_KEY[\s\S]*https:\/\/site-copy.apps.test|site-copy.apps.test[\s\S]*STRIPE_KEY/,
    );
    await writer.waitForRows(20);
    const [{ name }] = JSON.parse(await run('shoal db ls copy --json'));
    await writer.verify({ hosts: cluster.hosts, app: `copy/${name}` }, startMs);
    const count = Number(await inside('copy/web', 'psql -At "$DATABASE_URL" -c "SELECT count(*) FROM written"'));
    expect(count).toBeLessThan(writer.committedBefore().length);
    expect(await inside('copy/web', 'cat /files/photo /files/releaseCommands')).toBe('uploaded\nran');
    expect(await inside('copy/web', 'env')).not.toContain('sk_live');
  });

  it('stays confined after a redeploy and a restart of the agents', async () => {
    expect(await reachedFrom('shop/web')).toEqual(['database', 'ingress', 'outside', 'site']);
    expect(await reachedFrom('copy/web')).toEqual([]);
    await run('shoal stack env set copy NOTE=second');
    for (const host of cluster.hosts) {
      await host.stop('agent');
      await host.start('agent');
    }
    await waitFor(
      'the fork',
      async () => (await attempt('shoal exec copy/web -- printenv NOTE')).out.trim() === 'second',
      60_000,
    );
    expect(await reachedFrom('copy/web')).toEqual([]);
    await expect.poll(() => statusOf('site-copy.apps.test')).toBe('401');
    expect(await statusOf('shop.test')).toBe('200');
    await waitFor(
      'a tick in both stacks',
      async () => (await runsOf('shop')).includes('succeeded') && (await runsOf('copy')).length > 0,
      150_000,
    );
    expect(new Set(await runsOf('copy'))).toEqual(new Set(['skipped']));
  });

  it('opens each limit on request, and leaves nothing behind', async () => {
    await run('shoal stack set copy --lift url --lift network');
    await expect.poll(() => statusOf('site-copy.apps.test')).toBe('200');
    await waitFor('a route out', async () => (await reachedFrom('copy/web')).join() === 'ingress,outside');
    await run('shoal stack rm copy --yes');
    expect(await run('shoal volume ls; shoal db ls; shoal stack ls; shoal backup ls')).not.toMatch(/copy|fork/);
    expect(await inside('shop/web', 'cat /files/photo')).toBe('uploaded');
  });

  it('keeps its files, its domain and its database when both stacks are renamed', async () => {
    await run('shoal stack rename shop store --yes; shoal stack rename data records --yes');
    await run('cd shop; shoal up store --yes');
    expect(await inside('store/web', 'cat /files/photo')).toBe('uploaded');
    expect(await inside('store/web', 'echo "$DATABASE_URL"')).toContain('db.records.internal');
    expect(await inside('store/web', 'psql -At "$DATABASE_URL" -c "SELECT count(*) > 0 FROM written"')).toBe('t');
    await expect.poll(() => statusOf('shop.test')).toBe('200');
  });
});
