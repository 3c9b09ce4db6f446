/** @module-tag long */
import { spawnSync } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CreatedAccessToken } from '../../../../protocol/schemas/foundation/user.ts';
import { hasDockerCompose, pullWithoutShoal } from '../../../apps/docker-compose.ts';
import { createSite } from '../../../apps/project.ts';
import { RealCluster } from '../../../framework/real-cluster.ts';
import { rootShell } from '../../../framework/root-shell.ts';

// h1 is a busy server: Traefik, two Compose projects behind it, single containers, and at the end a swarm.

const IMAGES = ['traefik:v3', 'postgres:15', 'redis:7', 'nginx:1'];
const PASSWORD = 'sup3r-secret';
const canRun = hasDockerCompose && spawnSync('micromamba', ['--version']).status === 0;
if (!canRun) it.todo('shoal adopt with Docker Compose and Traefik: they need micromamba');

let cluster: RealCluster;
let folder: string;

const { on, eventually } = rootShell(() => cluster);
const h1 = (line: string) => on('h1', `cd ${folder}\n${line}`);
const running = async () => (await h1("docker ps --format '{{.Names}}'")).split('\n').sort();
const statusOf = (name: string) =>
  `curl -s -m 5 -o /dev/null -w '%{http_code}' -H 'Host: ${name}.example.com' localhost`;
const serves = (name: string) => eventually('h1', statusOf(name)).toBe('200');

/** Requests a site without a pause while `work` runs, and returns the statuses that it got. */
async function statusesDuring(name: string, work: () => Promise<unknown>): Promise<string[]> {
  const load = h1(`touch load; while [ -e load ]; do ${statusOf(name)} || true; echo; sleep 0.05; done | sort -u`);
  await work().finally(() => h1('rm -f load'));
  return (await load).split('\n');
}

