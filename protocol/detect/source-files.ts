import { posix } from 'node:path';
import { parse as parseToml } from 'smol-toml';
import { type FileTree, resolvePath, type TreeEntry } from '../build-context/file-tree.ts';
import { ShoalError } from '../errors.ts';
import { msg } from '../messages/message.ts';
import { INSTALL_FILES } from '../stacks/build-inputs.ts';

/** The files near the root of a build context, by path. The text is empty for a file that detection does not read. */
export type SourceFiles = ReadonlyMap<string, string>;

export type SourceEntry = readonly [path: string, entry: Pick<TreeEntry, 'type' | 'sizeBytes' | 'read'>];
export type SourceEntries = Iterable<SourceEntry> | AsyncIterable<SourceEntry>;

const TEXT_BYTES_MAX = 256 * 1_024;
const LOCK_BYTES_MAX = 2 * 1_024 ** 2;
const FILE_BYTES_MAX = 16 * 1_024 ** 2;
const CODE_BYTES_MAX = 4 * 1_024 ** 2;
const CODE_FILES_MAX = 256;
const PATHS_MAX = 20_000;

/** Other paths are left out, so every path can be written into a Dockerfile without quotes. */
const PLAIN_PATH = /^[\w.][\w.-]{0,99}(\/[\w.-]{1,100}){0,2}$/;
const MANIFESTS = [
  /^(Procfile|\.tool-versions|\.(node|python|java|ruby)-version|\.nvmrc|runtime\.txt|system\.properties)$/,
  /^((package|angular|composer)\.json|(yarn|composer)\.lock|pnpm-lock\.yaml|(vite|next|astro)\.config\.[cm]?[jt]s)$/,
  /^(requirements\.txt|pyproject\.toml|Pipfile|manage\.py|go\.mod|main\.go|pom\.xml|build\.gradle(\.kts)?)$/,
  /^(Gemfile(\.lock)?|config\/application\.rb)$/,
];
const CODE = [
  /^(cmd\/([^/]+\/)?)?[^/]+(?<!_test)\.go$/,
  /(^|\/)(main|app|application|server|api|wsgi|asgi|settings(\/\w+)?)\.py$|^app\/__init__\.py$/,
  /^requirements.*\.txt$|^[^/]+\/(pom\.xml|build\.gradle(\.kts)?)$/,
];

/** Reads what detection needs from the entries of a build context. Long files are cut, and links are not followed. */
export async function readSourceFiles(entries: SourceEntries): Promise<SourceFiles> {
  const files = new Map<string, string>();
  const code = { count: 0, bytes: 0 };
  for await (const [path, entry] of entries) {
    if (entry.type === 'directory' || !PLAIN_PATH.test(path) || /^(node_modules|\.git|\.?venv)\//.test(path)) continue;
    const isManifest = MANIFESTS.some((pattern) => pattern.test(path));
    if (!isManifest && files.size >= PATHS_MAX * (path.includes('/') ? 1 : 2)) continue;
    const hasRoom = code.count < CODE_FILES_MAX && code.bytes + entry.sizeBytes <= CODE_BYTES_MAX;
    const isCode = !isManifest && hasRoom && CODE.some((pattern) => pattern.test(path));
    if (isCode) {
      code.count += 1;
      code.bytes += entry.sizeBytes;
    }
    const isReadable = entry.type === 'file' && entry.sizeBytes <= FILE_BYTES_MAX;
    if (isManifest && entry.type === 'symlink') throw new ShoalError('invalid-request', msg('detect.link', { path }));
    files.set(
      path,
      isReadable && (isManifest || isCode)
        ? await readHead(entry, path === 'composer.lock' ? LOCK_BYTES_MAX : TEXT_BYTES_MAX)
        : '',
    );
  }
  return files;
}

/** Reads the start of a file as text with Unix line endings. */
export async function readHead(entry: SourceEntry[1], maxBytes = TEXT_BYTES_MAX): Promise<string> {
  const head = Buffer.alloc(Math.min(entry.sizeBytes, maxBytes));
  let length = 0;
  for await (const chunk of entry.read()) length += Buffer.from(chunk).copy(head, length);
  // PowerShell writes UTF-16, for example in `pip freeze > requirements.txt`.
  return new TextDecoder(head[0] === 0xff ? 'utf-16le' : 'utf-8').decode(head).replaceAll('\r', '');
}

/** Reads the start of the file at a path, if there is one. @throws ShoalError if a link leaves the tree */
export async function readPath(tree: FileTree, path: string): Promise<string | undefined> {
  const entry = (await resolvePath(tree, path))?.entry;
  return entry?.type === 'file' ? readHead(entry) : undefined;
}

/** Joins the `INSTALL_FILES` of a context. A build may not need them, so one with a broken link is left out. */
export async function readInstallFiles(tree: FileTree, context = '.'): Promise<string> {
  const skip = (error: unknown) => (error instanceof ShoalError ? '' : Promise.reject(error));
  return (await Promise.all(INSTALL_FILES.map((name) => readPath(tree, posix.join(context, name)).catch(skip)))).join(
    '\n',
  );
}

/** Returns those of the paths that exist. */
export const existing = (files: SourceFiles, ...paths: string[]): string[] => paths.filter((path) => files.has(path));

/** Returns the paths that match, sorted. */
export const pathsLike = (files: SourceFiles, pattern: RegExp): string[] =>
  [...files.keys()].filter((path) => pattern.test(path)).sort();

/** Joins the texts of the files whose paths match. */
export const textsLike = (files: SourceFiles, pattern: RegExp): string =>
  pathsLike(files, pattern)
    .map((path) => files.get(path))
    .join('\n');

/** Parses a JSON or TOML file. Returns undefined if it is missing. @throws ShoalError invalid-request */
export function readManifest(files: SourceFiles, path: string): unknown {
  const text = files.get(path);
  const format = path.endsWith('.json') ? 'JSON' : 'TOML';
  try {
    return text && (format === 'JSON' ? JSON.parse(text) : parseToml(text));
  } catch {
    throw new ShoalError(
      'invalid-request',
      msg('detect.invalid-file', { path, format, maxKib: TEXT_BYTES_MAX / 1_024 }),
    );
  }
}

/** Returns a nested value of a manifest, whatever its shape. */
export const valueAt = (value: unknown, ...keys: string[]): unknown =>
  keys.reduce(
    (parent, key) =>
      typeof parent === 'object' && parent !== null && Object.hasOwn(parent, key)
        ? Reflect.get(parent, key)
        : undefined,
    value,
  );

export function textAt(value: unknown, ...keys: string[]): string | undefined {
  const found = valueAt(value, ...keys);
  return typeof found === 'string' && found.trim() !== '' ? found.trim() : undefined;
}

export function entriesAt(value: unknown, ...keys: string[]): [string, unknown][] {
  const found = valueAt(value, ...keys);
  return typeof found === 'object' && found !== null ? Object.entries(found) : [];
}

/** Normalizes a relative path from a manifest. Returns undefined if it would need quotes, or leaves the source. */
export function plainPath(text: string | undefined): string | undefined {
  const path = text?.replace(/^\.\/|\/$/g, '');
  return path !== undefined && /^[\w.][\w./-]{0,199}$/.test(path) && !path.includes('..') ? path : undefined;
}
