import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LevelStore } from '../../../../agent/foundation/mesh/level/level-store.ts';
import { storeSuite } from './store.suite.ts';

const run = promisify(execFile);
const newDirectory = () => mkdtemp(join(tmpdir(), 'shoal-store-'));
const remove = (directory: string) => rm(directory, { recursive: true, force: true });

storeSuite('LevelStore', async () => {
  const directory = await newDirectory();
  const store = await LevelStore.open(directory);
  const dispose = async () => {
    await store.close();
    await remove(directory);
  };
  return { store, dispose };
});

describe('LevelStore on disk', () => {
  let directory: string;
  beforeEach(async () => {
    directory = await newDirectory();
  });
  afterEach(() => remove(directory));

  it('removes a deleted value from its files when it is compacted', async () => {
    const store = await LevelStore.open(directory);
    const marker = 'q7Zk1xW9bT4mHc2V';
    await store.write([{ type: 'put', key: 'view/secret', value: Buffer.from(marker) }]);
    await store.write([{ type: 'del', key: 'view/secret' }]);
    await store.compact('view/');
    await store.close();
    const names = (await readdir(directory)).filter((name) => /\.(log|ldb)$/.test(name));
    const files = await Promise.all(names.map((name) => readFile(join(directory, name))));
    expect(Buffer.concat(files).includes(marker)).toBe(false);
  });

  it("limits LevelDB's own log while it stays open", { timeout: 60_000 }, async () => {
    const store = await LevelStore.open(directory);
    await writeFile(join(directory, 'LOG'), 'compacted\n'.repeat(200_000), { flag: 'a' });
    for (let count = 0; count < 256; count++) await store.write([{ type: 'del', key: 'a' }]);
    const { size } = await stat(join(directory, 'LOG'));
    await store.close();
    expect(size).toBeLessThan(1024 ** 2);
  });

  it('keeps all entries after it is closed and reopened', async () => {
    const before = await LevelStore.open(directory);
    await before.write([{ type: 'put', key: 'a', value: Uint8Array.of(7) }]);
    await before.close();
    const after = await LevelStore.open(directory);
    expect([...((await after.get('a')) ?? [])]).toEqual([7]);
    await after.close();
  });

  it.each(['apps/', 'replicas'])('reports a flipped bit in "%s" of a table file', async (text) => {
    const before = await LevelStore.open(directory);
    await before.write([{ type: 'put', key: 'apps/web', value: Buffer.from('replicas: 3') }]);
    await before.close();
    // Opening turns the log into a table file.
    await (await LevelStore.open(directory)).close();
    const table = join(directory, (await readdir(directory)).find((name) => name.endsWith('.ldb')) ?? '');
    const bytes = await readFile(table);
    const at = bytes.indexOf(text) + 1;
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
    await writeFile(table, bytes);
    const after = await LevelStore.open(directory);
    await expect(entriesOf(after, 'apps/')).rejects.toMatchObject({ codedMessage: { code: 'mesh.store-corrupt' } });
    await after.close();
  });

  it('reports that another agent has the directory open', async () => {
    const first = await LevelStore.open(directory);
    await expect(LevelStore.open(directory)).rejects.toMatchObject({
      code: 'conflict',
      message: expect.stringContaining('Another agent uses this data directory'),
    });
    await first.close();
  });

  it('throws a ShoalError when the directory cannot be used', async () => {
    const file = join(directory, 'a-file');
    await writeFile(file, 'not a directory');
    await expect(LevelStore.open(file)).rejects.toMatchObject({ name: 'ShoalError', code: 'internal' });
  });

  it('loses no acknowledged batch that follows a write to a full disk', async () => {
    const script = join(import.meta.dirname, 'write-on-full-disk.ts');
    const command = 'ulimit -f 256 && exec "$0" "$@"';
    const { stdout } = await run('sh', ['-c', command, process.execPath, script, directory]);
    const acknowledged = stdout.trim().split('\n');
    expect(acknowledged.length).toBeGreaterThan(100);
    const store = await LevelStore.open(directory);
    const stored = await entriesOf(store, '');
    await store.close();
    expect(acknowledged.filter((key) => !stored.has(key))).toEqual([]);
  });

  it('opens repeatedly on a full disk and serves reads', async () => {
    const script = join(import.meta.dirname, 'open-on-full-disk.ts');
    const command = 'mount -t tmpfs -o size=32m tmpfs "$2" && exec "$0" "$@"';
    const { stdout } = await run('unshare', ['-rm', 'sh', '-c', command, process.execPath, script, directory]);
    expect(stdout.trim().split('\n')).toEqual(Array(3).fill('not-stored not-stored 7'));
  });

  it('keeps every acknowledged batch, and no partial batch, when the process is killed during a write', async () => {
    const rounds = 3;
    const acknowledged = new Set<string>();
    for (let round = 1; round <= rounds; round++) {
      for (const number of await writeAndKill(directory, round * 100_000)) acknowledged.add(number);
      const store = await LevelStore.open(directory);
      const [left, right] = [await entriesOf(store, 'left/'), await entriesOf(store, 'right/')];
      await store.close();
      expect(acknowledged.size).toBeGreaterThanOrEqual(40 * round);
      expect([...acknowledged].filter((number) => !left.has(number))).toEqual([]);
      expect(right).toEqual(left);
    }
  });
});

/** Returns the number and first byte of each entry under a prefix. */
async function entriesOf(store: LevelStore, prefix: string): Promise<Map<string, number | undefined>> {
  const found = new Map<string, number | undefined>();
  for await (const [key, value] of store.entries(prefix)) found.set(key.slice(prefix.length), value[0]);
  return found;
}

/** Starts a writer process, kills it after 40 acknowledged batches, and returns all acknowledged batch numbers. */
async function writeAndKill(directory: string, first: number): Promise<readonly string[]> {
  const script = join(import.meta.dirname, 'write-until-killed.ts');
  const child: ChildProcess = spawn(process.execPath, [script, directory, String(first)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  const acknowledged: string[] = [];
  if (child.stdout === null) throw new Error('no output');
  for await (const line of createInterface({ input: child.stdout })) {
    acknowledged.push(line);
    if (acknowledged.length === 40) child.kill('SIGKILL');
  }
  const [, signal] = await exited;
  expect(signal).toBe('SIGKILL');
  return acknowledged;
}