describe.runIf(canRun)('shoal adopt', () => {
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'ad', hosts: 2 });
    folder = join(cluster.diskOf(cluster.host(1)), 'projects');
    await cp(join(import.meta.dirname, 'projects'), folder, { recursive: true });
    await createSite(cluster, IMAGES);
    await pullWithoutShoal(cluster, cluster.host(1), IMAGES);
    await h1(`echo DB_PASSWORD=${PASSWORD} > shop/.env
      for each in proxy shop blog; do (cd $each && SOCKET=\${DOCKER_HOST#unix://} docker-compose up --detach 2>&1); done
      rm -r blog`);
  });
  afterAll(() => cluster?.down());

  async function expectShopData(): Promise<void> {
    await eventually('h2', "shoal exec shop/db -- psql -U shop -Atc 'TABLE t'").toBe('42');
    await eventually('h2', 'shoal exec shop/cache -- redis-cli get key').toBe('saved');
    await eventually('h2', 'shoal exec shop/web -- cat /uploads/photo').toBe('a photo');
  }

  it('begins with a server that has data', async () => {
    await eventually(
      'h1',
      "docker exec shop-db-1 psql -h 127.0.0.1 -U shop -c 'CREATE TABLE t AS SELECT 42'",
    ).toBeTruthy();
    await h1("docker exec shop-cache-1 sh -c 'redis-cli set key saved && redis-cli save'");
    for (const name of ['shop', 'blog']) await serves(name);
  });

  it('lists the projects without their secrets, and only for a mesh admin', async () => {
    const before = await running();
    const text = await h1('shoal adopt 2>&1; shoal adopt --json; shoal adopt shop --dry-run 2>&1');
    expect(text).toMatch(/project blog becomes stack blog\n +from its containers/);
    expect(text).toContain('shop.example.com will have no trusted certificate');
    expect(text).not.toContain(PASSWORD);
    expect(await running()).toEqual(before);
    const request = { body: { name: 'ci', meshRole: 'guest' } };
    const { body } = await cluster.host(1).api<CreatedAccessToken>('POST', '/v1/access-tokens', request);
    await expect(h1(`(umask 077; echo ${body.token} > token); SHOAL_TOKEN_FILE=token shoal adopt`)).rejects.toThrow(
      /not allowed|admin/i,
    );
  });

  it('takes over one project on its data, while Traefik serves both', async () => {
    const adopt = async () => expect(await h1('shoal adopt shop --yes')).toMatch(/shop was down for \d/);
    expect(await statusesDuring('blog', adopt)).toEqual(['200']);
    await serves('shop');
    await expectShopData();
    expect(await h1("docker exec blog-site-1 sh -c 'echo PING | timeout 3 nc cache 6379'")).toBe('+PONG');
    await h1('shoal exec shop/web -- timeout 3 wget -qO- site/whoami');
    expect(await h1('shoal export 2>/dev/null > mesh.yaml; shoal apply -f mesh.yaml --dry-run 2>&1')).toBe(
      'nothing to change',
    );
  });

  it('kills and reports the old containers when Docker Compose starts them', async () => {
    await h1('cd shop; docker-compose start cache 2>&1');
    await eventually('h2', 'shoal status || true').toContain('The old container shop-cache-1 was started again');
    expect(await running()).not.toContain('shop-cache-1');
  });

  it('replaces Traefik with the last project, and brings it back with an undo', async () => {
    await h1('shoal adopt blog --yes');
    expect(await running()).not.toContain('proxy-traefik-1');
    for (const name of ['shop', 'blog']) await serves(name);
    await h1('shoal exec shop/web -- timeout 3 wget -qO- site/whoami');
    await on('h2', 'shoal adopt --undo blog --yes');
    expect(await running()).toEqual(expect.arrayContaining(['proxy-traefik-1', 'blog-site-1']));
    for (const name of ['shop', 'blog']) await serves(name);
    await h1('shoal adopt blog --yes; shoal adopt --remove-old blog --yes');
  });

  it('starts the old container again if the new one does not become healthy', async () => {
    await h1(`docker run -d --name fragile --restart always --health-cmd 'test -e /ok' --health-interval 1s shoal-test:2
      docker exec fragile touch /ok`);
    const failure = /written files outside its volumes.*\/ok.*The old containers of fragile run again/s;
    await expect(h1('shoal adopt fragile --yes --healthy-deadline 10s')).rejects.toThrow(failure);
    expect(await h1("docker inspect -f '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' fragile")).toBe(
      'running always',
    );
    expect(await h1('docker rm -f fragile; shoal stack ls -q')).not.toMatch(/\nfragile/);
  });

  it('never runs old and new containers together after a power cut in the middle', async () => {
    // It ignores SIGTERM, so that its stop takes a while.
    const script = 'while sleep 0.05; do hostname >> /data/log; done';
    await h1(`docker run -d --name writer --restart always --stop-timeout 20 -v writer:/data shoal-test:3 sh -c '${script}'
      shoal adopt writer --yes --detach`);
    await eventually('h1', "docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' writer").toBe('no');
    await cluster.script('off', 'h1');
    await cluster.script('on', 'h1');
    await eventually('h1', 'shoal op ls -q').toBe('');
    await eventually('h1', 'shoal exec writer/writer -- uniq /data/log | wc -l').toBe('2');
    expect((await running()).filter((name) => /writer|^shop-.*-1$|traefik/.test(name))).toHaveLength(1);
    await expectShopData();
    for (const name of ['shop', 'blog']) await serves(name);
  });

  it('moves a directory like any volume, and leaves it where it was', async () => {
    await h1('shoal adopt --remove-old shop --yes');
    await h1('shoal backup create shop; shoal host drain h1 --move-volumes --wait; shoal host uncordon h1');
    await h1('cd shop; shoal up');
    await expectShopData();
    expect(await on('h2', 'docker ps')).toContain('shop-web-0');
    await h1('shoal stack rm shop --volumes --purge --yes');
    await eventually('h1', 'docker volume ls').not.toContain('shop');
    expect(await h1('cat shop/uploads/photo')).toBe('a photo');
  });

  it('scales a Swarm stack to 0 with its secret and its data, and back', async () => {
    const replicas = "docker service ls --format '{{.Replicas}}' | xargs";
    await h1(`docker swarm init --advertise-addr ${cluster.host(1).ip}
      printf ${PASSWORD} | docker secret create key -
      docker stack deploy --resolve-image never -c swarm.yaml store`);
    await eventually('h1', replicas).toBe('2/2 1/1');
    await h1("docker exec $(docker ps -qf name=store_kv) sh -c 'redis-cli set key saved && redis-cli save'");
    await h1('shoal adopt store --yes');
    expect(await h1(replicas)).toBe('0/0 0/0');
    expect(
      await on('h2', `curl -s ${cluster.host(2).ip}:8090; shoal exec store/api -- cat /run/secrets/key`),
    ).toContain(PASSWORD);
    await h1('shoal exec store/kv -- redis-cli append key +new; shoal adopt --undo store --yes');
    await eventually('h1', replicas).toBe('2/2 1/1');
    await eventually('h1', 'docker exec $(docker ps -qf name=store_kv) redis-cli get key').toBe('saved+new');
  });
});
