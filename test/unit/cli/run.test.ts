import { createServer } from 'node:net';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { run } from '../../../agent/cli/run.ts';
import { problemOf } from '../../../protocol/foundation/problem.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { fakeProblem } from '../../framework/fake-problem.ts';
import { waitFor } from '../../framework/wait.ts';
import { FakeApi } from './api-fake.ts';
import { fakeIo, shoal } from './io-fake.ts';
import { deployOf, HOST, OP, operationOf, step, stepOf } from './operations.ts';

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
});
afterEach(() => api.stop());

const accepted = { location: `/v1/operations/${OP}` };
const deployments = 'POST /v1/stacks/shop/apps/web/deployments';
const anApp = { stack: 'shop', name: 'web', deployments: [{ cluster: 'default', version: 1, replicas: 4 }] };

const refusal = {
  hostId: HOST,
  hostName: 'h2',
  rule: 'port-taken',
  detail: 'port tcp/80 is taken',
  numbers: { port: 80 },
};
const aPlan = {
  cluster: 'default',
  version: 2,
  isNewVersion: true,
  replicas: 4,
  fits: true,
  removals: [],
  auctions: [
    {
      version: 2,
      wanted: [0, 1],
      offers: [],
      refusals: [{ ...refusal, transient: false }],
      placed: [0, 1].map((replica) => ({ replica, hostId: HOST, hostName: 'h1' })),
    },
  ],
};

describe('app set', () => {
  const path = '/v1/stacks/shop/apps/web';

  test('keeps omitted settings and sends If-Match', async () => {
    const onHostLoss = { replace: 'majority', afterMs: 60_000 };
    const app = { ...anApp, health: 'down', onHostLoss, rollout: { batch: 2, minHealthyMs: 1_500 } };
    api.json(`GET ${path}`, app, 200, { etag: '"7"' }).json(`PUT ${path}`, app);
    await shoal(api.url, ['app', 'set', 'shop/web', '--on-failure', 'pause']);
    await shoal(api.url, ['app', 'set', 'shop/web', '--after', '5s']);
    await shoal(api.url, ['app', 'set', 'shop/web', '--on-host-loss', 'never']);
    const asked = api.asked(`PUT ${path}`);
    expect(asked.map(({ body }) => body)).toEqual([
      { rollout: { batch: 2, minHealthyMs: 1_500, onFailure: 'pause' } },
      { onHostLoss: { replace: 'majority', afterMs: 5_000 } },
      { onHostLoss: { replace: 'never', afterMs: 60_000 } },
    ]);
    expect(asked.map(({ headers }) => headers['if-match'])).toEqual(['"7"', '"7"', '"7"']);
    const trouble = fakeProblem({ evidence: { detail: '4 of 4 replicas of shop/web cannot be placed on any host.' } });
    api.list('GET /v1/routes', []);
    api.list('GET /v1/containers', []).list('GET /v1/problems', [trouble]);
    const { stdout } = await shoal(api.url, ['app', 'show', 'shop/web']);
    expect(stdout).toMatch(/rollout policy +batch 2, min-healthy 1.5s/);
    expect(stdout).toMatch(/deployments +4 of v1 in default, 0 ready.*critical .*4 of 4 replicas .* cannot be placed/s);
  });

  test('--default-rollout resets the policy, except for flags given with it', async () => {
    api.json(`GET ${path}`, { ...anApp, rollout: { batch: 2 } }).json(`PUT ${path}`, anApp);
    await shoal(api.url, ['app', 'set', 'shop/web', '--default-rollout']);
    await shoal(api.url, ['app', 'set', 'shop/web', '--default-rollout', '--max-surge', '1']);
    expect(api.asked(`PUT ${path}`).map(({ body }) => body)).toEqual([{ rollout: {} }, { rollout: { maxSurge: 1 } }]);
  });

  test('creates an app, with no replacement delay by default', async () => {
    api.problem(`GET ${path}`, 404, 'not-found', 'There is no app.').json(`PUT ${path}`, anApp, 201);
    const { stderr } = await shoal(api.url, ['app', 'set', 'shop/web', '--on-host-loss', 'majority']);
    expect(stderr).toContain('app shop/web created');
    const [asked] = api.asked(`PUT ${path}`);
    expect(asked?.body).toEqual({ onHostLoss: { replace: 'majority', afterMs: 0 } });
    expect(asked?.headers['if-match']).toBeUndefined();
  });
});

