import { randomBytes } from 'node:crypto';
import type { Digest } from '../../../protocol/digest.ts';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { StoredArchive } from '../../../protocol/schemas/data/backups/stored-data.ts';
import { formatBytes, formatBytesRoundedDown } from '../../../protocol/units.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { type Archive, counted } from '../../foundation/lib/archive-file.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import type { SizedBlob } from '../../images/blobs/replication/replication.ts';
import type { ArchiveSpace, ArchiveSpaceDeps, RoomEstimate } from './archive-space.ts';
import type { KeptArchive } from './core/kept-archives.ts';
import { encrypt, KEY_BYTES, keyPurposeOf } from './encryption.ts';
import { seedRecords } from './records.ts';

const CHECK_BYTES = 16 * 1024 ** 2;
const CHECKS_MAX = 256;

export type ArchiveStoreDeps = ArchiveSpaceDeps & Pick<CatalogServices, 'cipher' | 'steward'>;

export interface ArchiveOwner {
  readonly stack: string | undefined;
  /** What it counts toward: the quota of the stack's team, or the disk budget of default backups. */
  readonly account: 'quota' | 'budget' | 'none';
  /** How much of the quota will be freed by the write that records the archive. */
  readonly freedBytes?: number;
}

interface WriteOptions extends ArchiveOwner {
  readonly signal: AbortSignal;
  /** The archive is kept while this operation runs. */
  readonly operationId?: OperationId;
}

/** Stores streams as encrypted, replicated blobs. */
export class ArchiveStore {
  readonly #deps: ArchiveStoreDeps;
  readonly #space: ArchiveSpace;
  /** The result of `#spaceForBackups` at the last check for each stack. */
  readonly #checkedBytes = new Map<string | undefined, number>();

  constructor(deps: ArchiveStoreDeps, space: ArchiveSpace) {
    this.#deps = deps;
    this.#space = space;
  }

  /** Stores and replicates a stream. `sizeBytes` is its size before compression. @throws ShoalError also those of `checkRoom` */
  async write(content: Archive, options: WriteOptions): Promise<{ archive: StoredArchive; sizeBytes: number }> {
    return sealArchive(this.#deps.cipher, content, options, (frames) =>
      this.#store(frames, options).catch(explainStoreError),
    );
  }

  /**
   * Checks that a blob would fit, and returns the hosts that have no room for it.
   *
   * @throws ShoalError quota-exceeded, disk-full, host-unreachable
   */
  checkRoom(owner: ArchiveOwner, storedBytes: number): Promise<HostId[]> {
    return this.#requireRoom(owner, this.#describe(owner, storedBytes));
  }

