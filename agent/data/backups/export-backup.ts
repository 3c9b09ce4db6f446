import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { upstreamOf } from '../../../protocol/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { BackupOptions } from '../../../protocol/schemas/data/backup.ts';
import { DATA_FORMAT } from '../../../protocol/version.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { MeshKey } from '../../foundation/keys/key-ring.ts';
import { meshKeyRecords } from '../../foundation/keys/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { encodeRecord } from '../../foundation/mesh/core/records/codec.ts';
import { storedRecords } from '../../foundation/mesh/mesh-disk.ts';
import type { Store } from '../../foundation/mesh/store.ts';
import type { PrivateBlobs } from '../../images/blobs/private-blobs.ts';
import { manifestRecords } from '../../images/registry/records.ts';
import { snapshotRecords } from '../../storage/snapshots/records.ts';
import { encodeEntry } from './archive.ts';

export interface ExportDeps extends CatalogServices {
  readonly store: Store;
  readonly disk: { flushed(): Promise<void> };
  readonly rotatedKeys: () => readonly MeshKey[];
  readonly privateBlobs: Pick<PrivateBlobs, 'open'>;
  readonly clock: Clock;
  readonly log: Log;
}

/** Returns the unencrypted archive. @throws ShoalError not-ready if this member lacks records or keys */
export function exportBackup(deps: ExportDeps, options: BackupOptions, signal: AbortSignal): AsyncIterable<Uint8Array> {
  const { firstKey } = deps.cipher;
  if (!deps.isReady()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
  if (firstKey === undefined) throw new ShoalError('not-ready', msg('catalog.no-mesh-key'));
  requireKeys(deps);
  return writeArchive(deps, Buffer.from(firstKey).toString('hex'), options, signal);
}

function requireKeys({ catalog, rotatedKeys }: ExportDeps): readonly MeshKey[] {
  const held = new Set(rotatedKeys().map(({ record }) => record.id));
  if (catalog.list(meshKeyRecords.prefix()).every(({ value }) => held.has(value.id))) return rotatedKeys();
  throw new ShoalError('not-ready', msg('trust.key-missing'));
}

async function* writeArchive(deps: ExportDeps, firstKey: string, options: BackupOptions, signal: AbortSignal) {
  const { store, disk, privateBlobs, clock, log } = deps;
  const summary = { records: 0, blobs: 0, missingBlobs: 0 };
  const blobs = new Map<Digest, number>();
  await disk.flushed();
  const createdAt = new Date(clock.nowMs()).toISOString();
  yield encodeEntry({ type: 'shoal-backup', version: DATA_FORMAT, createdAt, firstKey });
  for await (const record of storedRecords(store)) {
    summary.records += 1;
    for (const { digest, sizeBytes } of blobsOf(deps, record.key, options)) blobs.set(digest, sizeBytes);
    yield encodeEntry({ type: 'record', record: Buffer.from(encodeRecord(record)).toString() });
  }
  // Keys follow the records, so that a concurrent rotation cannot leave a record without its key.
  for (const key of requireKeys(deps)) yield encodeEntry({ type: 'key', key });
  for (const [digest, sizeBytes] of blobs) {
    const content = await privateBlobs.open({ digest, sizeBytes }, signal).catch((error: unknown) => {
      if (signal.aborted || !(error instanceof ShoalError)) throw error;
      log.warn({ digest, error }, 'a blob is left out of the backup');
      summary.missingBlobs += 1;
    });
    if (content === undefined) continue;
    summary.blobs += 1;
    yield encodeEntry({ type: 'blob', digest, sizeBytes });
    yield* content;
  }
  yield encodeEntry({ type: 'end', ...summary });
}

function blobsOf({ catalog }: ExportDeps, storedKey: string, { images, snapshots }: BackupOptions) {
  const key = catalog.stackNames.keyByName(storedKey) ?? '';
  const snapshot = snapshots && snapshotRecords.owns(key) ? catalog.get(key)?.value : undefined;
  if (snapshot !== undefined) return [{ digest: snapshot.digest, sizeBytes: snapshot.storedBytes }];
  const manifest = images && manifestRecords.owns(key) ? catalog.get(key)?.value : undefined;
  if (manifest === undefined || upstreamOf(manifest.repository) !== undefined) return [];
  return [manifest, ...(manifest.config === undefined ? [] : [manifest.config]), ...manifest.layers];
}