describe('deploy --dry-run', () => {
  test('prints placements and refusals, and changes nothing', async () => {
    api.json('GET /v1/stacks/shop/apps/web', anApp).json(`${deployments}/plan`, aPlan);
    const { exitCode, stdout, stderr } = await shoal(api.url, ['deploy', 'shop/web', '--version', '2', '--dry-run']);
    expect(exitCode).toBe(0);
    expect(stdout).toContain('plan for shop/web v2 (new), 4 replicas in default (dry run)');
    expect(stdout).toContain('h1: 2 replicas (0, 1)');
    expect(stdout).toMatch(/h2 +port-taken +port tcp\/80 is taken +port=80/);
    expect(stderr).toContain('the deployment fits on the current hosts');
    expect(api.asked(`${deployments}/plan`)[0]?.body).toEqual({ cluster: 'default', version: 2 });
    expect(api.asked(deployments)).toHaveLength(0);
  });

  test('exits with 1 if it does not fit, and shows the rollout order', async () => {
    const rollout = { from: { version: 1, replicas: 4 }, batches: [[0], [1, 2]], why: ['rolling: slowly'] };
    const plan = { ...aPlan, fits: false, supersedes: OP, rollout };
    api.json('GET /v1/stacks/shop/apps/web', anApp).json(`${deployments}/plan`, plan);
    const args = ['deploy', 'shop/web', '--version', '2', '--dry-run'];
    const { exitCode, stdout } = await shoal(api.url, args);
    expect(exitCode).toBe(1);
    expect(stdout).toContain('rolls out v1 -> v2, replicas in this order: 0 | 1,2');
    expect(stdout).toContain('rolling: slowly');
    expect(stdout).toContain(`supersedes the running operation ${OP}`);
    expect(JSON.parse((await shoal(api.url, [...args, '--json'])).stdout)).toEqual(plan);
  });
});

describe('upgrade', () => {
  test('takes the cluster and replica count from the file', async () => {
    const input = 'image: nginx\ncluster: big\nreplicas: 7\n';
    const running = { ...anApp, deployments: [{ cluster: 'big', version: 1, replicas: 4 }] };
    api.json('GET /v1/stacks/shop/apps/web', running).json(deployments, {}, 202, accepted);
    expect((await shoal(api.url, ['upgrade', 'shop/web', '-f', '-', '-d'], { input })).exitCode).toBe(0);
    await shoal(api.url, ['upgrade', 'shop/web', '-f', '-', '-d', '-n', '2'], { input });
    const asked = api.asked(deployments).map(({ body }) => body);
    expect(asked).toMatchObject([{ cluster: 'big', replicas: 7, spec: { image: 'nginx' } }, { replicas: 2 }]);
    const refused = await shoal(api.url, ['upgrade', 'shop/web', '-f', '-', '--cluster', 'default'], { input });
    expect(refused).toMatchObject({ exitCode: 3, stderr: expect.stringContaining('not deployed in cluster default') });
  });

  test('returns when the canaries are on hold, whereas op watch waits for the end', async () => {
    const at = (phase: string) =>
      deployOf([step(0, 'healthy')], { rollout: { from: { version: 2 }, to: 3, open: 1, proven: 1, phase } as never });
    const running = { ...anApp, deployments: [{ cluster: 'default', version: 2, replicas: 1 }] };
    api.json('GET /v1/stacks/shop/apps/web', running).json(deployments, {}, 202, accepted);
    api.operation(OP, [at('holding'), at('rolling'), at('holding'), deployOf([], { state: 'failed' })]);
    const upgraded = await shoal(api.url, ['upgrade', 'shop/web', '-f', '-', '--canary', '1'], {
      input: 'image: nginx\n',
    });
    expect(upgraded).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('shoal rollout continue shop/web') });
    api.json('POST /v1/stacks/shop/apps/web/rollout/continue', {}, 202, accepted);
    const released = await shoal(api.url, ['rollout', 'continue', 'shop/web', '--json']);
    expect(released.exitCode).toBe(0);
    // The first update may predate the command.
    expect(released.stdout.trim().split('\n')).toHaveLength(3);
    expect((await shoal(api.url, ['op', 'watch', OP])).exitCode).not.toBe(0);
  });
});

test('a successful abort exits with 0', async () => {
  const problem = {
    title: 'Cancelled',
    detail: 'Aborted by admin. Rolled back to the previous version.',
    code: 'cancelled',
  };
  api.json('POST /v1/stacks/shop/apps/web/rollout/abort', {}, 202, accepted);
  api.operation(OP, [deployOf([], { state: 'cancelled', problem: problem as never })]);
  const aborted = await shoal(api.url, ['rollout', 'abort', 'shop/web']);
  expect(aborted).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('Rolled back to the previous version.'),
  });
  expect((await shoal(api.url, ['op', 'watch', OP])).exitCode).toBe(1);
});

