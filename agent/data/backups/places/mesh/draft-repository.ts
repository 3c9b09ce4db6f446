import { createHash } from 'node:crypto';
import type { Digest } from '../../../../../protocol/digest.ts';
import { ShoalError } from '../../../../../protocol/errors.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { FileListRef } from '../../../../../protocol/schemas/data/backups/stored-data.ts';
import type { Archive } from '../../../../foundation/lib/archive-file.ts';
import { pause } from '../../../../foundation/lib/pause.ts';
import { type ArchiveOwner, explainStoreError } from '../../../../storage/archives/archive-store.ts';
import { storedBytesOf } from '../../../../storage/archives/core/archives-of.ts';
import { dropListWrites } from '../../../../storage/archives/core/drop-writes.ts';
import {
  blobsOfFiles,
  type FileListHead,
  nameOfFile,
  pageCountOf,
  pageWrite,
  type RepositoryFiles,
} from '../../../../storage/archives/core/file-lists.ts';
import { fileListRecords } from '../../../../storage/archives/records.ts';
import type { PlacesDeps } from '../deps.ts';
import type { ServedFiles } from '../restic/restic.ts';

/** restic waits while this many files have yet to reach a second host. */
const UNREPLICATED_MAX = 4;
/** Trackers hear of a new replica with a delay. */
const LOCATE = { attempts: 5, delayMs: 1_000 };
/** So many pages fit in one message. */
const PAGES_PER_WRITE = 8;

export interface DraftOptions {
  readonly head: FileListHead;
  readonly owner: ArchiveOwner;
  /** The files that it starts with. */
  readonly base: RepositoryFiles;
  /** Those of them that an earlier backup has paid for. */
  readonly paid: RepositoryFiles;
  readonly packBytes: number;
}

/** The repository of a backup that is being taken. Each file is listed in the catalog, and then replicated. */
export class DraftRepository implements ServedFiles {
  readonly sizes: Map<string, number>;
  readonly packBytes: number;
  readonly read: ServedFiles['read'];
  readonly #deps: PlacesDeps;
  readonly #options: DraftOptions;
  /** Every file that it has had, in the order of the pages. */
  readonly #listed: [name: string, sizeBytes: number][];
  readonly #replications = new Set<Promise<void>>();
  #failure: unknown;
  #isMeasuring = false;
  /** The error of the first file that had no room while it was measuring. */
  #noRoom: unknown;
  #writingBytes = 0;

  constructor(deps: PlacesDeps, options: DraftOptions) {
    this.#deps = deps;
    this.#options = options;
    this.sizes = new Map(options.base);
    this.#listed = [...options.base];
    this.packBytes = options.packBytes;
    this.read = deps.archiveReader.rangeReader();
  }

