/*
 * Gives each snapshot in the mesh its own restic repository, whose files are blobs. See decision 39.
 *
 * 1. A backup starts from the files of the previous one, or from those of an attempt that was interrupted.
 * 2. restic adds what has changed, and then prunes everything but its new snapshot. No other backup sees either.
 * 3. The list of files is completed once two hosts have each of them.
 *
 * Apps are stopped for a backup that follows a preparation. So it has the prepared snapshot as its parent, and leaves the prune to the next.
 */
import { createHash, randomBytes } from 'node:crypto';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { idPrefix, type OperationId } from '../../../../../protocol/ids.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import { IN_MESH, type SnapshotRef } from '../../../../../protocol/schemas/data/backups/stored-data.ts';
import { catalogViewOf } from '../../../../foundation/catalog/catalog.ts';
import { skippingView } from '../../../../foundation/catalog/core/reading.ts';
import { stackAt, stackIdOf } from '../../../../foundation/catalog/core/stack-id.ts';
import { type CatalogView, timestamp } from '../../../../foundation/catalog/core/verdict.ts';
import type { SecretCipher } from '../../../../foundation/catalog/secret-cipher.ts';
import type { ArchiveOwner } from '../../../../storage/archives/archive-store.ts';
import {
  digestOfFile,
  type FileList,
  type FileListHead,
  fileLists,
  filesOf,
  pagesOf,
  passphrasePurposeOf,
  readFileList,
  typeOfFile,
} from '../../../../storage/archives/core/file-lists.ts';
import { recordedLists, unrecordedLists } from '../../../../storage/archives/core/kept-archives.ts';
import type { PlacesDeps } from '../deps.ts';
import type { PutOptions, PutOwner } from '../place.ts';
import type { BackupRequest, ParentSnapshot, Repository, ServedFiles } from '../restic/restic.ts';
import type { Repositories } from '../restic/restic-place.ts';
import { DraftRepository, isOutOfSpace } from './draft-repository.ts';

const MiB = 1024 ** 2;
/** Each pack costs an entry in every list, so a large volume gets larger packs. restic allows up to 128 MiB. */
export const packBytesOf = (sizeBytes: number): number => Math.min(128 * MiB, Math.max(16 * MiB, sizeBytes / 256));

export function ownerOf({ stack, isDefault, isOfMeshBackup, freedBytes = 0 }: PutOwner): ArchiveOwner {
  if (isDefault) return { stack, account: 'budget' };
  return { stack, account: isOfMeshBackup ? 'none' : 'quota', freedBytes };
}

/** Returns the operation that keeps what a backup stores until its record does. */
export const operationOf = ({ backupId, isWithoutOperation }: PutOptions) =>
  isWithoutOperation ? {} : { operationId: backupId.replace(idPrefix.backup, idPrefix.operation) as OperationId };

/** Starts the file list of a repository that has the given passphrase, or a new one. */
export function newFileList(
  cipher: SecretCipher,
  { series, claim }: Pick<FileListHead, 'series' | 'claim'>,
  passphrase = randomBytes(32).toString('hex'),
) {
  const encryptedKey = cipher.encrypt(passphrase, passphrasePurposeOf(series));
  const head: FileListHead = { id: randomBytes(16).toString('hex'), series, encryptedKey, isComplete: false, claim };
  return { head, passphrase };
}

/** The result of a `put` with `isPreparation`. */
interface Preparation extends ParentSnapshot {
  readonly backupId: string;
  readonly listId: string;
}

/** Implements the repositories of the place `mesh`. */
export class MeshRepositories implements Repositories {
  readonly place = IN_MESH;
  readonly #deps: PlacesDeps;
  readonly #records: CatalogView;
  /** By series. They are only in memory, because a power cut can keep a write and lose its ctime. */
  readonly #preparations = new Map<string, Preparation>();

  constructor(deps: PlacesDeps) {
    this.#deps = deps;
    this.#records = catalogViewOf(deps.catalog);
  }

