/** @module-tag long */
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { TOTP } from 'otpauth';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { RealCluster, runInCluster, spawnInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

let cluster: RealCluster;
let h1: RealHost;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'cr', hosts: 3 });
  h1 = cluster.host(1);
});
afterAll(() => cluster?.down());

const run = (host: RealHost, script: string) => host.exec('sh', '-ec', script);
const post = <T>(host: RealHost, path: string, body: object, token = '') => host.api<T>('POST', path, { body, token });

it('accepts a code once, on any host, and no password without one', async () => {
  const login = { user: 'ann@example.com', password: 'correct horse' };
  const [, link] = /#\/invite\/(\S+)/.exec(await run(h1, 'shoal user invite --admin')) ?? [];
  const { token } = (await post<{ token: string }>(h1, '/v1/sessions/invitation', { secret: link, ...login })).body;
  const { secret } = (await post<{ secret: string }>(h1, '/v1/me/second-factor/secret', {}, token)).body;
  const codeIn = (offsetMs: number) => new TOTP({ secret }).generate({ timestamp: Date.now() + offsetMs });
  const body = { password: login.password, secret, code: codeIn(0) };
  expect((await h1.api('PUT', '/v1/me/second-factor', { body, token })).status).toBe(200);

  const signIn = async (host: number, code?: string) =>
    (await post(cluster.host(host), '/v1/sessions', { ...login, code })).status;
  await waitFor('h2 to know the factor', async () =>
    /"hasSecondFactor": ?true/.test(await run(cluster.host(2), 'shoal user ls --json')),
  );
  // The set-up has used the current code, and the next one is accepted early.
  const code = codeIn(30_000);
  expect([await signIn(2), await signIn(2, code), await signIn(3, code)]).toEqual([401, 201, 401]);
});

it('signs a user of the provider in, whose session works on every host', async () => {
  const redirectUri = 'http://127.0.0.1:7420/';
  const script = join(import.meta.dirname, 'serve-oidc.ts');
  const provider = spawnInCluster(cluster, 'exec', 'h1', '--', process.execPath, script, redirectUri);
  onTestFinished(() => void provider.stdin.end());
  let issuer: string | undefined;
  createInterface(provider.stdout).on('line', (line) => (issuer ??= /^issuer (.+)/.exec(line)?.[1]));
  await waitFor('the provider', () => issuer);
  await run(
    h1,
    `printf client-secret | shoal setting set oidc --issuer ${issuer} --client-id shoal --client-secret-file - --domain example.com`,
  );

  const { url, flow } = (await post<{ url: string; flow: string }>(h1, '/v1/sign-in/oidc', { redirectUri })).body;
  const browser = ['curl', '-sL', '--noproxy', '*', '--cookie', '', '-o', '/dev/null', '-w', '%{url_effective}', url];
  const query = new URL((await runInCluster(cluster, 'h1', browser)).out).search.slice(1);
  const { token } = (await post<{ token: string }>(h1, '/v1/sessions/oidc', { flow, query })).body;
  for (const host of cluster.hosts)
    await expect
      .poll(async () => (await host.api('GET', '/v1/me', { token })).body)
      .toMatchObject({ id: 'sue@example.com' });
});

describe('a rotation of the mesh key', () => {
  const keyOn = async (host: RealHost) => JSON.parse(await run(host, 'shoal mesh key show --json')).id;

  /** Deploys an app with the secret on a host, and returns what its container reads. */
  const secretOn = (host: RealHost) =>
    run(
      host,
      `shoal deploy shop/on-${host.name} --image shoal-test:1 --secret token --constraint host==${host.name} >&2
      shoal exec shop/on-${host.name} -- cat /run/secrets/token`,
    );

  it('keeps secrets readable', async () => {
    await run(h1, 'shoal stack set shop; printf swordfish | shoal secret set shop/token');
    const before = await keyOn(h1);
    await run(h1, 'shoal mesh key rotate --yes');
    expect(await keyOn(h1)).not.toBe(before);
    expect(await secretOn(cluster.host(2))).toBe('swordfish');
  });

  it('reaches a host that had no power meanwhile', async () => {
    await cluster.script('off', 'h3');
    await expect.poll(async () => (await h1.api('GET', '/v1/hosts/h3')).body.status).toBe('dead');
    await run(h1, 'shoal mesh key rotate --yes; printf marlin | shoal secret set shop/token');
    await cluster.script('on', 'h3');
    await expect.poll(() => keyOn(cluster.host(3))).toBe(await keyOn(h1));
    expect(await secretOn(cluster.host(3))).toBe('marlin');
  });
});
