import { createHash } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { StoredFile } from '../../../protocol/schemas/workloads/file.ts';
import type { CreateContainer } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { ContainerIdentity } from './core/container.ts';
import type { MountFile, MountFiles } from './mount-files.ts';
import { mountFileName } from './mount-files.ts';

/** Timeout for fetching all of a container's files from other members. */
const FETCH_MS = 30_000;

type Owner = Pick<ContainerIdentity, 'stack' | 'app'>;

/** A container's configuration files, verified on disk and ready to mount. */
export interface PreparedFiles {
  readonly mounts: CreateContainer['files'];
  /** How many files had to be written because they were missing or modified. */
  readonly written: number;
}

export interface ContainerFilesDeps {
  readonly clock: Clock;
  readonly disk: MountFiles;
  /** Fetches a file's content from the local catalog or from other members. @throws ShoalError */
  readonly contentOf: (
    file: { readonly stack: string; readonly app: string; readonly sha256: string },
    signal: AbortSignal,
  ) => Promise<Uint8Array>;
  /** Returns the host path of the replica's copy of a writable file. A new container takes over that of its predecessor. */
  readonly copyOf?:
    | ((identity: ContainerIdentity, file: StoredFile, isNew: boolean, signal: AbortSignal) => Promise<string>)
    | undefined;
  /** Returns the files of each container on this host, including those not yet created. */
  readonly wanted: () => readonly (readonly StoredFile[])[];
}

/** One bind mount: a single configuration file, or a directory of them. */
interface FileMount {
  readonly target: string;
  readonly files: readonly (StoredFile & MountFile)[];
}

/** Groups a container's files into mounts. A file below a directory joins the mount of the outermost one. */
function fileMountsOf(files: readonly StoredFile[]): FileMount[] {
  const directories = [...new Set(files.flatMap(({ directory }) => directory ?? []))].sort();
  // The path becomes part of a path on this host, so it must not lead out of the directory.
  const isInside = (path: string, directory: string) =>
    path.startsWith(`${directory}/`) && !path.split('/').includes('..');
  const byTarget = Map.groupBy(files, ({ path }) => directories.find((each) => isInside(path, each)) ?? path);
  return [...byTarget].map(([target, members]) => {
    if (members.some(({ path }) => path === target)) return { target, files: members.slice(0, 1) };
    const relative = ({ path }: StoredFile) => path.slice(target.length);
    const listing = JSON.stringify(members.map((file) => [relative(file), mountFileName(file)]));
    const name = `directory-${createHash('sha256').update(listing).digest('hex')}`;
    return { target, files: members.map((file) => ({ ...file, inDirectory: { name, path: relative(file) } })) };
  });
}

/** Keeps configuration files on disk: verifies them before each create and start, and deletes those that no container uses. */
export class ContainerFiles {
  readonly #deps: ContainerFilesDeps;
  /** Serializes disk operations, so that a cleanup cannot delete a file that another operation has just found. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(deps: ContainerFilesDeps) {
    this.#deps = deps;
  }

  /**
   * Writes any of the container's files that are missing or modified, and returns the mounts.
   *
   * @throws ShoalError create-failed with the file and the reason
   */
  async prepare(identity: ContainerIdentity, signal: AbortSignal, isCreating = false): Promise<PreparedFiles> {
    const { stack, app, spec } = identity;
    const { files = [] } = spec;
    if (files.length === 0) return { mounts: [], written: 0 };
    const { clock, copyOf } = this.#deps;
    const deadline = new AbortController();
    const cancel = clock.after(FETCH_MS, () =>
      deadline.abort(new DOMException('The files did not arrive.', 'TimeoutError')),
    );
    let mounts: CreateContainer['files'][number][] = [];
    let written = 0;
    try {
      const fetching = AbortSignal.any([signal, deadline.signal]);
      for (const { target, files: members } of fileMountsOf(files)) {
        let source = '';
        for (const file of members) {
          const { path, isNew } = await this.#ensure({ stack, app }, file, fetching);
          source = path.slice(0, path.length - (file.inDirectory?.path.length ?? 0));
          if (isNew) written += 1;
        }
        mounts.push({ source, target });
      }
    } finally {
      cancel();
    }
    for (const file of files) {
      if (file.writable === undefined || copyOf === undefined) continue;
      const source = await copyOf(identity, file, isCreating, signal).catch((error: unknown) => failFor(file, error));
      // A file in a directory is mounted over the read-only one, which is its mount point.
      mounts = [
        ...mounts.filter(({ target }) => target !== file.path),
        { source, target: file.path, isWritable: true },
      ];
    }
    return { mounts, written };
  }

  /** Deletes the files that no container on this host uses. @throws ShoalError not-stored */
  collect(): Promise<void> {
    const { disk, wanted } = this.#deps;
    return this.#serialized(() =>
      disk.retain(
        wanted()
          .flatMap(fileMountsOf)
          .flatMap(({ files }) => files),
      ),
    );
  }

  async #ensure(
    owner: Owner,
    file: StoredFile & MountFile,
    signal: AbortSignal,
  ): Promise<{ path: string; isNew: boolean }> {
    const { disk, contentOf } = this.#deps;
    const found = await this.#serialized(() => disk.find(file));
    if (found !== undefined) return { path: found, isNew: false };
    try {
      const content = await contentOf({ ...owner, sha256: file.sha256 }, signal);
      // Another container may have written the file in the meantime.
      const path = await this.#serialized(async () => (await disk.find(file)) ?? disk.put(file, content));
      return { path, isNew: true };
    } catch (error) {
      return failFor(file, error);
    }
  }

  #serialized<T>(act: () => Promise<T>): Promise<T> {
    const mine = this.#queue.then(act, act);
    this.#queue = mine.catch(() => undefined);
    return mine;
  }
}

function failFor({ path }: StoredFile, cause: unknown): never {
  if (!(cause instanceof ShoalError)) throw cause;
  throw new ShoalError('create-failed', msg('runtime.file-failed', { path, reason: cause.codedMessage }), { cause });
}