describe('deploy', () => {
  test('sends the spec, prints progress line by line and exits with 0', async () => {
    const done = [step(0, 'healthy', { hostName: 'h1' }), step(1, 'healthy', { hostName: 'h2' })];
    api
      .json(deployments, {}, 202, accepted)
      .operation(OP, [deployOf([step(0, 'auction'), step(1, 'auction')]), deployOf(done, { state: 'succeeded' })]);
    const args = [
      'deploy',
      'shop/web',
      '--image',
      'nginx',
      '-m',
      '64m',
      '-n',
      '2',
      '-p',
      '80',
      '--',
      'sh',
      '-c',
      'x --y',
    ];
    const { exitCode, stdout } = await shoal(api.url, args);
    expect(exitCode).toBe(0);
    expect(api.asked(deployments)[0]?.body).toEqual({
      cluster: 'default',
      replicas: 2,
      spec: {
        image: 'nginx',
        memoryBytes: 64 * 1024 ** 2,
        ports: [{ container: 80, protocol: 'tcp' }],
        command: ['sh', '-c', 'x --y'],
      },
    });
    expect(stdout).toContain('shop/web/0 auction\n');
    expect(stdout).toContain('shop/web/1 on h2 healthy\n');
  });

  test('leaves the replica count to the server by default', async () => {
    api.json('GET /v1/stacks/shop/apps/web', anApp).json(deployments, {}, 202, accepted);
    const { exitCode, stdout } = await shoal(api.url, ['deploy', 'shop/web', '--version', '2', '--detach']);
    expect([exitCode, stdout]).toEqual([0, `${OP}\n`]);
    expect(api.asked(deployments)[0]?.body).toEqual({ cluster: 'default', version: 2 });
  });

  test('refuses to supersede a running operation with --no-supersede', async () => {
    api.json('GET /v1/stacks/shop/apps/web', anApp).json(deployments, {}, 202, accepted);
    await shoal(api.url, ['deploy', 'shop/web', '--version', '2', '-d', '--no-supersede']);
    expect(api.asked(deployments)[0]?.body).toMatchObject({ ifRunning: 'refuse' });
  });

  test('changes one field of the deployed version with --from latest, not of one that was rolled back', async () => {
    const deployed = { number: 1, spec: { image: 'nginx:1', env: { A: '1' } } };
    api
      .json('GET /v1/stacks/shop/apps/web', anApp)
      .list('GET /v1/stacks/shop/apps/web/versions', [
        { number: 2, spec: { image: 'nginx:2', env: { A: '2' } } },
        deployed,
      ])
      .json('GET /v1/stacks/shop/apps/web/versions/1', deployed)
      .json(deployments, {}, 202, accepted);
    const { stderr } = await shoal(api.url, ['deploy', 'shop/web', '--from', 'latest', '--image', 'nginx:3', '-d']);
    expect(stderr).toContain('for the newer one, use --from 2');
    expect(api.asked(deployments)[0]?.body).toMatchObject({ spec: { image: 'nginx:3', env: { A: '1' } } });
  });

  test('needs no memory settings and no stack', async () => {
    api.json(deployments, {}, 202, accepted);
    const args = ['deploy', 'shop/web', '--image', 'nginx', '--no-init', '-d'];
    expect((await shoal(api.url, args)).exitCode).toBe(0);
    expect(api.asked(deployments)[0]?.body).toEqual({ cluster: 'default', spec: { image: 'nginx', init: false } });
  });

  test('replaces the memory limit of a file with a reservation', async () => {
    api.json(deployments, {}, 202, accepted);
    const args = ['deploy', 'shop/web', '-f', '-', '--memory', 'none', '-d'];
    await shoal(api.url, args, { input: 'image: nginx\nmemory: 1g\nmemoryReservation: 8m\n' });
    const spec = { image: 'nginx', memoryReservationBytes: 8 * 1024 ** 2 };
    expect(api.asked(deployments)[0]?.body).toEqual({ cluster: 'default', spec });
  });

  test('reads a file from standard input', async () => {
    api.json('GET /v1/stacks/shop/apps/web', anApp).json(deployments, {}, 202, accepted);
    await shoal(api.url, ['deploy', 'shop/web', '-f', '-', '-d'], {
      input: 'image: nginx\nmemory: 64m\nreplicas: 7\n',
    });
    expect(api.asked(deployments)[0]?.body).toMatchObject({ replicas: 7, spec: { memoryBytes: 64 * 1024 ** 2 } });
  });

  test('that cannot be placed prints the refusal of each host and the next step', async () => {
    const refusal = {
      hostId: HOST,
      hostName: 'h9',
      rule: 'insufficient-memory',
      detail: 'needs 5G',
      numbers: {},
      transient: false,
    };
    const failed = {
      ...deployOf([step(0, 'auction')], { state: 'failed' }),
      problem: { code: 'unplaceable', title: 'Not all replicas can be placed', detail: '1 of 1 is left' },
      decisions: [{ at: '', auctioneer: HOST, wanted: 1, offers: [], refusals: [refusal], placed: [] }],
    };
    api.operation(OP, [failed]);
    const { exitCode, stderr } = await shoal(api.url, ['op', 'watch', OP]);
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/h9 +insufficient-memory +needs 5G/);
    expect(stderr).toContain(`shoal op why ${OP}`);
    const documents = (await shoal(api.url, ['op', 'watch', OP, '--json'])).stdout.trim().split('\n');
    expect(documents.map((line) => JSON.parse(line))).toEqual([failed]);
  });

  test.each([
    ['container-exited', 'shoal logs shop/web --previous'],
    ['image-not-found', 'fix the pull error, or use another image: shoal deploy shop/web --from 3 --image IMAGE'],
    ['create-failed', 'shoal app version show shop/web 3'],
  ])('that failed with %s suggests a next step', async (code, next) => {
    api.operation(OP, [deployOf([], { state: 'failed', problem: { code, title: 'No', detail: 'why' } as never })]);
    expect((await shoal(api.url, ['op', 'watch', OP])).stderr).toContain(`next: ${next}\n`);
  });
});

