import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Event } from '../../../protocol/schemas/foundation/event.ts';
import type { LogEntry } from '../../../protocol/schemas/inspection/logs.ts';
import type { Usage, UsageHistory } from '../../../protocol/schemas/inspection/usage.ts';
import { openApiProxy } from '../../framework/api-proxy.ts';
import { containersOf, deployed, itemsOf } from '../../framework/deploys.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

const MiB = 1024 ** 2;
const sh = (script: string) => ({ entrypoint: ['sh', '-c'], command: [script], memoryBytes: 32 * MiB });

describe('logs, shells and usage', () => {
  let cluster: RealCluster;
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 's', hosts: 3 });
    await cluster.host(1).api('PATCH', '/v1/stacks/team', { body: {} });
  });
  afterAll(() => cluster?.down());

  const entriesOf = (text: string): LogEntry[] =>
    text
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line));
  const logs = async (host: number, path: string): Promise<LogEntry[]> =>
    entriesOf(String((await cluster.host(host).api<string>('GET', path)).body));
  const rssBytes = async (host: number): Promise<number> => {
    const text = (await cluster.host(host).api<string>('GET', '/metrics')).body;
    return Number(/^\w*process_resident_memory_bytes (\S+)/m.exec(text)?.[1] ?? 0);
  };

  it('saves a support bundle with the logs of all agents, and without what a container printed', async () => {
    const h1 = cluster.host(1);
    const spec = { ...sh('echo "$WORD"; exit 3'), env: { WORD: 'private-word' } };
    await expect(deployed(h1, 'team/crash', { spec })).rejects.toThrow('private-word');
    await h1.exec('shoal', 'doctor', '--bundle', '/run/bundle.tar.gz');
    const input = Buffer.from(await h1.exec('base64', '/run/bundle.tar.gz'), 'base64');
    const read = (files: string) => execFileSync('tar', ['-xzO', '--wildcards', files], { input }).toString();
    expect(JSON.parse(read('*/summary.json')).problems).toEqual([]);
    expect(read('*/hosts/*/shoal.log').match(/agent started/g)).toHaveLength(3);
    expect(read('*/events.jsonl')).toContain('exited with code 3');
    expect(read('*')).not.toContain('private-word');
  });

  it("reads a container's log file and /dev/log through any member", async () => {
    const spec = {
      ...sh('logger hello; echo world >/a.log; exec sleep 1000'),
      logFiles: ['/*.log'],
      devLog: true as const,
    };
    await deployed(cluster.host(1), 'team/legacy', { spec });
    const read = () =>
      cluster
        .host(2)
        .exec('shoal', 'logs', 'team/legacy')
        .catch(() => '');
    await waitFor(
      'both lines',
      async () => (await read()).match(/\[syslog] notice root: hello|\[\/a.log] world/g)?.length === 2,
    );
  });

  it('merges, filters and follows the logs of two hosts through a third', async () => {
    await deployed(cluster.host(1), 'team/talk', {
      replicas: 2,
      spec: { ...sh('i=0; while true; do echo "line $i"; echo "error $i" >&2; i=$((i+1)); sleep 0.2; done') },
    });
    const path = '/v1/stacks/team/apps/talk/logs';
    const both = await waitFor('lines of both', async () => {
      const found = await logs(3, `${path}?tail=20&stream=stdout`);
      return new Set(found.map((entry) => entry.hostName)).size === 2 && found.length > 8 && found;
    });
    const times = both.flatMap((entry) => (entry.type === 'line' ? [entry.at] : []));
    expect(times).toEqual([...times].sort());
    const filtered = await logs(3, `${path}?grep=error%202`);
    expect(filtered.length).toBeGreaterThan(0);
    for (const entry of filtered) expect(entry).toMatchObject({ type: 'line', stream: 'stderr' });
    const seen = new Set<string>();
    for await (const { event, data } of cluster.host(3).watch(`${path}?follow=true&tail=0`)) {
      if (event === 'line') seen.add((JSON.parse(data) as LogEntry).hostName);
      if (seen.size === 2) break;
    }
    expect(seen.size).toBe(2);
  });

  it('truncates a 1 MB line, and returns binary data and escape codes as text', async () => {
    const script = 'head -c 1000000 /dev/zero | tr "\\0" x; echo; printf "\\377<b>\\033[31m\\n"; exec sleep 1000';
    await deployed(cluster.host(1), 'team/odd', { spec: sh(script) });
    const found = await waitFor('its lines', async () => {
      const lines = await logs(2, '/v1/stacks/team/apps/odd/logs');
      return lines.length === 2 && lines;
    });
    expect(found[0]).toMatchObject({ isCut: true });
    expect(found[1]).toMatchObject({ text: '\ufffd<b>\u001b[31m' });
    const [container] = await containersOf(cluster.host(1), 'team/odd');
    const bad = await cluster.host(1).api('GET', `/v1/containers/${container?.id}/logs?since=yesterday`);
    expect(bad).toMatchObject({ status: 400, body: { code: 'invalid-request' } });
  });

  it('runs a command in a container of another host: input, output, errors, exit code, events', async () => {
    await deployed(cluster.host(1), 'team/shell', { replicas: 3, spec: sh('exec sleep 1000') });
    const containers = await containersOf(cluster.host(1), 'team/shell');
    const other = containers.find(({ hostName }) => hostName !== 'h1');
    const ended = await runInCluster(
      cluster,
      'h1',
      ['shoal', 'exec', '-i', String(other?.name), 'sh', '-c', 'cat; echo oops >&2; exit 42'],
      'typed\n',
    );
    expect(ended).toMatchObject({ exitCode: 42, out: 'typed\n' });
    expect(ended.err).toContain('oops');
    const kinds = await waitFor('its events', async () => {
      const events = await itemsOf<Event>(cluster.host(2), '/v1/events?stack=team&app=shell');
      const shells = events.filter(({ kind }) => kind.startsWith('shell.'));
      return shells.length === 2 && shells;
    });
    expect(kinds.map(({ kind, actor }) => [kind, typeof actor])).toEqual([
      ['shell.opened', 'string'],
      ['shell.closed', 'string'],
    ]);
  });

  describe('SSH', () => {
    /** Runs a script on h1. `$A` and `$B` reach a container of h2 through h1 and through h2, and accept only the published host key. */
    let run: (script: string) => ReturnType<typeof runInCluster>;
    beforeAll(async () => {
      const name = (await containersOf(cluster.host(1), 'team/shell')).find(({ hostName }) => hostName === 'h2')?.name;
      const login = (host: number) =>
        `-F /dev/null -p 7423 -i key -o BatchMode=yes -o UserKnownHostsFile=known ${name}@${cluster.host(host).ip}`;
      run = (script) =>
        runInCluster(cluster, 'h1', [
          'bash',
          '-ec',
          `mkdir -p /run/ssh-test; cd /run/ssh-test; C=${name} A='${login(1)}' B='${login(2)}'; ${script}`,
        ]);
      const setUp = await run(
        `ssh-keygen -q -t ecdsa -N '' -f key; shoal user ssh-key add key.pub; echo "* $(shoal user ssh-key host)" >known`,
      );
      expect(setUp).toMatchObject({ exitCode: 0 });
      await waitFor('the key on h2', async () => (await run('ssh $B true')).exitCode === 0);
    });

    it('runs commands with input, errors, exit codes and a terminal', async () => {
      expect(await run(`echo typed | ssh $A 'cat; echo oops >&2; exit 42'`)).toEqual({
        exitCode: 42,
        out: 'typed\n',
        err: 'oops\n',
      });
      expect(await run(`echo 'tty; exit 3' | ssh -tt $B`)).toMatchObject({
        exitCode: 3,
        out: expect.stringContaining('/dev/pts/'),
      });
    });

    it('passes more data than every window holds, on all three streams', async () => {
      const script = `head -c 5M /dev/urandom >in; ssh $A 'tee /dev/stderr' <in >out 2>err; cmp in out; cmp in err`;
      expect(await run(script)).toMatchObject({ exitCode: 0 });
    });

    it('copies files with scp, but not through a link to a file of the host', async () => {
      const { out, err } = await run(`
        copy() { scp -F /dev/null -P 7423 -i key -o BatchMode=yes -o UserKnownHostsFile=known "$@"; }
        echo copied >sent; copy sent $C@127.0.0.1:/; copy $C@127.0.0.1:/sent back; cat back
        ssh $A ln -s /etc/os-release /link
        copy $C@127.0.0.1:/link stolen || echo refused`);
      expect(out, err).toBe('copied\nrefused\n');
      expect(err).toContain('No such file');
    });

    it("forwards to the container's loopback, with ssh and with the CLI", async () => {
      const { out, err } = await run(`
        ssh $A 'mkdir /site; echo private >/site/index.html; httpd -p 127.0.0.1:81 -h /site'
        printf 'GET / HTTP/1.0\\r\\n\\r\\n' | ssh -W localhost:81 $A | tail -1
        coproc { exec shoal container port-forward $C 18081:81; }
        trap 'kill $COPROC_PID' EXIT
        read -r <&$COPROC
        curl -sS http://127.0.0.1:18081`);
      expect(out, err).toBe('private\nprivate\n');
    });

    it('ends the session of a revoked key and refuses the key', async () => {
      const { err } = await run(`
        ssh $A 'echo started; exec sleep 987' | { read -r; shoal user ssh-key rm --yes $(shoal user ssh-key ls -q); }
        ssh $A true`);
      expect(err).toContain('Permission denied (publickey)');
      await waitFor(
        'the process to end',
        async () => (await run('shoal exec $C ps >ps; ! grep "sleep 987" ps')).exitCode === 0,
      );
    });
  });

  it('reattaches to the same shell through another member when the connected one dies', async () => {
    const containers = await containersOf(cluster.host(1), 'team/shell');
    const there = containers.find(({ hostName }) => hostName === 'h2');
    const proxies = await Promise.all([3, 1].map((number) => openApiProxy(cluster.host(number))));
    const folder = mkdtempSync(join(tmpdir(), 'shoal-streams-'));
    const tokenFile = join(folder, 'token');
    writeFileSync(tokenFile, await cluster.host(1).token());
    const apis = proxies.map(({ url }) => url).join(',');
    const script = 'while read line; do echo "got $line"; done; exit 5';
    const args = [
      '--api',
      apis,
      '--token-file',
      tokenFile,
      'exec',
      '-i',
      String(there?.name),
      '--',
      'sh',
      '-c',
      script,
    ];
    const child = spawn(process.execPath, [resolve('agent/cli/main.ts'), ...args], { stdio: 'pipe' });
    let out = '';
    child.stderr.resume();
    child.stdout.on('data', (chunk) => {
      out += chunk;
    });
    const exit = new Promise<number | null>((resolve) => child.once('close', resolve));
    child.stdin.write('one\n');
    await waitFor('the first response', () => out.includes('got one'));
    await cluster.script('kill', 'h3', 'agent');
    await waitFor('a response through another member', () => {
      child.stdin.write('two\n');
      return out.includes('got two');
    });
    child.stdin.end();
    expect(await exit).toBe(5);
    expect(out.match(/got one/g)).toHaveLength(1);
    await cluster.script('start', 'h3', 'agent');
    for (const { close } of proxies) close();
    rmSync(folder, { recursive: true });
  });

  it('keeps memory limited on both members when clients do not read a flood of logs', { tags: 'long' }, async () => {
    await deployed(cluster.host(1), 'team/flood', { spec: sh('yes 0123456789012345678901234567890123456789') });
    const [container] = await containersOf(cluster.host(1), 'team/flood');
    const owner = Number(container?.hostName.slice(1));
    const server = (owner % 3) + 1;
    const before = [await rssBytes(server), await rssBytes(owner)];
    const socketPath = await cluster.host(server).tunnel(7420);
    const headers = { authorization: `Bearer ${await cluster.host(server).token()}` };
    const path = `/v1/containers/${container?.id}/logs?follow=true`;
    const readers = Array.from({ length: 5 }, () => request({ socketPath, path, headers }, (r) => r.pause()).end());
    // Memory grows by over 100 MiB while the buffers fill, depending on garbage collection. Then it must stay level.
    const samples: number[] = [];
    const isLevel = async () => {
      samples.push((await rssBytes(server)) + (await rssBytes(owner)));
      const recent = samples.slice(-40);
      return samples.length > 100 && Math.max(...recent) - (recent[0] ?? 0) < 16 * MiB;
    };
    await waitFor('memory to stop growing', isLevel, 120_000);
    const after = [await rssBytes(server), await rssBytes(owner)];
    for (const reader of readers) reader.destroy();
    for (const [at, bytes] of after.entries()) expect(bytes - (before[at] ?? 0)).toBeLessThan(256 * MiB);
    // Docker keeps no more of the log on disk than its configured limit.
    const { LogPath } = await cluster.host(owner).docker.getContainer(String(container?.name)).inspect();
    const kept = [LogPath, `${LogPath}.1`].reduce((sum, path) => sum + (existsSync(path) ? statSync(path).size : 0), 0);
    expect(existsSync(`${LogPath}.2`)).toBe(false);
    expect(kept).toBeGreaterThan(MiB);
    expect(kept).toBeLessThan(11 * MiB);
    await cluster.host(1).api('DELETE', '/v1/stacks/team/apps/flood');
  });

  it('reports current and past usage of hosts and containers from any member', async () => {
    const usage = await waitFor('usage of all', async () => {
      const { body } = await cluster.host(3).api<Usage>('GET', '/v1/usage');
      return body.hosts.length === 3 && body.containers.some(({ app }) => app === 'talk') && body;
    });
    const one = usage.containers.find(({ app }) => app === 'talk');
    expect(one?.memoryBytes).toBeGreaterThan(0);
    expect(one?.memoryLimitBytes).toBe(32 * MiB);
    const { body: history } = await cluster
      .host(2)
      .api<UsageHistory>('GET', `/v1/containers/${one?.containerId}/metrics?since=10m`);
    expect(history.stepMs).toBe(5_000);
    expect(history.memoryBytes.length).toBe(history.atMs.length);
    expect(Math.max(...history.memoryBytes)).toBeGreaterThan(0);
    expect(await cluster.host(1).exec('shoal', 'top')).toContain('team-talk-0');
    expect((await cluster.host(1).api<string>('GET', '/metrics')).body).toMatch(/^shoal_host_cpu_milli /m);
  });
});
