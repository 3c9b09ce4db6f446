import type { DirectoryEntry } from '../../../../protocol/inspection/file-tree.ts';

const ENTRY = /^([0-9a-f]{1,4}) (\d{1,16}) (\d{1,10}) (\d{1,10}) (-?\d{1,12}) ([^/]{1,255})$/;

/** Parses the output of `stat`, `lstat` and `list` in `serve-files.sh`. The container controls it, so names that leave the directory are dropped. */
export function parseEntries(output: string): DirectoryEntry[] {
  return output.split('/\n').flatMap((line) => {
    const [, mode = '', size, uid, gid, seconds, name] = ENTRY.exec(line) ?? [];
    if (name === undefined || name === '.' || name === '..') return [];
    return {
      name,
      mode: Number.parseInt(mode, 16),
      sizeBytes: Number(size),
      uid: Number(uid),
      gid: Number(gid),
      modifiedAtMs: Math.max(0, Number(seconds) * 1_000),
    };
  });
}