describe('watching', () => {
  test('continues on another member when the stream breaks', async () => {
    const other = await FakeApi.start();
    api.on(`GET /v1/operations/${OP}/events`, (response) => {
      response.writeHead(200, { 'content-type': 'text/event-stream' });
      response.write(`event: operation\ndata: ${JSON.stringify(deployOf([step(0, 'auction')]))}\n\n`, () => {
        response.destroy();
        void api.stop();
      });
    });
    other.operation(OP, [deployOf([step(0, 'healthy', { hostName: 'h2' })], { state: 'succeeded' })]);
    try {
      const { exitCode, stdout } = await shoal(`${api.url},${other.url}`, ['op', 'watch', OP]);
      expect(exitCode).toBe(0);
      expect(stdout).toContain('auction');
      expect(stdout).toContain('on h2 healthy');
    } finally {
      await other.stop();
    }
  });

  const endless = () =>
    api.on(`GET /v1/operations/${OP}/events`, (response) => {
      response.writeHead(200, { 'content-type': 'text/event-stream' });
      response.write(`event: operation\ndata: ${JSON.stringify(deployOf([step(0, 'auction')]))}\n\n`);
    });

  test('Ctrl-C leaves the operation running and shows how to watch it again', async () => {
    endless();
    const { exitCode, stderr } = await shoal(api.url, ['op', 'watch', OP], {
      onOutput: (text, io) => text.includes('auction') && io.interrupt(),
    });
    expect(exitCode).toBe(130);
    expect(stderr).toContain(`shoal op watch ${OP}`);
    expect(api.seen.map(({ method }) => method)).toEqual(['GET']);
  });

  test('--timeout exits with 7', async () => {
    endless();
    expect((await shoal(api.url, ['op', 'watch', OP, '--timeout', '50ms'])).exitCode).toBe(7);
  });

  test('--timeout ends any command with 7 when the member does not respond', async () => {
    const silent = () => {};
    api.on('GET /v1/hosts', silent).on('GET /v1/stacks/shop/apps/web/logs', silent);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    for (const args of [
      ['host', 'ls'],
      ['logs', '-f', 'shop/web'],
    ]) {
      const seen = api.seen.length;
      const ended = shoal(api.url, [...args, '--timeout', '5s']);
      await waitFor('the request', () => api.seen.length > seen);
      vi.advanceTimersByTime(5_000);
      expect(await ended).toMatchObject({ exitCode: 7, stderr: expect.stringContaining('--timeout expired') });
    }
    expect(api.seen).toHaveLength(2);
  });

  test.each([
    ['on a terminal', [], { isTty: true }, '\u001b[31mred\u001b[0m\n'],
    ['not with --no-color', ['--no-color'], { isTty: true }, 'red\n'],
    ['not with NO_COLOR', [], { isTty: true, env: { NO_COLOR: '1' } }, 'red\n'],
    ['not in a pipe', [], {}, 'red\n'],
  ])('a log keeps its colors %s', async (_, flags, options, expected) => {
    const entry = { type: 'line', containerId: 'ct_1', container: 'shop-web-0', text: '\u001b[31mred\u001b[0m' };
    api.json('GET /v1/stacks/shop/apps/web/logs', entry);
    expect((await shoal(api.url, ['logs', '-q', 'shop/web', ...flags], options)).stdout).toBe(expected);
  });

  test('logs and exec say that an app is sleeping', async () => {
    api.on('GET /v1/stacks/shop/apps/web/logs', (response) => void response.end());
    api.json('GET /v1/stacks/shop/apps/web', { sleep: { phase: 'asleep' } }).json('GET /v1/containers', { items: [] });
    expect((await shoal(api.url, ['logs', 'shop/web'])).stderr).toContain('add --history');
    expect((await shoal(api.url, ['exec', 'shop/web', '--', 'true'])).stderr).toContain('shop/web is sleeping');
  });

  test('--json prints one operation per line', async () => {
    const states = [deployOf([step(0, 'auction')]), deployOf([step(0, 'healthy')], { state: 'succeeded' })];
    api.operation(OP, states);
    const { stdout, stderr } = await shoal(api.url, ['op', 'watch', OP, '--json']);
    expect(
      stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toEqual(states);
    expect(stderr).toBe('');
  });

  test('ends when an operation is paused and no step is under way', async () => {
    const paused = { detail: 'h2 has failed' };
    const at = (detail: string) =>
      operationOf('upgrade', [stepOf('Upgrade h2', 'waiting', { detail })], { kind: 'mesh-upgrade', paused });
    api.operation(OP, [at('waiting for its agent'), at(paused.detail)]);
    const { exitCode, stdout, stderr } = await shoal(api.url, ['op', 'watch', OP]);
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('Upgrade h2: waiting, h2 has failed')]);
    expect(stderr).toContain('shoal op resume mesh-upgrade');
  });

  test('suggests a retry after a failure, and follows the new operation', async () => {
    const problem = { code: 'internal', title: 'No', detail: 'why' };
    api.operation('op_1', [operationOf('backup', [], { id: 'op_1', state: 'failed', problem, canRetry: true })]);
    expect((await shoal(api.url, ['op', 'watch', 'op_1'])).stderr).toContain('shoal op retry op_1');
    api.json('GET /v1/operations/op_1', { kind: 'backup' }).json('POST /v1/operations/op_1/retry', {}, 202, accepted);
    api.operation(OP, [operationOf('backup', [], { state: 'succeeded' })]);
    expect((await shoal(api.url, ['op', 'retry', 'op_1'])).stderr).toContain('backup: succeeded');
  });

  test.for(['reboot', 'database-upgrade'] as const)(
    'asks before the retry of a %s, which causes downtime',
    async (kind) => {
      api.json(
        'GET /v1/operations/op_1',
        operationOf('work', [], { id: 'op_1', kind, state: 'failed', canRetry: true }),
      );
      api.json('POST /v1/operations/op_1/retry', {}, 202, accepted);
      expect((await shoal(api.url, ['op', 'retry', 'op_1', '-d'])).stderr).toContain('--confirm=op_1');
      expect(api.asked('POST /v1/operations/op_1/retry')).toEqual([]);
      expect((await shoal(api.url, ['op', 'retry', 'op_1', '-d', '--yes'])).exitCode).toBe(0);
    },
  );

  test('redraws in place on a terminal', async () => {
    api.operation(OP, [deployOf([step(0, 'auction')]), deployOf([step(0, 'healthy')], { state: 'succeeded' })]);
    const { stdout } = await shoal(api.url, ['op', 'watch', OP, '--no-color'], { isTty: true });
    expect(stdout).toContain('\u001b[3A');
  });
});

