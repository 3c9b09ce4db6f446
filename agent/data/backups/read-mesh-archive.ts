import { ByteReader } from '../../../protocol/foundation/byte-reader.ts';
import { meshKeyLimits } from '../../../protocol/schemas/foundation/mesh-key.ts';
import type { MeshKey } from '../../foundation/keys/key-ring.ts';
import { validateRecord } from '../../foundation/mesh/core/records/check-record.ts';
import { decodeRecord } from '../../foundation/mesh/core/records/codec.ts';
import type { CatalogRecord } from '../../foundation/mesh/core/records/record.ts';
import { checkFormat, damaged, entryReader } from './archive.ts';

const RECORDS_MAX_BYTES = 2 * 1024 ** 3;

/** Reads and validates the archive of all records and keys. @throws ShoalError invalid-request, unsupported-format */
export async function readMeshArchive(archive: AsyncIterable<Uint8Array>, isWanted = (_key: string) => true) {
  await using reader = new ByteReader(archive);
  const next = entryReader(reader);
  const header = await next();
  if (header.type !== 'shoal-backup' || header.firstKey === undefined) throw damaged();
  checkFormat(header.version);
  const records: CatalogRecord[] = [];
  const keys: MeshKey[] = [];
  let recordsBytes = 0;
  for (let entry = await next(); entry.type !== 'end'; entry = await next()) {
    if (entry.type === 'record') {
      const decoded = decodeRecord(Buffer.from(entry.record));
      recordsBytes += entry.record.length;
      if (!decoded.ok || recordsBytes > RECORDS_MAX_BYTES) throw damaged();
      // The mesh had quarantined an invalid record, too.
      if (isWanted(decoded.record.key) && validateRecord(decoded.record) === undefined) records.push(decoded.record);
    } else if (entry.type === 'key' && keys.length < meshKeyLimits.keys) keys.push(entry.key);
    else throw damaged();
  }
  if ((await reader.read(1)).length > 0) throw damaged();
  return { backedUpAt: header.createdAt, firstKey: Buffer.from(header.firstKey, 'hex'), records, keys };
}

export type MeshArchive = Awaited<ReturnType<typeof readMeshArchive>>;
