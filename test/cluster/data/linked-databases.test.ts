import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { giteaProgram, startGitea } from '../../framework/gitea.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

const composeOf = (note: string) => `services:
  web:
    image: postgres:15
    entrypoint: [sleep, infinity]
    environment:
      DB: \${DATABASE_URL:?}
      NOTE: ${note}
    stop_grace_period: 1s
    x-shoal:
      releaseCommand: [sh, -c, 'psql "$$DB" -c "CREATE TABLE IF NOT EXISTS notes (v text); INSERT INTO notes VALUES (''$$NOTE'')"']
    deploy: { placement: { constraints: [node.hostname == h1] } }
`;

if (giteaProgram === undefined) it.todo('the database of a preview: it needs gitea, or micromamba to install it');

describe('a linked PostgreSQL database', { tags: 'long' }, () => {
  let cluster: RealCluster;
  const attempt = (script: string, input?: string) =>
    runInCluster(cluster, 'h1', ['bash', '-ec', `cd ${cluster.diskOf(cluster.host(1))}; ${script}`], input);
  async function run(script: string, input?: string): Promise<string> {
    const { exitCode, out, err } = await attempt(script, input);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return out.trim();
  }
  const up = (note: string) => run('mkdir -p shop; cd shop; cat >compose.yaml; shoal up shop --yes', composeOf(note));
  const notesOf = (stack: string) =>
    run(`shoal exec -i ${stack}/web -- sh`, `psql -At "$DATABASE_URL" -c 'SELECT v FROM notes'`);
  /** Connects by address, so that only the firewall decides. */
  async function canReach(from: string, to: string): Promise<boolean> {
    const address = await run(`shoal exec ${to} -- hostname -i`);
    const script = `timeout 2 bash -c ': </dev/tcp/${address}/5432' 2>&1; echo $?`;
    return /^0$|refused/.test(await run(`shoal exec -i ${from} -- sh`, script));
  }

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'k', hosts: 2 });
    await cluster.script('registry');
    await cluster.script('registry', 'push', 'postgres:15');
    await run(
      'shoal image upstream set docker.io --url http://registry.test:5000; shoal setting set ingress --domain apps.test',
    );
    await run('shoal db create data/db --engine postgres --version 15 --constraint host==h2');
  });

  afterAll(() => cluster?.down());

  it('serves the first release command of a stack on another host, and its redeploys', async () => {
    await run('shoal db link data/db shop');
    await up('one');
    await up('two');
    expect(await notesOf('shop')).toBe('one\ntwo');
    const { password } = JSON.parse(await run('shoal db show data/db --url --json'));
    expect(
      await run(
        'shoal stack show shop; shoal db show data/db; shoal export --stack shop --with-values; shoal app show shop/web --json',
      ),
    ).not.toContain(password);
    expect((await attempt('shoal db rm data/db --yes')).err).toContain('shoal db unlink data/db shop');
  });

  it('reaches a running app, and only while it is linked', async () => {
    await run('shoal deploy blog/web --image postgres:15 --stop-grace 1s -- sleep infinity');
    expect(await canReach('blog/web', 'data/db')).toBe(false);
    await run('shoal db link data/db blog/web');
    expect(await notesOf('blog')).toBe('one\ntwo');
    expect([await canReach('blog/web', 'data/db'), await canReach('blog/web', 'shop/web')]).toEqual([true, false]);
    await run('shoal db unlink data/db blog/web --no-restart');
    await waitFor('the firewall to close', async () => !(await canReach('blog/web', 'data/db')));
  });

  it.runIf(giteaProgram)('is replaced by an empty one in a preview', async () => {
    await using gitea = await startGitea(cluster);
    const repository = await gitea.createRepository('shop');
    const succeeds = async (commit: string) => {
      const outcome = async () => (await repository.statusesOf(commit)).find(({ status }) => status !== 'pending');
      const { status, description } = await waitFor(`the outcome of ${commit}`, outcome, 120_000);
      expect(status, description).toBe('success');
    };
    const main = await repository.push('main', { 'compose.yaml': composeOf('three') });
    await run('shoal secret set shop/git', gitea.token);
    const body = { url: repository.url, auth: { type: 'token', secret: 'git' }, pollIntervalMs: 10_000 };
    expect((await cluster.host(1).api('PUT', '/v1/stacks/shop/git', { body })).status).toBeLessThan(300);
    await succeeds(main);
    const change = await repository.push('new', { 'compose.yaml': composeOf('preview') });
    await repository.openPullRequest('new');
    await run('shoal stack preview set shop --enable');
    await succeeds(change);
    expect([await notesOf('shop'), await notesOf('shop-pr-1')]).toEqual(['one\ntwo\nthree', 'preview']);
    expect(await canReach('shop-pr-1/web', 'data/db')).toBe(false);
    await run('shoal db ls; shoal stack preview set shop --disable --yes');
    await waitFor(
      'the preview to go',
      async () => !(await run('shoal stack ls; shoal volume ls')).includes('pr-1'),
      60_000,
    );
  });

  it('outlives its stack', async () => {
    const { out, err } = await attempt('shoal stack rm shop --purge --volumes --yes');
    expect(out + err).toContain('database data/db is kept');
    expect(await run('shoal db shell data/db -- -At', 'SELECT v FROM notes')).toContain('one\ntwo');
  });
});