describe('exit codes', () => {
  test.each([
    [404, 'not-found', 3],
    [409, 'conflict', 4],
    [412, 'precondition-failed', 4],
    [403, 'forbidden', 6],
    [401, 'unauthenticated', 6],
    [400, 'invalid-request', 2],
    [504, 'timeout', 7],
    [500, 'internal', 1],
    [409, 'a-code-of-a-later-version', 4],
  ])('the response %d %s exits with %d', async (status, code, expected) => {
    api.problem('GET /v1/stacks', status, code, 'because');
    const { exitCode, stderr } = await shoal(api.url, ['stack', 'ls']);
    expect(exitCode).toBe(expected);
    expect(stderr).toContain('because');
  });

  test('exits with 5 and lists the addresses if no member is reachable', async () => {
    const port = await closedPort();
    const { exitCode, stderr } = await shoal(`http://127.0.0.1:${port}`, ['ps']);
    expect(exitCode).toBe(5);
    expect(stderr).toContain(`127.0.0.1:${port}: connection refused`);
    expect(stderr).toMatch(/next: .*shoal login https/);
    const { stdout } = await shoal(`http://127.0.0.1:${port}`, ['ps', '--json']);
    expect(JSON.parse(stdout)).toMatchObject({ code: 'host-unreachable', detail: expect.stringContaining('refused') });
  });

  test('reports a response that is not from a Shoal API', async () => {
    api.on('GET /v1/hosts', (response) => response.end('<h1>It works</h1>')).json('GET /v1/stacks', {});
    for (const noun of [['host'], ['stack']]) {
      expect(await shoal(api.url, [...noun, 'ls'])).toMatchObject({
        exitCode: 1,
        stderr: expect.stringContaining('next: check that the address is a Shoal API'),
      });
    }
  });

  test.each([[['nonsense']], [['ps', '--nonsense']], [['scale', 'shop/web']], [['deploy', 'shop/web', '-m', 'lots']]])(
    'invalid usage %j exits with 2 and sends no request',
    async (args) => {
      expect((await shoal(api.url, args)).exitCode).toBe(2);
      expect(api.seen).toHaveLength(0);
    },
  );

  test('a partial failure exits with 8', async () => {
    api.json('POST /v1/containers/a/stop', {}).problem('POST /v1/containers/b/stop', 404, 'not-found', 'no \u001b[2Jb');
    const { exitCode, stdout, stderr } = await shoal(api.url, ['container', 'stop', 'a', 'b']);
    expect([exitCode, stdout]).toEqual([8, 'a\n']);
    expect(stderr).toContain('b: No: no [2Jb\n');
  });

  test.each([
    [['host', 'show', 'h9'], 'GET /v1/hosts/h9', 'not-found', 'shoal host ls'],
    [['app', 'show', 'shop/web'], 'GET /v1/stacks/shop/apps/web', 'not-found', 'shoal app ls'],
    [['container', 'start', 'x'], 'POST /v1/containers/x/start', 'conflict', 'shoal ps   (check the current state)'],
    [
      ['token', 'create', 'ann', '--mesh-role', 'guest'],
      'POST /v1/access-tokens',
      'already-exists',
      'shoal token ls   (then choose',
    ],
  ])('a rejected %j suggests a list command', async (args, route, code, next) => {
    api.problem(route, 404, code, 'no');
    expect((await shoal(api.url, args)).stderr).toContain(`next: ${next}`);
  });

  test('the suggested list command follows the field error rather than the path', async () => {
    api
      .json('GET /v1/stacks/shop/apps/web', anApp)
      .problem(deployments, 404, 'not-found', 'no edge', [{ pointer: '/cluster', detail: 'no cluster "edge"' }]);
    const { stderr } = await shoal(api.url, ['deploy', 'shop/web', '--version', '2', '--cluster', 'edge']);
    expect(stderr).toContain('next: shoal host cluster ls\n');
  });

  test('field errors are printed', async () => {
    api
      .json('GET /v1/stacks/shop/apps/web', anApp)
      .problem(deployments, 400, 'invalid-request', 'bad', [{ pointer: '/spec/typo', detail: 'is not known' }]);
    const { stderr } = await shoal(api.url, ['deploy', 'shop/web', '--image', 'x']);
    expect(stderr).toContain('/spec/typo: is not known');
  });

  test.each([
    [['-p', '80:80'], '/spec/ports/0/host', 'error: Invalid spec. --publish: is wrong.'],
    [['--health-interval', '1s', '--health-tcp', '80'], '/spec/health/intervalMs', ' --health-interval: is wrong.'],
    [['--max-surge', '0'], '/rollout/maxSurge', ' --max-surge: is wrong.'],
    [['-m', '64m'], '/spec/memoryBytes', ' --memory: is wrong.'],
    [['-f', '-'], '/spec/memoryBytes', ' /spec/memoryBytes: is wrong.'],
  ])('a field error after %j names the flag that set %s, if any', async (flags, pointer, expected) => {
    const errors = [{ pointer, detail: 'is wrong' }];
    api
      .json('GET /v1/stacks/shop/apps/web', anApp)
      .problem(deployments, 400, 'invalid-request', `Invalid spec. ${pointer}: is wrong.`, errors);
    const { exitCode, stderr } = await shoal(api.url, ['deploy', 'shop/web', '-i', 'x', ...flags], { input: '{}' });
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(expected)]);
  });

  test.each([
    [
      ['--healthy-deadline', '400d'],
      '/rollout/healthyDeadlineMs',
      msg('http.field-maximum', { limit: 604_800_000 }),
      '--healthy-deadline must be at most 7d',
    ],
    [
      ['--min-healthy', '1ms'],
      '/rollout/minHealthyMs',
      msg('http.field-minimum', { limit: 100 }),
      '--min-healthy must be at least 100ms',
    ],
    [['-m', '9t'], '/spec/memoryBytes', msg('http.field-maximum', { limit: 2 ** 40 }), '--memory must be at most 1t'],
    [['-e', '1 A=b'], '/spec/env/1 A', msg('http.field-variable-name'), "--env: '1 A' is not a valid name"],
    [
      ['-f', '-'],
      '/spec/stopGraceMs',
      msg('http.field-maximum', { limit: 1_000 }),
      '/spec/stopGraceMs must be at most 1000',
    ],
  ])(
    'a schema error after %j is stated once, in the units that the user typed',
    async (flags, pointer, reason, expected) => {
      const summary = msg('http.invalid-body', { errors: [msg('http.field-error', { pointer, reason })] });
      const problem = problemOf('invalid-request', summary, undefined, [{ pointer, detail: reason }]);
      api.json('GET /v1/stacks/shop/apps/web', anApp).json(deployments, problem, 400);
      const { exitCode, stderr } = await shoal(api.url, ['deploy', 'shop/web', '-i', 'x', ...flags], { input: '{}' });
      expect([exitCode, stderr]).toEqual([2, expect.stringContaining(`error: ${expected}`)]);
    },
  );

  test.each([
    [['-m', 'lots'], "error: --memory: invalid size 'lots'"],
    [['-p', 'http'], "error: --publish: invalid port 'http'"],
  ])('an invalid value in %j names its flag', async (flags, expected) => {
    const { exitCode, stderr } = await shoal(api.url, ['deploy', 'shop/web', '-i', 'x', ...flags]);
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(expected)]);
  });

  test.each([
    { name: 'a page', body: '<h1>Bad Gateway</h1>' },
    { name: 'another shape', body: '{"title": 7, "code": null, "errors": "many"}' },
    { name: 'no object', body: 'null' },
  ])("a proxy's response that is not a problem document ($name) is reported by its status", async ({ body }) => {
    api.on('GET /v1/hosts', (response) => response.writeHead(502).end(body));
    const { exitCode, stderr } = await shoal(api.url, ['host', 'ls']);
    expect(exitCode).toBe(1);
    expect(stderr).toContain('error: HTTP 502 Bad Gateway');
  });
});

