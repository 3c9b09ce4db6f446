import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { BucketObject, BucketRecord } from '../../../../protocol/schemas/images/registry-storage.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { bucketRecords } from '../records.ts';

/** Its steward decides all changes of buckets, and deletes their objects. No record has this key. */
export const BUCKETS_KEY = 'settings/buckets';
const PREVIOUS_MAX = 4;

type Folder = Pick<BucketRecord, 'prefix' | 'meshId'>;

/** Returns the start of all object keys. It has the mesh's ID, so meshes that share a bucket never share an object. */
export const folderOf = ({ prefix = 'shoal', meshId }: Folder): string => `${prefix}/${meshId}`;

export const locationOf = (bucket: Folder & Pick<BucketRecord, 'name'>): string =>
  `s3://${bucket.name}/${folderOf(bucket)}`;

export const bucketsIn = (view: CatalogView): readonly BucketRecord[] =>
  view.list(bucketRecords.prefix()).map(({ value }) => value);

/** Returns the bucket that is turned on. If both sides of a partition have set one, it is the later one. */
export const currentOf = (buckets: readonly BucketRecord[]): BucketRecord | undefined =>
  buckets
    .filter(({ isRetired }) => !isRetired)
    .sort((a, b) => compareText(a.updatedAt, b.updatedAt))
    .at(-1);

/** Sets the bucket, or replaces its key. Any other bucket is retired, and is still read until its blobs have been copied. */
export function setBucket(command: CommandOf<'bucket.set'>, view: CatalogView, context: DecideContext): Verdict {
  const { kind: _kind, ...fields } = command;
  const id = context.hash(`${command.endpoint} ${locationOf(command)}`).slice(0, 16);
  const others = bucketsIn(view).filter((bucket) => bucket.id !== id);
  if (others.length > PREVIOUS_MAX) return refuse('conflict', msg('storage.too-many-buckets', { max: PREVIOUS_MAX }));
  const key = bucketRecords.key(id);
  const value: BucketRecord = { id, ...fields, updatedAt: timestamp(context), updatedBy: context.actor.id };
  return { ok: true, writes: [{ key, value }, ...retire(others)], body: {}, primaryKey: key };
}

/** Turns the bucket off. It is still read until the hosts have all blobs again. */
export function retireBucket(_: CommandOf<'bucket.retire'>, view: CatalogView): Verdict {
  const writes = retire(bucketsIn(view));
  if (writes[0] === undefined) return refuse('not-found', msg('storage.no-bucket'));
  return { ok: true, writes, body: {}, primaryKey: writes[0].key };
}

/** Stops reading the previous buckets at once. Blobs that only they have are lost. */
export function forgetBuckets(_: CommandOf<'bucket.forget'>, view: CatalogView): Verdict {
  const buckets = bucketsIn(view);
  const writes = buckets
    .filter((bucket) => bucket !== currentOf(buckets))
    .map(({ id }) => ({ key: bucketRecords.key(id), value: undefined }));
  if (writes[0] === undefined) return refuse('not-found', msg('storage.no-previous-bucket'));
  return { ok: true, writes, body: {}, primaryKey: writes[0].key };
}

const retire = (buckets: readonly BucketRecord[]) =>
  buckets
    .filter(({ isRetired }) => !isRetired)
    .map((bucket) => ({ key: bucketRecords.key(bucket.id), value: { ...bucket, isRetired: true } }));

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
