import { randomBytes } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Snapshot, SnapshotRecord } from '../../../protocol/schemas/storage/snapshot.ts';
import { formatBytesRoundedDown } from '../../../protocol/units.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { stackIdOf } from '../../foundation/catalog/core/stack-id.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { type Archive, counted } from '../../foundation/lib/archive-file.ts';
import type { PrivateBlobs } from '../../images/blobs/private-blobs.ts';
import { describeSnapshot, expiredBy } from './core/snapshots.ts';
import { decrypt, encrypt, KEY_BYTES } from './encryption.ts';
import { snapshotRecords } from './records.ts';

type NewSnapshot = Omit<Snapshot, 'sizeBytes' | 'storedBytes'> & Pick<SnapshotRecord, 'isEmpty' | 'dataSince'>;

export interface SnapshotStoreDeps extends Pick<CatalogServices, 'catalog' | 'cipher' | 'runner' | 'steward'> {
  readonly privateBlobs: PrivateBlobs;
}

const QUOTA_CHECK_BYTES = 16 * 1024 ** 2;

/** Binds a data key to its snapshot, so that it is useless in another record. */
const purposeOf = ({ catalog }: SnapshotStoreDeps, { stack, id }: NewSnapshot): string =>
  snapshotRecords.key(stackIdOf(catalogViewOf(catalog), stack), id);

/** Stores tar archives as encrypted, replicated blobs, and reads them back. */
export class SnapshotStore {
  readonly #deps: SnapshotStoreDeps;

  constructor(deps: SnapshotStoreDeps) {
    this.#deps = deps;
  }

  /**
   * Stores, replicates and records a snapshot. The caller has checked the permission.
   *
   * @param produce calls `write` once. Replication starts afterwards, so a stopped app does not wait for it.
   */
  async add(
    snapshot: NewSnapshot,
    produce: (write: (archive: Archive) => Promise<void>) => Promise<void>,
    signal: AbortSignal,
    actor: Actor = { id: snapshot.createdBy, role: 'admin' },
  ): Promise<Snapshot> {
    const { privateBlobs, cipher, runner } = this.#deps;
    this.checkQuota(snapshot, 1);
    const key = randomBytes(KEY_BYTES);
    const encryptedKey = cipher.encrypt(key.toString('base64'), purposeOf(this.#deps, snapshot));
    using leases = new DisposableStack();
    let record: SnapshotRecord | undefined;
    await produce(async (archive) => {
      let sizeBytes = 0;
      const limited = counted(archive, (bytes) => {
        sizeBytes = bytes;
        signal.throwIfAborted();
        if (bytes <= limits.snapshotBytes) return;
        throw new ShoalError(
          'too-large',
          msg('snapshots.too-large', { max: formatBytesRoundedDown(limits.snapshotBytes) }),
        );
      });
      const blob = leases.use(await privateBlobs.write(this.#withinQuota(snapshot, encrypt(limited, key))));
      record = { ...snapshot, encryptedKey, sizeBytes, digest: blob.digest, storedBytes: blob.sizeBytes };
    });
    if (record === undefined) throw new Error('no archive was written');
    await privateBlobs
      .replicate({ digest: record.digest, sizeBytes: record.storedBytes }, signal)
      .catch(rethrowForSnapshot);
    await runner.run({ kind: 'snapshot.add', stack: snapshot.stack, record }, { actor, signal });
    return describeSnapshot(record);
  }

  /** Ends a snapshot that cannot fit before it fills the disk. */
  #withinQuota(snapshot: NewSnapshot, stored: Archive): Archive {
    let checkedBytes = 0;
    return counted(stored, (bytes) => {
      if (bytes - checkedBytes < QUOTA_CHECK_BYTES) return;
      checkedBytes = bytes;
      this.checkQuota(snapshot, bytes);
    });
  }

  /** @throws ShoalError quota-exceeded if the snapshot would not fit in its team's quota */
  checkQuota(snapshot: NewSnapshot, storedBytes: number): void {
    const { catalog, steward } = this.#deps;
    const keyOf = ({ stack, id }: NewSnapshot) => snapshotRecords.key(stack, id);
    // The size is not known yet. The steward checks again when it is.
    const expired = expiredBy({ ...snapshot, sizeBytes: limits.snapshotBytes }, catalogViewOf(catalog)).map((each) => ({
      key: keyOf(each),
      value: undefined,
    }));
    const refusal = steward.refusalOf([{ key: keyOf(snapshot), value: { ...snapshot, storedBytes } }, ...expired]);
    if (refusal !== undefined) throw new ShoalError(refusal.code, refusal.codedDetail);
  }

  /** Fetches a snapshot to this host and verifies its digest. @throws ShoalError not-found, or conflict if no copy is intact */
  async open(stack: string, id: string, signal: AbortSignal): Promise<{ archive: Archive; sizeBytes: number }> {
    const { catalog, cipher, privateBlobs } = this.#deps;
    const record = catalog.get(snapshotRecords.key(stack, id))?.value;
    if (record === undefined) throw new ShoalError('not-found', msg('snapshots.not-found', { stack, id }));
    const key = Buffer.from(cipher.decrypt(record.encryptedKey, purposeOf(this.#deps, record)), 'base64');
    try {
      const stored = await privateBlobs.open({ digest: record.digest, sizeBytes: record.storedBytes }, signal);
      return { archive: decrypt(stored, key), sizeBytes: record.sizeBytes };
    } catch (cause) {
      if (!(cause instanceof ShoalError && cause.code === 'not-found')) throw cause;
      throw new ShoalError('conflict', msg('snapshots.unavailable', { id }), { cause });
    }
  }
}

/** Replaces the errors of replication, whose text is about pushing images. */
function rethrowForSnapshot(cause: unknown): never {
  const code = cause instanceof ShoalError ? cause.code : undefined;
  if (code === 'not-stored') throw new ShoalError(code, msg('snapshots.no-space'), { cause });
  if (code === 'not-replicated') throw new ShoalError(code, msg('snapshots.not-replicated'), { cause });
  throw cause;
}
