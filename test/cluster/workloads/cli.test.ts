import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseJoinToken } from '../../../protocol/foundation/token.ts';
import { type CommandOutput, RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { TAKE_PORTS } from '../../framework/take-ports.ts';
import { waitFor } from '../../framework/wait.ts';

describe('the command line client on a host', () => {
  const home = mkdtempSync(join(tmpdir(), 'shoal-cli-'));
  let cluster: RealCluster;
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'k', hosts: 3, memory: '512m' });
    expect(await shoal('stack', 'set', 'team')).toMatchObject({ exitCode: 0 });
  });
  afterAll(async () => {
    rmSync(home, { recursive: true, force: true });
    await cluster?.down();
  });

  /** Runs the CLI on h1. Contexts are stored in this test's temporary folder. */
  const shoal = (...args: string[]): Promise<CommandOutput> => on('h1', args);
  const on = (host: string, args: readonly string[], input = ''): Promise<CommandOutput> =>
    runInCluster(cluster, host, ['env', `XDG_CONFIG_HOME=${home}`, 'shoal', ...args], input);
  const image = ['--image', 'shoal-test:1', '--memory', '32m'];

  const rows = ({ out }: CommandOutput): string[][] =>
    out
      .trim()
      .split('\n')
      .map((line) => line.split(/ {2,}/));

  it('deploys, prints the progress of each replica, and exits with 0', async () => {
    const { exitCode, out, err } = await shoal('deploy', 'team/web', ...image, '--replicas', '3', '-p', '80');
    expect({ exitCode, err }).toMatchObject({ exitCode: 0, err: expect.stringMatching(/3 replicas.*succeeded/) });
    const lines = out.trim().split('\n');
    expect(lines[0]).toMatch(/^deploy team\/web v1, 3 replicas {2}op_\w{26}$/);
    for (const replica of [0, 1, 2]) {
      const own = lines.filter((line) => line.startsWith(`team/web/${replica} `));
      expect(own.at(-1)).toMatch(/ on h[123] healthy$/);
      expect(own.length).toBeGreaterThan(1);
    }
  });

  it('shows containers, apps and hosts through any host', async () => {
    const [head, ...containers] = rows(await on('h3', ['ps', '--app', 'team/web']));
    expect(head?.slice(0, 5)).toEqual(['NAME', 'HOST', 'STATE', 'VERSION', 'PORTS']);
    expect(containers.map(([, host, state]) => `${host} ${state}`).sort()).toEqual([
      'h1 running',
      'h2 running',
      'h3 running',
    ]);
    expect((await on('h2', ['app', 'ls'])).out).toMatch(/team\/web +healthy +3 of v1 in default +v1/);
    expect((await on('h2', ['status'])).out).toMatch(/hosts +3 of 3 healthy/);
  });

  it('explains where replicas went and why', async () => {
    const { exitCode, out } = await shoal('op', 'why', 'team/web');
    expect(exitCode).toBe(0);
    expect(out).toMatch(/auction at .* 3 of 3 replicas placed/);
    for (const replica of [0, 1, 2]) expect(out).toMatch(new RegExp(`replica ${replica} -> h[123] `));
  });

  it('with --json prints one document per change, ending with the final state', async () => {
    const { exitCode, out } = await shoal('--json', 'scale', 'team/web', '4');
    expect(exitCode).toBe(0);
    const documents = out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(new Set(documents.map(({ id }) => id)).size).toBe(1);
    expect(documents.at(-1)).toMatchObject({ kind: 'scale', state: 'succeeded', replicas: 4, done: 4, total: 4 });
    expect(JSON.parse((await shoal('--json', 'ps')).out)).toHaveLength(4);
  });

  it('with --detach returns immediately, and op watch follows the operation through another host', async () => {
    const { exitCode, out } = await shoal('--json', 'scale', 'team/web', '2', '--detach');
    expect(exitCode).toBe(0);
    const { id } = JSON.parse(out);
    const watched = await on('h2', ['op', 'watch', id]);
    expect(watched).toMatchObject({ exitCode: 0, err: expect.stringMatching(/succeeded/) });
    expect((await on('h3', ['op', 'ls', '--app', 'team/web'])).out).toMatch(new RegExp(`${id} +succeeded`));
  });

  it('stops and starts a container by its name', async () => {
    const [container] = JSON.parse((await shoal('--json', 'ps', '--app', 'team/web')).out);
    expect(await on('h2', ['container', 'stop', container.name])).toMatchObject({ exitCode: 0 });
    await waitFor('h1 to know that it is stopped', async () => {
      const { wanted } = JSON.parse((await shoal('--json', 'container', 'show', container.id)).out);
      return wanted === 'stopped';
    });
    expect(await on('h3', ['container', 'start', container.name])).toMatchObject({ exitCode: 0 });
    const mixed = await shoal('container', 'start', container.name, 'no-such-container');
    expect(mixed).toMatchObject({ exitCode: 8, err: expect.stringMatching(/failed for 1 of 2 containers/) });
  });

  it('stores contexts and connects to the current one', async () => {
    const token = await cluster.host(1).token();
    const added = await on('h1', ['context', 'set', 'here', '--api', 'http://127.0.0.1:7420', '--token-stdin'], token);
    expect(added).toMatchObject({ exitCode: 0 });
    expect((await shoal('context', 'ls')).out).toMatch(/here \* +http:\/\/127\.0\.0\.1:7420/);
    const bare = ['env', '-u', 'SHOAL_API', '-u', 'SHOAL_TOKEN_FILE', `XDG_CONFIG_HOME=${home}`, 'shoal', 'status'];
    const status = await runInCluster(cluster, 'h1', bare);
    expect(status).toMatchObject({ exitCode: 0, out: expect.stringMatching(/3 of 3 healthy/) });
    expect(await shoal('--context', 'there', 'status')).toMatchObject({ exitCode: 3 });
    expect(await shoal('context', 'rm', 'here')).toMatchObject({ exitCode: 0 });
  });

  it('creates, lists and revokes a join token that contains the addresses of all members', async () => {
    const { exitCode, out } = await shoal('token', 'create', '--uses', '2', '--expires', '1h');
    expect(exitCode).toBe(0);
    const { addresses, tokenId } = parseJoinToken(out);
    for (const host of cluster.hosts) expect(addresses.some((address) => address.includes(`/${host.ip}/`))).toBe(true);
    expect((await on('h2', ['token', 'ls', '--type', 'join'])).out).toMatch(new RegExp(`${tokenId} +ready +0/2`));
    expect(await on('h3', ['token', 'rm', tokenId, '--yes'])).toMatchObject({ exitCode: 0 });
    expect((await shoal('token', 'ls')).out).toMatch(new RegExp(`${tokenId} +revoked`));
  });

  it('runs a job with the settings of an app, prints its output, exits with its code and keeps the result', async () => {
    const script = 'printf "a\\t$GREETING\\n"; echo oops >&2; exit 7';
    const ran = await shoal('run', 'team/task', '--from', 'web', '-e', 'GREETING=hi', '--', 'sh', '-c', script);
    expect(ran).toMatchObject({ exitCode: 7, out: 'a\thi\n', err: expect.stringMatching(/^oops\n.*code 7/m) });
    expect((await shoal('job', 'ls', 'team/task')).out).toMatch(/team\/task +rn_\w+ +v1 +failed +7 +1 +h\d/);
    expect(await shoal('job', 'logs', 'team/task')).toMatchObject({ exitCode: 0, out: ran.out });
    const slow = await shoal('run', 'team/task', '--timeout', '1s', '--', 'sleep', '600');
    expect(slow).toMatchObject({ exitCode: 124, err: expect.stringContaining('timeout of 1 s') });
    expect(await shoal('app', 'rm', 'team/task', '--yes')).toMatchObject({ exitCode: 0 });
  });

  it('runs a job once, and keeps its result, if all agents are killed during it', { tags: 'long' }, async () => {
    const script = 'echo started; until [ -e /go ]; do sleep 0.2; done; exit 7';
    await shoal('run', 'team/once', ...image, '--detach', '--', 'sh', '-c', script);
    await waitFor('the job', async () => (await shoal('job', 'logs', 'team/once')).out === 'started\n');
    await Promise.all(cluster.hosts.map((host) => host.kill('agent')));
    const finish = 'for id in $(docker ps -qf name=team-once); do docker exec $id touch /go || :; done';
    for (const host of cluster.hosts) await host.exec('sh', '-c', finish);
    await Promise.all(cluster.hosts.map((host) => host.start('agent')));
    const hasFailedOnce = async () => /v1 +failed +7 +1 +h\d/.test((await shoal('job', 'ls', 'team/once')).out);
    await waitFor('its result', hasFailedOnce, 60_000);
    expect(rows(await shoal('job', 'ls', 'team/once')).filter(([name]) => name === 'team/once')).toHaveLength(1);
    expect(await shoal('app', 'rm', 'team/once', '--yes')).toMatchObject({ exitCode: 0 });
  });

  it('deploys a cron job, refuses an invalid schedule, suspends it and runs it now', async () => {
    const deploy = (schedule: string) =>
      shoal('deploy', 'team/report', '--image', 'shoal-test:1', '--schedule', schedule, '--', 'echo', 'done');
    expect(await deploy('61 * * * *')).toMatchObject({ exitCode: 2, err: expect.stringContaining('--schedule') });
    expect(await deploy('0 0 29 2 *')).toMatchObject({ exitCode: 0, err: expect.stringMatching(/next run: .*-02-29/) });
    expect(await shoal('app', 'set', 'team/report', '--suspend')).toMatchObject({ exitCode: 0 });
    expect(await shoal('run', 'team/report')).toMatchObject({ exitCode: 0, out: 'done\n' });
    expect((await shoal('job', 'ls', '--cron')).out).toMatch(/team\/report +0 0 29 2 \* +UTC +succeeded.* suspended/);
    expect(await shoal('app', 'rm', 'team/report', '--yes')).toMatchObject({ exitCode: 0 });
  });

  it('creates a stack for an app, moves it to the bin, undeletes it and purges it', async () => {
    const stacks = async () => (await shoal('stack', 'ls')).out;
    expect(await shoal('deploy', 'demo/web', ...image)).toMatchObject({ exitCode: 0 });
    await waitFor('the stack to be running', async () => /^demo +healthy +\S+ +1 /m.test(await stacks()));
    expect(await shoal('stack', 'rm', 'demo')).toMatchObject({ exitCode: 0 });
    await waitFor('its container to be gone', async () => !(await shoal('ps')).out.includes('demo'));
    expect(await shoal('stack', 'undelete', 'demo')).toMatchObject({ exitCode: 0 });
    await waitFor('the stack to be back', async () => /^demo +healthy +\S+ +1 /m.test(await stacks()));
    expect(await shoal('stack', 'rm', 'demo', '--purge', '--yes')).toMatchObject({ exitCode: 0 });
    await waitFor('the stack to be gone', async () => !(await stacks()).includes('demo'));
    expect(await shoal('app', 'show', 'demo/web')).toMatchObject({ exitCode: 3 });
    expect((await shoal('ps')).out).not.toContain('demo');
  });

  const wrong: readonly { name: string; args: readonly string[]; exitCode: number; err: RegExp }[] = [
    { name: 'a flag that does not exist', args: ['ps', '--hots', 'h1'], exitCode: 2, err: /--hots/ },
    { name: 'an invalid replica count', args: ['scale', 'team/web', 'many'], exitCode: 2, err: /many/ },
    { name: 'an app that does not exist', args: ['app', 'show', 'team/none'], exitCode: 3, err: /team\/none/ },
    { name: 'a stack that does not exist', args: ['stack', 'show', 'none'], exitCode: 3, err: /none/ },
    { name: 'a purge', args: ['stack', 'rm', 'team', '--purge'], exitCode: 2, err: /cannot be undeleted/ },
    { name: 'an unreachable agent', args: ['--api', 'http://127.0.0.1:1', 'ps'], exitCode: 5, err: /127\.0\.0\.1:1/ },
    {
      name: 'a token that is wrong',
      args: ['--token-file', '/etc/hostname', 'ps'],
      exitCode: 6,
      err: /A valid token is required/,
    },
    {
      name: 'a wait that is too short',
      args: ['--timeout', '2s', 'deploy', 'team/slow', ...image, '--health-cmd', 'sleep 5'],
      exitCode: 7,
      err: /op watch op_/,
    },
    {
      name: 'replicas that do not fit',
      args: ['deploy', 'team/large', '--image', 'shoal-test:1', '--memory', '300m', '--replicas', '4'],
      exitCode: 1,
      err: /1 of 4 replicas cannot be placed on any host[\s\S]*insufficient-memory[\s\S]*next: shoal op why op_/,
    },
    {
      name: 'a command that fails',
      args: ['deploy', 'team/broken', ...image, '--', 'sh', '-c', 'echo lost; exit 9'],
      exitCode: 1,
      err: /exited with code 9[\s\S]*lost[\s\S]*next: .*shoal op show op_/,
    },
  ];
  it.for(wrong)('exits with $exitCode and a helpful message for $name', async ({ args, exitCode, err }) => {
    const ended = await shoal(...args);
    expect(ended).toMatchObject({ exitCode, err: expect.stringMatching(err) });
    expect(ended.err).toMatch(/^(error|note|next|[\w ]+):/m);
    expect(ended.err).not.toMatch(/node_modules|\n +at /);
  });

  it("does not use port 7420 for root's requests and shells", async () => {
    const rule = 'OUTPUT -o lo -p tcp --syn --dport 7420 -j REJECT';
    const line = `iptables -I ${rule} && shoal exec team/web -- echo inside; iptables -D ${rule}`;
    expect(await runInCluster(cluster, 'h2', ['sh', '-c', line])).toMatchObject({ out: 'inside\n' });
  });

  it('keeps other accounts off the loopback ports while the agent is down', async () => {
    await cluster.script('kill', 'h3', 'agent');
    expect(await cluster.host(3).exec('sh', '-c', TAKE_PORTS)).toBe('');
    expect(await on('h3', ['status'])).toMatchObject({ exitCode: 5, err: expect.stringContaining('api.sock') });
    await cluster.script('start', 'h3', 'agent');
    expect(await on('h3', ['host', 'ls'])).toMatchObject({ exitCode: 0 });
  });
});
