import Type from 'typebox';
import { isDigest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { ManifestRecord, RepositoryName } from '../../../protocol/schemas/images/image.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { CatalogRecordSchema } from '../../foundation/catalog/record-body.ts';
import type { Log } from '../../foundation/lib/log.ts';
import type { CatalogRecord } from '../../foundation/mesh/core/records/record.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import { manifestRecords, tagRecords } from './records.ts';

/** A tag or a digest. The handler validates the format. */
const Reference = Type.String({ minLength: 1, maxLength: 160 });
/** The sender's catalog records of a tag and its manifest, including tombstones. */
const ReferenceRecords = Type.Optional(Type.Array(CatalogRecordSchema, { maxItems: 2 }));

/** Asks a repository's steward to resolve a tag or digest to a manifest. */
/**
 * What a lookup must get from the upstream registry.
 *
 * - `any`: nothing. While the registry is down, the last known digest will do.
 * - `current`: the digest that the tag names now.
 * - `refetch`: the manifest, even if the catalog has its record, because no member can provide its content.
 */
const Need = Type.Enum(['any', 'current', 'refetch']);
export type Need = Type.Static<typeof Need>;

export const resolveCall = defineCall('images.resolve', {
  request: Type.Object({
    repository: RepositoryName,
    reference: Reference,
    need: Need,
    known: ReferenceRecords,
  }),
  response: Type.Object({ record: Type.Union([ManifestRecord, Type.Null()]), known: ReferenceRecords }),
  // An upstream reference takes two upstream requests and a catalog write.
  timeoutMs: 150_000,
});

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
