import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { BuildLimiter } from '../../../../agent/stacks/builds/builder/build-limiter.ts';

/** Lays out the files of BuildKit, runc and cgroup v2. */
function setUp() {
  const root = mkdtempSync(join(tmpdir(), 'shoal-limiter-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
    return join(root, path);
  };
  write('buildkit/executor/hosts', '');
  const disk = { freeBytes: 5_000, totalBytes: 10_000 };
  const limiter = new BuildLimiter({
    limits: { memoryBytes: 100, cpuMilli: 1_000, diskBytes: 1_000 },
    dataRoot: root,
    runcRoot: root,
    marker: { name: 'red', address: '127.0.0.2' },
    markers: new Set(['127.0.0.2', '127.0.0.3']),
    disk: async () => disk,
  });
  const files = ['memory.max', 'cpu.max', 'pids.max'];
  const start = (id: string, hosts: string | undefined, usedBytes = 0) => {
    const mounts = hosts === undefined ? [] : [{ source: write(`buildkit/executor/hosts.${id}`, `${hosts}\n`) }];
    write(`buildkit/executor/${id}/config.json`, `${JSON.stringify({ mounts })}\n`);
    write(`${id}/state.json`, JSON.stringify({ cgroup_paths: { '': join(root, id) } }));
    write(`${id}/memory.stat`, `anon ${usedBytes}\nfile 999\n`);
    for (const file of files) write(`${id}/${file}`, '');
    return () =>
      files
        .map((file) => readFileSync(join(root, id, file), 'utf8'))
        .join(' ')
        .trim();
  };
  return { root, limiter, disk, start };
}

describe('the limits of a build', () => {
  it.each([
    ['its own step', '127.0.0.2\tred', '100 100000 4096'],
    ['a step of a cancelled build of the stack', '127.0.0.4\tred', '100 100000 4096'],
    ['a step that hides its marker', undefined, '100 100000 4096'],
    ["another build's step", '127.0.0.3\tred', ''],
    ['a build that Shoal did not start', '127.0.0.1\tlocalhost', ''],
  ])('for %s', async (_, hosts, expected) => {
    const { limiter, start } = setUp();
    const limits = start('a', hosts);
    await limiter.check();
    expect(limits()).toBe(expected);
  });

  it('are shared by parallel steps', async () => {
    const { limiter, start } = setUp();
    const limits = start('a', '127.0.0.2\tred', 60);
    start('b', '127.0.0.2\tred', 60);
    await expect(limiter.check()).rejects.toThrow('memory limit');
    expect(limits()).toBe('100 50000 4096');
  });

  it('stop a step whose cgroup never appears', async () => {
    const { root, limiter, start } = setUp();
    start('a', '127.0.0.2\tred');
    rmSync(join(root, 'a'), { recursive: true });
    await limiter.check();
    await expect(Promise.all(Array.from({ length: 600 }, () => limiter.check()))).rejects.toThrow('cannot enforce');
  });

  it.each([
    [5_000, 3_999, 'disk limit'],
    [1_100, 999, 'has only'],
  ])('stop it when the free space drops from %d to %d', async (before, after, reason) => {
    const { limiter, disk } = setUp();
    disk.freeBytes = before;
    await limiter.check();
    disk.freeBytes = after;
    await expect(limiter.check()).rejects.toThrow(reason);
  });
});