async function closedPort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  await new Promise((resolve) => server.close(resolve));
  return typeof address === 'object' && address !== null ? address.port : 1;
}

describe('requests', () => {
  test('fail over to the next member with the same idempotency key', async () => {
    const keys: unknown[] = [];
    const broken = await FakeApi.start();
    broken.on('POST /v1/tokens', (response, seen) => {
      keys.push(seen.headers['idempotency-key']);
      response.destroy();
    });
    api.on('POST /v1/tokens', (response, seen) => {
      keys.push(seen.headers['idempotency-key']);
      response.end(JSON.stringify({ id: 'tk_1', token: 'secret-of-token' }));
    });
    try {
      const { exitCode, stdout } = await shoal(`${broken.url},${api.url}`, ['token', 'create']);
      expect([exitCode, stdout]).toEqual([0, 'secret-of-token\n']);
      expect(keys).toHaveLength(2);
      expect(keys[0]).toEqual(expect.any(String));
      expect(keys[1]).toBe(keys[0]);
    } finally {
      await broken.stop();
    }
  });

  test('with an unknown outcome are retried with the same idempotency key', async () => {
    api.problem('POST /v1/tokens', 503, 'not-replicated', 'The outcome is unknown.');
    const { exitCode, stderr } = await shoal(api.url, ['token', 'create']);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('outcome is unknown')]);
    const keys = api.asked('POST /v1/tokens').map(({ headers }) => headers['idempotency-key']);
    expect(keys).toEqual([expect.any(String), keys[0], keys[0]]);
  });

  test('warn if only one host stored the change', async () => {
    const headers = { 'x-shoal-warning': 'single-copy', 'x-shoal-host': 'h3' };
    api.json('POST /v1/tokens', { id: 'tk_1', token: 'secret' }, 201, headers);
    const { exitCode, stderr } = await shoal(api.url, ['token', 'create']);
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('warning: the change is stored only on h3')]);
  });

  test('that start a process fail over only if they were never sent', async () => {
    const path = 'POST /v1/containers/ct_1/shells';
    const broken = await FakeApi.start();
    broken.on(path, (response) => response.destroy());
    try {
      const urls = `http://127.0.0.1:${await closedPort()},${broken.url},${api.url}`;
      const { exitCode, stderr } = await shoal(urls, ['exec', 'ct_1', 'date']);
      expect([exitCode, stderr]).toEqual([5, expect.stringContaining('may have been executed')]);
      expect([broken.asked(path).length, api.asked(path).length]).toEqual([1, 0]);
    } finally {
      await broken.stop();
    }
  });

  test('read all pages of a list', async () => {
    api.on('GET /v1/stacks', (response, { query }) => {
      const cursor = query.get('cursor');
      const page = cursor === null ? { items: [{ name: 'a' }], nextCursor: 'x' } : { items: [{ name: cursor }] };
      response.end(JSON.stringify(page));
    });
    expect((await shoal(api.url, ['stack', 'ls', '-q'])).stdout).toBe('a\nx\n');
  });

  test('escape user input in paths', async () => {
    await shoal(api.url, ['container', 'show', '../tokens?x']);
    expect(api.seen[0]?.path).toBe('/v1/containers/..%2Ftokens%3Fx');
  });

  test('set and remove host labels', async () => {
    api.json('GET /v1/hosts/h1', { id: HOST, name: 'h1', labels: { old: '1' } }).json(`PATCH /v1/hosts/${HOST}`, {});
    expect((await shoal(api.url, ['host', 'set', 'h1', '--label', 'disk=ssd', '-l', 'old-'])).exitCode).toBe(0);
    expect(api.asked(`PATCH /v1/hosts/${HOST}`)[0]?.body).toEqual({ labels: { disk: 'ssd', old: null } });
  });
});

