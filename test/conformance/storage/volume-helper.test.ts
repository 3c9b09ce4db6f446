// Runs both ends of helper.sh with the real rsync, in folders instead of containers.
import { execFile, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';

const root = mkdtempSync(join(tmpdir(), 'shoal-helper-'));
const source = readFileSync(join(import.meta.dirname, '../../../agent/storage/volumes/rsync/helper.sh'), 'utf8');
afterAll(() => rmSync(root, { recursive: true }));

function install(name: string) {
  const home = join(root, name);
  for (const folder of ['volume', 'work', 'copy', 'lists', 'dev/shm'])
    mkdirSync(join(home, folder), { recursive: true });
  const script = join(home, 'helper');
  writeFileSync(script, source.replaceAll(/\/(volume|work|copy|lists|dev\/shm)\b/g, `${home}$&`), { mode: 0o755 });
  return { script, socket: join(home, 'work/socket'), file: (path: string) => join(home, 'volume', path) };
}

const [sender, receiver] = [install('sender'), install('receiver')];

it("copies in every mode with the receiver's own options", async () => {
  const agents = spawn('socat', [`UNIX-LISTEN:${sender.socket},fork`, `EXEC:${receiver.script} serve,nofork`]);
  onTestFinished(() => void agents.kill());
  await vi.waitUntil(() => existsSync(sender.socket), 5_000);
  const run = promisify(execFile);
  writeFileSync(receiver.file('stale'), '');
  writeFileSync(sender.file('row'), 'first');
  await run(sender.script, ['send', 'live']);
  writeFileSync(sender.file('row'), 'other');
  await run(sender.script, ['send', 'final']);
  expect([readdirSync(receiver.file('')), readFileSync(receiver.file('row'), 'utf8')]).toEqual([['row'], 'other']);

  const staged = async (steps: string) => {
    const running = run(sender.script, ['serve-transfer']);
    running.child.stdin?.end(steps);
    await running;
  };
  await staged('send\n');
  writeFileSync(sender.file('row'), 'third');
  await staged('final\nfinish\n');
  expect(readFileSync(receiver.file('row'), 'utf8')).toBe('third');
}, 30_000);

it.each(['--version', 'all --version', 'all .L --version', 'all-inplace .L'])('runs no rsync for "%s"', (words) => {
  const { stdout } = spawnSync(receiver.script, ['serve'], { input: `rsync ${words}\n` });
  expect(String(stdout)).toBe('');
});
