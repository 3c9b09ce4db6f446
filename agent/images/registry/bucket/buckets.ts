import type { Digest } from '../../../../protocol/digest.ts';
import type { SizedBlob } from '../core/sizes.ts';

/** A bucket, its decrypted key, and the mesh whose objects are meant. */
export interface BucketAccess {
  readonly endpoint: string;
  readonly name: string;
  readonly region?: string;
  readonly prefix?: string;
  readonly isVirtualHosted?: boolean;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly meshId: string;
}

export type ObjectState = 'intact' | 'corrupt' | 'missing';

/** Stores blobs in S3 buckets. Methods throw a ShoalError that names the bucket, if it does not respond or refuses the request. */
export interface Buckets {
  /** Checks that the bucket responds and accepts the key. With `isWriting`, it also writes, reads and deletes a small object. */
  check(bucket: BucketAccess, isWriting: boolean, signal: AbortSignal): Promise<void>;
  /** Uploads a blob from this host's store, after verifying it. */
  put(bucket: BucketAccess, blob: SizedBlob, signal: AbortSignal): Promise<void>;
  /** Checks only that an object exists and has the right size. It times out after a few seconds. */
  stat(bucket: BucketAccess, blob: SizedBlob, signal: AbortSignal): Promise<ObjectState>;
  /** Reads a whole object and compares it with its digest. */
  verify(bucket: BucketAccess, blob: SizedBlob, signal: AbortSignal): Promise<ObjectState>;
  delete(bucket: BucketAccess, digest: Digest, signal: AbortSignal): Promise<void>;
  /** Returns a presigned URL that reads an object. It is a secret. */
  urlOf(bucket: BucketAccess, digest: Digest): Promise<string>;
}
