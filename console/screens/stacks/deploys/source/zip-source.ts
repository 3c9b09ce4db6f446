import { type Zippable, zipSync } from 'fflate';
import type { StackExport } from '../../../../../protocol/schemas/stacks/stack-source.ts';
import { exportedFiles } from '../../../../../protocol/stacks/exported-files.ts';

/** With this system code, the upper 16 bits of a ZIP entry's attributes are its type and mode. */
const UNIX = 3;
const REGULAR_FILE = 0o100000;

/** Packs the files of an export into a directory of a ZIP archive. */
export function zipSource(directory: string, source: StackExport): Blob {
  const entries: Zippable = {};
  for (const { path, content, mode } of exportedFiles(source))
    entries[`${directory}/${path}`] = [content, { os: UNIX, attrs: (REGULAR_FILE | mode) << 16 }];
  return new Blob([zipSync(entries)], { type: 'application/zip' });
}
