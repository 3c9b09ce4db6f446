/** Tests `scripts/test --stale` in a small repository with a stand-in for the runner, because the real files take hours. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { beforeEach, expect, it } from 'vitest';
import { LEDGER_PATH, readLedger, writeLedger } from '../../../ledger/ledger.ts';
import { ALERTS, SmallRepository, VOLUMES, ZONES } from './small-repository.ts';

const MAIN = join(import.meta.dirname, '../../../ledger/stale.ts');

let repository: SmallRepository;
let root: string;

function start() {
  const child = spawn(process.execPath, [MAIN, '10'], { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = Promise.all([text(child.stdout), once(child, 'exit')]).then(([output, [exitCode]]) => ({
    exitCode,
    output,
    files: output.match(/^test\/\S+/gm) ?? [],
  }));
  return { child, ended };
}

beforeEach(() => {
  repository = new SmallRepository();
  root = repository.root;
  return () => repository.remove();
});

it('tests the last commit, begins with data, and runs each file once for a commit', async () => {
  const head = repository.commit({});
  repository.write({ [ZONES]: 'failed' });
  expect(await start().ended).toMatchObject({ exitCode: 0, files: [VOLUMES, ALERTS, ZONES] });
  expect(readLedger(root)[ZONES]).toEqual({
    passed: { commit: head, day: expect.stringMatching(/^\d{4}-\d\d-\d\d$/), seconds: expect.any(Number) },
  });
  expect(await start().ended).toMatchObject({ exitCode: 0, files: [] });
});

it('runs a failed file first, and then those whose area has changed', async () => {
  repository.commit({ [ALERTS]: 'failed' });
  expect(await start().ended).toMatchObject({ exitCode: 1, output: expect.stringContaining('failed: it works') });
  repository.commit({ [ALERTS]: 'passed', 'agent/traffic/dns.ts': '' });
  expect(await start().ended).toMatchObject({ exitCode: 0, files: [ALERTS, ZONES, VOLUMES] });
  expect(readLedger(root)[ALERTS]).toEqual({ passed: expect.anything() });
});

it('does not start a file that took longer than the time that is left', async () => {
  writeLedger(root, { [VOLUMES]: { passed: { commit: 'unknown', day: '2020-01-01', seconds: 601 } } });
  repository.commit({});
  expect((await start().ended).files).toEqual([ALERTS, ZONES]);
});

it('fails a file with a skipped test, unless the ledger says why it cannot run', async () => {
  writeLedger(root, { [ZONES]: { cannotRun: { works: 'It needs a GPU' } } });
  repository.commit({ [ALERTS]: 'skipped', [VOLUMES]: 'todo', [ZONES]: 'skipped' });
  expect((await start().ended).exitCode).toBe(1);
  expect(readLedger(root)).toEqual({
    [ALERTS]: { failed: expect.anything() },
    [VOLUMES]: { failed: expect.anything() },
    [ZONES]: { passed: expect.anything(), cannotRun: { works: 'It needs a GPU' } },
  });
});

it('keeps the results so far when it is interrupted', async () => {
  repository.commit({ [ALERTS]: 'hangs' });
  const { child, ended } = start();
  await expect.poll(() => existsSync(join(root, '.cache/stale/started'))).toBe(true);
  child.kill('SIGINT');
  expect((await ended).exitCode).toBe(130);
  expect(JSON.parse(readFileSync(join(root, LEDGER_PATH), 'utf8'))).toEqual({
    [ALERTS]: {},
    [VOLUMES]: { passed: expect.anything() },
    [ZONES]: {},
  });
});