describe('destructive commands', () => {
  const path = 'DELETE /v1/clusters/shop';
  beforeEach(() => api.json(path, {}));

  test.each([[['--yes']], [['--confirm=shop']]])('are done with %j', async (flags) => {
    expect((await shoal(api.url, ['host', 'cluster', 'rm', 'shop', ...flags])).exitCode).toBe(0);
    expect(api.asked(path)).toHaveLength(1);
  });

  test.each([[[]], [['--confirm=other']]])('are not done with %j', async (flags) => {
    expect((await shoal(api.url, ['host', 'cluster', 'rm', 'shop', ...flags])).exitCode).toBe(2);
    expect(api.asked(path)).toHaveLength(0);
  });

  test.each([
    ['shop\n', 0, 1],
    ['y\n', 2, 0],
  ])('ask the user to type the name: %j', async (input, expected, times) => {
    const { exitCode } = await shoal(api.url, ['host', 'cluster', 'rm', 'shop'], { input, isTty: true });
    expect(exitCode).toBe(expected);
    expect(api.asked(path)).toHaveLength(times);
  });
});

test.each([
  [['host', 'cluster', 'rm', 'shop'], 'DELETE /v1/clusters/shop'],
  [['token', 'rm', 'tk_1'], 'DELETE /v1/tokens/tk_1'],
])('%j prints JSON with --json', async (args, route) => {
  api.on(route, (response) => response.writeHead(204).end());
  const { exitCode, stdout, stderr } = await shoal(api.url, [...args, '--yes', '--json']);
  expect([exitCode, stdout, stderr]).toEqual([0, '{}\n', '']);
});

