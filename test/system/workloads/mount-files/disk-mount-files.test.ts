import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { DiskMountFiles } from '../../../../agent/workloads/runtime/disk-mount-files.ts';
import { mountFilesSuite } from '../../../conformance/workloads/mount-files/mount-files.suite.ts';

const folder = mkdtempSync(join(tmpdir(), 'shoal-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

let count = 0;
const newFolder = () => join(folder, String(count++));

mountFilesSuite('disk', async () => ({
  files: new DiskMountFiles(newFolder()),
  read: (path) => (existsSync(path) ? readFileSync(path, 'utf8') : undefined),
  tamper: (path) => writeFileSync(path, 'hacked'),
}));

describe('container files on disk', () => {
  const content = Buffer.from('x');
  const file = { sha256: createHash('sha256').update(content).digest('hex'), mode: '0640' };

  it('have their mode and owner regardless of the umask, in a root-only directory', async () => {
    const directory = newFolder();
    const path = await new DiskMountFiles(directory).put({ ...file, uid: 12, gid: 34 }, content);
    expect(statSync(path)).toMatchObject({ uid: 12, gid: 34, mode: 0o100640 });
    expect(statSync(directory).mode & 0o777).toBe(0o700);
  });

  it.each<readonly [what: string, tamper: (path: string) => void]>([
    ['another mode', (path) => chmodSync(path, 0o644)],
    [
      'a directory',
      (path) => {
        rmSync(path);
        mkdirSync(join(path, 'in'), { recursive: true });
      },
    ],
    [
      'a link to the same content',
      (path) => {
        rmSync(path);
        writeFileSync(`${path}.x`, 'x');
        symlinkSync(`${path}.x`, path);
      },
    ],
    ['nothing', (path) => rmSync(path)],
    ['half of it beside', (path) => writeFileSync(`${path}.new`, 'half')],
  ])('replaced by %s are restored', async (_what, tamper) => {
    const directory = newFolder();
    const files = new DiskMountFiles(directory);
    const path = await files.put(file, content);
    tamper(path);
    await files.put(file, content);
    expect(await files.find(file)).toBe(path);
    expect(statSync(path).isFile()).toBe(true);
    await files.retain([file]);
    expect(readdirSync(directory)).toHaveLength(1);
  });

  it('that cannot be written fail with the disk error', async () => {
    const inTheWay = newFolder();
    writeFileSync(inTheWay, '');
    const files = new DiskMountFiles(inTheWay);
    expect(await files.find(file)).toBeUndefined();
    await expect(files.put(file, content)).rejects.toMatchObject({ code: 'not-stored' });
    await expect(files.retain([])).rejects.toMatchObject({ code: 'not-stored' });
  });
});

it('keeps a writable copy and its content through a cleanup and a change of its mode and owner', async () => {
  const files = new DiskMountFiles(newFolder());
  const path = await files.putCopy('copy', { mode: '0600', uid: 12, gid: 34 }, [Buffer.from('content')]);
  await files.retain([]);
  await files.setCopyAccess('copy', { mode: '0664', uid: 56, gid: 78 });
  expect(statSync(path)).toMatchObject({ mode: 0o100664, uid: 56, gid: 78 });
  expect(String(await files.readCopy('copy', 3, 100))).toBe('tent');
  await files.renameCopy('copy', 'kept');
  expect(await files.listCopies()).toEqual(['kept']);
  await files.removeCopy('kept');
  expect(await files.listCopies()).toEqual([]);
});
