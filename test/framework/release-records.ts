import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };

/** A folder with one file per release from 0.4.0 on. Each release adds its file, so compatibility with it stays tested. */
function releaseRecords(folder: string, extension: string) {
  const path = join(import.meta.dirname, '..', folder);
  return {
    /** Returns the version and the text of each release. */
    readAll: () =>
      globSync(`*${extension}`, { cwd: path }).map(
        (file) => [parse(file).name, readFileSync(join(path, file), 'utf8')] as const,
      ),
    /** Writes the file of the version in package.json. */
    write(text: string) {
      mkdirSync(path, { recursive: true });
      writeFileSync(join(path, `${manifest.version}${extension}`), `${text}\n`);
    },
  };
}

/** The formats of each release, written by scripts/record-formats.ts. */
export const releasedFormats = releaseRecords('unit/protocol/released-formats', '.json');

/** The CLI's commands and flags in each release, written by scripts/record-commands.ts. */
export const releasedCommands = releaseRecords('unit/cli/released-commands', '.txt');
