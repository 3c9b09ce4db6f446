import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { MeshId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BucketRecord } from '../../../../protocol/schemas/images/image-settings.ts';
import { imageBucket } from '../../../../protocol/schemas/images/image-settings.ts';
import type { BucketObject } from '../../../../protocol/schemas/images/registry-storage.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import type { Steward } from '../../../foundation/catalog/steward.ts';
import type { EventRecorder } from '../../../foundation/events/event-recorder.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { Emitter } from '../../../foundation/lib/emitter.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { createPacer } from '../../../foundation/lib/pacer.ts';
import { decryptSecrets } from '../../../foundation/resources/secrets.ts';
import { BUCKETS_KEY, bucketsBesides, isReliable } from '../core/buckets.ts';
import { bucketObjectRecords, bucketRecords, imageBucketRecord } from '../records.ts';
import type { BucketAccess, Buckets, ObjectState } from './buckets.ts';

/** After a bucket has failed, pushes do not wait for it for this long. */
const DOWN_MS = 15_000;

export interface BucketObjectsDeps {
  readonly meshId: MeshId;
  readonly buckets: Buckets;
  readonly catalog: Pick<Catalog, 'keys' | 'onChange'>;
  readonly records: CatalogView;
  readonly steward: Pick<Steward, 'change'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly cipher: SecretCipher;
  readonly clock: Clock;
  readonly log: Log;
}

/** Knows the mesh's buckets and which blobs they have, and records the objects that turn out to be damaged. */
export class BucketObjects {
  readonly bucketsChanged = new Emitter<[]>();
  readonly objectChanged = new Emitter<[Digest]>();
  readonly #deps: BucketObjectsDeps;
  readonly #downUntilMs = new Map<string, number>();
  #known: { readonly current: BucketRecord | undefined; readonly all: readonly BucketRecord[] } | undefined;

  constructor(deps: BucketObjectsDeps) {
    this.#deps = deps;
    deps.catalog.onChange((keys) => {
      if (keys.some((key) => bucketRecords.owns(key) || imageBucketRecord.owns(key))) {
        this.#known = undefined;
        this.#downUntilMs.clear();
        this.bucketsChanged.emit();
      }
      for (const key of keys) if (bucketObjectRecords.owns(key)) this.objectChanged.emit(digestIn(key));
    });
  }

  buckets(): readonly BucketRecord[] {
    return this.#read().all;
  }

  current(): BucketRecord | undefined {
    return this.#read().current;
  }

  /** Returns the current bucket, unless its objects belong to the mesh that this one was restored from. That mesh may still run. */
  writable(): BucketRecord | undefined {
    const bucket = this.current();
    return bucket?.meshId === this.#deps.meshId ? bucket : undefined;
  }

  /** Lists the digests of all objects that have a record. */
  digests(): readonly Digest[] {
    return this.#deps.catalog.keys(bucketObjectRecords.prefix()).map(digestIn);
  }

