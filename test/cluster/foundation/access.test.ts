/** @module-tag long */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Me } from '../../../protocol/schemas/foundation/credential.ts';
import type { CreatedAccessToken, UserSession } from '../../../protocol/schemas/foundation/user.ts';
import type { ShellSession, ShellTicket } from '../../../protocol/schemas/inspection/shell.ts';
import { openApiProxy } from '../../framework/api-proxy.ts';
import { containersOf, deployed, itemsOf } from '../../framework/deploys.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

const APP = '/v1/stacks/team/apps/still';

describe('an API token in a mesh of three hosts', () => {
  let cluster: RealCluster;
  let hosts: readonly RealHost[];
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'x', hosts: 3 });
    hosts = cluster.hosts;
    await cluster.host(1).api('PATCH', '/v1/stacks/team', { body: {} });
    const spec = { entrypoint: ['sleep'], command: ['1000'], memoryBytes: 32 * 1024 ** 2 };
    await deployed(cluster.host(1), 'team/still', { replicas: 3, spec });
  });
  afterAll(() => cluster?.down());

  const pathOf: Record<string, string> = {};

  /** Creates an API token through one host and waits until all hosts accept it. */
  async function newToken(through: number, name: string, meshRole: 'admin' | 'guest'): Promise<string> {
    const { status, body } = await cluster
      .host(through)
      .api<CreatedAccessToken>('POST', '/v1/access-tokens', { body: { name, meshRole } });
    pathOf[name] = `/v1/access-tokens/${body.id}`;
    expect(status).toBe(201);
    const { token } = body;
    await waitFor('every host to let it in', async () => (await statuses(token)).every((one) => one === 200));
    return token;
  }

  const statuses = (token: string): Promise<readonly number[]> =>
    Promise.all(hosts.map(async (host) => (await host.api('GET', '/v1/me', { token })).status));

  it('with the guest role can read through any host and write through none', async () => {
    const token = await newToken(2, 'wall', 'guest');
    for (const host of hosts) {
      const me = await host.api<Me>('GET', '/v1/me', { token });
      expect(me.body).toEqual({ id: 'wall', role: 'guest', actions: ['read', 'image.pull'] });
      expect((await host.api('GET', APP, { token })).status).toBe(200);
      const [container] = await containersOf(host, 'team/still');
      for (const [method, path, body] of [
        ['PATCH', '/v1/stacks/mine', {}],
        ['DELETE', APP, undefined],
        ['POST', '/v1/access-tokens', { name: 'me-too', meshRole: 'admin' }],
        ['POST', `/v1/containers/${container?.id}/shells`, {}],
        ['POST', `/v1/containers/${container?.id}/stop`, {}],
      ] as const) {
        const response = await host.api(method, path, { token, ...(body === undefined ? {} : { body }) });
        expect([response.status, response.body], `${method} ${path}`).toMatchObject([403, { code: 'forbidden' }]);
      }
    }
    expect((await cluster.host(1).api('GET', APP)).body).toMatchObject({ deployments: [{ replicas: 3 }] });
  });

  it('that is revoked is rejected by all hosts, and its shells and streams are closed', async () => {
    const token = await newToken(1, 'ann', 'admin');
    const containers = await containersOf(cluster.host(1), 'team/still');
    const there = containers.find(({ hostName }) => hostName === 'h3');
    // Open the shell through a different host. The session itself is on the container's host.
    const script = `umask 077; cat > /tmp/ann.token && shoal --token-file /tmp/ann.token exec ${there?.name} -- sleep 1000`;
    const shell = runInCluster(cluster, 'h2', ['sh', '-c', script], `${token}\n`);
    await waitFor('the shell', async () => {
      const { body } = await cluster
        .host(1)
        .api<{ items: ShellSession[] }>('GET', `/v1/containers/${there?.id}/shells`);
      return body.items.some(({ openedBy, state }) => openedBy === 'ann' && state === 'open');
    });
    const seen = watching(cluster.host(2), token);
    await waitFor('the stream', () => seen.began);
    expect((await cluster.host(3).api('DELETE', pathOf.ann ?? '')).status).toBe(204);
    await waitFor('every host to refuse it', async () => (await statuses(token)).every((one) => one === 401));
    await seen.end;
    expect((await shell).exitCode).not.toBe(0);
    await waitFor('the shell to be ended', async () => {
      const { body } = await cluster
        .host(1)
        .api<{ items: ShellSession[] }>('GET', `/v1/containers/${there?.id}/shells`);
      return body.items.every(({ state }) => state !== 'open');
    });
    const another = await newToken(2, 'ann', 'guest');
    expect(await statuses(token)).toEqual([401, 401, 401]);
    expect(await statuses(another)).toEqual([200, 200, 200]);
    expect((await cluster.host(1).api('DELETE', pathOf.ann ?? '')).status).toBe(204);
  });

  it("that is revoked is disconnected from another user's shell, and the owner stays connected", async () => {
    const token = await newToken(1, 'bob', 'admin');
    const [container] = await containersOf(cluster.host(1), 'team/still');
    const shells = `/v1/containers/${container?.id}/shells`;
    const opened = await cluster.host(2).api<ShellTicket>('POST', shells, { body: { command: ['cat'], tty: false } });
    const path = `${shells}/${opened.body.sessionId}/tickets`;
    const joined = await cluster.host(3).api<ShellTicket>('POST', path, { token, body: {} });
    const [own, guest] = await Promise.all([
      viewing(cluster.host(2), opened.body.url),
      viewing(cluster.host(3), joined.body.url),
    ]);
    expect((await cluster.host(1).api('DELETE', pathOf.bob ?? '')).status).toBe(204);
    await waitFor('the connection to end', () => guest.readyState === WebSocket.CLOSED);
    expect(own.readyState).toBe(WebSocket.OPEN);
    own.close();
  });

  it('of an invited user works at once on all hosts, and loses its shell when the user is demoted', async () => {
    const shoal = async (line: string) => {
      const result = await runInCluster(cluster, 'h1', ['shoal', ...line.split(' ')]);
      expect(result).toMatchObject({ exitCode: 0 });
      return result.out;
    };
    await shoal('team set red');
    await shoal('stack transfer team red --approve image=shoal-test --yes');
    const [, secret] = /^https:.*#\/invite\/(\S+)/.exec(await shoal('user invite --team red')) ?? [];
    const body = { secret, user: 'eve@example.com', password: 'correct horse' };
    const { token } = (await cluster.host(2).api<UserSession>('POST', '/v1/sessions/invitation', { body })).body;
    expect(await statuses(token)).toEqual([200, 200, 200]);
    const container = (await containersOf(cluster.host(1), 'team/still')).find(({ hostName }) => hostName === 'h3');
    const shell = { token, body: { command: ['cat'], tty: false } };
    const opened = await cluster.host(2).api<ShellTicket>('POST', `/v1/containers/${container?.id}/shells`, shell);
    const socket = await viewing(cluster.host(2), opened.body.url);
    await shoal('team member set red eve@example.com --role guest');
    await waitFor('the connection to end', () => socket.readyState === WebSocket.CLOSED);
  });

  it('survives a restart of all agents', async () => {
    const token = await newToken(3, 'late', 'guest');
    for (const { name } of hosts) await cluster.script('kill', name, 'agent');
    for (const { name } of hosts) await cluster.script('start', name, 'agent');
    await waitFor('every host to let both in', async () => {
      const responses = await Promise.allSettled([
        statuses(token),
        itemsOf<CreatedAccessToken>(cluster.host(2), '/v1/access-tokens'),
      ]);
      const [allowed, listed] = responses;
      if (allowed.status === 'rejected' || listed.status === 'rejected') return false;
      return (
        allowed.value.every((one) => one === 200) &&
        listed.value.filter(({ meshRole }) => meshRole).length === 2 + hosts.length
      ); // root has one on each host
    });
  });

  it('is in the audit log, which is intact after those kills', async () => {
    const run = (line: string) => cluster.host(2).exec('shoal', ...line.split(' '));
    expect(await run('audit verify')).toContain('intact');
    expect(await run('audit export')).toContain('revokeAccessToken');
  });
});

/** Connects to a shell over a WebSocket, as a browser does. */
async function viewing(host: RealHost, path: string): Promise<WebSocket> {
  const proxy = await openApiProxy(host);
  const socket = new WebSocket(`${proxy.url.replace(/^http/, 'ws')}${path}&offset=0`);
  socket.addEventListener('close', () => proxy.close());
  await new Promise((resolve, reject) => {
    socket.addEventListener('open', resolve);
    socket.addEventListener('error', reject);
  });
  return socket;
}

/** Reads the stream of changes with a token until it ends. */
function watching(host: RealHost, token: string): { readonly began: boolean; readonly end: Promise<void> } {
  const seen = { began: false, end: Promise.resolve() };
  const read = async (): Promise<void> => {
    for await (const _message of host.watch('/v1/changes', token)) seen.began = true;
  };
  seen.end = read();
  return seen;
}
