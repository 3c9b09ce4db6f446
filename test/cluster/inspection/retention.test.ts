/** @module-tag long */
import type { ChildProcess } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { LogForward } from '../../../protocol/schemas/inspection/log-forward.ts';
import type { LogEntry } from '../../../protocol/schemas/inspection/logs.ts';
import type { ShellSession, ShellTicket } from '../../../protocol/schemas/inspection/shell.ts';
import { openApiProxy } from '../../framework/api-proxy.ts';
import { containersOf, deleteApp, deployed, itemsOf } from '../../framework/deploys.ts';
import { RealCluster, runInCluster, spawnInCluster } from '../../framework/real-cluster.ts';
import { viewShell } from '../../framework/shell-viewer.ts';
import { waitFor } from '../../framework/wait.ts';

const MiB = 1024 ** 2;
const sh = (script: string) => ({ entrypoint: ['sh', '-c'], command: [script], memoryBytes: 32 * MiB });
/** A log collector for syslog and HTTP that prints everything it receives. */
const COLLECTOR = `
require('node:net').createServer((s) => s.on('error', () => {}).on('data', (d) => process.stdout.write(d))).listen(5514);
require('node:http').createServer((q, r) => q.on('data', (d) => process.stdout.write(d)).on('end', () => {
  process.stdout.write('[' + q.headers.authorization + ']\\n'); r.end(); })).listen(5580);`;

