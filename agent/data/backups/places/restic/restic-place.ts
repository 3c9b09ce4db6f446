import assert from 'node:assert/strict';
import { posix } from 'node:path';
import { packTar, type TarItem } from '../../../../../protocol/archives/pack-tar.ts';
import { unpackTar } from '../../../../../protocol/archives/unpack-tar.ts';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { BackupFile } from '../../../../../protocol/schemas/data/backups/backup.ts';
import {
  type DataRef,
  IN_MESH,
  type SnapshotRef,
  type StoredData,
} from '../../../../../protocol/schemas/data/backups/stored-data.ts';
import { catalogViewOf } from '../../../../foundation/catalog/catalog.ts';
import { stackIdOf } from '../../../../foundation/catalog/core/stack-id.ts';
import { type Archive, counted } from '../../../../foundation/lib/archive-file.ts';
import { pause } from '../../../../foundation/lib/pause.ts';
import type { FrozenVolume } from '../../../../storage/volumes/point-in-time.ts';
import { type PlacesDeps, requireDiskSpace } from '../deps.ts';
import { noFile, notAFile, pathWithin, plainPath, requireExactName } from '../file-paths.ts';
import type { Content, Place, PutOptions, Transfer } from '../place.ts';
import { IndexedTar } from '../tar/indexed-tar.ts';
import type { TarIndexes } from '../tar/tar-index.ts';
import { isVolumeTar, paths, tagsOf } from './layout.ts';
import type { BackupRequest, BackupResult, Repository, Restic, RestoreRequest } from './restic.ts';

const MEASURE_MS = 2_000;
/** A volume is measured for at most one part in this many of the time. */
const MEASURE_SHARE = 10;

/** restic reads the holes of sparse files, and version 0.14 writes them when it restores. A tar archive leaves them out. */
const readLimitOf = ({ sizeBytes }: FrozenVolume): number => 2 * sizeBytes + 1024 ** 3;

/** The repositories of a place. A target has one, and the mesh has one for each snapshot. */
export interface Repositories {
  readonly place: string;
  /** Returns the repository that has a snapshot. */
  of(ref: SnapshotRef): Repository;
  /** @param sizeBytes the expected size of the source, or 0 */
  backUp(
    request: BackupRequest,
    options: PutOptions & { readonly sizeBytes: number },
  ): Promise<BackupResult & Pick<SnapshotRef, 'fileList'>>;
}

function snapshotOf(ref: DataRef): SnapshotRef {
  assert('snapshotId' in ref, 'the data is not a restic snapshot');
  return ref;
}

/** Keeps data as restic snapshots. restic always runs on this member, also for a worker's volume. */
export class ResticPlace implements Place {
  readonly #deps: PlacesDeps;
  readonly #repositories: Repositories;
  readonly #indexes: TarIndexes;

  constructor(deps: PlacesDeps, repositories: Repositories, indexes: TarIndexes) {
    this.#deps = deps;
    this.#repositories = repositories;
    this.#indexes = indexes;
  }

