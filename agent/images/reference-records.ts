import { isDigest } from '../../protocol/digest.ts';
import { ShoalError } from '../../protocol/errors.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { Log } from '../lib/log.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';
import { manifestRecords, tagRecords } from './records.ts';

export interface ReferenceRecordsDeps {
  readonly catalog: Pick<Catalog, 'get' | 'record' | 'commit'>;
  readonly log: Log;
  /** Whether this member has synced enough of the catalog to act on it. */
  readonly isReady: () => boolean;
}

/** Returns the raw records that a tag or digest resolves through, including tombstones, for another member to merge. */
export function referenceRecords(
  { catalog, isReady }: ReferenceRecordsDeps,
  repository: string,
  reference: string,
): CatalogRecord[] {
  if (!isReady()) return [];
  const tagKey = tagRecords.key(repository, reference);
  const digest = isDigest(reference) ? reference : catalog.get(tagKey)?.value.digest;
  const keys = digest === undefined ? [tagKey] : [manifestRecords.key(repository, digest), tagKey];
  return keys.flatMap((key) => catalog.record(key) ?? []);
}

/** Merges another member's `referenceRecords`. The newer version wins, so a local read afterwards never goes backwards. */
export async function mergeReferenceRecords(
  { catalog, log }: ReferenceRecordsDeps,
  records: readonly CatalogRecord[] = [],
): Promise<void> {
  const newer = records
    .filter(({ key }) => tagRecords.owns(key) || manifestRecords.owns(key))
    .filter(({ key, hlc }) => hlc > (catalog.record(key)?.hlc ?? ''));
  if (newer.length === 0) return;
  try {
    await catalog.commit(newer);
  } catch (error) {
    // A full disk must not fail a read.
    if (!(error instanceof ShoalError)) throw error;
    log.debug({ error }, 'could not store the records of an image');
  }
}
