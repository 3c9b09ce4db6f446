import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { outputStream } from '../../../agent/cli/io.ts';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
  const image = `docker.io/library/nginx:1.27@sha256:${'a'.repeat(64)}`;
  api
    .list('GET /v1/stacks', [{ name: 'shop' }])
    .list('GET /v1/hosts', [{ name: 'berlin' }])
    .list('GET /v1/apps', [{ uid: 'u', stack: 'shop', name: 'web', deployments: [], latestVersion: 1 }])
    .list('GET /v1/containers', [{ name: 'shop-web-0', appUid: 'u', image, ports: [], memoryBytes: 0 }])
    .list('GET /v1/routes', [{ stack: 'shop', app: 'web', state: 'active', urls: ['https://shop.test'] }])
    .list('GET /v1/repositories', [{ name: 'docker.io/library/nginx' }])
    .list('GET /v1/repositories/docker.io%2Flibrary%2Fnginx/images', [{ tags: ['alpine'] }])
    .problem('POST /v1/stacks/shop/apps/web/deployments', 422, 'image-not-found', 'no such image');
});
afterEach(() => api.stop());

const run = (line: string) => shoal(api.url, line.split(' '));

test.each(['deploy', 'upgrade', 'run', 'up', 'stack deploy', 'route add', 'app version create'])(
  'the help of %s fits one screen, and --all adds the other flags',
  async (name) => {
    const { stdout } = await run(`${name} --help`);
    expect(stdout).toMatch(/^(.{0,80}\n){1,23}$/);
    expect(stdout).toMatch(/Examples:.*Common options:.*--help --all/s);
    const full = await run(`${name} --help --all`);
    expect(full).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^(Network|Access):$/m) });
    expect(await run(`help ${name} --all`)).toEqual(full);
  },
);

test('the top-level help describes each command on one line, and leads to the full help', async () => {
  const { stdout } = await run('--help');
  expect(stdout).toMatch(/Deploy:\n +deploy +Run an image.*Examples:/s);
  expect(stdout).toMatch(/^(.{0,80}\n){1,69}$/);
  expect((await run('help --all')).stdout).toMatch(/remove hosts.*--token-file.*Exit codes/s);
  expect((await run('help node drain')).stdout).toContain('--move-volumes');
  expect((await run('app restart --help')).stdout).toContain('Usage: shoal restart');
});

test.each(['ls', 'app list'])('%s shows the image and the URL', async (line) => {
  expect((await run(line)).stdout).toMatch(/shop\/web .* nginx:1.27 +https:\/\/shop.test/);
});

test.each([
  ['shop/web', { stack: 'shop', app: 'web' }],
  ['shop', { stack: 'shop' }],
  ['web', { app: 'web' }],
])('ps %s filters the containers', async (name, query) => {
  expect((await run(`ps ${name}`)).stdout).toContain(' nginx:1.27');
  expect(Object.fromEntries(api.asked('GET /v1/containers')[0]?.query ?? [])).toEqual(query);
});

test.each(['scale shop/web 3', 'scale shop/web=3'])('%s sends the count', async (line) => {
  await run(line);
  expect(api.seen[0]?.body).toEqual({ replicas: 3 });
});

test.each([
  ['deplyo', 'deploy', 2],
  ['app show shop/wbe', 'shop/web', 3],
  ['restart web', 'shop/web', 3],
  ['ps webb', 'shop/web', 3],
  ['node show berln', 'berlin', 3],
  ['deploy shop/web --image ngnix', 'nginx', 1],
  ['deploy shop/web --image nginx:alpin', 'nginx:alpine', 1],
])('%s suggests %s', async (line, name, exitCode) => {
  expect(await run(line)).toMatchObject({ exitCode, stderr: expect.stringContaining(`Did you mean ${name}?`) });
});

test('a field error that repeats the message is not printed again', async () => {
  api.problem('GET /v1/stacks/shp/apps/web', 404, 'not-found', 'Stack "shp" does not exist.', [
    { pointer: '/stack', detail: 'stack "shp" does not exist' },
  ]);
  expect((await run('app rm shp/web --yes')).stderr.match(/"shp" does not exist/g)).toHaveLength(1);
});

test.each(['app show other/thing', 'app version show shop/web 9', 'secret rm shop/key --yes'])(
  '%s keeps its error without a suggestion',
  async (line) => {
    expect(await run(line)).toMatchObject({ exitCode: 3, stderr: expect.not.stringContaining('Did you mean') });
  },
);

test('one error lists all invalid flags', async () => {
  const { stderr } = await run('deploy shop/web --image nginx --memory lots --replicas many');
  expect(stderr).toMatch(/^error: --memory: .*\n {2}--replicas: .*\n$/);
  expect(api.seen).toEqual([]);
});

test('deploy points to stack deploy for a Compose file', async () => {
  expect((await run('deploy -f compose.yaml')).stderr).toContain('next: shoal stack deploy NAME -f compose.yaml');
});

test('writers that wait for a slow reader share one listener', async () => {
  const pipe = new PassThrough({ highWaterMark: 1 });
  const out = outputStream(pipe as unknown as NodeJS.WriteStream);
  for (const text of ['first', 'second']) {
    out.write(text);
    const waiting = Array.from({ length: 20 }, () => out.whenWritable?.());
    expect(pipe.listenerCount('drain')).toBe(1);
    pipe.read();
    await Promise.all(waiting);
  }
});

test('lists invalid ports and variables together with other invalid flags', async () => {
  const { stderr } = await run('deploy shop/web -i nginx -p x -p y -e NOT_EXPORTED -m lots');
  expect(stderr).toMatch(/--publish.*\n.*--publish.*\n.*--env.*\n.*--memory/);
});

test('ls shows the image of an app without containers', async () => {
  api.list('GET /v1/containers', []).json('GET /v1/stacks/shop/apps/web/versions/1', { spec: { image: 'redis:7' } });
  expect((await run('ls')).stdout).toContain(' redis:7');
});
