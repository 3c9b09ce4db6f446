import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

let api: FakeApi;
let folder: string;
beforeEach(async () => {
  api = await FakeApi.start();
  folder = await mkdtemp(join(tmpdir(), 'shoal-db-'));
});
afterEach(async () => {
  await api.stop();
  await rm(folder, { recursive: true });
});

const DUMP = 'GET /v1/stacks/shop/databases/db/dump';
const run = (line: string) => shoal(api.url, line.split(' '));

test('db dump keeps the earlier file if the response ends cleanly but without the gzip trailer', async () => {
  const [file, dump] = [join(folder, 'db.gz'), gzipSync('SELECT 1;')];
  api.on(DUMP, (response) => response.end(dump));
  expect((await run(`db dump shop/db -o ${file}`)).exitCode).toBe(0);
  for (const cut of [gzipSync('SELECT 2;').subarray(0, -8), Buffer.from('Bad gateway'), Buffer.alloc(0)]) {
    api.on(DUMP, (response) => response.end(cut));
    for (const output of [file, '-'])
      expect(await run(`db dump shop/db -o ${output}`)).toMatchObject({
        exitCode: 1,
        stderr: expect.stringContaining('broke off'),
      });
  }
  expect([await readdir(folder), await readFile(file)]).toEqual([['db.gz'], dump]);
});

test('db import starts nothing for a file that is missing or empty', async () => {
  await writeFile(join(folder, 'empty'), '');
  for (const name of ['missing', 'empty'])
    expect((await run(`db import shop/db ${join(folder, name)} --yes`)).exitCode).toBe(2);
  expect(api.asked('POST /v1/stacks/shop/databases/db/imports')).toEqual([]);
});

test.each([true, false])(
  'db import of several databases asks on a terminal (%s), and otherwise cancels',
  async (isTty) => {
    const [imports, cancel] = ['POST /v1/stacks/shop/databases/db/imports', 'POST /v1/operations/op1/cancel'];
    const operation = {
      id: 'op1',
      kind: 'database-import',
      title: { detail: 'Import' },
      subject: { type: 'database' },
      steps: [],
    };
    const waiting = { codedDetail: { code: 'databases.waiting-for-choice', params: { names: ['blog', 'shop'] } } };
    api.json(imports, operation).json(cancel, operation);
    api.operation('op1', [
      { ...operation, state: 'running', waiting },
      { ...operation, state: 'succeeded' },
    ]);
    const { exitCode, stderr } = await shoal(api.url, ['db', 'import', 'shop/db', folder, '--yes', '--quiet'], {
      isTty,
      input: 'shop\n',
    });
    expect(stderr).toContain('blog, shop');
    expect([exitCode, api.asked(imports)[1]?.body, api.asked(cancel).length]).toEqual(
      isTty ? [0, { operationId: 'op1', databaseName: 'shop' }, 0] : [2, undefined, 1],
    );
  },
);
