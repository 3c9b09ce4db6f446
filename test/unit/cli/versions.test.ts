import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

const app = '/v1/stacks/shop/apps/web';
const digest = (digit: string) => digit.repeat(64);

let api: FakeApi;
let folder: string;
beforeEach(async () => {
  api = await FakeApi.start();
  folder = mkdtempSync(join(tmpdir(), 'shoal-cli-'));
});
afterEach(async () => {
  rmSync(folder, { recursive: true });
  await api.stop();
});

const file = (path: string, digit: string) => ({ path, sha256: digest(digit), sizeBytes: 9, mode: '0444' });
const version = (number: number, spec: object) => ({
  stack: 'shop',
  app: 'web',
  number,
  spec: { image: `nginx:${number}`, ...spec },
  memoryBytes: 64 * 1024 ** 2,
  resolvedImage: `library/nginx@sha256:${digest(String(number))}`,
  createdAt: new Date().toISOString(),
  createdBy: 'admin',
});
const first = version(1, { description: 'the first' });
const second = version(2, { files: [file('/etc/app.conf', 'a'), { ...file('/srv/logo', 'b'), uid: 7 }] });

function content(digit: string, bytes: string | Uint8Array): void {
  api.on(`GET ${app}/files/${digest(digit)}`, (response) => response.writeHead(200).end(bytes));
}

describe('versions of an app', () => {
  beforeEach(() => {
    api
      .json(`GET ${app}`, { stack: 'shop', name: 'web', deployments: [{ cluster: 'eu', version: 1, replicas: 1 }] })
      .list(`GET ${app}/versions`, [second, first])
      .json(`GET ${app}/versions/1`, first);
  });

  test('are listed with author, description, image digest and clusters', async () => {
    const { stdout } = await shoal(api.url, ['app', 'version', 'ls', 'shop/web']);
    const [head, ...rows] = stdout.trimEnd().split('\n');
    expect(head?.split(/ {2,}/).map((title) => title.trim())).toEqual([
      'VERSION',
      'DEPLOYED IN',
      'IMAGE',
      'DIGEST',
      'MEMORY',
      'FILES',
      'AGE',
      'BY',
      'DESCRIPTION',
    ]);
    expect(rows[0]).toMatch(/2 +nginx:2 +222222222222 +64M \(no limit\) +2 +\ds +admin/);
    expect(rows[1]).toMatch(/1 +eu +nginx:1 +111111111111 +64M \(no limit\) +\ds +admin +the first/);
    const { stdout: json } = await shoal(api.url, ['app', 'version', 'ls', 'shop/web', '--json']);
    expect(JSON.parse(json)).toMatchObject([
      { number: 2, deployedIn: [] },
      { number: 1, deployedIn: ['eu'] },
    ]);
  });

  test('are printed as a spec file that recreates them, unsanitized in a pipe', async () => {
    const spec = {
      ...second.spec,
      env: { PORT: '8080', SCRIPT: 'a\tb\u001b[0m\n  c: #d\n', LONG: 'word '.repeat(40) },
      command: ['sh', '-c', 'printf "a\tb"'],
      constraints: [{ label: 'zone', op: 'in', values: ['a', '1'] }],
      memoryBytes: 64 * 1024 ** 2,
    };
    api.json(`GET ${app}/versions/3`, version(3, spec)).json(`POST ${app}/versions`, { number: 4 }, 201);
    const { stdout: input } = await shoal(api.url, ['app', 'version', 'show', 'shop/web', '3']);
    await shoal(api.url, ['app', 'version', 'create', 'shop/web', '-f', '-'], { input });
    expect(api.asked(`POST ${app}/versions`)[0]?.body).toEqual({ spec });
    const shown = await shoal(api.url, ['app', 'version', 'show', 'shop/web', '3'], { isTty: true });
    expect(shown.stdout).not.toContain('\t');
  });

  test('list their files', async () => {
    const { stdout } = await shoal(api.url, ['app', 'version', 'show', '--files', 'shop/web']);
    expect(stdout).toMatch(/\/etc\/app\.conf +9B +0444 +0:0 +aaaaaaaaaaaa\n\/srv\/logo +9B +0444 +7:0 +bbbbbbbbbbbb/);
    expect((await shoal(api.url, ['app', 'version', 'show', '--files', 'shop/web', '1'])).stderr).toContain('no files');
  });

  test('print a text file verbatim, and write a binary file only with --output', async () => {
    content('a', 'port = 80\n');
    content('b', Buffer.from([0, 255]));
    const print = (...args: string[]) => shoal(api.url, ['app', 'version', 'show', 'shop/web', '--file', ...args]);
    expect(await print('/etc/app.conf', '2')).toMatchObject({ exitCode: 3 });
    expect(await print('/etc/app.conf')).toMatchObject({ exitCode: 0, stdout: 'port = 80\n' });
    expect(await print('/srv/logo')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--output') });
    const path = join(folder, 'logo');
    expect(await print('/srv/logo', '--output', path)).toMatchObject({ exitCode: 0, stdout: '' });
    expect([...readFileSync(path)]).toEqual([0, 255]);
    expect(JSON.parse((await print('/srv/logo', '--json')).stdout)).toMatchObject({ uid: 7, contentBase64: 'AP8=' });
    expect(await print('/none')).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining('--files'),
    });
  });

  test('never send control characters to a terminal', async () => {
    content('a', 'a\u001b[2Jb\n');
    const args = ['app', 'version', 'show', 'shop/web', '--file', '/etc/app.conf'];
    expect((await shoal(api.url, args, { isTty: true })).stdout).toBe('a[2Jb\n');
  });
});

