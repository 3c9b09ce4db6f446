import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { matchesName } from '../../../../agent/inspection/logs/core/file-lines.ts';
import type { FilePosition } from '../../../../agent/inspection/logs/core/file-position.ts';
import { parseSyslogLine } from '../../../../agent/inspection/logs/core/syslog-lines.ts';
import type { LogSink } from '../../../../agent/inspection/logs/history/log-sink.ts';
import { FileFollower } from '../../../../agent/inspection/logs/sources/file-follower.ts';
import { ProcRoot } from '../../../../agent/inspection/logs/sources/proc-root.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import { isLogFilePath } from '../../../../protocol/inspection/log-sources.ts';
import { limits } from '../../../../protocol/limits.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import { logSourceLimits } from '../../../../protocol/schemas/inspection/log-sources.ts';

const ROOT_STATUS = 'Uid:\t0\t0\t0\t0\nGid:\t0\t0\t0\t0\nGroups:\t\nCapEff:\t00000000a80425fb\n';

/** Real files below a directory that is laid out like `/proc/PID`. The host's `secret` is next to the container's root. */
function machine(mount = '/ / rw - ext4') {
  const proc = fs.mkdtempSync(join(tmpdir(), 'shoal-log-files-'));
  onTestFinished(() => fs.rmSync(proc, { recursive: true }));
  const at = (path: string) => join(proc, 'root', path);
  fs.mkdirSync(at('log'), { recursive: true });
  const fd = fs.openSync(proc, 'r');
  const mountId = /mnt_id:\s*(\d+)/.exec(fs.readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8'))?.[1];
  fs.closeSync(fd);
  const put = (name: string, text: string) => fs.writeFileSync(join(proc, name), text);
  put('mountinfo', `${mountId} 1 8:1 ${mount}\n0 1 0:1 / /proc rw - proc\n0 1 0:2 / /nfs rw - nfs4\n`);
  put('status', ROOT_STATUS);
  put('secret', 'of the host\n');
  const [lines, notices, positions] = [[] as string[], [] as string[], new Map<string, string>()];
  const state = { hasRoom: true };
  const sink: LogSink = {
    append({ id }, source, added, position = '') {
      lines.push(...added.map(({ text, isCut }) => `${source} ${isCut ? `${text.length} cut` : text}`));
      positions.set(id + source, position);
    },
    hasRoom: () => state.hasRoom,
    position: async ({ id }, source) => positions.get(id + source),
  };
  /** Starts to follow, as a new agent does. Returns a function that polls and takes the new lines. */
  async function follow(
    paths: string[],
    { id = 'ct_1', createdAtMs = 0, shared = new Map<string, FilePosition>() } = {},
  ) {
    const root = await ProcRoot.open(proc);
    if (root === undefined) throw new Error('no root');
    const container = { id: id as ContainerId, name: id, stack: 'g', app: 'a', appUid: 'u', replica: 0, version: 1 };
    const notify = (message: Parameters<typeof formatMessage>[0]) => void notices.push(formatMessage(message));
    const follower = new FileFollower({ container, createdAtMs, paths, sink, volumePositions: shared, notify });
    onTestFinished(() => follower.close().then(() => root[Symbol.asyncDispose]()));
    return async (polls = 1) => {
      for (let done = 0; done < polls; done++) await follower.poll(root);
      return lines.splice(0);
    };
  }
  const write = (path: string, text: string) => fs.appendFileSync(at(path), text);
  return { proc, at, put, write, follow, notices, state };
}

describe('following log files', () => {
  it('reads a file that appears late, and waits for the end of a line', async () => {
    const { write, follow, notices } = machine();
    const poll = await follow(['/log/a']);
    expect(await poll(31)).toEqual([]);
    expect(notices).toEqual([expect.stringContaining('/log/a is not collected: no such file')]);
    write('log/a', 'one\r\ntw');
    expect(await poll()).toEqual(['/log/a one']);
    write('log/a', 'o\nunfinished');
    expect(await poll()).toEqual(['/log/a two']);
    expect(await poll(5)).toEqual(['/log/a unfinished']);
  });

  it.each(['/log/a', '/log/a*'])('reads each line once across a rename, with %s', async (path) => {
    const { at, write, follow } = machine();
    write('log/a', '1\n');
    const poll = await follow([path]);
    await poll();
    fs.renameSync(at('log/a'), at('log/a.1'));
    write('log/a.1', '2\n');
    write('log/a', '3\n');
    expect(await poll(7)).toEqual(['/log/a 2', '/log/a 3']);
  });

  it.each([
    ['is shorter', 'new\n', ['new']],
    ['has already grown past the position', 'the first new line\n', ['the first new line']],
    ['is written at the old offset', `${'\0'.repeat(9)}new\n`, ['new']],
  ])('reads a truncated file that %s', async (_, content, expected) => {
    const { at, write, follow } = machine();
    write('log/a', 'old line\n');
    const poll = await follow(['/log/a']);
    await poll();
    fs.writeFileSync(at('log/a'), content);
    expect(await poll(2)).toEqual(expected.map((text) => `/log/a ${text}`));
  });

  it.each(['/log/a.log', '/log/*.log'])('continues %s after a restart and a rotation in between', async (path) => {
    const { at, write, follow } = machine();
    write('log/a.log', '1\n');
    write('log/a.log.2', 'older\n');
    await (await follow([path]))();
    write('log/a.log', '2\n');
    expect(await (await follow([path]))()).toEqual(['/log/a.log 2']);
    write('log/a.log', '3\n');
    fs.renameSync(at('log/a.log'), at('log/a.log.1'));
    write('log/a.log', '4\n');
    expect(await (await follow([path]))()).toEqual(['/log/a.log 3', '/log/a.log 4']);
    expect(await (await follow([path]))()).toEqual([]);
  });

  it('hands a file in a volume to the next container, and skips what was there before the first', async () => {
    const { write, follow } = machine('/volumes/data /log rw - ext4');
    write('log/a', 'last year\n');
    const [shared, createdAtMs] = [new Map(), Date.now() + 60_000];
    const first = await follow(['/log/a'], { shared, createdAtMs });
    expect(await first()).toEqual([]);
    write('log/a', '1\n');
    expect(await first()).toEqual(['/log/a 1']);
    write('log/a', '2\n');
    const second = await follow(['/log/a'], { id: 'ct_2', shared, createdAtMs });
    expect([await second(), await first()]).toEqual([['/log/a 2'], []]);
  });

  it('reads the rest after the container has exited', async () => {
    const { proc, write, follow } = machine();
    const poll = await follow(['/log/a']);
    write('log/a', 'fatal');
    fs.rmSync(join(proc, 'mountinfo'));
    expect(await poll()).toEqual(['/log/a fatal']);
  });

  it('limits lines, their length, the backlog and the number of files', async () => {
    const { at, write, follow, notices, state } = machine();
    write('log/a', `${'x'.repeat(2 * logSourceLimits.bytesPerS)}\n${'y\n'.repeat(logSourceLimits.linesPerS + 1)}`);
    const poll = await follow(['/log/*']);
    state.hasRoom = false;
    expect(await poll()).toEqual([]);
    state.hasRoom = true;
    expect(await poll(2)).toEqual([`/log/a ${limits.logLineBytes} cut`]);
    expect([(await poll()).length, (await poll()).length]).toEqual([logSourceLimits.linesPerS, 1]);
    fs.truncateSync(at('log/a'), 1024 ** 3);
    await poll();
    expect(notices).toEqual([expect.stringContaining('of /log/a were skipped')]);
    for (let day = 10; day < 50; day++) write(`log/b${day}`, 'hello\n');
    const read = await poll(8);
    expect([read.length, read[0]]).toEqual([logSourceLimits.files, '/log/b49 hello']);
    expect(notices[1]).toContain('at most 32 log files');
  });
});

describe('paths that a container controls', () => {
  type Machine = ReturnType<typeof machine>;
  const link =
    (target: (proc: string) => string, path = 'log/a') =>
    ({ at, proc }: Machine) => {
      fs.rmSync(at(path), { force: true, recursive: true });
      fs.symlinkSync(target(proc), at(path));
    };

  it.each<[string, string, (machine: Machine) => unknown, string]>([
    ["a link to the host's path", '/log/a', link((proc) => `${proc}/secret`), 'no such file'],
    ['a link that climbs out', '/log/a', link(() => '../../secret'), 'no such file'],
    ['a directory that is a link out', '/log/secret', link((proc) => proc, 'log'), 'no such file'],
    ['a directory link with a pattern', '/log/s*', link(() => '..', 'log'), 'no such file'],
    ['a magic link', '/log/a', link((proc) => `/proc/1/root${proc}/secret`), 'of type proc'],
    ['a link to standard output', '/log/a', link(() => '/dev/stdout'), 'in the log already'],
    ['a network file system', '/nfs/a', () => {}, 'of type nfs4'],
    ['a loop', '/log/a', link(() => 'a'), 'too many parts or symbolic links'],
    ['a FIFO', '/log/a', ({ at }) => execFileSync('mkfifo', [at('log/a')]), 'not a regular file'],
    ['a directory', '/log', () => {}, 'not a regular file'],
    [
      "a file that the container's user may not read",
      '/log/a',
      ({ at, put }) => {
        put('status', ROOT_STATUS.replaceAll('\t0\t0\t0\t0', '\t77\t77\t77\t77').replace('fb', '00'));
        fs.writeFileSync(at('log/a'), 'private\n', { mode: 0o600 });
      },
      'may not read it',
    ],
  ])('refuses %s, and says why once', async (_, path, prepare, reason) => {
    const host = machine();
    prepare(host);
    expect(await (await host.follow([path]))(32)).toEqual([]);
    expect(host.notices).toEqual([expect.stringContaining(reason)]);
  });

  it('refuses a read-only mount, such as a secret', async () => {
    const { write, follow, notices } = machine('/ / ro - tmpfs');
    write('log/a', 'password\n');
    expect(await (await follow(['/log/a']))()).toEqual([]);
    expect(notices[0]).toContain('read-only mount');
  });

  it('follows absolute and climbing links inside the container', async () => {
    const host = machine();
    host.write('secret', 'of the container\n');
    link(() => '/log/b')(host);
    link(() => '../../../secret', 'log/b')(host);
    expect(await (await host.follow(['/log/a']))()).toEqual(['/log/a of the container']);
  });

  it("never reads the host's file while a directory is swapped with a link", async () => {
    const { proc, at, write, follow } = machine();
    write('log/secret', 'of the container\n');
    fs.symlinkSync(dirname(join(proc, 'secret')), at('other'));
    const poll = await follow(['/log/secret']);
    let [isDone, turns] = [false, 0];
    const swapping = (async () => {
      while (!isDone) {
        // An irregular rhythm, so that swaps fall between all steps of a lookup.
        if (((turns++ * 7) % 23) % 9 === 0)
          for (const [from, to] of [
            ['log', 'x'],
            ['other', 'log'],
            ['x', 'other'],
          ] as const)
            fs.renameSync(at(from), at(to));
        await new Promise(setImmediate);
      }
    })();
    const read = await poll(200).finally(() => (isDone = true));
    await swapping;
    expect(new Set(read)).toEqual(new Set(['/log/secret of the container']));
  });
});

it.each([
  ['*.log', 'a.log', true],
  ['*.log', 'a.log.1', false],
  ['a*b*a', 'aba', true],
  ['ab*ba', 'aba', false],
  ['*', '.hidden', false],
  ['a*', 'a.2.gz', false],
])('matches %s against %s: %s', (pattern, name, expected) => expect(matchesName(pattern, name)).toBe(expected));

it('accepts only absolute, normalized paths with a * in the file name', () => {
  expect(['/a', '/var/log/*.log', '/a b/..c'].every(isLogFilePath)).toBe(true);
  expect(['a', '/', '/a/', '/a//b', '/a/../b', '/*/a', '/a/**', '/a\nb'].filter(isLogFilePath)).toEqual([]);
});

it("puts a syslog message's severity in front, and separates a truncated message from the next", () => {
  expect(parseSyslogLine('<27>Jan  5 12:00:00 cron[7]: failed')).toEqual([
    { text: 'err cron[7]: failed', isCut: false },
  ]);
  expect(parseSyslogLine(`<14>${'x'.repeat(8_188)}<12>next`)).toMatchObject([
    { isCut: true },
    { text: 'warning next' },
  ]);
});
