import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ServedMesh, serveMesh } from '../../framework/served-mesh.ts';
import { storeRaw } from '../../sim/foundation/catalog/unreadable/corrupt.ts';
import { shoal } from './io-fake.ts';

const KEY = 'volumes/shop/data';
let served: ServedMesh;
let directory: string;

beforeAll(async () => {
  served = await serveMesh();
  directory = mkdtempSync(join(tmpdir(), 'shoal-record-'));
  for (const [role, token] of Object.entries(served.tokens))
    writeFileSync(join(directory, role), token, { mode: 0o600 });
  await storeRaw(served.mesh, KEY, '{"size":"large"}');
});

afterAll(async () => {
  rmSync(directory, { recursive: true });
  await served[Symbol.asyncDispose]();
});

const run = (line: string, role = 'admin') =>
  shoal(served.url, line.split(' '), { env: { NO_COLOR: '1', SHOAL_TOKEN_FILE: join(directory, role) } });

it('names an unreadable record and its cause, and leads to the command that shows it', async () => {
  const { stdout } = await run('status');
  expect(stdout).toContain(`The record ${KEY} cannot be read: the value does not match its schema`);
  expect(stdout).toContain(`shoal mesh record show ${KEY}`);
  expect((await run(`mesh record show ${KEY}`)).stdout).toMatch(/"size":"large".*a new, empty volume/s);
});

it('refuses what needs the record, and an export that would lack it', async () => {
  for (const line of ['volume ls shop', 'export'])
    expect(await run(line)).toMatchObject({ exitCode: 4, stderr: expect.stringContaining(KEY) });
});

it('warns that a list may be incomplete', async () => {
  expect(await run('volume ls')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('may be incomplete') });
});

it('shows no record to a guest, and no readable one to an admin', async () => {
  expect((await run(`mesh record show ${KEY}`, 'guest')).exitCode).toBe(6);
  for (const key of ['settings/network', 'stars/sirius'])
    for (const verb of ['show', 'rm']) expect((await run(`mesh record ${verb} ${key}`)).exitCode).toBe(3);
});

it('deletes the record only after it has said what follows', async () => {
  const response = await fetch(`${served.url}/v1/unreadable-record?key=${KEY}`, {
    method: 'DELETE',
    headers: { authorization: `Bearer ${served.tokens.admin}` },
  });
  expect([response.status, await response.text()]).toEqual([409, expect.stringContaining('a new, empty volume')]);
  const refused = await run(`mesh record rm ${KEY}`);
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('a new, empty volume') });
  expect((await run(`mesh record rm ${KEY} --yes`)).exitCode).toBe(0);
  expect((await run('status')).stdout).not.toContain(KEY);
  expect((await run('volume ls')).stderr).not.toContain('may be incomplete');
  await expect
    .poll(async () => (await run('event ls')).stdout, { timeout: 30_000 })
    .toContain(`The unreadable record ${KEY} was deleted`);
});
