import { randomBytes } from 'node:crypto';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { StoredArchive } from '../../../protocol/schemas/data/backups/stored-data.ts';
import { formatBytesRoundedDown } from '../../../protocol/units.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { type Archive, counted } from '../../foundation/lib/archive-file.ts';
import type { ArchiveSpace, ArchiveSpaceDeps } from './archive-space.ts';
import type { KeptArchive } from './core/kept-archives.ts';
import { encrypt, INDEX_FRAME, KEY_BYTES, keyPurposeOf } from './encryption.ts';
import { seedRecords } from './records.ts';

const CHECK_BYTES = 16 * 1024 ** 2;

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
  /** Is called after the content has been read, with the size of each frame. Returns the index to append, if any. */
  readonly indexOf?: (frameSizes: readonly number[]) => Archive | undefined;
}

/** Stores streams as encrypted, replicated blobs. */
export class ArchiveStore {
  readonly #deps: ArchiveStoreDeps;
  readonly #space: ArchiveSpace;

  constructor(deps: ArchiveStoreDeps, space: ArchiveSpace) {
    this.#deps = deps;
    this.#space = space;
  }

  /** Stores and replicates a stream. `sizeBytes` is its size before compression. @throws ShoalError also those of `checkRoom` */
  async write(content: Archive, options: WriteOptions): Promise<{ archive: StoredArchive; sizeBytes: number }> {
    return sealArchive(this.#deps.cipher, content, options, (frames) => this.#store(frames, options).catch(explain));
  }

  /** Checks that an archive would fit. @throws ShoalError quota-exceeded, disk-full, host-unreachable */
  async checkRoom(owner: ArchiveOwner, storedBytes: number): Promise<void> {
    await this.#requireRoom(owner, this.#describe(owner, storedBytes));
  }

  async #store(frames: Archive, options: WriteOptions) {
    const { privateBlobs, blobs, meshBlobs, clock } = this.#deps;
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
    if (this.#space.barredHostsOf(blob.digest).includes(meshBlobs.peers.hostId)) await blobs.remove([blob.digest]);
    return { digest: blob.digest, storedBytes: blob.sizeBytes };
  }

  #describe({ stack, account }: ArchiveOwner, storedBytes: number) {
    const team = stack && ownerOf(catalogViewOf(this.#deps.catalog), 'stack', stack);
    return { storedBytes, team, isOfStack: stack !== undefined, isBudgeted: account === 'budget' };
  }

  async #requireRoom({ stack, account, freedBytes = 0 }: ArchiveOwner, archive: KeptArchive): Promise<HostId[]> {
    if (account === 'quota' && stack !== undefined) {
      // Seeds and backups have one quota, so a seed stands in for the record. The steward checks the real one.
      const value = { stack, archive: { storedBytes: archive.storedBytes - freedBytes } };
      const refusal = this.#deps.steward.refusalOf([{ key: seedRecords.key(stack, 'new'), value }]);
      if (refusal !== undefined) throw new ShoalError(refusal.code, refusal.codedDetail);
    }
    return this.#space.requireRoom(archive);
  }
}

/** Replaces the errors of the blob store, whose text is about pushing images. */
function explain(cause: unknown): never {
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
  options: Pick<WriteOptions, 'signal' | 'indexOf'>,
  store: (frames: Archive) => Promise<Pick<StoredArchive, 'digest' | 'storedBytes'>>,
): Promise<{ archive: StoredArchive; sizeBytes: number }> {
  const key = randomBytes(KEY_BYTES);
  let sizeBytes = 0;
  let indexAt: number | undefined;
  const limited = counted(content, (bytes) => {
    sizeBytes = bytes;
    options.signal.throwIfAborted();
    if (bytes <= limits.archiveBytes) return;
    throw new ShoalError('too-large', msg('archives.too-large', { max: formatBytesRoundedDown(limits.archiveBytes) }));
  });
  async function* frames(): Archive {
    const sizes: number[] = [];
    for await (const frame of encrypt(limited, key)) {
      sizes.push(frame.length);
      yield frame;
    }
    const index = options.indexOf?.(sizes);
    if (index === undefined) return;
    indexAt = sizes.reduce((sum, size) => sum + size);
    yield* encrypt(index, key, INDEX_FRAME);
  }
  const blob = await store(frames());
  const encryptedKey = cipher.encrypt(key.toString('base64'), keyPurposeOf(blob.digest));
  return { archive: { ...blob, encryptedKey, ...(indexAt !== undefined && { indexAt }) }, sizeBytes };
}