  /** @throws ShoalError conflict if its list has been deleted */
  of({ fileList }: SnapshotRef): Repository {
    const list = fileList && readFileList(this.#records, fileList);
    if (list === undefined) throw new ShoalError('conflict', msg('archives.unavailable'));
    const served: ServedFiles = {
      sizes: filesOf(list),
      read: this.#deps.archiveReader.rangeReader(),
      write: () => Promise.reject(new ShoalError('conflict', msg('archives.corrupt'))),
    };
    return { address: IN_MESH, passphrase: this.#passphraseOf(list), served };
  }

  async backUp(request: BackupRequest, options: Parameters<Repositories['backUp']>[1]) {
    const { restic, cipher, clock, log } = this.#deps;
    const { backupId, stack, isDefault = false, isPreparation = false, signal } = options;
    const series = this.#seriesOf(request.path, options);
    const startedAtMs = clock.nowMs();
    const prepared = isPreparation ? undefined : this.#preparationOf(series, backupId);
    const { previous, base, paid, hasIndex } = await this.#findBase(series, prepared);
    const parent = hasIndex && previous?.id === prepared?.listId ? prepared : undefined;
    const claim = {
      ...(stack && { stack }),
      ...operationOf(options),
      isBudgeted: isDefault,
      at: timestamp({ nowMs: clock.nowMs() }),
    };
    const { head, passphrase } = newFileList(cipher, { series, claim }, previous && this.#passphraseOf(previous));
    const packBytes = packBytesOf(options.sizeBytes);
    const draft = new DraftRepository(this.#deps, { head, owner: ownerOf(options), base, paid, packBytes });
    const repository = { address: IN_MESH, passphrase, served: draft };
    try {
      await draft.begin();
      if (previous === undefined) await restic.init(repository, signal);
      else if (!hasIndex) await restic.rebuildIndex(repository, signal);
      const run = { ...request, isPreparation, ...(parent && { parent }) };
      const { snapshotId, sizeBytes } = await draft.measuring(() => restic.backUp(repository, run, signal));
      if (prepared !== undefined) draft.sizes.delete(`snapshots/${prepared.snapshotId}`);
      else if (previous !== undefined) await this.#prune(repository, signal);
      await draft.complete(signal);
      if (isPreparation) this.#preparations.set(series, { backupId, listId: head.id, snapshotId, startedAtMs });
      return { snapshotId, sizeBytes, addedBytes: draft.addedBytes, fileList: draft.ref };
    } catch (error) {
      const reason = signal.aborted ? signal.reason : error;
      const warn = (cause: unknown) => log.warn({ error: cause }, 'could not free a failed backup');
      if (isOutOfSpace(reason)) await draft.recordShortage(options.volumeName ?? '', options.sizeBytes).catch(warn);
      else if (!isWorthResuming(reason)) await draft.discard().catch(warn);
      throw error;
    }
  }

  /** Returns what this agent has prepared for a backup. It forgets the preparations whose lists have expired. */
  #preparationOf(series: string, backupId: string): Preparation | undefined {
    for (const [key, { listId }] of this.#preparations)
      if (pagesOf(this.#records, { id: listId, pages: 1 }).length === 0) this.#preparations.delete(key);
    const preparation = this.#preparations.get(series);
    return preparation?.backupId === backupId ? preparation : undefined;
  }

  /** A later stack of the same name shares nothing with this one. Nor does a backup after a rotation of the mesh key. */
  #seriesOf(path: string, { stack = '', backupStack = stack }: PutOptions): string {
    const origin = [stackIdOf(this.#records, backupStack), stackAt(this.#records, backupStack)?.createdAt];
    return createHash('sha256')
      .update([...origin, path, this.#deps.cipher.currentId].join('\n'))
      .digest('hex')
      .slice(0, 32);
  }

  /** Finds the files to start from. Those that no reachable host has are left out, so that restic stores their data again. */
  async #findBase(series: string, prepared: Preparation | undefined) {
    const { meshBlobs, clock } = this.#deps;
    // A list whose backup is unreadable counts as unrecorded, so at worst more data is stored again.
    const records = skippingView(this.#records);
    const unrecorded = new Map(unrecordedLists(records).map(({ list, untilMs }) => [list.id, untilMs]));
    const lists = fileLists(records).filter(
      (list) => list.series === series && !list.shortage && clock.nowMs() < (unrecorded.get(list.id) ?? Infinity),
    );
    const paid = filesOf(lists.findLast(({ id }) => !unrecorded.has(id)) ?? { pages: [] });
    const own = lists.find(({ id }) => id === prepared?.listId);
    const previous = own ?? lists.at(-1);
    // Only a record says how many pages a list has. If one is missing here, restic's index names packs that the new list lacks.
    const isWhole =
      own !== undefined || recordedLists(records).some((ref) => ref.id === previous?.id && readFileList(records, ref));
    const wanted = [...filesOf(previous ?? { pages: [] })].filter(
      ([name]) => typeOfFile(name) !== 'snapshots' || name === `snapshots/${prepared?.snapshotId}`,
    );
    const found = await meshBlobs.replication.find(
      wanted.map(([name]) => digestOfFile(name)),
      true,
    );
    const base = new Map(wanted.filter(([name]) => found.has(digestOfFile(name))));
    const types = new Set(base.keys().map(typeOfFile));
    if (!types.has('config') || !types.has('keys')) return { base: new Map<string, number>(), paid };
    return { previous, base, paid, hasIndex: isWhole && base.size === wanted.length };
  }

  /** The snapshot is complete without it, so it may lack the space to rewrite packs. */
  async #prune(repository: Repository, signal: AbortSignal): Promise<void> {
    try {
      await this.#deps.restic.prune(repository, signal);
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
      this.#deps.log.warn({ error }, 'no space to prune a backup; it keeps some unused data');
    }
  }

  #passphraseOf({ encryptedKey, series }: FileList): string {
    return this.#deps.cipher.decrypt(encryptedKey, passphrasePurposeOf(series));
  }
}

/** The next attempt continues after an outage or an interruption. After any other failure, the space is freed. */
const isWorthResuming = (error: unknown): boolean =>
  !(error instanceof ShoalError) || error.code === 'interrupted' || (error.outage ?? 'disk') !== 'disk';
