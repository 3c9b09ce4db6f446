import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
});
afterEach(() => api.stop());

const SET = 'PUT /v1/stacks/shop/secrets/db';
const db = { stack: 'shop', name: 'db', version: 2, versions: [], apps: ['web', 'worker'] };
const run = (line: string, input = '') => shoal(api.url, line.split(' '), { input });

test('secret set sends its input unchanged, and prints no value even with --debug', async () => {
  api.json(SET, db);
  const { stdout, stderr } = await run('secret set shop/db --debug', 'hunter2\n');
  expect(api.asked(SET).map(({ body }) => body)).toEqual([{ valueBase64: btoa('hunter2\n') }]);
  expect(stderr).toContain('ends with a newline');
  expect(stderr).toContain('next: shoal restart shop/worker');
  expect(stdout + stderr).not.toMatch(/hunter2|aHVudGVy/);
});

test.each([
  'secret set shop/db=hunter2',
  'secret set db',
  'secret set shop/db --file x --from-version 1',
  'deploy shop/web --image nginx --secret db=hunter2',
])('%s is a usage error that repeats no value', async (line) => {
  const { exitCode, stderr } = await run(line);
  expect(exitCode).toBe(2);
  expect(stderr).not.toContain('hunter2');
});

test('secret set --restart reports an app that cannot be restarted, and still restarts the others', async () => {
  const restarts = [
    { app: 'web', cluster: 'default', problem: { detail: 'A deploy is in progress.' } },
    { app: 'worker', cluster: 'default', operationId: 'op_1' },
  ];
  api.json(SET, { ...db, restarts });
  const { exitCode, stdout, stderr } = await run('secret set shop/db --restart --detach', 'x');
  expect([exitCode, stdout]).toEqual([1, 'op_1\n']);
  expect(stderr).toContain('shop/web in default: A deploy is in progress.');
});