describe('the difference between two versions', () => {
  const side = (digit: string, mode = '0444') => ({ sha256: digest(digit), sizeBytes: 1, mode });
  const changes = [
    { path: '/env/LEVEL', from: 'info', to: 'debug' },
    { path: '/env/NEW', to: 'x' },
    { path: '/files/~1etc~1app.conf', from: side('a'), to: side('c', '0400') },
    { path: '/files/~1etc~1gone', from: side('a') },
    { path: '/files/~1etc~1mode', from: side('a'), to: side('a', '0400') },
    { path: '/files/~1srv~1logo', from: side('b'), to: side('a') },
    { path: '/labels/a', from: 'b' },
    { path: '/ports', from: [{ container: 80 }], to: [{ container: 81 }] },
  ];
  const diff = { stack: 'shop', app: 'web', from: 1, to: 2, changes };

  test('lists changed fields, and changed lines of text files', async () => {
    api.json(`GET ${app}/versions/1/diff/2`, diff);
    content('a', 'one\nport = 80\n');
    content('b', Buffer.from([0, 255]));
    content('c', 'one\nport = 81\n');
    const { stdout } = await shoal(api.url, ['app', 'version', 'diff', 'shop/web', '1', '2']);
    expect(stdout.split('\n')).toEqual([
      '~ env LEVEL: info -> debug',
      '+ env NEW: x',
      '~ /etc/app.conf: aaaaaaaaaaaa 0444 -> cccccccccccc 0400',
      '    --- /etc/app.conf version 1',
      '    +++ /etc/app.conf version 2',
      '    @@ -1,2 +1,2 @@',
      '     one',
      '    -port = 80',
      '    +port = 81',
      '- /etc/gone: aaaaaaaaaaaa 0444',
      '    --- /etc/gone version 1',
      '    +++ /etc/gone version 2',
      '    @@ -1,2 +0,0 @@',
      '    -one',
      '    -port = 80',
      '~ /etc/mode: aaaaaaaaaaaa 0444 -> aaaaaaaaaaaa 0400',
      '~ /srv/logo: bbbbbbbbbbbb 0444 -> aaaaaaaaaaaa 0444',
      '- labels a: b',
      '~ ports: [{"container":80}] -> [{"container":81}]',
      '',
    ]);
  });

  test('is JSON with --json, and reports identical versions', async () => {
    api.json(`GET ${app}/versions/1/diff/2`, diff).json(`GET ${app}/versions/1/diff/1`, { ...diff, changes: [] });
    const args = ['app', 'version', 'diff', 'shop/web', '1'];
    expect(JSON.parse((await shoal(api.url, [...args, '2', '--json'])).stdout)).toEqual(diff);
    expect((await shoal(api.url, [...args, '1'])).stderr).toContain('are identical');
    expect((await shoal(api.url, [...args, 'x'])).exitCode).toBe(2);
  });

  test('omits the line diff if the member does not have the content', async () => {
    api.json(`GET ${app}/versions/1/diff/2`, { ...diff, changes: changes.slice(1, 3) });
    content('a', 'one\n');
    const { exitCode, stdout } = await shoal(api.url, ['app', 'version', 'diff', 'shop/web', '1', '2']);
    expect(exitCode).toBe(0);
    expect(stdout).toBe('+ env NEW: x\n~ /etc/app.conf: aaaaaaaaaaaa 0444 -> cccccccccccc 0400\n');
  });

  test('terminates for files that have nothing in common', async () => {
    api.json(`GET ${app}/versions/1/diff/2`, { ...diff, changes: changes.slice(2, 3) });
    const lines = (word: string) => Array.from({ length: 20_000 }, (_, line) => `${word}${line}`).join('\n');
    content('a', lines('a'));
    content('c', lines('c'));
    const { stdout } = await shoal(api.url, ['app', 'version', 'diff', 'shop/web', '1', '2']);
    expect(stdout).toBe('~ /etc/app.conf: aaaaaaaaaaaa 0444 -> cccccccccccc 0400\n');
  });
});

describe('a spec file with files', () => {
  test('resolves their paths relative to itself', async () => {
    mkdirSync(join(folder, 'conf'));
    writeFileSync(join(folder, 'conf', 'app.conf'), 'port = 80\n');
    const spec = join(folder, 'web.yaml');
    writeFileSync(spec, 'image: x\nfiles:\n- path: /etc/app.conf\n  source: conf/app.conf\n');
    const versions = `POST ${app}/versions`;
    api.json(versions, { number: 1 }, 201);
    const create = (...args: string[]) => shoal(api.url, ['app', 'version', 'create', 'shop/web', ...args]);
    expect((await create('-f', spec)).exitCode).toBe(0);
    expect(api.asked(versions)[0]?.body).toEqual({
      spec: { image: 'x', files: [{ path: '/etc/app.conf', content: 'port = 80\n' }] },
    });
    const missing = await create('--image', 'x', '--config-file', `${folder}/none:/etc/a`);
    expect(missing).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(/cannot read .*none: no such file/) });
  });
});

test('version rm removes a version only after a confirmation', async () => {
  api.on(`DELETE ${app}/versions/1200`, (response) => response.writeHead(204).end());
  expect((await shoal(api.url, ['app', 'version', 'rm', 'shop/web', 'v1200'])).exitCode).not.toBe(0);
  expect((await shoal(api.url, ['app', 'version', 'rm', 'shop/web', 'v1200', '--yes'])).exitCode).toBe(0);
});
