import { createHash } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import type { MountFiles } from '../../../../agent/workloads/runtime/mount-files.ts';

export interface MountFilesUnderTest {
  readonly files: MountFiles;
  /** Reads the file as Docker would mount it. */
  readonly read: (path: string) => string | undefined;
  /** Modifies the stored file without going through the port. */
  readonly tamper: (path: string) => void;
}

const text = 'port = 80\n';
const file = { sha256: createHash('sha256').update(text).digest('hex'), mode: '0444' };
const content = Buffer.from(text);

/** Tests the behavior that every MountFiles implementation must have. */
export function mountFilesSuite(name: string, open: () => Promise<MountFilesUnderTest>): void {
  describe(`mount files port: ${name}`, () => {
    let subject: MountFilesUnderTest;
    beforeEach(async () => {
      subject = await open();
    });

    it('finds a file at the path where it was written', async () => {
      expect(await subject.files.find(file)).toBeUndefined();
      const path = await subject.files.put(file, content);
      expect(await subject.files.find(file)).toBe(path);
      expect(subject.read(path)).toBe(text);
    });

    it('treats a modified file as missing, and rewrites it', async () => {
      const path = await subject.files.put(file, content);
      subject.tamper(path);
      expect(await subject.files.find(file)).toBeUndefined();
      expect(await subject.files.put(file, content)).toBe(path);
      expect(subject.read(path)).toBe(text);
    });

    it('stores the same content separately per mode and owner', async () => {
      const paths = await Promise.all(
        [file, { ...file, mode: '0400' }, { ...file, uid: 7 }, { ...file, gid: 7 }].map((each) =>
          subject.files.put(each, content),
        ),
      );
      expect(new Set(paths).size).toBe(4);
      expect(await subject.files.find({ ...file, uid: 0, gid: 0 })).toBe(paths[0]);
    });

    it('stores the files of a directory together, and deletes them together', async () => {
      const inside = (path: string) => ({ ...file, inDirectory: { name: 'directory-1', path } });
      const top = await subject.files.put(inside('/a'), content);
      const nested = await subject.files.put(inside('/b/c/a'), content);
      expect(nested).toBe(top.replace(/a$/, 'b/c/a'));
      await subject.files.retain([inside('/a'), inside('/b/c/a')]);
      expect(await subject.files.find(inside('/b/c/a'))).toBe(nested);
      await subject.files.retain([file]);
      expect(subject.read(nested)).toBeUndefined();
    });

    it('deletes all files except the retained ones', async () => {
      await subject.files.retain([]);
      const kept = await subject.files.put(file, content);
      const gone = await subject.files.put({ ...file, mode: '0400' }, content);
      await subject.files.retain([file]);
      expect(await subject.files.find(file)).toBe(kept);
      expect(subject.read(gone)).toBeUndefined();
    });
  });
}