test('status reports that the connected member is isolated', async () => {
  for (const list of ['hosts', 'apps', 'containers', 'operations', 'routes', 'app-addresses'])
    api.list(`GET /v1/${list}`, []);
  api.json('GET /v1', { isolated: true });
  expect((await shoal(api.url, ['status'])).stdout).toMatch(/^isolated +this member lost contact/m);
  expect(JSON.parse((await shoal(api.url, ['status', '--json'])).stdout)).toMatchObject({ isolated: true });
  api.json('GET /v1', { isolated: false });
  expect((await shoal(api.url, ['status'])).stdout).not.toContain('isolated');
});

test('op ls filters by state, and lists running operations by default', async () => {
  api.list('GET /v1/operations', []);
  for (const flags of [[], ['--state', 'failed'], ['--all']]) await shoal(api.url, ['op', 'ls', ...flags]);
  const states = api.asked('GET /v1/operations').map(({ query }) => query.get('state'));
  expect(states).toEqual(['running', 'failed', null]);
});

test('events can be filtered by name, or by the id of a removed resource', async () => {
  const hostId = '12D3KooWQYhTNQdmr3ArTeUHRYzFg94BKyTkoWBDWez9kSCVe2Xo';
  const container = `ct_${'0'.repeat(26)}`;
  api.list('GET /v1/events', []).json('GET /v1/hosts/h1', { id: hostId });
  await shoal(api.url, ['event', 'ls', '--host', 'h1']);
  await shoal(api.url, ['event', 'ls', '--host', hostId, '--container', container]);
  const asked = api.asked('GET /v1/events').map(({ query }) => [query.get('host'), query.get('container')]);
  expect(asked).toEqual([
    [hostId, null],
    [hostId, container],
  ]);
  expect(await shoal(api.url, ['event', 'ls', '--host', 'h9'])).toMatchObject({ exitCode: 3 });
});

test('a new token is printed if its file cannot be written, with no suggestion to retry', async () => {
  api.json('POST /v1/tokens', { id: 'tk_1', token: 'secret-of-token' });
  const args = ['token', 'create', '--out', '/dev/null/token'];
  const { exitCode, stdout, stderr } = await shoal(api.url, args);
  expect([exitCode, stdout]).toEqual([1, 'secret-of-token\n']);
  expect(stderr).toBe('error: could not write /dev/null/token: file already exists; the token is printed above\n');
  expect(JSON.parse((await shoal(api.url, [...args, '--json'])).stdout)).toEqual({ token: 'secret-of-token' });
});

test('host rm --reason sends the reason', async () => {
  const hostId = '12D3KooWQYhTNQdmr3ArTeUHRYzFg94BKyTkoWBDWez9kSCVe2Xo';
  api.json('GET /v1/hosts/h9', { id: hostId, name: 'h9', status: 'alive' });
  api.json(`DELETE /v1/hosts/${hostId}`, {}).list('GET /v1/volumes', []);
  const { exitCode } = await shoal(api.url, ['host', 'rm', 'h9', '--yes', '--reason', 'worn out']);
  expect(exitCode).toBe(0);
  expect(api.asked(`DELETE /v1/hosts/${hostId}`)).toMatchObject([{ body: { reason: 'worn out' } }]);
});

test('passes the arguments of shoal agent on unchanged', async () => {
  const io = fakeIo();
  expect(await run(['agent', 'init', '--data-dir', '/x', '--help'], io)).toBe(0);
  expect(io.stdout()).toContain('Usage: shoal agent COMMAND');
  expect(await run(['agent', 'init', '--nonsense'], io)).toBe(2);
  expect(io.stderr()).toContain("Unknown option '--nonsense'");
});

test.each(['bash', 'zsh', 'fish'])('completion for %s knows every command and global flag', async (shell) => {
  const { exitCode, stdout } = await shoal('http://unused', ['completion', shell]);
  expect(exitCode).toBe(0);
  for (const word of ['deploy', 'drain', 'cordon', 'max-per-host', 'token-file']) expect(stdout).toContain(word);
});
