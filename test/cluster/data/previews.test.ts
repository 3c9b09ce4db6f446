import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Previews } from '../../../protocol/schemas/data/preview.ts';
import { itemsOf } from '../../framework/deploys.ts';
import { giteaProgram, startGitea } from '../../framework/gitea.ts';
import { pushBaseImage } from '../../framework/real-builds.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

/** What other tests write to this machine's disk counts against a build's disk limit. */
const buildLimits = { memoryBytes: 128 * 2 ** 20, cpuMilli: 1_000, diskBytes: 2 ** 40 };
const compose = `services:
  web:
    build: web
    environment: [MODE]
    volumes: ["data:/www/data"]
    stop_grace_period: 1s
    x-shoal: { releaseCommand: "grep -v broken /www/page" }
volumes: { data: { name: shop-data } }
networks: { default: { name: backend } }
`;

if (giteaProgram === undefined) it.todo('previews with a real Gitea: they need gitea, or micromamba to install it');

describe.runIf(giteaProgram)('a pull request on Gitea', () => {
  let cluster: RealCluster;
  let gitea: Awaited<ReturnType<typeof startGitea>>;
  let repository: Awaited<ReturnType<typeof gitea.createRepository>>;
  const shoal = (line: string) => cluster.host(1).exec('shoal', ...line.split(' '));
  const curl = (host: string, ...flags: string[]) =>
    cluster
      .host(1)
      .exec('curl', '-skm3', '--resolve', `${host}:443:${cluster.host(1).ip}`, ...flags, `https://${host}/page`);
  const serves = (host: string, page: string) =>
    waitFor(`${host} to serve "${page}"`, async () => (await curl(host, '-ual:secret')) === page, 120_000);
  const previews = async () => (await cluster.host(1).api<Previews>('GET', '/v1/stacks/shop/previews')).body.items;

  async function send(method: string, path: string, body: object): Promise<void> {
    const response = await cluster.host(1).api(method, path, { body });
    expect(response.status, JSON.stringify(response.body)).toBeLessThan(300);
  }
  async function shows(commit: string, expected: object): Promise<void> {
    const outcome = async () =>
      (await repository.statusesOf(commit)).find(({ description }) => !description.startsWith('Building'));
    const status = await waitFor(`the outcome of ${commit}`, outcome, 120_000);
    expect(status, status.description).toMatchObject(expected);
  }
  const saying = (status: string, text: string) => ({ status, description: expect.stringContaining(text) });

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'v', hosts: 1 });
    [gitea] = await Promise.all([startGitea(cluster), pushBaseImage(cluster.host(1), 'team/base')]);
    repository = await gitea.createRepository('shop');
  });

  afterAll(async () => {
    await gitea?.[Symbol.asyncDispose]();
    await cluster?.down();
  });

  it('starts from a stack whose commit has a status', async () => {
    const files = { 'compose.yaml': compose, 'web/Dockerfile': 'FROM team/base:1\nCOPY page /www/\n' };
    const commit = await repository.push('main', { ...files, 'web/page': 'production' });
    await shoal('setting set ingress --domain apps.test');
    await send('PATCH', '/v1/stacks/shop', {});
    await shoal('team set red');
    await shoal('stack transfer shop red --yes');
    for (const name of ['namespace team', 'domain shop.test']) await shoal(`team transfer ${name} red`);
    await shoal('team grant red host-access');
    await send('PUT', '/v1/stacks/shop/secrets/git', { value: gitea.token });
    await send('PUT', '/v1/stacks/shop/git', {
      url: repository.url,
      auth: { type: 'token', secret: 'git' },
      routes: ['web=shop.test:80'],
      set: { MODE: 'live' },
      pollIntervalMs: 0,
      buildLimits,
    });
    await send('PUT', '/v1/stacks/shop/forge/webhook', { origin: 'http://127.0.0.1:7420' });
    await cluster.host(1).exec('sh', '-c', 'echo MODE=sandbox | shoal stack preview set shop --enable --env-file -');
    await shows(commit, saying('pending', 'network=backend'));
    await shoal('stack deploy shop --yes');
    await expect
      .poll(() => repository.statusesOf(commit), { timeout: 120_000 })
      .toMatchObject([{ context: 'shoal/shop', status: 'success', target_url: 'https://shop.test' }]);
  });

  it('gets a preview, whose URL the forge shows', async () => {
    const commit = await repository.push('new', { 'web/page': 'first' });
    await repository.openPullRequest('new');
    await shows(commit, {
      context: 'shoal/shop/preview',
      status: 'success',
      target_url: 'https://shop-pr-1.apps.test',
    });
    await serves('shop-pr-1.apps.test', 'first');
    await serves('shop.test', 'production');
    expect(await shoal('stack preview show shop')).toMatch(/1 +running +shop-pr-1 +https:\/\/shop-pr-1.apps.test/);
  });

  it("has neither production's variables nor its data, and cannot connect to it", async () => {
    const inWeb = (stack: string, script: string) =>
      cluster.host(1).exec('shoal', 'exec', `${stack}/web`, '--', 'sh', '-c', script);
    const address = (await inWeb('shop', 'touch /www/data/orders; hostname -i')).trim();
    const script = `echo $MODE $SHOAL_PULL_REQUEST $(ls /www/data) $(timeout 2 wget -qO- http://${address}/page)`;
    await waitFor(
      'production to reach itself',
      async () => (await inWeb('shop', script)) === 'live orders production\n',
    );
    expect(await inWeb('shop-pr-1', script)).toBe('sandbox 1\n');
  });

  it('asks for a password as soon as production does', async () => {
    const options = { policies: [{ basicAuth: [{ name: 'al', password: 'secret' }] }] };
    await send('POST', '/v1/stacks/shop/apps/web/routes', { host: 'shop.test', targetPort: 80, options });
    await waitFor('a refusal', async () => (await curl('shop-pr-1.apps.test')).includes('401'));
    await serves('shop-pr-1.apps.test', 'first');
  });

  it('shows why a commit is refused', async () => {
    const privileged = compose.replace('build: web', 'build: web\n    privileged: true');
    await shows(
      await repository.push('new', { 'compose.yaml': privileged }),
      saying('failure', 'a preview has no grants'),
    );
  });

  it('runs the release command, and gets a push that came while the agent was down', { tags: 'long' }, async () => {
    await shows(
      await repository.push('new', { 'compose.yaml': compose, 'web/page': 'broken' }),
      saying('failure', 'The deploy failed'),
    );
    await cluster.host(1).stop('agent', 'KILL');
    await repository.push('new', { 'web/page': 'second' });
    await serves('shop-pr-1.apps.test', 'first');
    await cluster.host(1).start('agent');
    await serves('shop-pr-1.apps.test', 'second');
  });

  it('waits for an approval if it comes from a fork or through AGit', { tags: 'long' }, async () => {
    await repository.fork();
    const commit = await repository.push('idea', { 'web/page': 'reviewed' }, 'fork');
    await repository.openPullRequest('stranger:idea');
    // Gitea then lists the AGit request as if it came from that branch.
    await repository.push('stranger/topic', {});
    await shows(await repository.push('topic', { 'web/page': 'agit' }, 'agit'), saying('pending', 'approve shop 3'));
    await shows(commit, saying('pending', `approve shop 2 --commit ${commit}`));
    await shoal(`stack preview approve shop 2 --commit ${commit}`);
    await shows(
      await repository.push('idea', { 'web/page': 'unreviewed' }, 'fork'),
      saying('pending', 'approve shop 2'),
    );
    await serves('shop-pr-2.apps.test', 'reviewed');
  });

  it('leaves nothing behind when it is closed', async () => {
    for (const { number } of await previews()) await repository.setPullRequest(number, 'closed');
    const host = cluster.host(1);
    const leftovers = async () => {
      const lists = ['stacks', 'stacks', 'networks', 'builds', 'repositories'].map((kind) =>
        itemsOf(host, `/v1/${kind}`),
      );
      const all = await Promise.all([...lists, host.containers(), host.docker.listVolumes()]);
      return JSON.stringify(all).match(/.{0,40}shop-pr-.{0,40}/g);
    };
    await expect.poll(leftovers, { timeout: 120_000, interval: 500 }).toBeNull();
    await serves('shop.test', 'production');
  });
});
