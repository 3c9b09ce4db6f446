import { isUtf8 } from 'node:buffer';
import type { FileSpec } from '../../../protocol/schemas/workloads/file.ts';
import { usageError } from '../cli-error.ts';

/** A file below a local directory. */
export interface DirectoryFile {
  /** The path from the directory, with a leading slash. */
  readonly relativePath: string;
  readonly content: Uint8Array;
  readonly isExecutable: boolean;
}

/** Reads a local file, or the files below a local directory. */
export type ReadFile = (path: string) => Uint8Array | readonly DirectoryFile[];

/** Returns whether the bytes are text: valid UTF-8 without NUL. */
export const isText = (bytes: Uint8Array): boolean => isUtf8(bytes) && !bytes.includes(0);

/** Parses `LOCAL:/path/in/container` or `LOCAL:/path/in/container:0640`, and reads the local file or directory. */
export function parseConfigFile(text: string, readFile: ReadFile): FileSpec[] {
  const [, local = '', path = '', mode] = /^(.+):(\/[^:]*)(?::([^:/]*))?$/.exec(text) ?? [];
  if (local === '' || (mode !== undefined && !/^0[0-7]{3}$/.test(mode))) {
    throw usageError(`invalid file '${text}': expected LOCAL:/path/in/container, optionally with a mode such as :0640`);
  }
  return withContent({ path, ...(mode === undefined ? {} : { mode }) }, readFile(local));
}

/** Adds the content to a file. For a directory, it returns one file each, and an executable can be run by all who can read it. */
function withContent(file: FileSpec, source: ReturnType<ReadFile>): FileSpec[] {
  if (source instanceof Uint8Array) return [{ ...file, ...contentOf(source) }];
  const directory = file.path.replace(/\/+$/, '');
  if (directory === '') throw usageError('a directory cannot be mounted at /; give a path such as /etc/app');
  const executableMode = (file.mode ?? '0444').replaceAll('4', '5').replaceAll('6', '7');
  return source.map(({ relativePath, content, isExecutable }) => ({
    ...file,
    path: directory + relativePath,
    directory,
    ...(isExecutable ? { mode: executableMode } : {}),
    ...contentOf(content),
  }));
}

/** Merges two lists of files. An added file replaces a base file that has the same path, and a directory replaces all below it. */
export function mergeFiles(base: readonly FileSpec[], added: readonly FileSpec[]): FileSpec[] {
  const paths = new Set(added.map(({ path }) => path));
  const directories = [...new Set(added.flatMap(({ directory }) => directory ?? []))];
  const isReplaced = ({ path }: FileSpec) =>
    paths.has(path) || directories.some((each) => `${path}/`.startsWith(`${each}/`));
  return [...base.filter((file) => !isReplaced(file)), ...added];
}

/**
 * Replaces each `source` in a spec file's `files` with the content of that local file or directory. The server validates the rest.
 *
 * @param readFile resolves relative paths against the spec file's directory
 */
export function filesOfSpec(files: unknown, name: string, readFile: ReadFile): unknown {
  if (!Array.isArray(files)) return files;
  return files.flatMap((file: unknown) => {
    if (typeof file !== 'object' || file === null) return file;
    // YAML reads 0644 as the number 644 and 0o644 as 420, so a numeric mode is ambiguous.
    if ('mode' in file && typeof file.mode === 'number')
      throw usageError(`${name}: put file modes in quotes, such as "0644"`);
    if (!('source' in file)) return file;
    const { source, ...rest } = file;
    if (typeof source !== 'string') throw usageError(`${name}: the source of a file must be a path`);
    if (!('path' in rest) || typeof rest.path !== 'string')
      throw usageError(`${name}: the file ${source} needs a path`);
    const mode = 'mode' in rest ? { mode: String(rest.mode) } : {};
    return withContent({ ...rest, path: rest.path, ...mode }, readFile(source));
  });
}

/** Sends text as text, unless JSON's escapes would make it so much larger than base64 that the request might not fit. */
function contentOf(bytes: Uint8Array): Pick<FileSpec, 'content' | 'contentBase64'> {
  const buffer = Buffer.from(bytes);
  const content = buffer.toString('utf8');
  const contentBase64 = buffer.toString('base64');
  const isCompact = Buffer.byteLength(JSON.stringify(content)) <= contentBase64.length + 64;
  return isText(bytes) && isCompact ? { content } : { contentBase64 };
}
