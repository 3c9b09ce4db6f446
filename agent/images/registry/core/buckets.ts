import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { BucketRecord } from '../../../../protocol/schemas/images/image-settings.ts';
import type { BucketObject } from '../../../../protocol/schemas/images/registry-storage.ts';
import type { Refused, Write } from '../../../foundation/catalog/core/verdict.ts';
import { type CatalogView, refuse, type Verdict } from '../../../foundation/catalog/core/verdict.ts';
import { bucketRecords, imageBucketRecord } from '../records.ts';

/** Its steward decides all changes of buckets, and deletes their objects. No record has this key. */
export const BUCKETS_KEY = 'settings/buckets';
const PREVIOUS_MAX = 4;

type Folder = { readonly prefix?: string; readonly meshId: string };

/** Returns the start of all object keys. It has the mesh's ID, so meshes that share a bucket never share an object. */
export const folderOf = ({ prefix = 'shoal', meshId }: Folder): string => `${prefix}/${meshId}`;

export const locationOf = (record: Folder & Pick<BucketRecord, 'bucket'>): string =>
  `s3://${record.bucket}/${folderOf(record)}`;

/** Returns the buckets that are still read, other than the given one. */
export const bucketsBesides = (view: CatalogView, current: BucketRecord | undefined): readonly BucketRecord[] =>
  view.list(bucketRecords.prefix()).flatMap(({ value }) => (value.id === current?.id ? [] : value));

/** Keeps a record of each bucket, so that it is still read after the setting has changed, until its blobs have been copied. */
export function keepBuckets(
  before: BucketRecord | undefined,
  after: BucketRecord | undefined,
  view: CatalogView,
): Refused | readonly Write[] {
  if (after === before) return [];
  const isMoved = after?.id !== before?.id;
  if (after !== undefined && isMoved && bucketsBesides(view, after).length > PREVIOUS_MAX)
    return refuse('conflict', msg('storage.too-many-buckets', { max: PREVIOUS_MAX }));
  return (isMoved ? [before, after] : [after]).flatMap((value) =>
    value === undefined ? [] : { key: bucketRecords.key(value.id), value },
  );
}

/** Stops reading the previous buckets at once. Blobs that only they have are lost. */
export function forgetBuckets(_: CommandOf<'bucket.forget'>, view: CatalogView): Verdict {
  const previous = bucketsBesides(view, view.get(imageBucketRecord.key()));
  const writes = previous.map(({ id }) => ({ key: bucketRecords.key(id), value: undefined }));
  if (writes[0] === undefined) return refuse('not-found', msg('storage.no-previous-bucket'));
  return { ok: true, writes, body: {}, primaryKey: writes[0].key };
}

/** Whether the mesh may rely on an object. It may not once garbage collection has chosen it, because it may be deleted at any time. */
export const isReliable = (object: BucketObject | undefined): object is BucketObject =>
  object !== undefined && object.damage === undefined && object.unneededSince === undefined;

/** What garbage collection knows about an object. */
export interface SweptObject {
  /** `writable` is this mesh's current bucket. `read-only` is a previous one, or that of the mesh that this one was restored from. */
  readonly bucket: 'writable' | 'read-only' | 'unknown';
  readonly isReferenced: boolean;
  /** How long it has been marked as unneeded, if it is. */
  readonly unneededMs: number | undefined;
  readonly graceMs: number;
}

/** A push may be about to reference the object of a read-only bucket. Nothing is deleted there, so this can be short. */
const READ_ONLY_GRACE_MS = 10 * 60_000;

/** Decides the next step for an object. `delete` removes it from the bucket, and `forget` only removes its record. */
export function sweepStepOf(object: SweptObject): 'keep' | 'mark' | 'unmark' | 'delete' | 'forget' {
  const { bucket, isReferenced, unneededMs } = object;
  if (bucket === 'unknown') return 'forget';
  // In the writable bucket, the uploader clears the mark, after it has verified the object.
  if (isReferenced) return unneededMs !== undefined && bucket === 'read-only' ? 'unmark' : 'keep';
  const graceMs = bucket === 'writable' ? object.graceMs : Math.min(object.graceMs, READ_ONLY_GRACE_MS);
  if (graceMs === 0 || (unneededMs ?? 0) >= graceMs) return bucket === 'writable' ? 'delete' : 'forget';
  return unneededMs === undefined ? 'mark' : 'keep';
}
