import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { DiskCrashRecorder } from '../../../agent/daemon/disk-crash-recorder.ts';
import { blame } from '../../../agent/foundation/lib/controllers/core/blame.ts';
import { addDeath } from '../../../agent/foundation/lib/controllers/core/fatal-keys.ts';
import { silentLog } from '../../../agent/foundation/lib/log.ts';

const PROGRAM = join(import.meta.dirname, 'dying-process.ts');
const TEST_MS = 60_000;
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'shoal-crashes-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

function die(...args: string[]): void {
  const flags = ['--max-old-space-size=64', '--max-semi-space-size=1'];
  const command = ['-c', 'ulimit -c 0 && exec "$@"', 'sh', process.execPath, ...flags, PROGRAM, directory, ...args];
  expect(spawnSync('sh', command, { timeout: TEST_MS }).error).toBeUndefined();
}

/** Starts and stops as the next agent would, and returns what it has concluded. */
function verdict(): string {
  using recorder = new DiskCrashRecorder(directory, '1', silentLog);
  if (recorder.lastDeath === undefined) return 'clean';
  const culprit = blame(recorder.lastDeath);
  return culprit === undefined ? 'nobody' : `${culprit.key} ${culprit.cause}`;
}

it.each([
  ['loop', 'bad loop'],
  ['loop-after-await', 'bad loop'],
  ['loop-of-awaits', 'bad loop'],
  ['loop-in-timer', 'bad loop'],
  ['heap', 'bad memory'],
  ['heap-over-turns', 'bad memory'],
  ['buffers', 'bad memory'],
  ['exception', 'bad exception'],
  ['rejection', 'bad exception'],
  ['kill', 'nobody'],
  ['loop-after-await outside', 'nobody'],
  ['heap outside', 'nobody'],
  ['heap-over-turns outside', 'nobody'],
  ['rejection outside', 'nobody'],
])('among busy keys, %s blames %s', { timeout: TEST_MS }, (fault, expected) => {
  die(...fault.split(' '));
  expect([verdict(), verdict()]).toEqual([expected, 'clean']);
});

it('blames nobody after the machine has restarted', { timeout: TEST_MS }, () => {
  die('exception');
  const path = join(directory, 'running');
  writeFileSync(path, readFileSync(path, 'utf8').replace('"bootId":"', '"bootId":"0'));
  expect(verdict()).toBe('nobody');
});

it('writes no key unless it traces, and leaves nothing after a clean stop', () => {
  {
    using recorder = new DiskCrashRecorder(directory, '1', silentLog);
    const during = recorder.run({ controller: 'apps', key: 'a' }, () =>
      readFileSync(join(directory, 'running'), 'utf8'),
    );
    expect(during).not.toContain('apps');
  }
  expect(readdirSync(directory)).toEqual([]);
});

it('keeps its keys, and goes on with a warning if they are damaged', () => {
  const warn = vi.fn();
  using recorder = new DiskCrashRecorder(directory, '1', { ...silentLog, warn });
  const keys = addDeath([], { controller: 'apps', key: 'a', cause: 'loop' }, { diedAtMs: 1, agentVersion: '1' });
  recorder.save(keys);
  expect(recorder.load()).toEqual(keys);
  writeFileSync(join(directory, 'keys.json'), '[{}]');
  expect([recorder.load(), warn.mock.calls.length]).toEqual([[], 1]);
});
