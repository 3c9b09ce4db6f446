// Runs both ends of helper.sh with the real rsync, in folders instead of containers.
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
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
  return { home, script, socket: join(home, 'work/socket'), file: (path: string) => join(home, 'volume', path) };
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

const MiB = 1024 ** 2;
const LISTING = `find . -printf '%p %y %m %U:%G %n %T@ %l\\n' | sort; find . -type f -exec md5sum {} + | sort`;
const ATTRIBUTES = 'find . -print0 | sort -z | xargs -0 getfattr -h -d -m -';
const sh = (cwd: string, script: string) => String(execFileSync('sh', ['-ec', script], { cwd, stdio: 'pipe' }));

it.each(['tar', 'rsync'])(
  'continues within a large file when a pass with %s was cut off',
  async (first) => {
    const [from, to] = [install(`from-${first}`), install(`to-${first}`)];
    sh(from.file(''), 'head -c 24M /dev/urandom > large; ln -s /etc/passwd link');
    // tar writes only to an empty volume.
    if (first === 'rsync') writeFileSync(to.file('stale'), '');
    let sentBytes = 0;
    let cutAtBytes = 18 * MiB;
    let serving: Promise<unknown> = Promise.resolve();
    await using agents = createServer({ allowHalfOpen: true }, (socket) => {
      socket.on('error', () => {});
      serving = serving.then(() => {
        if (sentBytes >= cutAtBytes) return void socket.destroy();
        const helper = spawn(to.script, ['serve'], { stdio: ['pipe', 'pipe', 'ignore'] });
        helper.stdout.on('data', (chunk) => socket.write(chunk)).on('end', () => socket.end());
        socket.pipe(helper.stdin.on('error', () => {}));
        socket.on('close', () => helper.stdin.end());
        socket.on('data', (chunk) => {
          sentBytes += chunk.length;
          if (sentBytes >= cutAtBytes) socket.destroy();
        });
        return once(helper, 'close');
      });
    }).listen(from.socket);
    await once(agents, 'listening');
    const send = (pass: string) => promisify(execFile)(from.script, ['send', pass]);
    await expect(send('live')).rejects.toThrow();
    await serving;
    sentBytes = 0;
    cutAtBytes = Number.POSITIVE_INFINITY;
    await send('live');
    await send('final');
    expect(sentBytes).toBeLessThan(8 * MiB);
    expect(sh(to.file(''), LISTING)).toBe(sh(from.file(''), LISTING));
  },
  60_000,
);

/** Starts a clone. */
async function startClone(name: string, files: string) {
  const { home, script, file } = install(name);
  const change = (commands: string) => sh(file(''), commands);
  change(files);
  const helper = spawn(script, ['serve-clone'], { stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void helper.kill());
  const lines = createInterface({ input: helper.stdout })[Symbol.asyncIterator]();
  await lines.next();
  const copy = join(home, 'copy');
  return {
    change,
    changedAt: (path: string) => statSync(join(copy, path), { bigint: true }).ctimeNs,
    async pass(kind: string) {
      helper.stdin.write(`${kind}\n`);
      for (const stage of ['listed', 'synced', 'copied', 'ended']) expect((await lines.next()).value).toBe(stage);
    },
    expectEqual: () => expect(sh(copy, `${LISTING}; ${ATTRIBUTES}`)).toBe(change(`${LISTING}; ${ATTRIBUTES}`)),
  };
}

const TREE = `mkdir -p a/deep b c still; echo a > a/f; echo b > b/f; echo deep > a/deep/f; ln a/deep/f c/hard; ln -s a link
  mkfifo fifo; echo odd > 'c/# odd
name'; echo still > still/f; touch -d @1 a/f b/f; setfattr -n user.note -v kept a/f still/f c; setfacl -d -m g:44:rx b`;

// A clone needs the capability DAC_OVERRIDE, which its container has.
it.skipIf(process.getuid?.() !== 0).each([
  ['nothing', 'true'],
  ['content with the same size and mtime', 'echo c > a/f; touch -d @1 a/f'],
  ['deletions', 'rm -r a/deep fifo link b/f'],
  ['swapped folders', 'mv a x; mv b a; mv x b'],
  ['a renamed folder with one name of a hard link', 'mv c d'],
  ['hard links', 'ln b/f b/again; rm c/hard; cp -p a/deep/f c/hard'],
  ['types', 'rm -r link a/deep b/f; mkdir link b/f; echo new > link/f; ln -s ../b a/deep'],
  ['attributes', 'chmod 700 . a; chown -h 12:34 link b/f; setfattr -x user.note a/f c; setfacl -k b; touch -d @2 fifo'],
])(
  'clones a change of %s in the final pass, and touches no other file',
  async (name, commands) => {
    const clone = await startClone(name.replaceAll(' ', '-'), TREE);
    await clone.pass('live');
    clone.expectEqual();
    const before = clone.changedAt('still/f');
    clone.change(commands);
    await clone.pass('final');
    clone.expectEqual();
    expect(clone.changedAt('still/f')).toBe(before);
  },
  60_000,
);

it.skipIf(process.getuid?.() !== 0).each(['cp', 'rsync'])(
  'clones folders that are swapped only while %s runs',
  async (program) => {
    const bin = join(root, `bin-${program}`);
    const swap = `[ ! -e ${bin}/on ] || (cd ${root}/swap-${program}/vol*; mv a x; mv b a; mv x b)`;
    mkdirSync(bin);
    writeFileSync(
      join(bin, program),
      `#!/bin/sh\n${swap}\n/usr/bin/${program} "$@"; status=$?\n${swap}\nexit $status`,
      { mode: 0o755 },
    );
    vi.stubEnv('PATH', `${bin}:${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const clone = await startClone(`swap-${program}`, `${TREE}; touch -d @2 b/f`);
    writeFileSync(join(bin, 'on'), '');
    await clone.pass('live');
    rmSync(join(bin, 'on'));
    await clone.pass('final');
    clone.expectEqual();
  },
  60_000,
);

it.skipIf(process.getuid?.() !== 0)(
  'clones a file that grows by empty pages during a pass',
  async () => {
    const bin = join(root, 'bin-growing');
    const grow = `[ ! -e ${bin}/on ] || (cd ${root}/growing/volume; head -c 8192 /dev/zero >> table)`;
    mkdirSync(bin);
    writeFileSync(join(bin, 'rsync'), `#!/bin/sh\n${grow}\nexec /usr/bin/rsync "$@"`, { mode: 0o755 });
    vi.stubEnv('PATH', `${bin}:${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const clone = await startClone('growing', 'echo row > table; head -c 8188 /dev/zero >> table');
    writeFileSync(join(bin, 'on'), '');
    await clone.pass('live');
    rmSync(join(bin, 'on'));
    await clone.pass('final');
    clone.expectEqual();
  },
  60_000,
);