describe('shell sessions and log retention', () => {
  let cluster: RealCluster;
  let proxy: Awaited<ReturnType<typeof openApiProxy>>;
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'k', hosts: 3 });
    proxy = await openApiProxy(cluster.host(1));
    await cluster.host(1).api('PATCH', '/v1/stacks/team', { body: {} });
    await deployed(cluster.host(1), 'team/shell', { replicas: 3, spec: sh('exec sleep 1000') });
  });
  afterAll(async () => {
    proxy?.close();
    await cluster?.down();
  });

  /** Waits for the replica on a host. An agent that has just started needs a moment to report it. */
  const on = (hostName: string): Promise<Container> =>
    waitFor(`a replica on ${hostName}`, async () =>
      (await containersOf(cluster.host(1), 'team/shell')).find(
        (container) => container.hostName === hostName && container.phase === 'running',
      ),
    );
  const openShell = async (container: Container, command: readonly string[]): Promise<ShellTicket> => {
    const body = { command, tty: true };
    const response = await cluster.host(1).api<ShellTicket>('POST', `/v1/containers/${container.id}/shells`, { body });
    if (response.status !== 201) throw new Error(JSON.stringify(response.body));
    return response.body;
  };
  /** Attaches to a shell through h1. */
  const attach = (ticket: ShellTicket) => viewShell(proxy.url, ticket);
  /** Counts the processes on a host that have this argument. */
  const processes = async (host: number, word: string): Promise<number> => {
    const count = `grep -lz '^${word}$' /proc/[0-9]*/cmdline 2>/dev/null | wc -l`;
    return Number(await cluster.host(host).exec('sh', '-c', count));
  };

  it('runs 100 concurrent shells in one container through another member, and rejects the 129th on a host', async () => {
    const container = await on('h3');
    const shells = `/v1/containers/${container.id}/shells`;
    const command = ['sh', '-c', 'while read line; do echo "<$line>"; done', 'one-of-many'];
    const open = () => cluster.host(1).api<ShellTicket>('POST', shells, { body: { command } });
    const opened = await Promise.all(
      Array.from({ length: 100 }, async () => {
        const ticket = await openShell(container, command);
        return { ticket, viewer: await attach(ticket) };
      }),
    );
    const viewers = opened.map(({ viewer }) => viewer);
    for (const [number, viewer] of viewers.entries()) viewer.type(`mine is ${number}\n`);
    await waitFor('every echo', () => viewers.every((one, number) => one.text().includes(`<mine is ${number}>`)));
    for (const viewer of viewers) expect(viewer.text().match(/<mine is \d+>/g)).toHaveLength(1);
    expect(await processes(3, 'one-of-many')).toBe(100);

    const more = await Promise.all(Array.from({ length: 28 }, open));
    expect(new Set(more.map(({ status }) => status))).toEqual(new Set([201]));
    expect(await open()).toMatchObject({
      status: 429,
      body: {
        code: 'rate-limited',
        detail: expect.stringContaining('No more shells are available on this host: 128 are in use'),
      },
    });
    expect(viewers.filter((viewer) => viewer.exitCode() !== undefined || viewer.problem() !== '')).toEqual([]);

    // Half of the shells exit normally, and the others are closed through the API.
    for (const viewer of viewers.slice(0, 50)) viewer.type('\u0004');
    const others = [...opened.slice(50).map(({ ticket }) => ticket), ...more.map(({ body }) => body)];
    const closed = await Promise.all(
      others.map(({ sessionId }) => cluster.host(1).api('DELETE', `${shells}/${sessionId}`)),
    );
    expect(new Set(closed.map(({ status }) => status))).toEqual(new Set([200]));
    await waitFor('all to end', () => viewers.every((viewer) => viewer.exitCode() !== undefined));
    const codes = viewers.map((viewer) => viewer.exitCode());
    expect([new Set(codes.slice(0, 50)), new Set(codes.slice(50))]).toEqual([new Set([0]), new Set([129])]);
    await waitFor('their processes to be gone', async () => (await processes(3, 'one-of-many')) === 0);
    const sessions = await itemsOf<ShellSession>(cluster.host(2), shells);
    expect(sessions.filter(({ state }) => state === 'open')).toEqual([]);
    for (const viewer of viewers) viewer.close();

    // A new shell can be opened immediately.
    const again = await attach(await openShell(container, command));
    again.type('me\n');
    await waitFor('its echo', () => again.text().includes('<me>'));
    again.type('\u0004');
    await waitFor('its end', () => again.exitCode() !== undefined);
    again.close();
  });

  it('ends shell processes that a killed agent left behind', async () => {
    await cluster.script('kill', 'h3', 'agent');
    expect(await processes(3, '4321')).toBe(0);
    await cluster.script('start', 'h3', 'agent');
    const container = await on('h3');
    await openShell(container, ['sh', '-c', 'trap "" HUP; while true; do sleep 4321; done']);
    await waitFor('the process', async () => (await processes(3, '4321')) > 0);
    await cluster.script('kill', 'h3', 'agent');
    expect(await processes(3, '4321')).toBeGreaterThan(0);
    await cluster.script('start', 'h3', 'agent');
    await waitFor('it to be ended', async () => {
      const { ExecIDs } = await cluster.host(3).docker.getContainer(container.name).inspect();
      return (ExecIDs ?? []).length === 0;
    });
  });

  it('reports why a shell ended when its container is removed', async () => {
    await deployed(cluster.host(1), 'team/gone', { spec: sh('exec sleep 1000') });
    const [container] = await containersOf(cluster.host(1), 'team/gone');
    if (container === undefined) throw new Error('no container');
    const viewer = await attach(await openShell(container, ['sh']));
    viewer.type('echo here\n');
    await waitFor('the echo', () => viewer.text().includes('here'));
    await deleteApp(cluster.host(1), 'team/gone');
    await waitFor('the reason', () => viewer.problem() !== '');
    expect(JSON.parse(viewer.problem())).toMatchObject({ code: 'container-exited' });
  });

  it('keeps the last output of removed containers and serves it from any member', async () => {
    await deployed(cluster.host(1), 'team/past', {
      replicas: 2,
      spec: sh('echo "last words of $(hostname)"; exec sleep 1000'),
    });
    await deleteApp(cluster.host(1), 'team/past');
    const { out, exitCode } = await runInCluster(cluster, 'h3', ['shoal', 'logs', '--previous', 'team/past']);
    expect(exitCode).toBe(0);
    expect(out.match(/last words/g)).toHaveLength(2);
    const entries = String((await cluster.host(2).api('GET', '/v1/stacks/team/apps/past/logs?previous=true')).body);
    const [entry] = entries.split('\n').map((line): LogEntry => JSON.parse(line || '{}'));
    expect(entry).toMatchObject({ type: 'line', text: expect.stringContaining('last words') });
    const none = await cluster.host(2).api('GET', '/v1/stacks/team/apps/never/logs?previous=true');
    expect(none).toMatchObject({ status: 404, body: { code: 'not-found' } });
  });

  it('forwards logs without loss while the collector is down and the agent restarts', async () => {
    const target = cluster.host(1).ip;
    const put = (name: string, body: object) => cluster.host(2).api('PUT', `/v1/log-forwards/${name}`, { body });
    const scope = { stack: 'team', app: 'count' };
    expect(await put('wrong', { url: 'ftp://x' })).toMatchObject({ status: 400 });
    const secret = { headerName: 'Authorization', headerValue: 'Bearer abc' };
    const made = await put('http', { url: `http://${target}:5580/in`, ...scope, ...secret });
    expect(made).toMatchObject({ status: 201, body: { secrets: ['headerValue'] } });
    expect(JSON.stringify(made.body)).not.toContain('abc');
    await put('syslog', { url: `syslog+tcp://${target}:5514`, ...scope });
    await deployed(cluster.host(1), 'team/count', {
      spec: sh('i=0; while true; do i=$((i+1)); echo "count $i."; sleep 0.1; done'),
    });
    const state = async (name: string) => {
      const { body } = await cluster.host(2).api<LogForward>('GET', `/v1/log-forwards/${name}`);
      return body.hosts.map(({ state: shown }) => shown);
    };
    await waitFor('it to be behind', async () => (await state('http')).includes('behind'));
    const [container] = await containersOf(cluster.host(1), 'team/count');
    const owner = String(container?.hostName);
    await cluster.script('kill', owner, 'agent');
    await cluster.script('start', owner, 'agent');
    let received = '';
    const collector: ChildProcess = spawnInCluster(cluster, 'exec', 'h1', '--', process.execPath, '-e', COLLECTOR);
    collector.stdout?.on('data', (chunk) => {
      received += chunk;
    });
    // The forwarder backs off for up to 60 s between attempts.
    await waitFor('the last line over HTTP', () => /"count 60\."|count 60\.","/.test(received), 90_000);
    await waitFor('the last line over syslog', () => /\] count 60\./.test(received), 90_000);
    expect(received).toContain('[Bearer abc]');
    for (let number = 1; number <= 60; number++) {
      expect(received).toContain(`"text":"count ${number}."`);
      expect(received).toMatch(
        new RegExp(`<14>1 \\S+Z ${owner} team/count \\S+ - \\[shoal@32473 [^\\]]*\\] count ${number}\\.`),
      );
    }
    await waitFor('it to be connected', async () => {
      const shown = await state('http');
      return shown.includes('connected') && shown.every((of) => of === 'connected' || of === 'idle');
    });
    const { out } = await runInCluster(cluster, 'h3', ['shoal', 'mesh', 'log-forward', 'ls']);
    expect(out).toMatch(/http .* team +count +connected/);
    await cluster.host(1).exec('shoal', 'mesh', 'log-forward', 'rm', '-y', 'http');
    await cluster.host(1).exec('shoal', 'mesh', 'log-forward', 'rm', '-y', 'syslog');
    collector.kill();
    await deleteApp(cluster.host(1), 'team/count');
  });

  it("notifies shell and log clients when the container's host fails", async () => {
    const container = await on('h2');
    const shell = await openShell(container, ['sh']);
    const viewer = await attach(shell);
    viewer.type('echo here\n');
    await waitFor('the echo', () => viewer.text().includes('here'));
    const missing = (async () => {
      for await (const { event, data } of cluster.host(1).watch(`/v1/containers/${container.id}/logs?follow=true`)) {
        if (event === 'missing') return JSON.parse(data);
      }
    })();
    await cluster.script('off', 'h2');
    // If the connection breaks before the host is declared dead, it closes without a reason. The client gets one when it reconnects.
    const comeBack = async () => {
      const path = `/v1/containers/${container.id}/shells/${shell.sessionId}/tickets`;
      return JSON.stringify((await cluster.host(1).api('POST', path, { body: {} })).body);
    };
    await waitFor(
      'the shell to report the failure',
      async () =>
        (viewer.isClosed() && viewer.problem() === '' ? await comeBack() : viewer.problem()).includes('unreachable'),
      30_000,
    );
    expect(await missing).toMatchObject({
      type: 'missing',
      hostName: 'h2',
      code: expect.stringMatching(/^(host-unreachable|timeout)$/),
    });
    await cluster.script('on', 'h2');
  });
});
