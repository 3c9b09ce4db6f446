import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { inspectGrantedFile } from '../../../../agent/workloads/runtime/inspect-granted-file.ts';
import type { NamedPrivilege } from '../../../../protocol/tenancy/team-values.ts';

const folder = mkdtempSync('/tmp/shoal-granted-');
const server = createServer();
const problemOf = async (grant: NamedPrivilege) =>
  (await inspectGrantedFile(grant, [`${folder}/data-link`], new AbortController().signal))?.code;

beforeAll(async () => {
  for (const path of ['my models', 'socket/deep', 'ann/data', 'disk/docker'])
    mkdirSync(`${folder}/${path}`, { recursive: true, mode: 0o755 });
  writeFileSync(`${folder}/my models/file`, '');
  symlinkSync('../socket', `${folder}/my models/link`);
  symlinkSync('disk/docker', `${folder}/data-link`);
  chownSync(`${folder}/ann`, 1000, 1000);
  execFileSync('mkfifo', [`${folder}/pipe`]);
  await once(server.listen(`${folder}/socket/deep/api`), 'listening');
});

afterAll(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

it.each([
  ['my models', undefined],
  ['my models/file', undefined],
  ['my models/link', 'grants.is-link'],
  ['my models/link/deep', 'grants.is-link'],
  ['ann', undefined],
  ['ann/data', 'grants.is-replaceable'],
  ['socket', 'grants.has-socket'],
  ['pipe', 'grants.has-socket'],
  ['disk', 'grants.overlaps'],
  ['missing', 'grants.unreadable'],
])('the granted path %s gives %s', async (path, code) => {
  expect(await problemOf(`path:${folder}/${path}`)).toBe(code);
});

it.each([
  ['zero', undefined],
  ['pts', 'grants.not-a-device'],
  ['missing', 'grants.unreadable'],
])('the granted device %s gives %s', async (name, code) => {
  expect(await problemOf(`device:/dev/${name}`)).toBe(code);
});
