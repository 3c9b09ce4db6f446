import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

const PATH = '/v1/stacks/shop';
const [GET, SET, DELETE] = [`GET ${PATH}`, `PATCH ${PATH}`, `DELETE ${PATH}`];
const MiB = 1024 ** 2;
const appOf = (name: string, isFromSource: boolean) => ({
  name,
  isFromSource,
  mode: 'replicated',
  image: 'nginx',
  replicas: 1,
  ready: 1,
  urls: [],
});
const withoutSource = {
  name: 'shop',
  status: 'deployed',
  apps: [appOf('admin', false)],
  others: [{ kind: 'app', name: 'admin' }],
};
const mixed = {
  ...withoutSource,
  operationId: 'op_0',
  deploys: [{ number: 3, cause: 'user', state: 'succeeded', notices: [], builds: [] }],
  apps: [appOf('web', true), appOf('admin', false)],
  others: [
    { kind: 'app', name: 'admin' },
    { kind: 'database', name: 'db' },
    { kind: 'secret', name: 'key' },
    { kind: 'volume', name: 'uploads' },
  ],
};
const removed = {
  id: 'op_1',
  kind: 'stack-remove',
  stack: 'shop',
  state: 'succeeded',
  done: 0,
  total: 0,
  title: { detail: 'removal of stack shop' },
  subject: { type: 'stack' },
  steps: [],
};

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
  api.json(GET, mixed).list('GET /v1/containers', []);
  api.json(DELETE, {}, 202, { location: '/v1/operations/op_1' });
  api.operation('op_1', [removed]).json('GET /v1/operations/op_1', removed);
});
afterEach(() => api.stop());

const run = (line: string, input?: string) =>
  shoal(api.url, line.split(' '), { env: { NO_COLOR: '1' }, ...(input && { input, isTty: true }) });

describe('stack rm', () => {
  const removals = () => api.asked(DELETE).map(({ query }) => Object.fromEntries(query));

  test.each(['--purge', '--volumes', '--source-only'])('%s removes nothing without a confirmation', async (flag) => {
    expect((await run(`stack rm shop ${flag}`)).exitCode).toBe(2);
    expect(removals()).toEqual([]);
  });

  test.each([
    ['shop\n', 0, [{ purge: 'true' }]],
    ['y\n', 2, []],
  ])('asks for the name in a terminal: %j', async (input, exitCode, expected) => {
    expect(await run('stack rm shop --purge', input)).toMatchObject({
      exitCode,
      stderr: expect.stringContaining('cannot be undeleted'),
    });
    expect(removals()).toEqual(expected);
  });

  test.each([
    ['shop', [{}]],
    ['shop --dry-run', []],
    ['shop --volumes --yes', [{ volumes: 'true' }]],
    ['shop --source-only --volumes --yes', [{ sourceOnly: 'true', volumes: 'true' }]],
  ])('%s sends %j', async (flags, queries) => {
    expect((await run(`stack rm ${flags}`)).exitCode).toBe(0);
    expect(removals()).toEqual(queries);
  });

  test('empties the bin, and spares a stack that was undeleted meanwhile', async () => {
    const binned = { ...mixed, bin: { removedAt: '2027-01-01T00:00:00.000Z' } };
    api.list('GET /v1/stacks', [binned]);
    await run('stack rm --bin --yes');
    expect(removals()).toEqual([]);
    api.json(GET, binned);
    await run('stack rm --bin --yes');
    expect(removals()).toEqual([{ purge: 'true' }]);
  });

  test('says why the stack stays', async () => {
    expect((await run('stack rm shop --purge --yes')).stderr).not.toContain('still exists');
    const kept = { ...removed, warnings: [{ detail: 'The stack still exists. It has 1 volume.' }] };
    api.json('GET /v1/operations/op_1', kept).operation('op_1', [kept]);
    const { stderr } = await run('stack rm shop --purge --yes');
    expect(stderr).toContain('The stack still exists. It has 1 volume.');
    expect(stderr).toContain('shoal stack rm shop --volumes');
  });
});

describe('stack set', () => {
  test('sends only the given settings, and null for none', async () => {
    api.json(SET, withoutSource);
    const flags = ['--default-memory 64m', '--default-memory none', '--default-memory-reservation 32m --description x'];
    for (const each of flags) await run(`stack set shop ${each}`);
    expect(api.asked(SET).map(({ body }) => body)).toEqual([
      { defaultMemoryBytes: 64 * MiB },
      { defaultMemoryBytes: null },
      { defaultMemoryReservationBytes: 32 * MiB, description: 'x' },
    ]);
  });

  test.each([
    [201, 'stack shop created'],
    [200, 'stack shop updated'],
  ])('reports the response %d as "%s"', async (status, expected) => {
    api.json(SET, withoutSource, status);
    const { stdout, stderr } = await run('stack set shop');
    expect(stdout + stderr).toContain(expected);
  });
});

describe('stack show', () => {
  test('shows the settings and the apps of a stack without a source, and no deploys', async () => {
    api.json(GET, { ...withoutSource, description: 'The shop', defaultMemoryBytes: 64 * MiB });
    const { stdout } = await run('stack show shop');
    expect(stdout).toMatch(/description +The shop\ndefault memory limit +64/);
    expect(stdout).toMatch(/admin +replicated +1\/1 +nginx/);
    expect(stdout).not.toMatch(/DEPLOY|FROM SOURCE/);
  });

  test('says which apps come from the source if only some do, and lists the databases', async () => {
    const { stdout } = await run('stack show shop');
    expect(stdout).toMatch(/FROM SOURCE.*\nweb +replicated +1\/1 +yes .*\nadmin +replicated +1\/1 +no /);
    expect(stdout).toMatch(/databases +shop\/db\n/);
    expect(stdout).toContain('DEPLOY');
  });
});