  /**
   * Estimates whether the blobs of a whole backup fit, which this host will write.
   *
   * @param workingBytes the disk space that this host needs besides
   * @throws ShoalError quota-exceeded, disk-full
   */
  async checkRoomForAll(owner: ArchiveOwner, storedBytes: number, workingBytes: number): Promise<void> {
    this.#requireQuota(owner, storedBytes);
    dropOldest(this.#checkedBytes, CHECKS_MAX - 1);
    this.#checkedBytes.set(owner.stack, await this.#spaceForBackups());
    const writers = new Map([[this.#deps.meshBlobs.peers.hostId, workingBytes]]);
    const room = (await this.estimateRoom())({ ...this.#describe(owner, storedBytes), writers });
    if (room === undefined || storedBytes <= room.leftBytes) return;
    throw new ShoalError('disk-full', msg('archives.needs', { size: formatBytes(storedBytes), reason: room.reason }));
  }

  /** Returns the disk space that other data, such as a temporary copy, has taken since `checkRoomForAll` for a stack. */
  async takenSinceCheck(stack: string | undefined): Promise<number> {
    return Math.max(0, (this.#checkedBytes.get(stack) ?? 0) - (await this.#spaceForBackups()));
  }

  async #spaceForBackups(): Promise<number> {
    const { diskFreeBytes, backupBytes } = await this.#deps.blobs.usage();
    return diskFreeBytes + backupBytes;
  }

  /** See `ArchiveSpace`. */
  estimateRoom(): Promise<RoomEstimate> {
    return this.#space.estimateRoom();
  }

  /** See `ArchiveSpace`. */
  budgetBytes(): Promise<number> {
    return this.#space.budgetBytes();
  }

  /** Resolves once a second host has a blob that a record keeps. @throws ShoalError disk-full, not-replicated */
  async replicate({ digest, sizeBytes }: SizedBlob, full: readonly HostId[]): Promise<void> {
    await this.#deps.meshBlobs.replication.replicate({ digest, sizeBytes }, full).catch(explainStoreError);
    await this.#removeIfBarred(digest);
  }

  async #removeIfBarred(digest: Digest): Promise<void> {
    const { blobs, meshBlobs } = this.#deps;
    if (this.#space.barredHostsOf(digest).includes(meshBlobs.peers.hostId)) await blobs.remove([digest]);
  }

  async #store(frames: Archive, options: WriteOptions) {
    const { privateBlobs, clock } = this.#deps;
    const { stack, operationId, signal } = options;
    const written = this.#describe(options, 0);
    const requireRoom = () => this.#requireRoom(options, written);
    let full: HostId[] = [];
    // An archive that cannot fit ends before it fills the disk.
    async function* checked(): Archive {
      let checkAt = 0;
      for await (const frame of frames) {
        written.storedBytes += frame.length;
        if (written.storedBytes >= checkAt) {
          await requireRoom();
          checkAt += CHECK_BYTES;
        }
        yield frame;
      }
      full = await requireRoom();
    }
    const claim = () => ({
      ...(stack && { stack }),
      ...(operationId && { operationId }),
      sizeBytes: written.storedBytes,
      isBudgeted: written.isBudgeted,
      at: new Date(clock.nowMs()).toISOString(),
    });
    this.#space.writing.add(written);
    using blob = await privateBlobs.write(checked(), claim).finally(() => this.#space.writing.delete(written));
    await privateBlobs.replicate(blob, signal, full);
    await this.#removeIfBarred(blob.digest);
    return { digest: blob.digest, storedBytes: blob.sizeBytes };
  }

  #describe({ stack, account }: ArchiveOwner, storedBytes: number) {
    const team = stack && ownerOf(catalogViewOf(this.#deps.catalog), 'stack', stack);
    return { storedBytes, team, isOfStack: stack !== undefined, isBudgeted: account === 'budget' };
  }

  async #requireRoom(owner: ArchiveOwner, archive: KeptArchive): Promise<HostId[]> {
    this.#requireQuota(owner, archive.storedBytes);
    return this.#space.requireRoom(archive);
  }

  #requireQuota({ stack, account, freedBytes = 0 }: ArchiveOwner, storedBytes: number): void {
    if (account !== 'quota' || stack === undefined) return;
    // Seeds and backups have one quota, so a seed stands in for the record. The steward checks the real one.
    const value = { stack, archive: { storedBytes: storedBytes - freedBytes } };
    const refusal = this.#deps.steward.refusalOf([{ key: seedRecords.key(stack, 'new'), value }]);
    if (refusal !== undefined) throw new ShoalError(refusal.code, refusal.codedDetail);
  }
}

/** Replaces the errors of the blob store, whose text is about pushing images. */
export function explainStoreError(cause: unknown): never {
  const code = cause instanceof ShoalError ? cause.code : undefined;
  if (code === 'not-stored') throw new ShoalError('disk-full', msg('archives.no-space'), { cause });
  if (code !== 'not-replicated') throw cause;
  const { reason = messageOfError(cause) } = messageOfError(cause).params;
  throw new ShoalError(code, msg('archives.not-replicated', { reason }), { cause });
}

/** Compresses and encrypts a stream with a new key, and passes it to `store`. @throws ShoalError too-large */
export async function sealArchive(
  cipher: ArchiveStoreDeps['cipher'],
  content: Archive,
  options: Pick<WriteOptions, 'signal'>,
  store: (frames: Archive) => Promise<Pick<StoredArchive, 'digest' | 'storedBytes'>>,
): Promise<{ archive: StoredArchive; sizeBytes: number }> {
  const key = randomBytes(KEY_BYTES);
  let sizeBytes = 0;
  const limited = counted(content, (bytes) => {
    sizeBytes = bytes;
    options.signal.throwIfAborted();
    if (bytes <= limits.archiveBytes) return;
    throw new ShoalError('too-large', msg('archives.too-large', { max: formatBytesRoundedDown(limits.archiveBytes) }));
  });
  const blob = await store(encrypt(limited, key));
  const encryptedKey = cipher.encrypt(key.toString('base64'), keyPurposeOf(blob.digest));
  return { archive: { ...blob, encryptedKey }, sizeBytes };
}