  /** Reads all records from the disk, without blocking the thread. */
  async all(): Promise<readonly BucketObject[]> {
    const pace = createPacer(this.#deps.clock);
    const found: BucketObject[] = [];
    for (const digest of this.digests()) {
      await pace();
      const object = this.get(digest);
      if (object !== undefined) found.push(object);
    }
    return found;
  }

  get(digest: Digest): BucketObject | undefined {
    return this.#deps.records.get(bucketObjectRecords.key(digest));
  }

  /** Returns an object and its bucket, if the mesh still has that bucket. */
  find(digest: Digest): { readonly object: BucketObject; readonly bucket: BucketRecord } | undefined {
    const object = this.buckets().length === 0 ? undefined : this.get(digest);
    const bucket = this.buckets().find(({ id }) => id === object?.bucketId);
    return object && bucket && { object, bucket };
  }

  /** Whether the option is on, and a bucket has a reliable copy of the blob. */
  has(digest: Digest): boolean {
    return this.current() !== undefined && isReliable(this.find(digest)?.object);
  }

  /** Whether a blob still has to be written to the writable bucket. */
  needsUpload(digest: Digest): boolean {
    const bucket = this.writable();
    const object = this.get(digest);
    return bucket !== undefined && !(isReliable(object) && object.bucketId === bucket.id);
  }

  /** @throws ShoalError not-ready if this host cannot decrypt the key */
  accessOf(record: BucketRecord): BucketAccess {
    return { ...record, name: record.bucket, ...decryptSecrets(this.#deps.cipher, imageBucket, record) };
  }

  /** Asks the bucket whether it really has a blob, and returns the size if so. A bucket that does not respond has nothing. */
  async confirm(digest: Digest): Promise<number | undefined> {
    const { clock, log } = this.#deps;
    const found = this.find(digest);
    if (found === undefined || !isReliable(found.object)) return undefined;
    if ((this.#downUntilMs.get(found.bucket.id) ?? 0) > clock.monotonicMs()) return undefined;
    try {
      const state = await this.inspect(digest, 'stat', new AbortController().signal);
      return state === 'intact' ? found.object.sizeBytes : undefined;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ digest, error }, 'the bucket did not confirm an object');
      this.#downUntilMs.set(found.bucket.id, clock.monotonicMs() + DOWN_MS);
      return undefined;
    }
  }

  /** Checks an object and records the result. Returns undefined if it has no record. @throws ShoalError if the bucket fails */
  async inspect(digest: Digest, how: 'stat' | 'verify', signal: AbortSignal): Promise<ObjectState | undefined> {
    const found = this.find(digest);
    if (found === undefined) return undefined;
    const state = await this.#deps.buckets[how](this.accessOf(found.bucket), found.object, signal);
    // The right size does not prove that an object is intact again.
    if (state !== 'intact' || how === 'verify') await this.report(found.object, state);
    return state;
  }

  /** Records the state of an object, unless its record has changed since it was read. */
  async report(seen: BucketObject, state: ObjectState): Promise<void> {
    const { digest } = seen;
    if ((seen.damage ?? 'intact') === state) return;
    const { damage: _before, ...rest } = seen;
    const isWritten = await this.replace(seen, state === 'intact' ? rest : { ...rest, damage: state });
    if (!isWritten || seen.unneededSince !== undefined) return;
    if (state === 'intact') return this.#recordRepair(digest);
    const message =
      state === 'corrupt' ? msg('storage.object-corrupt', { digest }) : msg('storage.object-missing', { digest });
    this.#deps.events.record({ kind: 'bucket-object.failed', message });
  }

  /** Records an upload, unless the mesh has got another bucket in the meantime. */
  async stored(object: BucketObject): Promise<void> {
    const wasDamaged = this.get(object.digest)?.damage !== undefined;
    if ((await this.write(object.digest, object, () => this.writable()?.id === object.bucketId)) && wasDamaged)
      this.#recordRepair(object.digest);
  }

  /** Replaces or deletes a record, unless it has changed since it was read. */
  replace(seen: BucketObject, value: BucketObject | undefined): Promise<boolean> {
    return this.write(seen.digest, value, () => JSON.stringify(this.get(seen.digest)) === JSON.stringify(seen));
  }

  /** Writes or deletes a record if the condition holds at that moment, and returns whether it did. */
  async write(digest: Digest, value: BucketObject | undefined, holds = () => true): Promise<boolean> {
    let isWritten = false;
    await this.#deps.steward.change(BUCKETS_KEY, () => {
      isWritten = holds();
      return isWritten ? [{ key: bucketObjectRecords.key(digest), value }] : [];
    });
    return isWritten;
  }

  #read() {
    if (this.#known !== undefined) return this.#known;
    const { records } = this.#deps;
    const current = records.get(imageBucketRecord.key());
    this.#known = { current, all: [current ?? [], bucketsBesides(records, current)].flat() };
    return this.#known;
  }

  #recordRepair(digest: Digest): void {
    this.#deps.events.record({ kind: 'bucket-object.repaired', message: msg('storage.object-repaired', { digest }) });
  }
}

const digestIn = (key: string): Digest => key.slice(bucketObjectRecords.prefix().length) as Digest;
