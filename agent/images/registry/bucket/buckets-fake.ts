import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { hashLike } from '../../blobs/blob-store/digests.ts';
import type { Blobs } from '../../blobs/blobs.ts';
import { folderOf } from '../core/buckets.ts';
import type { BucketAccess, Buckets, ObjectState } from './buckets.ts';

/** An in-memory S3 server that all hosts of a simulation share. It has every bucket, and accepts one secret key. */
export class FakeS3 {
  /** By URL. */
  readonly objects = new Map<string, Uint8Array>();
  /** The names of the buckets that cannot be reached. */
  readonly down = new Set<string>();
  secretKey = 'secret';

  /** Serves a presigned URL. */
  read(url: string): Uint8Array {
    this.#assertUp(new URL(url).pathname.split('/')[1] ?? '');
    const bytes = this.objects.get(url);
    if (bytes === undefined) throw new ShoalError('not-found', msg('storage.status', { resource: url, status: 404 }));
    return bytes;
  }

  /** Returns the client of one host. */
  clientOf(blobs: Pick<Blobs, 'readAll'>): Buckets {
    const stateOf = (bucket: BucketAccess, digest: Digest, isIntact: (bytes: Uint8Array) => boolean): ObjectState => {
      const bytes = this.objects.get(this.#open(bucket, digest));
      if (bytes === undefined) return 'missing';
      return isIntact(bytes) ? 'intact' : 'corrupt';
    };
    return {
      check: async (bucket) => void this.#open(bucket, ''),
      put: async (bucket, { digest, sizeBytes }) => {
        const bytes = await blobs.readAll(digest, sizeBytes);
        this.objects.set(this.#open(bucket, digest), bytes);
      },
      stat: async (bucket, { digest, sizeBytes }) => stateOf(bucket, digest, ({ length }) => length === sizeBytes),
      verify: async (bucket, { digest }) => stateOf(bucket, digest, (bytes) => hashLike(digest, bytes) === digest),
      delete: async (bucket, digest) => void this.objects.delete(this.#open(bucket, digest)),
      urlOf: async (bucket, digest) => urlOf(bucket, digest),
    };
  }

  #open(bucket: BucketAccess, digest: string): string {
    this.#assertUp(bucket.name);
    if (bucket.secretAccessKey === this.secretKey) return urlOf(bucket, digest);
    throw new ShoalError('upstream-unavailable', msg('storage.status', { resource: bucket.name, status: 403 }));
  }

  #assertUp(name: string): void {
    if (this.down.has(name))
      throw new ShoalError(
        'upstream-unavailable',
        msg('storage.unreachable', { resource: name, reason: 'ECONNREFUSED' }),
      );
  }
}

const urlOf = (bucket: BucketAccess, digest: string): string =>
  `${bucket.endpoint}/${bucket.name}/${folderOf(bucket)}/${digest}`;
