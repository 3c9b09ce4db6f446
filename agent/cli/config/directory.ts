import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, posix, relative, resolve, sep } from 'node:path';
import { exitCodes } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import type { ExportedFile } from '../../../protocol/stacks/exported-files.ts';
import { CliError, usageError } from '../cli-error.ts';
import { tooLong } from '../io.ts';
import { readLocal, systemReason } from '../local-file.ts';
import { MAIN_FILE, SPLIT_SECTIONS } from './export-config.ts';
import type { ConfigFile } from './read-files.ts';
import type { Surroundings } from './read-text.ts';

/** Lists the files that an export has written, so that the next one knows which it may replace or delete. */
const MANIFEST = '.shoal-export';
export const DOCUMENT_BYTES_MAX = 64 * 1024 * 1024;

/** Resolves a path with its links. A checkout keeps its token in `.git`. @throws CliError if it leaves the root */
function confine(root: string, path: string): string {
  const full = resolve(root, path);
  const parts = relative(root, existsSync(full) ? realpathSync(full) : full).split(sep);
  if (parts[0] === '..' || parts.some((part) => part.toLowerCase() === '.git'))
    throw usageError(`${path} is outside the directory ${root}, or in .git`);
  return full;
}

/** Gives files access to what is below a directory, and to nothing else. */
export function filesBelow(directory: string): Pick<Surroundings, 'read' | 'list'> {
  const root = realpathSync(directory);
  const read = (path: string, maxBytes: number = limits.fileBytes) => {
    const full = confine(root, path);
    const stats = statSync(full, { throwIfNoEntry: false });
    if (stats && !stats.isFile()) throw usageError(`${path} is not a file`);
    if (stats && stats.size > maxBytes) throw tooLong(path, maxBytes);
    return stats && readLocal(full, maxBytes);
  };
  function list(top: string) {
    if (!statSync(confine(root, top), { throwIfNoEntry: false })?.isDirectory())
      throw usageError(`${top} is not a directory`);
    const queue: string[] = ['.'];
    const found: { path: string; isExecutable: boolean }[] = [];
    for (const path of queue) {
      const full = confine(root, posix.join(top, path));
      const stats = statSync(full, { throwIfNoEntry: false });
      if (stats?.isFile()) found.push({ path, isExecutable: (stats.mode & 0o100) !== 0 });
      const names = stats?.isDirectory() ? readdirSync(full).filter((name) => name !== '.git') : [];
      // This also ends a loop of links.
      if (queue.length + names.length > limits.stackSourceEntries)
        throw usageError(`${top} has more than ${limits.stackSourceEntries} files`);
      queue.push(...names.sort().map((name) => posix.join(path, name)));
    }
    return found;
  }
  return { read, list };
}

/** Reads a file, or the main file of a directory. The main file always comes with the files of its teams and stacks. @throws CliError */
export function readConfigFiles(given: string): { readonly root: string; readonly files: ConfigFile[] } {
  const chosen = resolve(given);
  const main = statSync(chosen, { throwIfNoEntry: false })?.isDirectory() ? join(chosen, MAIN_FILE) : chosen;
  if (!existsSync(main))
    throw usageError(`${main} does not exist`, 'to create the files: shoal export --output DIRECTORY');
  const root = realpathSync(dirname(main));
  const read = (path: string) => ({ path, text: readLocal(confine(root, path), DOCUMENT_BYTES_MAX).toString() });
  const sections = SPLIT_SECTIONS.filter((section) => basename(main) === MAIN_FILE && existsSync(join(root, section)));
  const others = sections.flatMap((section) =>
    readdirSync(confine(root, section))
      .sort()
      .flatMap((file) => {
        const [, name] = /^([^.].*)\.ya?ml$/.exec(file) ?? [];
        return name === undefined ? [] : { ...read(`${section}/${file}`), only: [section, name] as const };
      }),
  );
  return { root, files: [read(basename(main)), ...others] };
}

/** Returns the other YAML files beside a main file, which are never read as configuration. Compose files are expected there. */
export const otherYamlFiles = (root: string): string[] =>
  readdirSync(root).filter((name) => /^[^.].*\.ya?ml$/.test(name) && name !== MAIN_FILE && !name.includes('compose'));

/** A repository can have links, through which an export would write or delete elsewhere. @throws CliError */
function plainPath(root: string, path: string): string {
  const full = confine(root, path);
  for (let each = full; each !== root; each = dirname(each))
    if (lstatSync(each, { throwIfNoEntry: false })?.isSymbolicLink())
      throw usageError(`${each} is a symbolic link`, 'remove it');
  return full;
}

/**
 * Writes an export. It replaces or deletes only the files of an earlier export of the same scope.
 *
 * @param isPrivate makes the files readable only by their owner
 * @throws CliError before any change if another file is in the way
 */
export function writeExport(
  directory: string,
  scope: string,
  files: readonly ExportedFile[],
  isPrivate: boolean,
): void {
  try {
    mkdirSync(directory, { recursive: true });
    const root = realpathSync(directory);
    const manifest = plainPath(root, MANIFEST);
    const [earlierScope = scope, ...earlier] = existsSync(manifest)
      ? readFileSync(manifest, 'utf8').trimEnd().split(/\r?\n/)
      : [];
    if (earlierScope !== scope)
      throw usageError(`${directory} has an export of ${earlierScope}`, 'name another directory');
    const stale = earlier
      .filter((path) => files.every((file) => file.path !== path))
      .map((path) => plainPath(root, path));
    const foreign = files.filter(({ path, content }) => {
      const full = plainPath(root, path);
      return (
        !earlier.includes(path) &&
        statSync(full, { throwIfNoEntry: false })?.isFile() &&
        !readFileSync(full).equals(content)
      );
    });
    if (foreign.length > 0)
      throw new CliError(exitCodes.usage, `${directory} has files that no export has written; nothing was changed`, {
        lines: foreign.map(({ path }) => path),
        next: 'move or delete them, or name another directory',
      });
    for (const full of stale.filter(existsSync)) {
      rmSync(full);
      for (let parent = dirname(full); parent !== root && readdirSync(parent).length === 0; parent = dirname(parent))
        rmdirSync(parent);
    }
    writeFileSync(manifest, `${[scope, ...files.map(({ path }) => path).sort()].join('\n')}\n`);
    for (const { path, content, mode: wanted } of files) {
      const full = join(root, path);
      const mode = isPrivate ? wanted & 0o700 : wanted;
      mkdirSync(dirname(full), { recursive: true });
      writeFileSync(full, content, { mode });
      chmodSync(full, mode);
    }
  } catch (cause) {
    if (cause instanceof CliError) throw cause;
    throw new CliError(exitCodes.failed, `cannot write to ${directory}: ${systemReason(cause)}`, { cause });
  }
}
