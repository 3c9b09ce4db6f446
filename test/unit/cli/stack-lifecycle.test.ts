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
  status: 'running',
  revisions: [],
  apps: [appOf('admin', false)],
  others: [{ kind: 'app', name: 'admin' }],
};
const mixed = {
  ...withoutSource,
  operationId: 'op_0',
  revisions: [{ number: 3 }],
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

  test('lists what the source did not create, and removes nothing without a confirmation', async () => {
    const { exitCode, stderr } = await run('stack rm shop');
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(/did not create:\s+app shop\/admin\s+database shop\/db\s+secret shop\/key\s+To keep these/);
    expect(stderr).toContain('shoal stack rm shop --source-only');
    expect(removals()).toEqual([]);
  });

  test.each([
    ['shop\n', 0, [{ others: 'remove' }]],
    ['y\n', 2, []],
  ])('asks for the name in a terminal: %j', async (input, exitCode, expected) => {
    expect(await run('stack rm shop', input)).toMatchObject({
      exitCode,
      stderr: expect.stringContaining('shop/admin'),
    });
    expect(removals()).toEqual(expected);
  });

  test.each([
    ['--yes', { others: 'remove' }],
    ['--volumes --yes', { others: 'remove', volumes: 'true' }],
    ['--source-only', { others: 'keep' }],
    ['--source-only --volumes --yes', { others: 'keep', volumes: 'true' }],
  ])('%s sends %j', async (flags, query) => {
    expect((await run(`stack rm shop ${flags}`)).exitCode).toBe(0);
    expect(removals()).toEqual([query]);
  });

  test('lists volumes only with --volumes', async () => {
    expect((await run('stack rm shop')).stderr).not.toContain('uploads');
    expect((await run('stack rm shop --volumes')).stderr).toContain('volume shop/uploads');
  });

  test('does not offer --source-only for a stack without a source', async () => {
    api.json(GET, withoutSource);
    const { stderr } = await run('stack rm shop');
    expect(stderr).toMatch(/This removes what is in stack shop:\s+app shop\/admin/);
    expect(stderr).not.toContain('--source-only');
  });

  test('makes no choice if it listed nothing, so that the API protects an app that was added since', async () => {
    api.json(GET, { ...mixed, others: [] });
    expect((await run('stack rm shop --yes')).exitCode).toBe(0);
    expect(removals()).toEqual([{}]);
  });

  test('says why the stack stays', async () => {
    expect((await run('stack rm shop --yes')).stderr).not.toContain('still exists');
    const kept = { ...removed, warnings: [{ detail: 'The stack still exists. It has 1 volume.' }] };
    api.json('GET /v1/operations/op_1', kept).operation('op_1', [kept]);
    const { stderr } = await run('stack rm shop --yes');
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
  test('shows the settings and the apps of a stack without a source, and no revisions', async () => {
    api.json(GET, { ...withoutSource, description: 'The shop', defaultMemoryBytes: 64 * MiB });
    const { stdout } = await run('stack show shop');
    expect(stdout).toMatch(/description +The shop\ndefault memory limit +64/);
    expect(stdout).toMatch(/admin +replicated +1\/1 +nginx/);
    expect(stdout).not.toMatch(/REVISION|FROM SOURCE/);
  });

  test('says which apps come from the source if only some do, and lists the databases', async () => {
    const { stdout } = await run('stack show shop');
    expect(stdout).toMatch(/FROM SOURCE.*\nweb +replicated +1\/1 +yes .*\nadmin +replicated +1\/1 +no /);
    expect(stdout).toMatch(/databases +shop\/db\n/);
    expect(stdout).toContain('REVISION');
  });
});