  async put(content: Content, options: PutOptions): Promise<StoredData> {
    if ('chunks' in content) return this.#upload(content, content.path, options);
    if ('hostPath' in content) return this.#upload(content, paths.hostPath(this.#deps.name, content.hostPath), options);
    const { stack, name, sizeBytes } = content.volume;
    const stackId = stackIdOf(catalogViewOf(this.#deps.catalog), stack);
    if ('tar' in content)
      return this.#upload({ chunks: content.tar }, paths.volumeTar(stackId, name), options, sizeBytes);
    const { volume, host, isLive = false } = content;
    const tooSparse = new AbortController();
    const limited = {
      ...options,
      signal: AbortSignal.any([options.signal, tooSparse.signal]),
      onProgress(bytes: number) {
        if (bytes > readLimitOf(volume)) tooSparse.abort(new ShoalError('too-large', msg('archives.too-sparse')));
        options.onProgress?.(bytes);
      },
    };
    const upload = (dockerName: string) =>
      this.#upload({ dockerName, isLive }, paths.volume(stackId, name), limited, sizeBytes);
    try {
      return await host.readHere(volume, upload, options.signal);
    } catch (error) {
      if (!tooSparse.signal.aborted) throw error;
      return this.put({ tar: host.volumeFiles.archive(volume.dockerName, options.signal), volume }, options);
    }
  }

  async fill(...[ref, { host, dockerName }, transfer]: Parameters<Place['fill']>): Promise<void> {
    const { signal, onProgress = () => {} } = transfer;
    const snapshot = snapshotOf(ref);
    if (!isVolumeTar(snapshot.path))
      return host.fillHere(
        dockerName,
        (here, signal) => this.#restore(snapshot, here, { ...transfer, signal }),
        signal,
      );
    if (host.hostId === this.#deps.hostId) await requireDiskSpace(this.#deps, snapshot.diskBytes);
    await host.volumeFiles.extract(dockerName, counted(this.open(ref, signal), onProgress), signal);
  }

  async *open(ref: DataRef, signal: AbortSignal): Archive {
    const { restic, volumeFiles } = this.#deps;
    const snapshot = snapshotOf(ref);
    if (!snapshot.path.startsWith('/volumes/')) return yield* restic.read(...this.#locate(snapshot), signal);
    // restic's own tar archives lack hard links, holes, and the owner of the volume's root.
    const fill = (here: string, limited: AbortSignal) => this.#restore(snapshot, here, { signal: limited });
    await using temporary = await volumeFiles.createTemporary(0, fill, signal);
    yield* volumeFiles.archive(temporary.dockerName, signal);
  }

  async *list(ref: DataRef, path: string, signal: AbortSignal): AsyncGenerator<BackupFile> {
    const snapshot = snapshotOf(ref);
    if (isVolumeTar(snapshot.path)) return yield* (await this.#indexed(snapshot, signal)).list(path);
    let isFound = false;
    for await (const file of this.#deps.restic.list(...this.#locate(snapshot, path), signal)) {
      if (isFound || file.type !== 'directory') yield file;
      isFound = true;
    }
    if (!isFound) throw noFile(path);
  }

  async read(ref: DataRef, path: string, signal: AbortSignal): ReturnType<Place['read']> {
    const { restic } = this.#deps;
    const snapshot = snapshotOf(ref);
    if (isVolumeTar(snapshot.path)) return (await this.#indexed(snapshot, signal)).read(path);
    const [repository, snapshotId, fullPath] = this.#locate(snapshot, path);
    requireExactName(path);
    let own: BackupFile | undefined;
    for await (const file of restic.list(repository, snapshotId, fullPath, signal)) own ??= file;
    if (own === undefined) throw noFile(path);
    if (own.type !== 'file' && own.type !== 'directory') throw notAFile(path);
    const chunks = restic.read(repository, snapshotId, fullPath, signal);
    const isFolder = own.type === 'directory';
    return { isFolder, chunks: isFolder ? packTar(relativeTo(fullPath.slice(1), chunks)) : chunks };
  }

  #locate(ref: SnapshotRef, path = ''): [repository: Repository, snapshotId: string, fullPath: string] {
    return [this.#repositories.of(ref), ref.snapshotId, posix.join('/', ref.path, path)];
  }

  async #indexed(ref: SnapshotRef, signal: AbortSignal): Promise<IndexedTar> {
    const open = () => this.open(ref, signal);
    return new IndexedTar(open, await this.#indexes.of(ref.snapshotId, open));
  }

  /** @param diskBytes is known only for a volume */
  async #upload(
    source: BackupRequest['source'],
    path: string,
    options: PutOptions,
    diskBytes?: number,
  ): Promise<StoredData> {
    const { backupId, onProgress = () => {} } = options;
    const request = { source, path, tags: tagsOf({ meshId: this.#deps.meshId, backupId }), onProgress };
    const { sizeBytes, addedBytes, ...stored } = await this.#repositories.backUp(request, {
      ...options,
      sizeBytes: diskBytes ?? 0,
    });
    const spaceBytes = isVolumeTar(path) ? (diskBytes ?? sizeBytes) : diskBytes;
    const ref = {
      place: this.#repositories.place,
      ...stored,
      path,
      ...(spaceBytes !== undefined && { diskBytes: spaceBytes }),
    };
    return { refs: [ref], sizeBytes, addedBytes };
  }

  async #restore(ref: SnapshotRef, dockerName: string, { signal, onProgress }: Transfer): Promise<void> {
    const { restic, catalog } = this.#deps;
    await requireDiskSpace(this.#deps, ref.diskBytes);
    const repository = this.#repositories.of(ref);
    const ended = new AbortController();
    const reporting = onProgress && this.#report(dockerName, onProgress, AbortSignal.any([signal, ended.signal]));
    const prune = catalog.runningOperations().find(({ kind }) => kind === 'backup-prune' && ref.place !== IN_MESH);
    try {
      await restoreWithLockIfPossible(restic, repository, { id: ref.snapshotId, path: ref.path }, dockerName, signal);
    } catch (cause) {
      if (prune === undefined || !(cause instanceof ShoalError) || signal.aborted) throw cause;
      const message = msg('archives.during-prune', { id: prune.id, reason: cause.codedMessage });
      throw new ShoalError('conflict', message, { cause });
    } finally {
      ended.abort();
      await reporting;
    }
  }

  /** restic 0.14 reports no progress of a restore, so this measures the volume. */
  async #report(dockerName: string, onProgress: (bytes: number) => void, signal: AbortSignal): Promise<void> {
    const { clock, volumeFiles } = this.#deps;
    for (let delayMs = MEASURE_MS; await pause(clock, delayMs, signal);) {
      const startMs = clock.monotonicMs();
      const usage = await volumeFiles.measure(dockerName, signal).catch(() => undefined);
      if (usage !== undefined) onProgress(usage.sizeBytes);
      delayMs = Math.max(MEASURE_MS, MEASURE_SHARE * (clock.monotonicMs() - startMs));
    }
  }
}

/**
 * The lock keeps a prune out. A restore must also work with read-only keys, a full server, and the lock of a lost mesh.
 * The daily check can lock the repository at any moment, also between the probe and the restore.
 */
async function restoreWithLockIfPossible(
  restic: Restic,
  repository: Repository,
  request: RestoreRequest,
  dockerName: string,
  signal: AbortSignal,
): Promise<void> {
  const isLocking =
    repository.served === undefined &&
    (await restic.open(repository, true, signal).then(
      () => true,
      () => false,
    ));
  try {
    await restic.restoreVolume(repository, { ...request, isLocking }, dockerName, signal);
  } catch (error) {
    if (!(error instanceof ShoalError) || error.code !== 'in-progress') throw error;
    await restic.restoreVolume(repository, request, dockerName, signal);
  }
}

/** restic names the entries of a folder by their full paths. */
async function* relativeTo(folder: string, tar: Archive): AsyncGenerator<TarItem> {
  for await (const { header, body } of unpackTar(tar)) {
    const { type } = header;
    const path = pathWithin(folder, plainPath(header.name) ?? '');
    if (path === undefined || type === 'unknown') throw new ShoalError('conflict', msg('archives.corrupt'));
    requireExactName(path);
    yield { header: { ...header, type, name: `./${path}` }, body };
  }
}
