import { isUtf8 } from 'node:buffer';
import type { FileSpec } from '../../../protocol/schemas/file.ts';
import { usageError } from '../cli-error.ts';

/** Reads a local file. */
export type ReadFile = (path: string) => Uint8Array;

/** Returns whether the bytes are text: valid UTF-8 without NUL. */
export const isText = (bytes: Uint8Array): boolean => isUtf8(bytes) && !bytes.includes(0);

/** Parses `LOCAL:/path/in/container` or `LOCAL:/path/in/container:0640`, and reads the local file. */
export function parseConfigFile(text: string, readFile: ReadFile): FileSpec {
  const [, local = '', path = '', mode] = /^(.+):(\/[^:]*)(?::([^:/]*))?$/.exec(text) ?? [];
  if (local === '' || (mode !== undefined && !/^0[0-7]{3}$/.test(mode))) {
    throw usageError(`invalid file '${text}': expected LOCAL:/path/in/container, optionally with a mode such as :0640`);
  }
  return { path, ...contentOf(readFile(local)), ...(mode === undefined ? {} : { mode }) };
}

/** Merges two lists of files. An added file replaces a base file that has the same path. */
export function mergeFiles(base: readonly FileSpec[], added: readonly FileSpec[]): FileSpec[] {
  const paths = new Set(added.map(({ path }) => path));
  return [...base.filter(({ path }) => !paths.has(path)), ...added];
}

/**
 * Replaces each `source` in a spec file's `files` with the content of that local file. The server validates the rest.
 *
 * @param readFile resolves relative paths against the spec file's directory
 */
export function filesOfSpec(files: unknown, name: string, readFile: ReadFile): unknown {
  if (!Array.isArray(files)) return files;
  return files.map((file: unknown) => {
    if (typeof file !== 'object' || file === null) return file;
    // YAML reads 0644 as the number 644 and 0o644 as 420, so a numeric mode is ambiguous.
    if ('mode' in file && typeof file.mode === 'number')
      throw usageError(`${name}: put file modes in quotes, such as "0644"`);
    if (!('source' in file)) return file;
    const { source, ...rest } = file;
    if (typeof source !== 'string') throw usageError(`${name}: the source of a file must be a path`);
    return { ...rest, ...contentOf(readFile(source)) };
  });
}

const contentOf = (bytes: Uint8Array): Pick<FileSpec, 'content' | 'contentBase64'> => {
  const buffer = Buffer.from(bytes);
  return isText(bytes) ? { content: buffer.toString('utf8') } : { contentBase64: buffer.toString('base64') };
};
