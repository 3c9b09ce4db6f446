import { posix } from 'node:path';
import { filesOfEntries } from '../memory-files.ts';
import type { ProjectFiles, Usage } from '../project.ts';
import type { StoredFile } from './stack-source.ts';

/** Apps read such files themselves, so they hold values even if they are only mounted. */
export const isEnvFileName = (path: string): boolean =>
  /(^|\/)\.env\.[^/]+$|\.env$/.test(path) && !/\.(example|sample|template|dist|ya?ml)$/.test(path);

/** Serves a request's files, and stored ones in place of those that it lacks. It records what is read. */
export class FileRecorder implements ProjectFiles {
  readonly #root: string;
  readonly #given: ProjectFiles;
  readonly #stored: ProjectFiles;
  readonly #earlier: ReadonlyMap<string, StoredFile>;
  readonly #contents = new Map<string, Uint8Array>();
  readonly #directories = new Set<string>();
  readonly #listings = new Map<string, readonly string[]>();
  /** The files that were read for something other than a secret. */
  readonly #opened = new Set<string>();

  constructor(root: string, given: ProjectFiles, stored: readonly StoredFile[]) {
    this.#root = root;
    this.#given = given;
    this.#stored = filesOfEntries(stored, root);
    this.#earlier = new Map(stored.map((file) => [posix.resolve(root, file.path), file]));
  }

  isGiven(path: string): boolean {
    return this.#given.stat(posix.resolve(this.#root, path)) !== undefined;
  }

  #filesOf(path: string): ProjectFiles {
    return this.isGiven(path) ? this.#given : this.#stored;
  }

  stat(path: string) {
    const stat = this.#filesOf(path).stat(path);
    if (stat?.kind === 'directory') this.#directories.add(posix.resolve(this.#root, path));
    return stat;
  }

  read(written: string, purpose?: 'secret') {
    const path = posix.resolve(this.#root, written);
    if (!purpose && this.#earlier.get(path)?.isSealed && !this.isGiven(path)) return undefined;
    const content = this.#contents.get(path) ?? this.#filesOf(path).read(path);
    if (content !== undefined) this.#contents.set(path, content);
    if (!purpose) this.#opened.add(path);
    return content;
  }

  list(path: string) {
    const names = this.#filesOf(path).list(path);
    this.#listings.set(posix.resolve(this.#root, path), names);
    return names;
  }

  /** Returns what was read, with the directories above it, so that loading it again has the same result. */
  recorded(usage: Usage): StoredFile[] {
    const paths = new Set([...this.#contents.keys(), ...this.#directories]);
    for (const path of paths) if (!`${this.#root}/`.startsWith(`${path}/`)) paths.add(posix.dirname(path));
    return [...paths].sort().map((full): StoredFile => {
      const { mode = 0o755, uid = 0, gid = 0, isPartial } = this.#filesOf(full).stat(full) ?? {};
      const entry = { path: posix.relative(this.#root, full) || '.', mode: mode & 0o7777, uid, gid };
      const content = this.#contents.get(full);
      if (content === undefined) {
        const isComplete = !isPartial && this.#listings.get(full)?.every((name) => paths.has(posix.join(full, name)));
        return { ...entry, kind: 'directory', isPartial: !isComplete };
      }
      const contentBase64 = Buffer.from(content).toString('base64');
      return { ...entry, kind: 'file', contentBase64, ...this.#classify(full, contentBase64, usage) };
    });
  }

  /** Content that was private once stays so, whatever newer Compose files use it for. */
  #classify(path: string, content: string, usage: Usage): Pick<StoredFile, 'holds' | 'isSealed' | 'isOfService'> {
    const earlier = this.#earlier.get(path);
    const held = earlier?.contentBase64 === content ? earlier.holds : undefined;
    if (held === 'secret' || usage.secretPaths.has(path)) return { holds: 'secret', isSealed: !this.#opened.has(path) };
    if (usage.envFiles.has(path)) return { holds: 'values', isOfService: !usage.envPaths.includes(path) };
    return held || isEnvFileName(path) ? { holds: 'values' } : {};
  }
}