  get ref(): FileListRef {
    return { id: this.#options.head.id, pages: pageCountOf(this.#listed.length) };
  }

  /** The size of the files that no earlier backup has. */
  get addedBytes(): number {
    return storedBytesOf(blobsOfFiles(new Map([...this.sizes].filter(([name]) => !this.#options.paid.has(name)))));
  }

  /** Lists the files that it starts with, so that they stay if their backup is deleted meanwhile. */
  begin(): Promise<void> {
    return this.#writePages(this.#options.head, () => true);
  }

  /**
   * Runs a backup. If that runs out of room, the remaining files are only counted, so that `addedBytes` says how much room it needs.
   * Without that number, old backups would be deleted, and apps paused, for a backup that cannot fit.
   *
   * @throws ShoalError disk-full, quota-exceeded
   */
  async measuring<T>(backUp: () => Promise<T>): Promise<T> {
    this.#isMeasuring = true;
    const result = await backUp().catch((error: unknown) => Promise.reject(this.#noRoom ?? error));
    this.#isMeasuring = false;
    if (this.#noRoom !== undefined) throw this.#noRoom;
    return result;
  }

  /** @throws ShoalError disk-full, quota-exceeded, not-replicated */
  async write(
    { type, sizeBytes }: { type: string; sizeBytes: number },
    content: Archive,
    signal: AbortSignal,
  ): Promise<Digest> {
    const { archiveStore, privateBlobs, steward } = this.#deps;
    const { head } = this.#options;
    const full = await this.#waitForRoom(sizeBytes, signal);
    if (full === undefined) return digestOf(content);
    using blob = await privateBlobs.writeEncrypted(content).catch(explainStoreError);
    signal.throwIfAborted();
    const page = pageCountOf(this.#listed.push([nameOfFile(type, blob.digest), blob.sizeBytes])) - 1;
    await steward.change(fileListRecords.prefix(head.id), () => [pageWrite(head, this.#listed, page)]);
    const replication = archiveStore
      .replicate(blob, full)
      .catch((error: unknown) => {
        this.#failure ??= error;
      })
      .finally(() => this.#replications.delete(replication));
    this.#replications.add(replication);
    return blob.digest;
  }

  /**
   * Waits until two hosts have each file, and completes the list without the files that restic has removed.
   *
   * @throws ShoalError not-replicated, or host-unreachable if a file of the previous backup has been lost meanwhile
   */
  async complete(signal: AbortSignal): Promise<void> {
    await this.#replicated(0, signal);
    const blobs = blobsOfFiles(this.sizes).map(({ digest, storedBytes }) => ({ digest, sizeBytes: storedBytes }));
    const findLost = () => this.#deps.meshBlobs.replication.ensureReplicated(blobs).catch(explainStoreError);
    for (let attempt = 1; (await findLost()).length > 0; attempt++) {
      if (attempt === LOCATE.attempts) throw new ShoalError('host-unreachable', msg('archives.base-lost'));
      if (!(await pause(this.#deps.clock, LOCATE.delayMs, signal))) break;
    }
    signal.throwIfAborted();
    await this.#writePages({ ...this.#options.head, isComplete: true }, (name) => this.sizes.has(name));
  }

  /** Deletes the list, which frees the files that no other backup has. */
  discard(): Promise<void> {
    return this.#deps.steward.change(fileListRecords.prefix(this.ref.id), () => dropListWrites(this.ref));
  }

  /** Frees the same files as `discard`, and leaves an empty list that says how much room the backup needs. */
  async recordShortage(volume: string, sizeBytes: number): Promise<void> {
    const neededBytes = this.addedBytes + (this.#noRoom === undefined ? this.#writingBytes : 0);
    const { stack } = this.#options.owner;
    const copyBytes = await this.#deps.archiveStore.takenSinceCheck(stack);
    const head = { ...this.#options.head, shortage: { volume, sizeBytes, neededBytes, copyBytes } };
    return this.#deps.steward.change(fileListRecords.prefix(head.id), () => [
      pageWrite(head, [], 0),
      ...dropListWrites(this.ref).slice(1),
    ]);
  }

  /** Returns the hosts that have no room for a file, or undefined if the file is only to be counted. */
  async #waitForRoom(sizeBytes: number, signal: AbortSignal): Promise<HostId[] | undefined> {
    const { owner } = this.#options;
    if (this.#noRoom !== undefined) return undefined;
    this.#writingBytes = sizeBytes;
    try {
      await this.#replicated(UNREPLICATED_MAX - 1, signal);
      // The budget already counts the files that are listed. A quota counts only those of finished backups.
      return await this.#deps.archiveStore.checkRoom(
        { ...owner, freedBytes: (owner.freedBytes ?? 0) - this.addedBytes },
        sizeBytes,
      );
    } catch (error) {
      if (!this.#isMeasuring || !isOutOfSpace(error)) throw error;
      this.#noRoom = error;
      return undefined;
    }
  }

  async #writePages(head: FileListHead, isKept: (name: string) => boolean): Promise<void> {
    const { id, pages } = this.ref;
    const writes = Array.from({ length: pages }, (_, page) => pageWrite(head, this.#listed, page, isKept));
    for (let start = 0; start < pages; start += PAGES_PER_WRITE)
      await this.#deps.steward.change(fileListRecords.prefix(id), () => writes.slice(start, start + PAGES_PER_WRITE));
  }

  /** Waits until at most `max` files are being replicated. @throws the first error of a replication */
  async #replicated(max: number, signal: AbortSignal): Promise<void> {
    const aborted = Promise.withResolvers<void>();
    const onAbort = () => aborted.resolve();
    signal.addEventListener('abort', onAbort);
    while (this.#replications.size > max && this.#failure === undefined && !signal.aborted)
      await Promise.race([...this.#replications, aborted.promise]);
    signal.removeEventListener('abort', onAbort);
    signal.throwIfAborted();
    if (this.#failure !== undefined) throw this.#failure;
  }
}

export const isOutOfSpace = (error: unknown): boolean =>
  error instanceof ShoalError && (error.code === 'disk-full' || error.code === 'quota-exceeded');

async function digestOf(content: Archive): Promise<Digest> {
  const hash = createHash('sha256');
  for await (const chunk of content) hash.update(chunk);
  return `sha256:${hash.digest('hex')}` as Digest;
}
