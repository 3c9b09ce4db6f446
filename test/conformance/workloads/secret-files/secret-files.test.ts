import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { describe, expect, it, onTestFinished } from 'vitest';
import { FakeSecretFiles } from '../../../../agent/workloads/secrets/secret-files-fake.ts';
import { TmpfsSecretFiles } from '../../../../agent/workloads/secrets/tmpfs-secret-files.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';

const { uid, gid } = userInfo();
const idOf = (digit: string) => `ct_${digit.repeat(26)}` as ContainerId;
const file = { containerId: idOf('1'), secret: 'db', mode: '0440', uid, gid };
const value = Buffer.from('one');

function inMemory(): string {
  const directory = mkdtempSync('/dev/shm/shoal-');
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

function openFake() {
  const files = new FakeSecretFiles();
  return { files, read: (path: string) => files.files.get(path) };
}

const openTmpfs = () => ({
  files: new TmpfsSecretFiles(`${inMemory()}/secrets`),
  read: (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : undefined),
});

describe.each([
  ['fake', openFake],
  ['tmpfs', openTmpfs],
])('secret files: %s', (_name, open) => {
  it('keep their path when the value changes, and are deleted by container', async () => {
    const { files, read } = open();
    await files.retain(() => false);
    const path = await files.put(file, value);
    const other = await files.put({ ...file, containerId: idOf('2') }, value);
    expect(await files.put(file, Buffer.from('two'))).toBe(path);
    expect([read(path), read(other)]).toEqual(['two', 'one']);
    await files.retain((containerId) => containerId === file.containerId);
    expect([read(path), read(other)]).toEqual(['two', undefined]);
  });
});

describe('secret files on a tmpfs', () => {
  it('have their mode, and replace a directory that Docker left', async () => {
    const files = new TmpfsSecretFiles(inMemory());
    const path = await files.put(file, value);
    rmSync(path);
    mkdirSync(path);
    await files.put(file, value);
    expect(statSync(path).mode).toBe(0o100440);
  });

  it('are not written to another file system, or where other users could read them', async () => {
    await expect(new TmpfsSecretFiles('/proc').put(file, value)).rejects.toThrow('is not on a tmpfs');
    const directory = inMemory();
    chmodSync(directory, 0o755);
    await expect(new TmpfsSecretFiles(directory).put(file, value)).rejects.toThrow('Other users can access');
  });
});
